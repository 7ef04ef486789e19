package org.jpmxcfs.bench.disturbance;

/** Measures the longest time between two events, the first of which is its creation. */
final class Gaps {
    private long lastNanos = System.nanoTime();
    private double longestSeconds;

    synchronized void mark() {
        long nowNanos = System.nanoTime();
        longestSeconds = Math.max(longestSeconds, (nowNanos - lastNanos) / 1e9);
        lastNanos = nowNanos;
    }

    synchronized boolean hasMarkSince(long nanos) {
        return lastNanos - nanos > 0;
    }

    synchronized double longestSeconds() {
        return longestSeconds;
    }
}
