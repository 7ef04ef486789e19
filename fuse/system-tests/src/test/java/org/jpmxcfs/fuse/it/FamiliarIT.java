package org.jpmxcfs.fuse.it;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.util.Flock;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What administrators and their programs expect of the mount, from the original and elsewhere. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FamiliarIT {
    private static final int MEBIBYTE = 1 << 20;

    @AutoClose private Daemon daemon;

    @BeforeEach
    void prepare() throws IOException {
        daemon = Daemon.of(FamiliarIT.class);
    }

    @Test
    void shouldShowNoBareDirectoryBetweenADaemonThatDiedAndTheNextOne() throws Exception {
        // given
        daemon.start();
        Files.writeString(daemon.mount("file"), "kept");
        daemon.kill();

        // when: the next one does not get as far as mounting
        CommandRun refused;
        // The lock lasts until the last thread of the killed process has closed its files.
        Path lockFile = daemon.data(".pmxcfs.lockfile");
        Flock lock =
                Polling.until(CommandRun.LIMIT, () -> Flock.tryTake(lockFile), Optional::isPresent)
                        .orElseThrow();
        try {
            refused = daemon.tryStart();
        } finally {
            lock.close();
        }

        // then: clients get an error, and find no directory without files
        assertEquals(1, refused.status(), refused::toString);
        assertTrue(daemon.isMounted());
        daemon.start();
        assertEquals("kept", Files.readString(daemon.mount("file")));
    }

    @Test
    void shouldStopWhileProgramsUseTheMount() throws Exception {
        // given
        daemon.startInForeground();
        Files.createDirectory(daemon.mount("directory"));
        Process shell =
                new ProcessBuilder("sleep", "600")
                        .directory(daemon.mount("directory").toFile())
                        .start();
        FileChannel open = FileChannel.open(daemon.mount("file"), CREATE_NEW, WRITE);
        try {
            open.write(ByteBuffer.wrap(new byte[] {1}));

            // when
            int status = daemon.terminate();

            // then
            assertEquals(0, status, daemon::foregroundErr);
            assertFalse(daemon.isMounted());
            assertThrows(IOException.class, () -> open.write(ByteBuffer.wrap(new byte[] {2})));
            open.close(); // with nothing left to write, of which the kernel tells nobody
        } finally {
            shell.destroyForcibly();
        }
        daemon.start();
        assertArrayEquals(new byte[] {1}, Files.readAllBytes(daemon.mount("file")));
    }

    /** As a container or a hardened service has it, which was started while this was mounted. */
    @Test
    @LongTest(Subject.MOUNT)
    void shouldUnmountWhereAnotherNamespaceHasACopyOfTheMount() throws Exception {
        // given
        daemon.start();
        List<String> command =
                List.of(
                        "unshare",
                        "--mount",
                        "--propagation=private",
                        "sh",
                        "-c",
                        "echo; sleep 600");
        Process container = new ProcessBuilder(command).start();
        try {
            container.inputReader().readLine();

            // when
            daemon.umount();

            // then
            assertFalse(daemon.isMounted());
            daemon.requireIntact();
        } finally {
            container.descendants().forEach(ProcessHandle::destroyForcibly);
            container.destroyForcibly();
        }
    }

    @Test
    @LongTest(Subject.MOUNT)
    void shouldLeaveNothingBehindWhenToldToStopWhileItStarts() throws Exception {
        // given
        daemon.launchInForeground();
        Until.holds("it has begun", () -> Files.exists(daemon.data(".lockfile")));

        // when
        daemon.terminate();

        // then
        assertFalse(daemon.isMounted());
        daemon.start();
        Files.writeString(daemon.mount("file"), "served");
    }

    @Test
    void shouldKeepStrayFilesAsideWhenToldTo() throws Exception {
        // given
        Files.createDirectories(daemon.mount("nodes/node1"));
        Files.writeString(daemon.mount("nodes/node1/stray"), "written while nothing was mounted");
        Files.writeString(daemon.mount("differs"), "stray");

        // when
        CommandRun refused = daemon.tryStart();
        daemon.start("--move-stray");

        // then
        assertEquals(1, refused.status());
        assertTrue(refused.err().contains("--move-stray"), refused::toString);
        assertFalse(Files.exists(daemon.mount("nodes")));
        String list = daemon.runOnData("stray", "list", "--json").requireSuccess().out();
        String find = StatusJson.parse(list).path("found").asString();
        Files.writeString(daemon.mount("differs"), "ours");

        CommandRun take = daemon.runOnData("stray", "take", find, "--mount=" + daemon.mount());
        assertEquals(1, take.status(), take::toString);
        assertTrue(take.out().contains("left      /differs"), take::toString);
        assertEquals(
                "written while nothing was mounted",
                Files.readString(daemon.mount("nodes/node1/stray")));
        assertEquals("ours", Files.readString(daemon.mount("differs")));

        daemon.runOnData("stray", "take", find, "--overwrite", "--mount=" + daemon.mount())
                .requireSuccess();
        assertEquals("stray", Files.readString(daemon.mount("differs")));
        daemon.runOnData("stray", "drop", "--yes", find).requireSuccess();
        assertEquals(
                "nothing was found\n", daemon.runOnData("stray", "list").requireSuccess().out());
    }

    @Test
    void shouldLetProgramsSetModesWhenToldTo() throws Exception {
        // given
        Path source = daemon.beside("source");
        Files.writeString(source, "content");
        CommandRun.of("chmod", "0755", source.toString()).requireSuccess();
        CommandRun.of("chown", "12345:12345", source.toString()).requireSuccess();
        daemon.start();
        List<String> copy = List.of("cp", "-a", source.toString(), daemon.mount("copy").toString());
        assertEquals(1, CommandRun.of(CommandRun.LIMIT, copy).status(), "strict is the default");
        daemon.umount();

        // when
        daemon.start("--chmod=ignore");

        // then
        CommandRun.of(CommandRun.LIMIT, copy).requireSuccess();
        String target = daemon.mount("installed").toString();
        CommandRun.of("install", "-m", "0777", source.toString(), target).requireSuccess();
        assertEquals(
                "640 0\n640 0\n",
                CommandRun.of("stat", "-c", "%a %u", daemon.mount("copy").toString(), target)
                        .requireSuccess()
                        .out());
    }

    /** One daemon, since each start takes a second. */
    @Test
    void shouldBeWhatProgramsExpect() throws Exception {
        daemon.start();
        lookToToolsAsTheOriginalDoes();
        findItsDataFromADirectoryInTheMount();
        mapAFileThatWasJustMade();
        writeAllOrNothingAcrossTheLargestSize();
    }

    /** Names the daemon, since several may run on the machine. */
    private void findItsDataFromADirectoryInTheMount() throws Exception {
        // given
        Path file = daemon.mount("storage.cfg");
        Files.writeString(file, "dir: local\n");
        long then = daemon.status().journal().lastIndex();
        Files.writeString(file, "dir: changed\n");

        // when, then
        assertTrue(here("journal", "stat").out().contains(daemon.data("journal").toString()));
        assertTrue(here("history", "storage.cfg").out().contains("storage changed"));
        assertTrue(here("diff", "storage.cfg").out().contains("+dir: changed"));
        here("restore", "--yes", "storage.cfg", "--at=" + then);
        assertEquals("dir: local\n", Files.readString(file));
    }

    private CommandRun here(String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "-C", daemon.mount().toString()));
        command.add(Daemon.launcher().toString());
        command.addAll(List.of(arguments));
        return CommandRun.of(CommandRun.LIMIT, command).requireSuccess();
    }

    private void lookToToolsAsTheOriginalDoes() {
        // given
        String mount = ShellWord.of(daemon.mount());

        // when, then
        assertEquals(List.of(".", ".."), lines("ls -a " + mount).subList(0, 2));
        List<String> inodes = lines("cd " + mount + " && ls -A | xargs stat -c %i");
        assertEquals(11, inodes.size(), "six computed files, four links, cluster-id");
        assertEquals(inodes.size(), Set.copyOf(inodes).size(), inodes::toString);
        assertEquals(List.of("/dev/fuse fuse"), lines("findmnt -rno SOURCE,FSTYPE " + mount));
        assertEquals(
                List.of(daemon.mount().toString()), lines("findmnt -t fuse -no TARGET " + mount));
    }

    private static List<String> lines(String command) {
        return CommandRun.of("sh", "-c", command).requireSuccess().out().lines().toList();
    }

    private void mapAFileThatWasJustMade() throws IOException {
        // given
        Path path = daemon.mount("mapped");
        try (FileChannel file = FileChannel.open(path, CREATE_NEW, READ, WRITE)) {
            file.write(ByteBuffer.wrap(new byte[4096]));

            // when
            MappedByteBuffer mapped = file.map(FileChannel.MapMode.READ_WRITE, 0, 4096);
            mapped.put(7, (byte) 42);
            mapped.force();
        }

        // then
        assertEquals(42, Files.readAllBytes(path)[7]);
    }

    /** On the descriptor that made the file the kernel cuts a write at the page, as there. */
    private void writeAllOrNothingAcrossTheLargestSize() throws IOException {
        // given
        Path path = daemon.mount("file");
        ByteBuffer ten = ByteBuffer.wrap("0123456789".getBytes());
        Files.write(path, new byte[] {1});
        try (FileChannel file = FileChannel.open(path, WRITE)) {

            // when, then
            IOException refused =
                    assertThrows(IOException.class, () -> file.write(ten, MEBIBYTE - 5));
            assertEquals("File too large", refused.getMessage());
            assertEquals(1, Files.size(path));
        }
        try (FileChannel made = FileChannel.open(daemon.mount("made"), CREATE_NEW, WRITE)) {
            assertEquals(5, made.write(ten.rewind(), MEBIBYTE - 5));
        }
        assertEquals(MEBIBYTE, Files.size(daemon.mount("made")));
    }

    @Test
    @LongTest(Subject.MOUNT)
    void shouldUnmountBesideAClientThatComesAndGoes() throws IOException {
        // given: there is a file open nearly all the time
        daemon.start();
        Files.createFile(daemon.mount("file"));
        String pause = "select undef, undef, undef, ";
        String loop = "while (open F, '<', $ARGV[0]) { %s 0.3; close F; %s 0.05 }";
        Process client =
                new ProcessBuilder(
                                "perl",
                                "-e",
                                loop.formatted(pause, pause),
                                daemon.mount("file") + "")
                        .start();
        try {
            String open =
                    "ls -l /proc/"
                            + client.pid()
                            + "/fd | grep -qF "
                            + ShellWord.of(daemon.mount());
            Until.holds("it has come", () -> CommandRun.of("sh", "-c", open).status() == 0);

            // when
            daemon.umount();

            // then
            assertFalse(daemon.isMounted());
        } finally {
            client.destroyForcibly();
        }
    }
}
