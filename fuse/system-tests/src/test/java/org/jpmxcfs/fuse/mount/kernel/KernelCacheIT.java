package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The kernel's cache is right after changes by any client or node. The clients are separate
 * processes, because the process that serves a mount must not access it.
 */
class KernelCacheIT {
    private static final int STRESS_SECONDS = Integer.getInteger("coherence.seconds", 3);

    Path place;
    ServedTree served;
    private Path mount;

    ChangeScope changes() {
        return ChangeScope.OWN;
    }

    KernelVersion kernel() {
        return KernelVersion.RUNNING;
    }

    @BeforeEach
    void prepare() throws IOException {
        place = Workplace.fresh(getClass());
        mount = Files.createDirectory(place.resolve("mnt"));
        served = ServedTree.mount(mount, changes(), kernel());
        change(new Mutation.MakeDirectory(Location.of("dir")));
        change(new Mutation.Create(Location.of("dir/file")));
        write("one");
    }

    @AfterEach
    void clear() throws IOException {
        served.close();
        Workplace.clear(place);
    }

    void change(Mutation mutation) {
        assertTrue(served.change(mutation).isDone(), mutation::toString);
    }

    private void write(String text) {
        change(new Mutation.Write(Location.of("dir/file"), 0, text.getBytes()));
        served.awaitTold();
    }

    String client(String script) {
        return CommandRun.of("bash", "-c", "cd " + ShellWord.of(mount) + " && { " + script + "; }")
                .out()
                .strip();
    }

    Process startClient(String script) throws IOException {
        return new ProcessBuilder(
                        "bash", "-c", "cd " + ShellWord.of(mount) + " && { " + script + "; }")
                .start();
    }

    /** Reads until the kernel has cached the result. */
    void look(String script) {
        client(
                "for i in 1 2 3 4 5 6 7 8; do { "
                        + script
                        + "; } >/dev/null 2>&1; sleep 0.05; done");
    }

    @Test
    void shouldShowAChangeByOthersOfACachedOpenFile() throws IOException {
        // given
        look("cat dir/file; stat dir/file");
        Path go = place.resolve("go");
        String script =
                "exec 3<dir/file; touch %1$s.ready; until [ -e %1$s ]; do sleep 0.01; done; cat <&3";
        Process held = startClient(script.formatted(ShellWord.of(go)));
        Until.holds("it is open", () -> Files.exists(Path.of(go + ".ready")));

        // when
        write("two two");

        // then
        assertEquals("two two 7", client("cat dir/file; stat -c ' %s' dir/file"));
        Files.createFile(go);
        assertEquals("two two", new String(held.getInputStream().readAllBytes()));
    }

    @Test
    void shouldKeepMountsBelowADirectoryThatOthersChange() throws IOException {
        // given
        String script =
                "mount -t tmpfs below dir; echo ready; read; stat dir/file .; mountpoint -q dir && echo there";
        Process held =
                new ProcessBuilder(
                                "unshare",
                                "-m",
                                "bash",
                                "-c",
                                "cd " + ShellWord.of(mount) + "; " + script)
                        .start();
        assertEquals('r', held.getInputStream().read());

        // when
        change(new Mutation.Rename(Location.of("dir/file"), Location.of("dir/moved")));
        change(new Mutation.Create(Location.of("dir/file")));
        client("mkdir dir/mine");
        served.awaitTold();

        // then
        held.getOutputStream().write('\n');
        held.getOutputStream().flush();
        String seen = new String(held.getInputStream().readAllBytes());
        assertTrue(seen.endsWith("there\n"), seen);
    }

    @Test
    void shouldUpdateACachedListing() {
        // given
        look("ls dir; stat dir/fresh; stat dir/file");

        // when
        change(new Mutation.Create(Location.of("dir/fresh")));
        change(new Mutation.Rename(Location.of("dir/file"), Location.of("dir/moved")));
        served.awaitTold();

        // then
        assertEquals("fresh\nmoved", client("ls dir"));
        assertEquals("dir/fresh", client("stat -c %n dir/fresh dir/file 2>/dev/null"));
    }

    @Test
    void shouldFindAFileThatReplacesACachedOne() {
        // given
        change(new Mutation.Create(Location.of("dir/gone")));
        change(new Mutation.Create(Location.of("dir/next")));
        change(new Mutation.Write(Location.of("dir/next"), 0, "next".getBytes()));
        look("stat dir/file dir/gone; cat dir/file dir/gone");

        // when
        change(new Mutation.Rename(Location.of("dir/next"), Location.of("dir/file")));
        change(new Mutation.Delete(Location.of("dir/gone")));
        served.awaitTold();

        // then
        assertEquals("4 next", client("stat -c %s dir/file; cat dir/file").replace('\n', ' '));
        assertEquals("", client("stat dir/gone 2>/dev/null; cat dir/gone dir/next 2>/dev/null"));
        assertEquals("mine", client("set -C; echo mine >dir/gone; cat dir/gone"));
        assertEquals("mine", client("mv dir/gone dir/file; cat dir/file"));
    }

    @Test
    void shouldUpdatePermissionBitsWithTheMajority() {
        // given
        look("stat dir dir/file");

        // when
        served.setQuorate(false);
        served.awaitTold();

        // then
        assertEquals("555 440", client("echo $(stat -c %a dir dir/file)"));
        assertEquals("", client("echo x >dir/file") + client("cat dir/none"));
        served.setQuorate(true);
        served.awaitTold();
        assertEquals("755 640", client("echo $(stat -c %a dir dir/file)"));
    }

