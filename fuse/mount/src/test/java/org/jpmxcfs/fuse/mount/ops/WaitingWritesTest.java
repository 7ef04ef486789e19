package org.jpmxcfs.fuse.mount.ops;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes during a stall, in which the admitted ones have used up the limit. */
class WaitingWritesTest {
    private static final int LARGE = 1 << 20;
    private static final int ADMITTED = WaitingWrites.ADMITTED_BYTES_MAX / LARGE;

    private final WaitingWrites writes = new WaitingWrites(WaitingWrites.WAIT_MAX);
    private final Semaphore engine = new Semaphore(0); // a permit ends a write
    private final Semaphore arrivals = new Semaphore(0); // in the queue, or in the engine
    private final List<Integer> begun = new CopyOnWriteArrayList<>(); // their sizes

    @BeforeEach
    void stall() {
        for (int i = 0; i < ADMITTED; i++) {
            var _ = start(LARGE);
        }
        begun.clear();
    }

    @AfterEach
    void endStall() {
        engine.release(Integer.MAX_VALUE / 2);
    }

    private CompletableFuture<Integer> start(int bytes) {
        CompletableFuture<Integer> result =
                CompletableFuture.supplyAsync(
                        () -> writes.run(bytes, arrivals::release, () -> write(bytes)),
                        task -> new Thread(task).start());
        assertTrue(assertDoesNotThrow(() -> arrivals.tryAcquire(10, TimeUnit.MINUTES)));
        return result.orTimeout(10, TimeUnit.MINUTES);
    }

    private int write(int bytes) {
        begun.add(bytes);
        arrivals.release();
        engine.acquireUninterruptibly();
        return bytes;
    }

    @Test
    void shouldLetLargeWritesWaitAndThenSucceed() {
        List<CompletableFuture<Integer>> results = List.of(start(LARGE), start(LARGE));
        assertEquals(List.of(), begun);

        engine.release(ADMITTED + results.size());

        results.forEach(result -> assertEquals(LARGE, result.join()));
    }

    @Test
    void shouldLetSmallerWritesPassLargerOnes() throws InterruptedException {
        var _ = List.of(start(LARGE), start(LARGE / 2));
        assertEquals(100, writes.run(100, Assertions::fail, () -> 100));

        engine.release();
        arrivals.acquire();

        assertEquals(List.of(LARGE / 2), begun);
    }

    @Test
    @Tag("slow")
    void shouldRefuseBeyondTheCountAndWhenTheMountStops() {
        List<CompletableFuture<Integer>> results = new ArrayList<>();
        for (int i = 0; i < WaitingWrites.COUNT_MAX; i++) {
            results.add(start(LARGE));
        }
        assertEquals(-Errnos.EBUSY, writes.run(LARGE, () -> {}, () -> 0));

        writes.refuseAll();

        results.forEach(result -> assertEquals(-Errnos.EBUSY, result.join()));
        assertEquals(List.of(), begun);
    }

    @Test
    void shouldRefuseAWriteThatHasWaitedTooLong() {
        WaitingWrites impatient = new WaitingWrites(Duration.ofMillis(1));

        int result =
                impatient.run(
                        WaitingWrites.ADMITTED_BYTES_MAX,
                        Assertions::fail,
                        () -> impatient.run(LARGE, () -> {}, Assertions::fail));

        assertEquals(-Errnos.EBUSY, result);
        assertEquals(LARGE, impatient.run(LARGE, Assertions::fail, () -> LARGE));
    }

    @Test
    void shouldReleaseTheBytesOfAWriteThatThrows() {
        engine.release();

        assertThrows(
                NumberFormatException.class,
                () -> writes.run(LARGE, () -> {}, () -> Integer.parseInt("")));

        assertEquals(0, writes.run(LARGE, () -> {}, () -> 0));
    }
}
