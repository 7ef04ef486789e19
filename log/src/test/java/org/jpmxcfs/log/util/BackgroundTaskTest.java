package org.jpmxcfs.log.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class BackgroundTaskTest {
    private final List<String> reports = new CopyOnWriteArrayList<>();

    @Test
    void shouldReportAFailureOnceUntilTheReasonChanges() throws Exception {
        // given
        Iterator<String> failures = List.of("full", "full", "", "full", "broken").iterator();
        CountDownLatch ended = new CountDownLatch(1);
        BackgroundTask.Step step =
                () -> {
                    if (!failures.hasNext()) {
                        ended.countDown();
                        return BackgroundTask.END;
                    }
                    String reason = failures.next();
                    if (!reason.isEmpty()) {
                        throw new IOException(reason);
                    }
                    return 0;
                };

        // when
        try (BackgroundTask task = task(step)) {
            task.start();
            assertTrue(ended.await(10, TimeUnit.MINUTES));
        }

        // then
        assertEquals(List.of("full", "full", "broken"), reports);
    }

    @Test
    void shouldRestUntilItIsWokenOrStopped() throws Exception {
        // given
        CountDownLatch twice = new CountDownLatch(2);
        BackgroundTask.Step step =
                () -> {
                    twice.countDown();
                    return BackgroundTask.UNTIL_WOKEN;
                };
        BackgroundTask task = task(step);
        task.start();

        // when
        assertTrue(Polling.await(Duration.ofMinutes(10), () -> twice.getCount() <= 1));
        task.wake();

        // then
        assertTrue(twice.await(10, TimeUnit.MINUTES));
        assertTrue(task.stop());
    }

    @Test
    void shouldNotRestInAStepThatWasWokenElsewhere() {
        // given
        AtomicReference<BackgroundTask> task = new AtomicReference<>();
        BackgroundTask.Step step =
                () -> {
                    while (!task.get().isStopped()) {
                        LockSupport.park(); // as a lock does
                    }
                    task.get().rest(TimeUnit.HOURS.toNanos(1));
                    return 0;
                };
        task.set(task(step));
        task.get().start();

        // when, then
        assertTrue(task.get().stop());
    }

    private BackgroundTask task(BackgroundTask.Step step) {
        return new BackgroundTask("test", 1, step, (reason, failure) -> reports.add(reason));
    }
}
