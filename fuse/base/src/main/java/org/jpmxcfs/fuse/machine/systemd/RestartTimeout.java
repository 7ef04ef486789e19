package org.jpmxcfs.fuse.machine.systemd;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jpmxcfs.log.util.BackgroundTask;

/**
 * Keeps systemd from killing a daemon that waits for its disk during a restart. A kill would gain
 * nothing: the process cannot end during a sync, and would only stop serving. Any other stop, such
 * as a shutdown that has replaced the restart, keeps its limit.
 *
 * @param extension lets the stop take this long from now on
 */
public record RestartTimeout(
        BooleanSupplier isWaitingForDisk,
        BooleanSupplier isRestarting,
        Consumer<Duration> extension) {
    /** A handful of syncs during a backup, with a margin. */
    private static final Duration EXTENSION = Duration.ofMinutes(3);

    private static final Duration PERIOD = Duration.ofSeconds(20);

    /** The timeout of this process's service. */
    public static RestartTimeout ofService(BooleanSupplier isWaitingForDisk) {
        return new RestartTimeout(
                isWaitingForDisk,
                ServiceJobs::isRestarting,
                limit -> ServiceNotice.extendTimeout("serving until the disk has finished", limit));
    }

    /** Extends the timeout, and renews that on a thread that ends with the process. */
    public void start() {
        extension.accept(EXTENSION);
        new BackgroundTask("restart-timeout", PERIOD.toNanos(), this::renew, (_, _) -> {})
                .startAfter(PERIOD.toNanos());
    }

    /** Returns the nanoseconds until the next call. */
    long renew() {
        if (isWaitingForDisk.getAsBoolean() && isRestarting.getAsBoolean()) {
            extension.accept(EXTENSION);
        }
        return PERIOD.toNanos();
    }
}
