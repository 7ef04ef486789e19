package org.jpmxcfs.fuse.data;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How much the history has grown in the last minute. btrfs reports written space as free until it
 * commits, which it does every 30 s, so that growth can fill a disk without notice. One thread.
 */
final class RecentGrowth {
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Increase(long nanos, long bytes) {}

    private final LongSupplier nanoTime;
    private final Deque<Increase> increases = new ArrayDeque<>();
    private long lastSize = Long.MAX_VALUE; // the first size is no growth

    RecentGrowth(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records the present size of the history. */
    void record(long size) {
        long now = nanoTime.getAsLong();
        increases.removeIf(increase -> now - increase.nanos() >= PERIOD_NANOS);
        if (size > lastSize) {
            increases.add(new Increase(now, size - lastSize));
        }
        lastSize = size;
    }

    /** The growth in the minute before the last record. */
    long bytes() {
        return increases.stream().mapToLong(Increase::bytes).sum();
    }
}
