package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.Test;

/** In a container whose first process is no init: nobody collects a daemon that has ended. */
@LongTest(Subject.SERVICE)
class NoInitIT {
    private static final String FIRST_PROCESS =
            "exec 'sh', '-c', $ARGV[0] unless $child = fork; waitpid $child, 0; exit $? >> 8";

    @Test
    void shouldNotWaitForADaemonThatNobodyCollects() throws IOException {
        // given
        Path root = Workplace.fresh(NoInitIT.class);
        try (Daemon daemon = Daemon.at(root)) {
            String options = " --data-dir=%s --run-dir=%s --node=a --local --no-ipc && ";
            String script =
                    ShellWord.of(Daemon.launcher())
                            + " mount "
                            + ShellWord.of(daemon.mount())
                            + options.formatted(ShellWord.of(daemon.data()), ShellWord.of(root))
                            + (ShellWord.of(Daemon.launcher())
                                    + " umount "
                                    + ShellWord.of(daemon.mount())
                                    + " && ")
                            + "grep -l '^State:.Z' /proc/[0-9]*/status";

            // when
            CommandRun run =
                    CommandRun.of(
                            "unshare",
                            "--pid",
                            "--fork",
                            "--mount-proc",
                            "perl",
                            "-e",
                            FIRST_PROCESS,
                            script);

            // then
            run.requireSuccess();
            assertTrue(run.out().contains("/status"), "the daemon is a zombie: " + run);
        }
    }
}
