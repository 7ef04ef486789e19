package org.jpmxcfs.log.util;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * Limits the time and memory that one thread spends on a piece of work. Java cannot stop a thread,
 * and an interrupt closes its files, so long loops call {@link #check}. Memory is counted as it is
 * allocated, garbage included: that bounds both the heap and the pauses of its collector.
 */
public final class WorkBudget implements AutoCloseable {
    private static final ThreadLocal<WorkBudget> CURRENT = new ThreadLocal<>();

    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private long uncountedBytes = threads.getCurrentThreadAllocatedBytes();
    private final long deadlineNanos;
    private final long bytesMax;
    private String excess = ""; // kept, since the work may catch the exception

    /** Ends work that is beyond its budget. */
    public static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Exceeded(String reason) {
            super(reason, null, false, false);
        }
    }

    /** Work that must not be ended halfway. */
    @FunctionalInterface
    public interface Work<T> {
        T run() throws IOException;
    }

    private WorkBudget(long deadlineNanos, long bytesMax) {
        this.deadlineNanos = deadlineNanos;
        this.bytesMax = bytesMax;
    }

    /**
     * Limits the calling thread until it closes the budget.
     *
     * @param deadlineNanos a value of {@link System#nanoTime}
     */
    public static WorkBudget begin(long deadlineNanos, long bytesMax) {
        WorkBudget budget = new WorkBudget(deadlineNanos, bytesMax);
        CURRENT.set(budget);
        return budget;
    }

    /**
     * Does nothing unless the calling thread has a budget. Call it only where an exception leaves
     * nothing half done.
     *
     * @throws Exceeded if the budget is used up, and at each later call
     */
    public static void check() {
        WorkBudget budget = CURRENT.get();
        if (budget != null) {
            budget.require();
        }
    }

    /** Runs work in which {@link #check} does nothing; its time counts, its memory does not. */
    public static <T> T unchecked(Work<T> work) throws IOException {
        WorkBudget budget = CURRENT.get();
        if (budget == null) {
            return work.run();
        }
        long countedBytes = budget.allocatedBytes();
        CURRENT.remove();
        try {
            return work.run();
        } finally {
            budget.uncountedBytes += budget.allocatedBytes() - countedBytes;
            CURRENT.set(budget);
        }
    }

    private void require() {
        if (excess.isEmpty() && allocatedBytes() > bytesMax) {
            excess = "it needs more than %d MiB".formatted(bytesMax >> 20);
        } else if (excess.isEmpty() && System.nanoTime() - deadlineNanos > 0) {
            excess = "it takes too long";
        }
        if (!excess.isEmpty()) {
            throw new Exceeded(excess);
        }
    }

    /** Why a check has ended the work; empty if none has. */
    public String excess() {
        return excess;
    }

    /** What the thread has allocated since the beginning. Only it may ask. */
    public long allocatedBytes() {
        return threads.getCurrentThreadAllocatedBytes() - uncountedBytes;
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
