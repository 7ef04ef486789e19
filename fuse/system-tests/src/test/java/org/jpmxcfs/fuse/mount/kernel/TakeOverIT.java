package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A client that has files open while one process hands the mount over to the next. */
class TakeOverIT {
    private static final int HANDOVERS = 20;
    private static final int COMPUTED = 5; // a file and four links
    private static final KernelVersion PROXMOX_8 = KernelVersion.of("6.8.12-17-pve");

    private ServedTree served;
    private Path place;
    private Process client;
    private PrintWriter script;
    private BufferedReader answers;

    private void mount(ChangeScope changes, KernelVersion kernel) throws IOException {
        place = Workplace.fresh(getClass());
        served = ServedTree.mount(Files.createDirectory(place.resolve("mnt")), changes, kernel);
        startClient();
    }

    private void startClient() throws IOException {
        client =
                new ProcessBuilder("bash")
                        .directory(place.toFile())
                        .redirectErrorStream(true)
                        .start();
        script = new PrintWriter(client.outputWriter(), true);
        answers = new BufferedReader(new InputStreamReader(client.getInputStream()));
        assertEquals("", ask("cd mnt"));
    }

    @AfterEach
    void clear() throws IOException {
        client.destroyForcibly();
        served.close();
        Workplace.clear(place);
    }

    private void tell(String command) {
        script.println(command + "; echo .");
    }

