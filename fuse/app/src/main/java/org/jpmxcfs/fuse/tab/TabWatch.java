package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.control.LinkRequests.LastingChanges;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.UserException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a script of the tab's package when this node's periods change, or the daemon asks for it.
 * The script tells the other nodes which periods those are, and fails if Proxmox no longer shows
 * the tab. It loads Proxmox's modules, so it is left to the daemon to renew the same announcement.
 */
public final class TabWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TabWatch.class);
    private static final Duration RENEW_EVERY = Duration.ofMinutes(1);
    private static final Duration START_AFTER = Duration.ofSeconds(10);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(5);

    /** The script waits for pmxcfs, however long that hangs. */
    public static final Duration RUN_MAX = Duration.ofSeconds(20);

    /** Keeps the status entry small. */
    private static final int PERIODS_MAX = 200;

    /** Gives the periods to announce, the oldest first. */
    @FunctionalInterface
    public interface Periods {
        List<Coverage.Period> get() throws IOException;
    }

    private final Path script;
    private final Periods periods;
    private final Supplier<Optional<LastingChanges>> changes;
    private final BooleanSupplier renewal;
    private final LongSupplier nanoClock;
    private final Duration runMax;
    private final BackgroundTask task =
            new BackgroundTask(
                    "tab-watch",
                    RENEW_EVERY.toNanos(),
                    this::look,
                    (reason, _) -> LOG.warn("the check of the History tab has failed: {}", reason));

    /** What the script has found. A run that does not end says nothing about the tab. */
    private volatile Optional<String> fault = Optional.empty();

    // Used by the task's thread only.
    private Optional<List<Coverage.Period>> announced = Optional.empty(); // empty if it is due
    private Optional<LastingChanges> announcedAfter = Optional.empty();
    private long renewedNanos;

    /**
     * A watch that is not started yet.
     *
     * @param changes the periods stay the same while this does; empty if that is unknown
     * @param renewal gives the announcement a new time; false if the script must run
     */
    public TabWatch(
            Path script,
            Periods periods,
            Supplier<Optional<LastingChanges>> changes,
            BooleanSupplier renewal,
            LongSupplier nanoClock,
            Duration runMax) {
        this.periods = periods;
        this.script = script;
        this.changes = changes;
        this.renewal = renewal;
        this.nanoClock = nanoClock;
        this.runMax = runMax;
    }

    /** The first look comes a little later, when Proxmox's tools can connect. */
    public void start() {
        task.startAfter(START_AFTER.toNanos());
    }

    /** What {@code health} says; empty if the tab works or is not installed. Any thread. */
    public Optional<String> warning() {
        return fault.filter(_ -> !Files.notExists(script))
                .map(reason -> "the History tab does not work: " + reason);
    }

    /** Looks now, in the calling thread. */
    void attempt() {
        task.attempt();
    }

    private long look() throws IOException {
        if (Files.notExists(script)) {
            return LOOK_EVERY.toNanos();
        }
        if (announced.isPresent()
                && nanoClock.getAsLong() - renewedNanos >= RENEW_EVERY.toNanos()) {
            renewedNanos = nanoClock.getAsLong();
            if (!renewal.getAsBoolean()) {
                announced = Optional.empty();
            }
        }
        Optional<LastingChanges> now = changes.get();
        if (!isAnnouncedAfter(now)) {
            List<Coverage.Period> present = List.copyOf(periods.get());
            if (!announced.equals(Optional.of(present))) {
                announce(present);
            }
            announcedAfter = now;
        }
        return LOOK_EVERY.toNanos();
    }

    /** A node without periods cannot answer for the moment, which may pass without a change. */
    private boolean isAnnouncedAfter(Optional<LastingChanges> now) {
        return now.isPresent()
                && now.equals(announcedAfter)
                && announced.filter(some -> !some.isEmpty()).isPresent();
    }

    private void announce(List<Coverage.Period> all) throws IOException {
        announced = Optional.empty();
        String text =
                all.stream()
                        .skip(Math.max(0, all.size() - PERIODS_MAX))
                        .map(one -> one.after() + "-" + one.last() + "@" + one.endMillis())
                        .collect(Collectors.joining(" ", "covers ", ""));
        ProgramRun run =
                ProgramRun.of(List.of("perl", script.toString(), text), runMax.toSeconds());
        if (run.status() != 0) {
            // Warnings of Proxmox's modules come before the script's own line.
            String reason = run.text().lines().reduce(script + " has failed", (_, last) -> last);
            fault = Optional.of(reason);
            throw new UserException(reason);
        }
        fault = Optional.empty();
        announced = Optional.of(all);
        renewedNanos = nanoClock.getAsLong();
    }

    @Override
    public void close() {
        task.close();
    }
}
