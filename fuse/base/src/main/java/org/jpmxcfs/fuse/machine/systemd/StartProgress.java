package org.jpmxcfs.fuse.machine.systemd;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a long replay at a start. Each report restarts the timeouts of systemd and the launcher.
 * There is no timer, so a replay that hangs still times out. One thread at a time.
 */
public final class StartProgress implements ProgressListener {
    /** How each report begins. The launcher has the same words. */
    private static final String PREFIX = "reading the journal: ";

    private static final Logger LOG = LoggerFactory.getLogger(StartProgress.class);
    private static final Duration FIRST_AFTER = Duration.ofSeconds(2);
    private static final Duration PERIOD = Duration.ofSeconds(3);

    /** The units' TimeoutStartSec: what follows the replay gets as long as a usual start. */
    private static final Duration EXTENSION = Duration.ofMinutes(5);

    private final Consumer<String> lines;
    private final LongSupplier nanoTime;
    private long lastDone = -1; // negative before the first call
    private long dueNanos;

    /** Reports to the log and to systemd, and also to {@code lines}. */
    public StartProgress(Consumer<String> lines) {
        this(lines, System::nanoTime);
    }

    StartProgress(Consumer<String> lines, LongSupplier nanoTime) {
        this.lines = lines;
        this.nanoTime = nanoTime;
    }

    /**
     * Follows the start of another process by its status. The result passes new reports on to
     * {@code lines}, and says whether there were any.
     */
    static BooleanSupplier follow(Supplier<String> status, Consumer<String> lines) {
        // A unit that has failed keeps its last status.
        Set<String> seen = new HashSet<>(status.get().lines().toList());
        return () -> {
            List<String> reports =
                    status.get()
                            .lines()
                            .filter(line -> line.startsWith(PREFIX) && !seen.contains(line))
                            .toList();
            reports.forEach(lines);
            return seen.addAll(reports);
        };
    }

    /** A lower count is progress, too: each phase of a start counts from 0. */
    @Override
    public void advance(long done, long all) {
        long nowNanos = nanoTime.getAsLong();
        if (lastDone < 0) {
            dueNanos = nowNanos + FIRST_AFTER.toNanos();
        } else if (done != lastDone && nowNanos - dueNanos >= 0) {
            dueNanos = nowNanos + PERIOD.toNanos();
            report(done, all);
        }
        lastDone = done;
    }

    private void report(long done, long all) {
        String line =
                all > 0 && done <= all
                        ? PREFIX + "%d of %d entries (%d %%)".formatted(done, all, 100 * done / all)
                        : PREFIX + done + " entries";
        ServiceNotice.extendTimeout(line, EXTENSION);
        LOG.info(line);
        lines.accept(line);
    }
}