    private String hear() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String line = answers.readLine(); !line.equals("."); line = answers.readLine()) {
            text.append(line).append('|');
        }
        return text.toString();
    }

    private String ask(String command) throws IOException {
        tell(command);
        return hear();
    }

    private void change(Mutation mutation) {
        assertTrue(served.change(mutation).isDone(), mutation::toString);
    }

    /** A kernel for each way to cache names: this machine's, and those of Proxmox VE 9. */
    static Stream<Arguments> kernels() {
        return Stream.of(
                        KernelVersion.RUNNING,
                        KernelVersion.of("6.17.13-1-pve"),
                        KernelVersion.of("6.14.11-4-pve"))
                .flatMap(TakeOverIT::aloneAndAsMember);
    }

    /** Also that of Proxmox VE 8, on which a mount does not outlive a kill. */
    static Stream<Arguments> allKernels() {
        return Stream.concat(kernels(), aloneAndAsMember(PROXMOX_8));
    }

    private static Stream<Arguments> aloneAndAsMember(KernelVersion kernel) {
        return Stream.of(
                Arguments.of(ChangeScope.OWN, kernel), Arguments.of(ChangeScope.SHARED, kernel));
    }

    /** The client holds the lock of its directory until it has an answer. */
    @ParameterizedTest
    @MethodSource("allKernels")
    void shouldServeAClientThatChangesNamesDuringEachHandover(
            ChangeScope changes, KernelVersion kernel) throws Exception {
        // given
        mount(changes, kernel);
        ask("mkdir dir");
        tell(
                """
                perl -e 'until (-e "../enough") {
                    open(F, ">", "dir/new") && close(F) && rename("dir/new", "dir/file") or die $!;
                } print "served\\n"'\
                """);

        // when
        for (int i = 0; i < HANDOVERS; i++) {
            long before = served.tree().appliedIndex();
            Until.holds("the client goes on", () -> served.tree().appliedIndex() > before + 2);
            served.handOver(() -> {});
        }

        // then
        Files.createFile(place.resolve("enough"));
        assertEquals("served|", hear());
    }

    @Test
    void shouldEndWithItsProcessWhereTheKernelRepeatsNoRequests() throws Exception {
        mountWithNotes(ChangeScope.OWN, PROXMOX_8);

        assertEquals(Optional.empty(), served.served().passedIfKilled());
    }

    @ParameterizedTest
    @MethodSource("allKernels")
    void shouldServeWhatIsOpenAsBefore(ChangeScope changes, KernelVersion kernel) throws Exception {
        mount(changes, kernel);
        // given
        ask(
                "mkdir dir dir/sub; echo one >dir/file; echo gone >dir/removed; echo old >dir/replaced");
        assertEquals("one|", ask("exec 3<dir/file 4>>dir/log 5<dir/removed; cat <&3"));
        assertEquals("", ask("exec 6<dir/replaced 7<>dir/file 8<.computed; rm dir/removed"));
        assertEquals("c|", ask("read -N 1 c <&8; echo $c; cat dir/file missing >/dev/null 2>&1"));
        assertEquals("", ask("cd dir"));

        // when
        served.handOver(() -> {
            tell("echo two >>file; mkdir ../priv; echo line >&4; cat file");
            served.setComputed("another\n");
            change(new Mutation.Create(Location.of("new")));
            change(new Mutation.Rename(Location.of("new"), Location.of("dir/replaced")));
            change(new Mutation.Create(Location.of("missing")));
        });

        // then
        assertEquals("one|two|", hear());
        assertEquals("gone|", ask("cat <&5"));
        assertEquals("old|", ask("cat <&6"));
        assertEquals("nother|", ask("cat <&8"));
        assertEquals("another|", ask("cat ../.computed"));
        assertEquals("file|log|replaced|sub|", ask("ls"));
        assertEquals("0 replaced|0 ../missing|", ask("stat -c '%s %n' replaced ../missing"));
        assertEquals("One|two|line|", ask("echo -n O >&7; cat file log"));

        // and
        for (int i = 0; i < HANDOVERS; i++) {
            served.handOver(() -> tell("echo x >&4; echo y >t; mv t file; cat file"));
            assertEquals("y|", hear());
        }
        assertEquals("21|", ask("wc -l <log"));
    }

    @Test
    void shouldShowAnotherGroupFromTheNextProcessOn() throws Exception {
        // given
        mount(ChangeScope.OWN, KernelVersion.RUNNING);
        ask("mkdir dir; echo x >dir/file");
        assertEquals("0|0|", ask("sleep 0.2; stat -c %g dir dir/file"));

        // when
        served.setGroup(7);
        served.handOver(() -> {});

        // then
        served.awaitTold();
        assertEquals("7|7|", ask("stat -c %g dir dir/file"));
    }

    private void mountWithNotes() throws IOException {
        mountWithNotes(ChangeScope.OWN, KernelVersion.RUNNING);
    }

    private void mountWithNotes(ChangeScope changes, KernelVersion kernel) throws IOException {
        place = Workplace.fresh(getClass());
        mountWithNotes(changes, kernel, Files.createDirectory(place.resolve("notes")));
    }

    private void mountWithNotes(ChangeScope changes, KernelVersion kernel, Path notes)
            throws IOException {
        Path mount = Files.createDirectory(place.resolve("mnt"));
        served =
                new ServedTree(
                        changes,
                        Optional.of(notes),
                        kernel,
                        settings -> settings.mount(mount, kernel));
        startClient();
    }

    @Test
    void shouldMountWithoutRoomForNotes() throws Exception {
        // given
        place = Workplace.fresh(getClass());
        Path full = Files.createDirectory(place.resolve("full"));
        CommandRun.of("mount", "-t", "tmpfs", "-o", "size=4k", "none", full + "").requireSuccess();
        Files.write(full.resolve("other"), new byte[4096]);

        // when
        mountWithNotes(ChangeScope.OWN, KernelVersion.RUNNING, full);

        // then
        assertEquals("x|", ask("mkdir dir; echo x >dir/file; cat dir/file"));
        assertEquals(Optional.empty(), served.served().passedIfKilled());
    }

    @Test
    void shouldLoseOnlyTheRemovedFileWhoseNoteIsDamaged() throws Exception {
        // given
        mountWithNotes();
        ask("echo one >file; echo lost >lost; echo gone >gone; exec 3<file 4<lost 5<gone; rm lost");
        Path note = names(place.resolve("notes/nodes")).get(0);
        ask("rm gone");
        byte[] damaged = Files.readAllBytes(note);
        Arrays.fill(damaged, (byte) -1);
        Files.write(note, damaged);

        // when
        served.kill(() -> {});

        // then
        assertEquals("one|gone|", ask("cat <&3; cat <&5"));
        assertTrue(ask("stat -L /dev/fd/4").contains("Stale file handle"));
    }

    @Test
    void shouldKeepAfterAKillWhatAnOlderVersionHasPassedOn() throws Exception {
        // given
        mountWithNotes();
        ask("echo gone >file; exec 3<file; rm file");

        // when
        served.handOver(() -> names(place.resolve("notes/nodes")).forEach(TakeOverIT::delete));
        served.kill(() -> {});

        // then
        assertEquals("gone|", ask("cat <&3"));
    }

    @Test
    void shouldLetAnOpenFileBeRemovedWhoseContentCannotBeRead() throws Exception {
        // given
        mountWithNotes();
        ask("echo x >damaged; exec 3<damaged");

        // when
        served.damageContents();

        // then
        assertEquals("removed|", ask("rm damaged && echo removed"));
    }

    @Test
    void shouldNotPassOnAnUnreadableContentAsEmpty() throws Exception {
        // given
        mountWithNotes();
        ask("echo x >damaged; exec 3<damaged");
        served.damageContents();

        // when
        served.handOver(() -> change(new Mutation.Delete(Location.of("damaged"))));

        // then
        String read = ask("cat <&3");
        assertTrue(read.contains("Input/output error"), read);
    }

    @Test
    void shouldServeAnOpenFileThatATransferDropsAfterAKill() throws Exception {
        // given
        mountWithNotes();
        ask("echo old >file; exec 3<file");
        long[] inodes = {served.tree().find("file").inode()};

        // when
        served.kill(() -> {
            change(new Transfer.Begun(Transfer.Source.NODE, 2, 20, "synchronisation"));
            change(new Transfer.Dropped(inodes));
            change(new Transfer.Committed(RemovedContent.ofSize(32)));
        });

        // then
        assertEquals("old|", ask("cat <&3"));
    }

    private static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @MethodSource("kernels")
    void shouldServeWhatIsOpenAfterAKill(ChangeScope changes, KernelVersion kernel)
            throws Exception {
        // given
        mountWithNotes(changes, kernel);
        ask("mkdir dir; echo one >dir/file; echo gone >dir/removed; echo old >dir/replaced");
        ask("exec 3<dir/file 4>>dir/log 5<dir/removed 6<dir/replaced 7<>dir/later; rm dir/removed");
        ask("echo new >t; mv t dir/replaced; cat missing dir/file; cd dir; ls");

        // when
        served.kill(() -> {
            tell("echo two >>file; echo line >&4; cat file");
            change(new Mutation.Create(Location.of("missing")));
        });

        // then
        assertEquals("one|two|", hear());
        assertEquals("gone|old|", ask("cat <&5; cat <&6"));
        assertEquals("0 ../missing|", ask("stat -c '%s %n' ../missing"));
        assertEquals("", ask("rm later; echo x >&7"));
        assertEquals("file|log|replaced|", ask("ls"));

        // and
        served.loseAnswer("once");
        tell("mkdir ../once && echo made");
        served.awaitHeld();
        served.kill(() -> {});
        assertEquals("made|", hear());
        assertEquals("line|new|", ask("cat log replaced"));
    }

    @Test
    void shouldMakeAChangeOnceThatSharedItsWriteBeforeAKill() throws Exception {
        // given
        mountWithNotes();
        served.shareWrites();
        served.loseAnswer("once");
        tell("mkdir once && echo made");
        served.awaitHeld();

        // when
        served.kill(() -> {});

        // then
        assertEquals("made|", hear());
    }

    @Test
    void shouldServeWhatOtherNodesHaveChangedAroundAKill() throws Exception {
        // given
        mountWithNotes(ChangeScope.SHARED, KernelVersion.RUNNING);
        ask("mkdir dir; for i in before meanwhile moved again; do echo $i >dir/$i; done");
        ask("exec 3<dir/before 4<dir/meanwhile 5<dir/moved");
        change(new Mutation.Delete(Location.of("dir/before")));
        change(new Mutation.Rename(Location.of("dir/moved"), Location.of("dir/alias")));
        ask("exec 6<dir/alias 7<dir/alias; stat dir/again");

        // when
        served.kill(() -> {
            change(new Mutation.Delete(Location.of("dir/meanwhile")));
            change(new Mutation.Rename(Location.of("dir/again"), Location.of("dir/new")));
            change(new Mutation.Write(Location.of("dir/alias"), 0, "MOVED".getBytes()));
        });

        // then
        assertEquals("before|meanwhile|MOVED|MOVED|", ask("cat <&3; cat <&4; cat <&5; cat <&6"));
        assertEquals("alias|new|", ask("ls dir"));
        assertEquals("again|", ask("mv dir/new dir/again && cat dir/again"));

        // and
        served.kill(() -> change(new Mutation.Delete(Location.of("dir/alias"))));
        assertEquals("MOVED|", ask("cat <&7"));
    }

    @Test
    void shouldRefuseAChangeWhoseFateIsUnknownWhileItReads() throws Exception {
        // given
        mountWithNotes(ChangeScope.SHARED, KernelVersion.RUNNING);
        ask("echo x >file");
        served.loseAnswer("once");
        tell("mkdir once");
        served.awaitHeld();

        // when
        served.decide(false);
        served.kill(() -> {});

        // then
        assertEquals("x\n", CommandRun.of("cat", place.resolve("mnt/file") + "").out());
        assertTrue(hear().contains("Connection timed out"));
    }

    @Test
    void shouldKeepNothingThatNoClientHasOpenAfterAKill() throws Exception {
        // given
        mountWithNotes();
        change(new Mutation.Create(Location.of("unknown")));
        ask("echo >known; echo >open; exec 3<open; rm open; echo >later; exec 4<later");

        // when
        served.kill(() -> tell("exec 3<&-"));
        hear();
        served.awaitTold();
        ask("echo >new; mv new unknown; rm known later");

        // then
        Path removed = place.resolve("notes/nodes");
        Until.holds("later is kept", () -> names(removed).size() == 1);
        ask("exec 4<&-");
        Until.holds("nothing is kept", () -> names(removed).isEmpty());
        ask("rm unknown");
        Until.holds(
                "only the root is known",
                () -> served.served().cache.known.count() == COMPUTED + 1);
    }

    private static List<Path> names(Path directory) {
        try (Stream<Path> names = Files.list(directory)) {
            return names.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
