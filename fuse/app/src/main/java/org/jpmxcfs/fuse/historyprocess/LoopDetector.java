package org.jpmxcfs.fuse.historyprocess;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds a thread in an endless loop: one that computes for long without ever waiting. Java cannot
 * stop a thread, so the process has to end.
 */
final class LoopDetector {
    /** A thread that waits in native code counts no waits, so a low load counts as one. */
    private static final int IDLE_BELOW_PERCENT = 10;

    /**
     * A thread at one moment.
     *
     * @param busyNanos its processor time since it last waited
     */
    private record Sample(long cpuNanos, long waits, long busyNanos) {}

    private final Duration busyMax;
    private final Duration interval;
    private Map<Long, Sample> samples = Map.of();
    private long sampledNanos = System.nanoTime();

    /**
     * A detector without samples.
     *
     * @param busyMax the processor time without a wait that counts as endless
     * @param interval the least time between two samples
     */
    LoopDetector(Duration busyMax, Duration interval) {
        this.busyMax = busyMax;
        this.interval = interval;
    }

    /** Takes a sample if one is due, and returns a thread that has exceeded the limit. */
    synchronized Optional<ThreadInfo> findLoop() {
        long elapsedNanos = System.nanoTime() - sampledNanos;
        if (elapsedNanos < interval.toNanos()) {
            return Optional.empty();
        }
        sampledNanos += elapsedNanos;
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<Long, Sample> previous = samples;
        samples = new HashMap<>();
        for (long id : threads.getAllThreadIds()) {
            ThreadInfo thread = threads.getThreadInfo(id);
            if (thread == null) {
                continue; // it has just ended
            }
            long cpuNanos = threads.getThreadCpuTime(id);
            Sample before = previous.getOrDefault(id, new Sample(cpuNanos, 0, 0));
            long usedNanos = cpuNanos - before.cpuNanos();
            boolean isBusy =
                    thread.getWaitedCount() == before.waits()
                            && usedNanos >= elapsedNanos / 100 * IDLE_BELOW_PERCENT;
            long busyNanos = isBusy ? before.busyNanos() + usedNanos : 0;
            samples.put(id, new Sample(cpuNanos, thread.getWaitedCount(), busyNanos));
            if (busyNanos > busyMax.toNanos()) {
                return Optional.ofNullable(threads.getThreadInfo(id, Integer.MAX_VALUE));
            }
        }
        return Optional.empty();
    }
}
