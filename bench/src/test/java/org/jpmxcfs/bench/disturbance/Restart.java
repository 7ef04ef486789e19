package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.bench.disturbance.DisturbedCluster.Engine;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;

/** Replaces the daemon of a node as systemd does, while the node's clients go on calling. */
record Restart(DisturbedNode node, Engine engine) {
    // The limits of jpmxcfs.service.
    private static final long STOP_SECONDS_MAX = 90;
    private static final Duration START_MAX = Duration.ofMinutes(5);

    /** What the command line of the daemon must begin with. */
    List<String> wrapper() throws IOException {
        if (engine == Engine.PMXCFS) {
            return List.of();
        }
        return List.of(
                "env",
                "RESTART_JOB_FILE=" + job(),
                Daemon.SERVICE_START.toString(),
                GuestProcesses.PROGRAM.resolveSibling("restarter").toString(),
                Files.createTempDirectory("restarter").resolve("socket").toString());
    }

    private Path job() {
        return node.disk().image().resolveSibling("restart-job");
    }

    /** Returns the milliseconds from the signal until the next daemon has taken a change. */
    long time(boolean isCrash) throws Exception {
        ProcessHandle started = node.processes().getFirst();
        ProcessHandle daemon =
                engine == Engine.PMXCFS ? started : started.children().findAny().orElseThrow();
        long startNanos = System.nanoTime();
        if (isCrash) {
            daemon.destroyForcibly();
        }
        if (engine == Engine.PMXCFS) {
            node.stopDaemon();
            node.startDaemon();
        } else {
            stop(daemon);
        }
        Until.holdsWithin(
                START_MAX,
                () -> "the next daemon takes a change",
                () -> DisturbedRun.takesChange(node.path("barrier")));
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private void stop(ProcessHandle daemon) throws Exception {
        Files.createFile(job());
        daemon.destroy();
        daemon.onExit().completeOnTimeout(daemon, STOP_SECONDS_MAX, TimeUnit.SECONDS).get();
        daemon.destroyForcibly();
        Workplace.awaitEnd(daemon);
        Files.delete(job());
    }
}
