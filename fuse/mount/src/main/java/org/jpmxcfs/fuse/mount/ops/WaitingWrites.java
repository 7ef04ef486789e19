package org.jpmxcfs.fuse.mount.ops;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Limits the bytes of the large writes that are in the engine at once. Further ones wait before
 * their data is copied to the heap, the smallest first. So a stall fills neither the heap nor the
 * queues in which small changes, such as renewals of locks, would wait behind them.
 */
public final class WaitingWrites {
    /** How many can wait. Each occupies a thread, and its data outside the heap. */
    public static final int COUNT_MAX = 1024;

    /** The largest write that never waits here. The number of threads limits their sum. */
    static final int SMALL_BYTES_MAX = 16 << 10;

    static final int ADMITTED_BYTES_MAX = 4 << 20;

    /** The kernel ends a mount in which a request has had no answer for 10 minutes. */
    static final Duration WAIT_MAX = Duration.ofMinutes(5);

    private record Waiter(int bytes, long number, CompletableFuture<Boolean> isAdmitted) {}

    private final Duration waitMax;

    // Guarded by this.
    private final Queue<Waiter> waiters =
            new PriorityQueue<>(
                    Comparator.comparingInt(Waiter::bytes).thenComparingLong(Waiter::number));
    private long lastNumber;
    private int admittedBytes;

    WaitingWrites(Duration waitMax) {
        this.waitMax = waitMax;
    }

    /** Returns the result of {@code write}, or {@code -EBUSY} without running it. */
    int run(int bytes, Runnable beforeWait, IntSupplier write) {
        if (bytes <= SMALL_BYTES_MAX) {
            return write.getAsInt();
        }
        Waiter waiter = enqueue(bytes);
        if (!waiter.isAdmitted.isDone()) {
            beforeWait.run();
            waiter.isAdmitted.completeOnTimeout(false, waitMax.toNanos(), TimeUnit.NANOSECONDS);
        }
        boolean isAdmitted = waiter.isAdmitted.join();
        try {
            return isAdmitted ? write.getAsInt() : -Errnos.EBUSY;
        } finally {
            finish(waiter, isAdmitted);
        }
    }

    private synchronized Waiter enqueue(int bytes) {
        Waiter waiter = new Waiter(bytes, ++lastNumber, new CompletableFuture<>());
        if (waiters.size() < COUNT_MAX) {
            waiters.add(waiter);
            admitNext();
        } else {
            waiter.isAdmitted.complete(false);
        }
        return waiter;
    }

    private synchronized void finish(Waiter waiter, boolean wasAdmitted) {
        if (wasAdmitted) {
            admittedBytes -= waiter.bytes;
            admitNext();
        } else {
            waiters.remove(waiter);
        }
    }

    private void admitNext() {
        while (!waiters.isEmpty() && admittedBytes + waiters.peek().bytes <= ADMITTED_BYTES_MAX) {
            Waiter next = waiters.remove();
            if (next.isAdmitted.complete(true)) {
                admittedBytes += next.bytes;
            }
        }
    }

    /** Refuses the writes that wait now. */
    synchronized void refuseAll() {
        waiters.forEach(waiter -> waiter.isAdmitted.complete(false));
    }
}
