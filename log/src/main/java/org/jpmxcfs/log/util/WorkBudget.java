package org.jpmxcfs.log.util;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;

/**
 * Limits the time and memory that one thread spends on a piece of work. Java cannot stop a thread,
 * and an interrupt would close the thread's files, so long loops call {@link #check} instead.
 *
 * <p>Memory has two limits. The limit on what the thread allocates, garbage included, bounds the
 * pauses of the garbage collector. The limit on the growth of the heap keeps the process from
 * running out of memory.
 *
 * <p>A budget belongs to the thread that created it, and only that thread may use or close it. A
 * thread has at most one budget; a new one replaces the previous one. Once a check has failed,
 * every later check of that budget fails too, so work that catches the exception is still stopped.
 *
 * <p>This class serves programs that embed the libraries. jpmxcfs itself sets no budget, because it
 * reads the history in a separate process.
 */
public final class WorkBudget implements AutoCloseable {
    private static final ThreadLocal<WorkBudget> CURRENT = new ThreadLocal<>();

    /** The heap is measured only after this much allocation, because measuring takes a lock. */
    private static final long HEAP_LOOK_EVERY_BYTES = 1 << 20;

    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    /** What the thread has allocated before this budget began, or within {@link #unchecked}. */
    private long uncountedBytes = threads.getCurrentThreadAllocatedBytes();

    private final long deadlineNanos;
    private final long bytesMax;
    private final long usedHeapBytesMax;

    /** The value of {@link #allocatedBytes} when the heap was last measured. */
    private long heapLookBytes;

    /** Which limit was exceeded; empty until a check fails. */
    private String excess = "";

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

    private WorkBudget(long deadlineNanos, long bytesMax, long usedHeapBytesMax) {
        this.deadlineNanos = deadlineNanos;
        this.bytesMax = bytesMax;
        this.usedHeapBytesMax = usedHeapBytesMax;
    }

    /**
     * Limits the calling thread until it closes the budget.
     *
     * @param deadlineNanos a value of {@link System#nanoTime}
     * @param bytesMax that the thread may allocate
     * @param keptBytesMax by which the used heap may grow; never more than half of what is free
     */
    public static WorkBudget begin(long deadlineNanos, long bytesMax, long keptBytesMax) {
        long usedBytes = usedHeapBytes();
        long halfOfFreeBytes = (Runtime.getRuntime().maxMemory() - usedBytes) / 2;
        long usedBytesMax = usedBytes + Math.min(keptBytesMax, halfOfFreeBytes);
        WorkBudget budget = new WorkBudget(deadlineNanos, bytesMax, usedBytesMax);
        CURRENT.set(budget);
        return budget;
    }

    /**
     * Lets the calling thread work only while a part of the heap is free, whoever uses the rest.
     * The first check already measures the heap, so that many small pieces of work cannot fill it
     * either.
     */
    public static WorkBudget leaving(long freeHeapBytes) {
        WorkBudget budget =
                new WorkBudget(
                        System.nanoTime() + Long.MAX_VALUE / 2,
                        Long.MAX_VALUE,
                        Runtime.getRuntime().maxMemory() - freeHeapBytes);
        budget.heapLookBytes = -HEAP_LOOK_EVERY_BYTES;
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
        if (excess.isEmpty()) {
            excess = findExcess();
        }
        if (!excess.isEmpty()) {
            throw new Exceeded(excess);
        }
    }

    private String findExcess() {
        long bytes = allocatedBytes();
        if (bytes > bytesMax) {
            return "it allocates more than %d MiB".formatted(bytesMax >> 20);
        }
        if (bytes - heapLookBytes >= HEAP_LOOK_EVERY_BYTES) {
            heapLookBytes = bytes;
            if (usedHeapBytes() > usedHeapBytesMax) {
                return "it needs too much of the heap";
            }
        }
        return System.nanoTime() - deadlineNanos > 0 ? "it takes too long" : "";
    }

    private static long usedHeapBytes() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** Why a check has ended the work; empty if none has. */
    public String excess() {
        return excess;
    }

    /**
     * The allocated bytes that count against this budget. Only the budget's thread may call this.
     */
    public long allocatedBytes() {
        return threads.getCurrentThreadAllocatedBytes() - uncountedBytes;
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
