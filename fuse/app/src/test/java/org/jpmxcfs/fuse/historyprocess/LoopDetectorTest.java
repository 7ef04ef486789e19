package org.jpmxcfs.fuse.historyprocess;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test's own thread stands for one of the history process. */
class LoopDetectorTest {
    private static final Duration STEP = Duration.ofMillis(20);

    private final LoopDetector detector = new LoopDetector(STEP.multipliedBy(3), Duration.ZERO);

    @Test
    @Tag("slow")
    void shouldFindAThreadThatNeverWaits() {
        Optional<ThreadInfo> found = Optional.empty();
        for (int i = 0; i < 1_000 && !isThisThread(found); i++) {
            compute();
            found = detector.findLoop();
        }

        assertEquals(Thread.currentThread().getName(), found.orElseThrow().getThreadName());
    }

    @Test
    void shouldLeaveAThreadThatWaitsBetweenItsSteps() {
        for (int i = 0; i < 8; i++) {
            compute();
            LockSupport.parkNanos(1_000);

            assertFalse(isThisThread(detector.findLoop()));
        }
    }

    private static boolean isThisThread(Optional<ThreadInfo> found) {
        return found.map(ThreadInfo::getThreadName)
                .equals(Optional.of(Thread.currentThread().getName()));
    }

    private static void compute() {
        long end = cpuNanos() + STEP.toNanos();
        while (cpuNanos() < end) {
            Thread.onSpinWait();
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
