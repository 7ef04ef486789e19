package org.jpmxcfs.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.transport.ipc.RunningProcess;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code bench/run} leaves of a benchmark that has mounts and daemons. */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LeaveNothingIT {
    /** Has a daemon in the background, and a mount where it may. */
    private static final String BENCHMARK =
            """
            mkdir "$TMPDIR/data" "$TMPDIR/mount"
            touch "$TMPDIR/data/file"
            ! [[ $EUID == 0 ]] || mount -t tmpfs none "$TMPDIR/mount" || true
            echo "rmdir $TMPDIR.outer" >>"$TMPDIR/undo"
            echo "rmdir $TMPDIR.outer/never-made" >>"$TMPDIR/undo"
            echo "rmdir $TMPDIR.outer/inner" >>"$TMPDIR/undo"
            mkdir -p "$TMPDIR.outer/inner"
            setsid sleep 600 >/dev/null 2>&1 &
            echo "$TMPDIR"
            echo $!
            """;

    @ParameterizedTest
    @CsvSource({
        "exit 3,         , 3",
        "kill -9 $$,     , 137",
        "sleep 600,  TERM, 143",
        "sleep 600,  INT,  130",
    })
    void shouldLeaveNothingWhicheverWayItEnds(String end, String signal, int status)
            throws Exception {
        // given
        Prerequisites.requireProgram("kill", "procps");
        Process run = start(BENCHMARK + end);
        BufferedReader out = run.inputReader();
        Path directory = Path.of(out.readLine());
        long daemon = Long.parseLong(out.readLine());

        // when
        if (signal != null) {
            new ProcessBuilder("kill", "-" + signal, "" + run.pid()).start().waitFor();
        }

        // then
        assertEquals(status, run.waitFor());
        assertFalse(Files.exists(directory), () -> directory + " is left");
        assertFalse(Files.exists(Path.of(directory + ".outer")), "a change is not undone");
        assertFalse(RunningProcess.isThere(daemon), "the daemon runs on");
        assertFalse(Files.readString(Path.of("/proc/self/mounts")).contains("" + directory));
    }

    /** Signals may be ignored where the test runs, which a shell cannot undo. */
    private static Process start(String benchmark) throws IOException {
        return new ProcessBuilder(
                        List.of(
                                "env",
                                "--default-signal=INT,TERM",
                                "bash",
                                "-c",
                                "set -euo pipefail; source leave-nothing.sh; run \"$@\"",
                                "bench",
                                "bash",
                                "-c",
                                benchmark))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
