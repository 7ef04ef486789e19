package org.jpmxcfs.fuse.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls of fsync on a real mount, whose disk finishes no sync until the test lets it. */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class WaitingFsyncIT {
    private Daemon daemon;
    private Path stall;

    @BeforeEach
    void prepare() throws IOException {
        daemon = Daemon.of(WaitingFsyncIT.class);
        stall = daemon.beside("stall");
        HangingSyncs.prepare(daemon);
        HangingSyncs.whileExists(stall, daemon);
    }

    @AfterEach
    void clear() throws IOException {
        if (daemon != null) {
            Files.deleteIfExists(stall);
            daemon.close();
        }
    }

    @Test
    void shouldTimeOutWhileACommandMakesItsChangeAndSaysThatItIsNotSafeYet() throws Exception {
        // given
        daemon.startInForeground();
        Path locks = Files.createDirectories(daemon.mount("priv", "lock"));
        Path other = Files.createDirectory(daemon.mount("other"));
        Path file = Files.writeString(daemon.mount("datacenter.cfg"), "keyboard: de\n");
        Path wanted = Files.createDirectory(daemon.beside("wanted"));
        Files.writeString(wanted.resolve("datacenter.cfg"), "keyboard: fr\n");
        stallAfterWrite();

        // when
        List<Process> callers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            callers.add(sync(other));
        }
        CommandRun apply =
                daemon.run("apply", wanted.toString(), "--yes", "--mount=" + daemon.mount());

        // then
        assertEquals(1, apply.status(), apply::err);
        assertTrue(apply.err().contains("is made, but not yet safe from a power"), apply::err);
        assertEquals("keyboard: fr\n", Files.readString(file));
        assertEquals(List.of(), List.of(locks.toFile().list()));
        for (Process caller : callers) {
            assertTrue(outputOf(caller).contains("timed out"));
        }
        Files.createDirectory(other.resolve("unlocked"));

        Files.delete(stall);
        assertEquals(0, sync(file).waitFor());
    }

    @ParameterizedTest
    @ValueSource(strings = {"kernel", "libfuse"})
    void shouldEndAtASignal(String binding) throws Exception {
        // given a caller that survives the signal, and so can tell its error
        Prerequisites.requireProgram("perl", "perl");
        daemon.startInForeground("--binding=" + binding);
        Path file = stallAfterWrite();
        String script =
                "use IO::Handle; $SIG{TERM} = sub {}; open(my $f, '<', shift) or die; $f->sync or print $!{EINTR} ? 'EINTR' : $!";
        Process caller = new ProcessBuilder("perl", "-e", script, file.toString()).start();
        awaitWaitingFsync();

        // when
        assertTrue(caller.toHandle().destroy());

        // then
        assertEquals("EINTR", outputOf(caller));
    }

    @Test
    void shouldSucceedAcrossAStopWhileOtherCallsAreServed() throws Exception {
        // given
        daemon.startInForeground();
        Process caller = sync(stallAfterWrite());
        awaitWaitingFsync();

        // when
        daemon.process().destroy();
        Until.holds("the stop waits", () -> daemon.foregroundErr().contains("calls of fsync"));
        Files.writeString(daemon.mount("meanwhile"), "served");
        assertTrue(caller.isAlive());
        Files.delete(stall);

        // then
        assertEquals(0, caller.waitFor());
        assertEquals(0, daemon.terminate());
        assertFalse(daemon.foregroundErr().contains("giving up"), daemon::foregroundErr);
    }

    /** Returns a file whose content is not synced. */
    private Path stallAfterWrite() throws IOException {
        Files.createFile(stall);
        return Files.writeString(daemon.mount("unsynced"), "content");
    }

    /** The daemon starts this thread for the first fsync that has to wait. */
    private void awaitWaitingFsync() throws IOException {
        String threads = "/proc/%d/task/*/comm".formatted(daemon.process().pid());
        Until.holds(
                "an fsync waits",
                () -> CommandRun.of("sh", "-c", "grep -qsx fsync " + threads).status() == 0);
    }

    private static Process sync(Path path) throws IOException {
        return new ProcessBuilder("env", "LC_ALL=C", "sync", path.toString())
                .redirectErrorStream(true)
                .start();
    }

    private static String outputOf(Process process) throws IOException {
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
