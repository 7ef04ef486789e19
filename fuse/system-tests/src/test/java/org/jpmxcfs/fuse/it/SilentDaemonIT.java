package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.transport.ipc.RunningProcess;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A daemon that does not answer, as on a machine that is short of everything, is neither dead nor
 * in use. Here it is stopped, which is as slow as can be on any machine.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@LongTest(Subject.SERVICE)
class SilentDaemonIT {
    /** The daemon of the system would be meant where there is one. */
    private static final String LOG_OF_ANY =
            "mkdir -p /var/lib/pve-cluster && mount -t tmpfs none /var/lib/pve-cluster && %s log"
                    .formatted(ShellWord.of(Daemon.launcher()));

    @AutoClose private Daemon daemon;

    @BeforeEach
    void prepare() throws IOException {
        daemon = Daemon.of(getClass());
    }

    private static void signal(String name, long pid) {
        CommandRun.of("kill", "-" + name, Long.toString(pid)).requireSuccess();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kernel", "libfuse"})
    void shouldBeUnmountedWithoutAnAnswerAndAwaited(String binding) throws Exception {
        // given
        daemon.start("--binding=" + binding);
        Files.writeString(daemon.mount("file"), "stored");
        long pid = daemon.process().pid();
        signal("STOP", pid);

        // when
        Process umount =
                new ProcessBuilder(Daemon.launcher() + "", "umount", daemon.mount() + "")
                        .inheritIO()
                        .start();
        try {
            Until.holds("it is unmounted", () -> !daemon.isMounted());

            // then
            assertTrue(umount.isAlive(), "it waits for the daemon");
        } finally {
            signal("CONT", pid);
        }
        assertEquals(0, umount.waitFor());
        assertFalse(RunningProcess.isThere(pid));
        daemon.requireIntact();
    }

    @Test
    void shouldBeListedAndNotTakenForAnother() throws Exception {
        // given
        daemon.start();
        long pid = daemon.process().pid();
        signal("STOP", pid);
        try {
            // when
            CommandRun all = daemon.run("status");
            CommandRun unclear = CommandRun.of("unshare", "--mount", "sh", "-c", LOG_OF_ANY);
            CommandRun page = daemon.runOnce("web", daemon.mount() + "");

            // then
            String line = Pattern.quote(daemon.mount() + "") + " +- +not answering\\b";
            assertTrue(Pattern.compile(line).matcher(all.out()).find(), all::toString);
            assertEquals(1, unclear.status(), unclear::toString);
            assertTrue(unclear.err().contains("does not answer in time"), unclear::err);
            assertEquals(1, page.status(), page::toString);
            assertTrue(page.err().contains("does not answer within"), page::err);
            assertTrue(page.err().contains(pid + " is idle or stopped"), page::err);
        } finally {
            signal("CONT", pid);
        }
    }

    /** It holds no data directory by which it could be found. */
    @Test
    void shouldNotBeCalledInUseWhereItShowsThePast() throws Exception {
        // given
        daemon.start();
        Path then = Files.createDirectory(daemon.beside("then"));
        daemon.runOnData("mount", then + "", "--at=1").requireSuccess();
        byte[] status = Files.readAllBytes(then.resolve(".jpmxcfs"));
        long pid = StatusJson.read(status, NodeStatus.class).daemon().processId();
        signal("STOP", pid);
        try {
            // when
            CommandRun plain = daemon.runOnce("umount", then + "");
            CommandRun lazy = daemon.run("umount", "--lazy", then + "");

            // then
            assertEquals(1, plain.status(), plain::toString);
            assertTrue(plain.err().contains("its daemon does not answer"), plain::err);
            assertEquals(0, lazy.status(), lazy::toString);
            assertFalse(Workplace.mounts().contains(then));
        } finally {
            signal("CONT", pid);
        }
    }
}
