package org.jpmxcfs.fuse.cli.commands;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.machine.systemd.ServiceJobs;
import org.jpmxcfs.fuse.machine.systemd.ServiceNotice;
import org.jpmxcfs.fuse.node.Mounted;

/**
 * Stops a daemon when a signal ends the process, which then exits with 0. A signal during the start
 * waits for it, since a mount may exist already.
 */
final class StopOnSignal implements AutoCloseable {
    private static final long START_SECONDS_MAX = 60;

    private final CompletableFuture<Mounted> running = new CompletableFuture<>();
    private volatile boolean ended;

    private StopOnSignal() {}

    static StopOnSignal begin() {
        StopOnSignal stop = new StopOnSignal();
        Runtime.getRuntime().addShutdownHook(new Thread(stop::stop, "stop"));
        return stop;
    }

    /** Sets the mount to close on a signal, also on one that has arrived already. */
    void started(Mounted mounted) {
        running.complete(mounted);
    }

    @Override
    public void close() {
        ended = true;
        running.complete(null);
    }

    private void stop() {
        if (ended) {
            return;
        }
        ServiceJobs.awaitLaterUnits();
        ServiceNotice.stopping();
        try {
            Mounted mounted = running.get(START_SECONDS_MAX, TimeUnit.SECONDS);
            if (mounted != null) {
                mounted.close();
                Libc.exit(0);
            }
        } catch (InterruptedException | ExecutionException | TimeoutException noStart) {
            // The signal ends the process.
        }
    }
}
