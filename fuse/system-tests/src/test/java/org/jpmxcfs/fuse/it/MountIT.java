package org.jpmxcfs.fuse.it;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.it.cluster.Writes;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.transport.ipc.RunningProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** One node from its start to its stop, as people and programs meet it. */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MountIT {
    private static final int MEBIBYTE = 1 << 20;

    /** In the words of bash: a directory and a file whose names are not UTF-8. */
    private static final String ODD_DIRECTORY = "$'\\xff\\xfe'";

    private static final String ODD_FILE = ODD_DIRECTORY + "/$'\\x80 \\n\\t\\\\'";

    private Path place;

    /** For the tests that leave it running, since each start takes a second. */
    @AutoClose private Daemon shared;

    private Daemon daemon;

    @BeforeAll
    void prepare() throws IOException {
        place = Workplace.fresh(getClass());
    }

    @AfterEach
    void clear() throws IOException {
        if (daemon != null && daemon != shared) {
            daemon.close();
        }
    }

    private Daemon newDaemon() throws IOException {
        return Daemon.at(Files.createTempDirectory(place, "node")).with("--binding", binding());
    }

    private Daemon runningDaemon() throws IOException {
        if (shared == null) {
            shared = newDaemon();
            shared.start();
        }
        return shared;
    }

    /** The binding that serves the mount. */
    String binding() {
        return "libfuse";
    }

    @Test
    void shouldStopCleanlyOnSigtermAndReplayNothingAtTheNextStart() throws Exception {
        // given
        daemon = newDaemon();
        daemon.startInForeground();
        Path file = daemon.mount("file");
        for (int i = 0; i < 200; i++) {
            Files.writeString(file, "content " + i);
        }
        writeOddFile();
        long last = daemon.status().journal().lastIndex();

        // when
        int status = daemon.terminate();

        // then
        assertEquals(0, status, daemon::foregroundErr);
        assertFalse(daemon.isMounted());
        String applied =
                CommandRun.of(
                                "sqlite3",
                                daemon.data("config.db").toString(),
                                "SELECT applied_index FROM jpmxcfs_state")
                        .out();
        assertEquals(last, Long.parseLong(applied.strip()));
        assertEquals(last, lastOfJournal());
        daemon.requireIntact();
        daemon.start();
        assertEquals("content 199", Files.readString(file));
        requireOddFile();
    }

    @Test
    void shouldSyncBeforeTheAnswerWhenAskedTo() throws Exception {
        daemon = runningDaemon();
        requireSyncs(StandardOpenOption.SYNC, file -> {});
        requireSyncs(StandardOpenOption.DSYNC, file -> {});
        requireSyncs(StandardOpenOption.READ, file -> file.force(false));
    }

    /** What follows each write. */
    private interface Afterwards {
        void call(FileChannel file) throws IOException;
    }

    private void requireSyncs(StandardOpenOption option, Afterwards afterwards) throws IOException {
        // given
        int writes = 200;
        Set<StandardOpenOption> options = Set.of(CREATE_NEW, StandardOpenOption.WRITE, option);
        try (FileChannel file = FileChannel.open(daemon.mount("opened-for-" + option), options)) {
            long before = syncs();
            // when
            for (int i = 0; i < writes; i++) {
                file.write(ByteBuffer.wrap(new byte[] {1}));
                afterwards.call(file);
            }
            // then
            assertTrue(syncs() - before >= writes, "fewer syncs than writes that wait for one");
            NodeStatus.Journal journal = daemon.status().journal();
            assertEquals(journal.lastIndex(), journal.syncedIndex());
        }
    }

    private long syncs() throws IOException {
        return daemon.status().journal().syncs();
    }

    /** In the foreground, or the launcher would make archives of classes beside the quick tier. */
    @Test
    @Tag("short")
    void shouldClearAwayTheMountOfADaemonThatDied() throws Exception {
        // given
        daemon = newDaemon();
        daemon.startInForeground();
        Files.writeString(daemon.mount("file"), "kept");
        writeOddFile();
        DataDirectory data = new DataDirectory(daemon.data());
        assertEquals(Optional.of(daemon.mount()), DataDirLock.mountPoint(data));
        daemon.kill();
        assertTrue(daemon.isMounted());
        // So commands that need no daemon work on the data directory.
        assertEquals(Optional.empty(), DataDirLock.mountPoint(data));
        CommandRun status = daemon.run("status", daemon.mount().toString());
        CommandRun all = daemon.run("status");

        // when
        daemon.startInForeground();

        // then
        assertEquals(1, status.status());
        assertTrue(status.err().contains("has died"), status::err);
        String line = Pattern.quote(daemon.mount().toString()) + " +- +dead\\b";
        assertTrue(
                all.err().contains(ShellWord.of(daemon.mount()) + "' (add its --data-dir"),
                all::toString);
        assertTrue(Pattern.compile(line).matcher(all.out()).find(), all::toString);
        assertEquals("kept", Files.readString(daemon.mount("file")));
        requireOddFile();
    }

    @Test
    void shouldUnmountOnlyWhatIsMountedAndNotInUse() throws Exception {
        // given
        daemon = newDaemon();
        daemon.start();
        ProcessHandle process = daemon.process();
        String mount = daemon.mount().toString();
        Files.writeString(daemon.mount("file"), "held");

        // when
        CommandRun busy;
        try (InputStream held = Files.newInputStream(daemon.mount("file"))) {
            busy = daemon.run("umount", mount);
            assertEquals('h', held.read());
        }
        CommandRun free = daemon.run("umount", mount);
        CommandRun again = InProcess.run("umount", mount);

        // then
        assertEquals(1, busy.status());
        assertTrue(
                busy.err().contains("leave it with 'cd /', end the programs that 'fuser"),
                busy::err);
        assertEquals(0, free.status(), free::err);
        assertFalse(RunningProcess.isThere(process.pid()));
        assertFalse(daemon.isMounted());
        assertEquals(1, again.status());
        assertTrue(again.err().contains(mount + ": nothing is mounted here; "), again::err);
        daemon.requireIntact();
    }

    @Test
    void shouldStoreAllBeforeASignalEndsItBehindTheUnmount() throws Exception {
        // given: more than is stored at once
        daemon = newDaemon();
        daemon.startInForeground("--flush-delay=1h");
        for (int i = 0; i < 20; i++) {
            Writes.replace(Files.createFile(daemon.mount("file-" + i)), new byte[MEBIBYTE]);
        }

        // when
        CommandRun.of("umount", daemon.mount().toString()).requireSuccess();
        int status = daemon.terminate();

        // then
        assertEquals(0, status, daemon::foregroundErr);
        assertFalse(Files.exists(daemon.data("config.db-wal")));
    }

    @Test
    void shouldListLargeDirectoriesCompletelyAndInLinearTime() throws Exception {
        // given
        daemon = runningDaemon();
        Path small = createFiles("small", 1_000);
        Path large = createFiles("large", 5_000);

        // when as many names are listed in both ways; in some rounds Java compiles or collects
        long smallMillis = Long.MAX_VALUE;
        long largeMillis = Long.MAX_VALUE;
        for (int round = 0; round < 4; round++) {
            smallMillis = Math.min(smallMillis, cpuMillisToList(small, 150));
            largeMillis = Math.min(largeMillis, cpuMillisToList(large, 30));
        }

        // then
        try (Stream<Path> names = Files.list(large)) {
            TreeSet<String> distinct =
                    names.map(path -> path.getFileName().toString())
                            .collect(Collectors.toCollection(TreeSet::new));
            assertEquals(5_000, distinct.size());
            assertEquals("file-00000", distinct.first());
            assertEquals("file-04999", distinct.last());
        }
        assertTrue(
                largeMillis < 2.5 * smallMillis + 50,
                largeMillis + " ms in a large directory, " + smallMillis + " in a small one");
    }

    @Test
    void shouldShowChangesInBuiltInFilesAtOnce() throws Exception {
        // given
        daemon = runningDaemon();
        Path guests = Files.createDirectories(daemon.mount("nodes", "node1", "qemu-server"));
        Path storage = daemon.mount("storage.cfg");
        Files.createFile(storage);

        // when, then
        for (int i = 0; i < 50; i++) {
            Path guest = guests.resolve(100 + i + ".conf");
            Files.writeString(guest, "memory: 512\n");
            assertTrue(builtIn(".vmlist").at("/ids").has(String.valueOf(100 + i)));
            Files.delete(guest);
            assertFalse(builtIn(".vmlist").at("/ids").has(String.valueOf(100 + i)));

            long version = builtIn(".version").get("storage.cfg").asLong();
            Files.write(storage, new byte[] {'x'});
            assertTrue(builtIn(".version").get("storage.cfg").asLong() > version);
        }
    }

    @Test
    void shouldHaveAClusterIdThatLocalModeCanOnlyRemove() throws Exception {
        daemon = newDaemon();
        daemon.start();
        String id = inMount("cat cluster-id");
        assertTrue(id.matches("[a-z2-7]{20}\n"), id);
        assertEquals("440\n", inMount("stat -c %a cluster-id"));
        inMount("touch other");

        for (String change : List.of("tee -a", "truncate -s 0", "touch", "mv -f other")) {
            String refusal = inMount("! " + change + " cluster-id </dev/null 2>&1");
            assertTrue(refusal.contains("Permission denied"), change + ": " + refusal);
        }

        assertEquals(id, inMount("cat cluster-id"));
        inMount("rm cluster-id && test ! -e cluster-id");
    }

    private void writeOddFile() {
        inMount("mkdir " + ODD_DIRECTORY + " && printf kept >" + ODD_FILE);
        requireOddFile();
    }

    private void requireOddFile() {
        assertEquals("kept", inMount("cat " + ODD_FILE), "under a name that is not UTF-8");
    }

    private String inMount(String script) {
        return CommandRun.of("bash", "-c", "cd " + ShellWord.of(daemon.mount()) + " && " + script)
                .requireSuccess()
                .out();
    }

    private JsonNode builtIn(String name) throws IOException {
        return StatusJson.parse(Files.readAllBytes(daemon.mount(name)));
    }

    private long lastOfJournal() throws IOException {
        String stat = daemon.runOnData("journal", "stat", "--json").requireSuccess().out();
        return StatusJson.parse(stat).get("lastIndex").asLong();
    }

    private Path createFiles(String name, int count) throws IOException {
        Path directory = Files.createDirectory(daemon.mount(name));
        for (int i = 0; i < count; i++) {
            Files.createFile(directory.resolve("file-%05d".formatted(i)));
        }
        return directory;
    }

    /** What the daemon computes for it, which does not depend on what else this machine does. */
    private long cpuMillisToList(Path directory, int times) throws IOException {
        ProcessHandle process = daemon.process();
        long before = process.info().totalCpuDuration().orElseThrow().toMillis();
        for (int i = 0; i < times; i++) {
            try (Stream<Path> names = Files.list(directory)) {
                assertTrue(names.count() > 0);
            }
        }
        return process.info().totalCpuDuration().orElseThrow().toMillis() - before;
    }
}
