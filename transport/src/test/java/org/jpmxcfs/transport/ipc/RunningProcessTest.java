package org.jpmxcfs.transport.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jpmxcfs.log.util.Polling;
import org.junit.jupiter.api.Test;

class RunningProcessTest {
    private static final Duration WAIT = Duration.ofMinutes(10);

    /**
     * The shell goes on as {@code sleep}, which never asks how its child has ended. The child waits
     * for a line, as the shell would ask if it ended before.
     */
    private static final String ZOMBIE = "exec 3<&0; read line <&3 & echo $!; exec sleep 600";

    @Test
    void shouldTellAZombieFromWhatRuns() throws IOException {
        Process parent = new ProcessBuilder("sh", "-c", ZOMBIE).start();
        try (BufferedReader out = parent.inputReader()) {
            long child = Long.parseLong(out.readLine());
            Path name = Path.of("/proc/%d/comm".formatted(parent.pid()));
            assertTrue(Polling.await(WAIT, () -> Files.readString(name).equals("sleep\n")));
            assertTrue(RunningProcess.isThere(child));

            parent.outputWriter().append('\n').flush();
            assertTrue(Polling.await(WAIT, () -> !RunningProcess.isThere(child)));

            assertTrue(ProcessHandle.of(child).isPresent(), "still in the table");
            assertTrue(RunningProcess.isThere(parent.pid()));
        } finally {
            parent.destroyForcibly();
        }
        assertEquals(137, parent.onExit().join().exitValue());
        assertFalse(RunningProcess.isThere(parent.pid()));
    }
}
