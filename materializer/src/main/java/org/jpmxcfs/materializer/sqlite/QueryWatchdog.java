package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.DaemonThreads;

/**
 * Measures the time and memory of one query from a separate thread.
 *
 * <p>The query's thread starts the watchdog, polls {@link #violation}, and closes it. Only the
 * watchdog's thread sets the violation, and the first violation is never replaced.
 *
 * <p>SQLite can interrupt a query only between its instructions, but one row or one function may
 * take minutes and gigabytes. A query that exceeds a limit by a further margin is therefore
 * reported as unstoppable.
 */
final class QueryWatchdog implements AutoCloseable {
    private static final int MEMORY_MIB_MAX = 256;
    private static final int MEMORY_MARGIN_MIB = 64;
    private static final Duration TIME_MARGIN = Duration.ofSeconds(1);
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Path PROCESS_STATUS = Path.of("/proc/self/status");
    private static final Pattern RESIDENT = Pattern.compile("RssAnon:\\s*(\\d+) kB");

    private final Duration limit;
    private final Consumer<String> onUnstoppable;
    private final long queryThreadId = Thread.currentThread().threadId();
    private final long residentMibAtStart;
    private volatile Optional<String> violation = Optional.empty();

    /** Whether the query's thread is in {@link #deliver}, where only its processor time counts. */
    private volatile boolean isDelivering;

    private volatile boolean isClosed;

    private QueryWatchdog(Duration limit, Consumer<String> onUnstoppable) throws IOException {
        this.limit = limit;
        this.onUnstoppable = onUnstoppable;
        this.residentMibAtStart = residentMib();
    }

    /** Watches the calling thread. The callback gets the violation, at most once. */
    static QueryWatchdog start(Duration limit, Consumer<String> onUnstoppable) throws IOException {
        QueryWatchdog watchdog = new QueryWatchdog(limit, onUnstoppable);
        DaemonThreads.create("query-watchdog", watchdog::watch).start();
        return watchdog;
    }

    /** The message about the first limit that the query has passed. */
    Optional<String> violation() {
        return violation;
    }

    /** Runs the delivery of a row. Only its processor time counts: it may wait for a reader. */
    boolean deliver(BooleanSupplier delivery) {
        isDelivering = true;
        try {
            return delivery.getAsBoolean();
        } finally {
            isDelivering = false;
        }
    }

    private void watch() {
        Duration used = Duration.ZERO;
        while (!isClosed) {
            used = used.plusNanos(measurePeriod());
            long grownMib = 0;
            try {
                grownMib = residentMib() - residentMibAtStart;
            } catch (IOException e) {
                report(
                        "the SQL query was cancelled, because jpmxcfs cannot monitor its memory usage: "
                                + e.getMessage());
            }
            if (grownMib > MEMORY_MIB_MAX) {
                report(
                        "the query needs more than %d MiB of memory; narrow it"
                                .formatted(MEMORY_MIB_MAX));
            }
            if (used.compareTo(limit) > 0) {
                report(
                        "the query takes more than %d s; narrow it, or raise --timeout"
                                .formatted(limit.toSeconds()));
            }
            boolean isPastMargin =
                    grownMib > MEMORY_MIB_MAX + MEMORY_MARGIN_MIB
                            || used.minus(TIME_MARGIN).compareTo(limit) > 0;
            if (isPastMargin && !isClosed) {
                onUnstoppable.accept(violation.orElseThrow());
                return;
            }
        }
    }

    /** Waits for one period, and returns how many of its nanoseconds count. */
    private long measurePeriod() {
        LongSupplier clock = isDelivering ? this::processorNanos : System::nanoTime;
        long startNanos = clock.getAsLong();
        LockSupport.parkNanos(PERIOD_NANOS);
        return clock.getAsLong() - startNanos;
    }

    private long processorNanos() {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(queryThreadId);
    }

    private void report(String message) {
        violation = violation.or(() -> Optional.of(message));
    }

    private static long residentMib() throws IOException {
        Matcher resident = RESIDENT.matcher(Names.ofBytes(Files.readAllBytes(PROCESS_STATUS)));
        if (!resident.find()) {
            throw new IOException(
                    PROCESS_STATUS
                            + " does not report the memory usage of the process (no RssAnon line)");
        }
        return Long.parseLong(resident.group(1)) >> 10;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