    @Test
    void shouldComputeAVirtualFileAtEachOpen() {
        // given
        look("cat .computed");

        // when
        served.setComputed("another, and longer\n");

        // then
        assertEquals("another, and longer", client("cat .computed"));
    }

    @Test
    void shouldContinueToReadAnOpenFileThatOthersRemove() throws IOException {
        // given
        Process held = startClient("exec 3<dir/file; echo ready; read; cat <&3");
        assertEquals('r', held.getInputStream().read());

        // when
        change(new Mutation.Delete(Location.of("dir/file")));
        served.awaitTold();

        // then
        assertEquals("", client("ls dir"));
        held.getOutputStream().write('\n');
        held.getOutputStream().flush();
        assertEquals("eady\none", new String(held.getInputStream().readAllBytes()));
    }

    @Test
    void shouldAppendAfterTheDataOfOthers() {
        // given
        look("cat dir/file; stat dir/file");

        // when
        write("one and more");
        client("echo -n ', mine' >>dir/file");

        // then
        assertEquals("one and more, mine", client("cat dir/file"));
    }

    @Test
    void shouldNotNotifyTheKernelOfItsOwnChanges() {
        // given
        look("cat dir/file; ls -l dir; stat dir/next");
        long before = served.served().device.noticeCount();

        // when
        client(
                "for i in 1 2 3; do echo $i >dir/next; mv dir/next dir/file; done; mkdir d; rmdir d");

        // then
        served.awaitTold();
        assertEquals(before, served.served().device.noticeCount());
        assertEquals("3", client("cat dir/file"));
    }

    @Test
    void shouldRepeatANoticeAboutANodeUntilTheKernelFindsOrForgetsIt() {
        // given a node whose answer has not reached the kernel
        KernelMount mounted = served.served();
        KnownNode node = new KnownNode(999, 999, Location.of(999), 0, 0);
        node.lookedUp(0);
        long manyNotices = mounted.device.noticeCount() + 50;

        // when
        mounted.notifier.invalidate(node);

        // then
        Until.holds(
                "it is repeated or given up",
                () -> mounted.device.noticeCount() > manyNotices || served.isTold());
        assertFalse(served.isTold());
        node.forget(1);
        served.awaitTold();
    }

    @Test
    void shouldUpdatePermissionBitsAfterAMoveIntoPriv() {
        // given
        client("mkdir priv");
        look("stat dir/file");

        // when
        client("mv dir/file priv/file");

        // then
        served.awaitTold();
        assertEquals("600", client("stat -c %a priv/file"));
    }

    @Test
    void shouldGrantContendedLocks() {
        // given
        String fight =
                """
                perl -e 'for (1 .. 150) {
                    for my $lock ("priv/lock/a", "priv/lock/$ARGV[0]") {
                        mkdir $lock and rmdir $lock and print "granted\\n";
                    }
                }' $j\
                """;

        // when
        client("mkdir -p priv/lock");
        String granted = client("for j in 1 2 3 4; do " + fight + " & done | wc -l");

        // then
        assertTrue(Integer.parseInt(granted) > 4 * 150, granted);
        assertEquals("", client("ls priv/lock"));
    }

    /** An expired lock is released without a request of the kernel to remove it. */
    @Test
    void shouldGrantALockWhileOthersExpire() throws Exception {
        // given
        client("mkdir -p priv/lock");
        String takeUntilTheEnd =
                """
                perl -e '$| = 1;
                until (-e "dir/end") {
                    mkdir "priv/lock/a" and rmdir "priv/lock/a" and $taken++ == 0 and print "taken\\n";
                }
                print "ended\\n"'\
                """;
        Process taker = startClient(takeUntilTheEnd);
        assertEquals("taken", taker.inputReader().readLine());
        Process holder =
                startClient("perl -lne 'BEGIN { $| = 1 } print mkdir($_) ? \"held\" : $!'");

        // when
        try (Writer locks = holder.outputWriter()) {
            for (int i = 0; i < 200; i++) {
                String lock = "priv/lock/expired" + i;
                locks.append(lock).append('\n').flush();
                assertEquals("held", holder.inputReader().readLine());
                change(new Mutation.Delete(Location.of(lock)));
            }
        }
        change(new Mutation.Create(Location.of("dir/end")));

        // then
        assertTrue(taker.waitFor(10, TimeUnit.MINUTES) && holder.waitFor(10, TimeUnit.MINUTES));
        assertEquals("ended", taker.inputReader().readLine());
    }

    @Test
    void shouldForgetNodesWhenTheKernelDoes() {
        // given
        look("ls -l . dir; stat dir/file");
        int before = served.served().cache.known.count();

        // when
        change(new Mutation.Delete(Location.of("dir/file")));
        client("stat dir/file 2>&1 || true");

        // then
        Until.holds(
                "the removed file is forgotten",
                () -> before > served.served().cache.known.count());
    }

    @Test
    void shouldShowNothingStaleTornOrLostInAStormOfChanges() throws Exception {
        // given
        long seed = TestSeed.get();
        System.out.println("KernelCacheIT: repeat with -Dseed=" + seed);

        // when
        Map<String, Long> counts =
                MountCoherence.run(
                        Files.createDirectory(place.resolve("stress")),
                        STRESS_SECONDS,
                        seed,
                        changes(),
                        kernel());

        // then
        System.out.println("KernelCacheIT: " + counts);
        assertTrue(CoherenceCounts.isClean(counts), () -> counts + ", seed " + seed);
        assertTrue(counts.get("checks") > 10_000, counts::toString);
    }
}
