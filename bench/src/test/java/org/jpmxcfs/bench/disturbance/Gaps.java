package org.jpmxcfs.bench.disturbance;

import java.util.function.LongSupplier;

/** Measures the times between events, the first of which is its creation. */
final class Gaps {
    /** A shorter gap is the client's own pause, or a slow call. */
    private static final double OUTAGE_SECONDS_MIN = 1;

    private final LongSupplier nanoClock;
    private final LongSupplier bootNanos;
    private long lastNanos;
    private double longestSeconds;
    private double outageSeconds;

    /** No time counts that lies before the moment which {@code bootNanos} returns. */
    Gaps(LongSupplier nanoClock, LongSupplier bootNanos) {
        this.nanoClock = nanoClock;
        this.bootNanos = bootNanos;
        lastNanos = nanoClock.getAsLong();
    }

    synchronized void mark() {
        long nowNanos = nanoClock.getAsLong();
        double seconds = Math.min(nowNanos - lastNanos, nowNanos - bootNanos.getAsLong()) / 1e9;
        longestSeconds = Math.max(longestSeconds, seconds);
        outageSeconds += seconds >= OUTAGE_SECONDS_MIN ? seconds : 0;
        lastNanos = nowNanos;
    }

    synchronized boolean hasMarkSince(long nanos) {
        return lastNanos - nanos > 0;
    }

    synchronized double longestSeconds() {
        return longestSeconds;
    }

    /** The sum of the gaps of a second or more. */
    synchronized double outageSeconds() {
        return outageSeconds;
    }
}
