package org.jpmxcfs.log.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;

/** No wake and no stop is lost, whenever it comes and whatever the step waits for. */
final class BackgroundTaskRaces {
    private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final AtomicInteger offered = new AtomicInteger();
    private final Semaphore taken = new Semaphore(0);
    private BackgroundTask task;
    private volatile boolean isStepping;

    private void create(BackgroundTask.Step step) {
        task = new BackgroundTask("task", LONG_NANOS, step, (_, _) -> {});
    }

    /** What a contended lock does, or any other wait of {@code java.util.concurrent}. */
    private static void usePermit() {
        LockSupport.parkNanos(1);
    }

    private long takeOffered() {
        taken.release(offered.getAndSet(0));
        usePermit();
        return BackgroundTask.UNTIL_WOKEN;
    }

    /** Each offer but the first meets the end of the step that took the last one. */
    private void offer() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            offered.incrementAndGet();
            task.wake();
            taken.acquire();
        }
    }

    @Race(schedules = 30)
    void shouldStepAfterEachWake() throws InterruptedException {
        create(this::takeOffered);

        Racers.together(this::offer, () -> task.startAfter(BackgroundTask.UNTIL_WOKEN));

        assertTrue(task.stop());
    }

    @Race(schedules = 40)
    void shouldStopAtOnceThoughTheStepRests() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        create(() -> {
            isStepping = true;
            begun.countDown();
            usePermit();
            task.rest(LONG_NANOS);
            isStepping = false;
            return LONG_NANOS;
        });
        task.start();
        begun.await();

        assertTrue(task.stop());

        assertFalse(isStepping);
        assertEquals("", task.trouble());
    }
}
