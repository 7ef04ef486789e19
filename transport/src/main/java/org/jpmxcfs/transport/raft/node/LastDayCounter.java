package org.jpmxcfs.transport.raft.node;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Counts the events of the last 24 hours. It stores the time of each event, so it suits only events
 * that occur at most a few times a second. Each call first discards the times that are a day old.
 *
 * <p>Any thread may call it; its methods are synchronized.
 */
final class LastDayCounter {
    private static final long DAY_NANOS = TimeUnit.DAYS.toNanos(1);

    private final LongSupplier nanoClock;
    private final Deque<Long> times = new ArrayDeque<>(); // the oldest first

    LastDayCounter(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    synchronized void add() {
        discardOld();
        times.addLast(nanoClock.getAsLong());
    }

    synchronized int count() {
        discardOld();
        return times.size();
    }

    private void discardOld() {
        long nowNanos = nanoClock.getAsLong();
        while (!times.isEmpty() && nowNanos - times.getFirst() >= DAY_NANOS) {
            times.removeFirst();
        }
    }
}
