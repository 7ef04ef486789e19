package org.jpmxcfs.fuse.mount;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.transport.raft.core.RaftSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Threads that receive numbers; the answer to each waits until it is allowed. */
class RequestThreadsTest {
    private static final int GONE = -1;
    private static final int QUICK = 1;
    private static final int SLOW = 2;
    private static final int THREADS = 2;
    private static final int KEPT_MAX = 8;
    private static final int MOMENT_MILLIS = 10;
    private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(MOMENT_MILLIS);
    private static final long FINISH_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final int BURST_COUNT = 20;

    private final BlockingQueue<Integer> requests = new LinkedBlockingQueue<>();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch mayFinish = new CountDownLatch(1);
    private final CountDownLatch othersEnded = new CountDownLatch(THREADS - 1);
    private final AtomicInteger answered = new AtomicInteger();
    private final RequestThreads threads = new RequestThreads(Path.of("/mnt"), true);

    private class Requests implements RequestThreads.Receiver {
        @Override
        public int receive() {
            return take(requests);
        }

        @Override
        public void answer(int size) {
            begun.countDown();
            await(mayFinish);
            answered.incrementAndGet();
        }

        @Override
        public void close() {
            othersEnded.countDown();
        }
    }

    /** A signal would not end this, so it ends by itself. */
    private static int take(BlockingQueue<Integer> requests) {
        try {
            Integer request = requests.poll(MOMENT_MILLIS, TimeUnit.MILLISECONDS);
            return request == null ? 0 : request;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @AfterEach
    void end() {
        mayFinish.countDown();
        requests.addAll(Collections.nCopies(THREADS, GONE));
    }

    @Test
    void shouldAnswerRequestsInProgressAndReceiveNoMore() throws Exception {
        // given
        threads.start(0, Requests::new);
        requests.add(1);
        begun.await();

        // when
        CompletableFuture<Boolean> end = CompletableFuture.supplyAsync(this::finishRequests);
        mayFinish.countDown();

        // then
        assertTrue(end.get());
        assertEquals(1, answered.get());
        requests.add(1);
        threads.awaitEnd();
        assertEquals(1, answered.get());
    }

    private boolean finishRequests() {
        try {
            return threads.finish(FINISH_NANOS_MAX);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldGiveUpOnRequestsThatTakeTooLong() throws Exception {
        // given
        threads.start(0, Requests::new);
        requests.add(1);
        begun.await();

        // when
        boolean isFinished = threads.finish(1);

        // then
        assertFalse(isFinished);
        othersEnded.await(); // one of them may already wait for a request
        requests.add(1);
        mayFinish.countDown();
        threads.awaitEnd();
        assertEquals(1, answered.get());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 9, RaftSettings.REQUEST_COUNT_MAX})
    @Tag("slow")
    void shouldReceiveRequestsWhileOthersWait(int waiting) throws Exception {
        for (boolean isWaiting : new boolean[] {true, false}) {
            RequestThreads many = new RequestThreads(Path.of("/mnt"), isWaiting, MOMENT_NANOS);
            assertReceivingWhileOthersWait(many, many::passTurn, waiting);
        }
    }

    /** As on a single node whose disk stalls its appends. */
    @Test
    void shouldReceiveRequestsWhileOthersStall() throws Exception {
        RequestThreads single = new RequestThreads(Path.of("/mnt"), false, MOMENT_NANOS);
        assertReceivingWhileOthersWait(single, single::passTurnIfStalled, 3);
    }

    /** As in libfuse, which waits for a path. */
    @ParameterizedTest
    @ValueSource(ints = {1, 9, 100})
    void shouldReceiveRequestsWhileOthersWaitUnannounced(int waiting) throws Exception {
        RequestThreads all = RequestThreads.ofWaitingBinding(Path.of("/mnt"), MOMENT_NANOS);
        assertReceivingWhileOthersWait(all, () -> {}, waiting);
    }

    private void assertReceivingWhileOthersWait(
            RequestThreads many, Runnable beforeWait, int waiting) throws Exception {
        // given
        CountDownLatch answeredAtOnce = new CountDownLatch(1);
        CountDownLatch mayAnswer = new CountDownLatch(1);
        AtomicInteger opened = new AtomicInteger();
        AtomicInteger answeredLater = new AtomicInteger();
        many.start(
                0,
                () -> {
                    opened.incrementAndGet();
                    return new WaitingRequests(
                            requests, beforeWait, answeredAtOnce, mayAnswer, answeredLater, opened);
                });

        // when
        requests.addAll(Collections.nCopies(waiting, SLOW));
        requests.add(QUICK);

        // then
        assertTrue(answeredAtOnce.await(10, TimeUnit.MINUTES));
        assertEquals(0, answeredLater.get());
        assertTrue(opened.get() > waiting);
        mayAnswer.countDown();
        Until.holds(
                "all are answered, and the surplus threads have ended",
                () -> answeredLater.get() >= waiting && opened.get() <= KEPT_MAX);
        requests.addAll(Collections.nCopies(KEPT_MAX, GONE));
        many.awaitEnd();
        requests.clear();
    }

    /** Answers {@link #SLOW} requests once that is allowed, and all others at once. */
    private record WaitingRequests(
            BlockingQueue<Integer> requests,
            Runnable beforeWait,
            CountDownLatch answeredAtOnce,
            CountDownLatch mayAnswer,
            AtomicInteger answeredLater,
            AtomicInteger opened)
            implements RequestThreads.Receiver {
        @Override
        public int receive() {
            return take(requests);
        }

        @Override
        public void answer(int size) {
            if (size == SLOW) {
                beforeWait.run();
                await(mayAnswer);
                answeredLater.incrementAndGet();
            } else {
                answeredAtOnce.countDown();
            }
        }

        @Override
        public void close() {
            opened.decrementAndGet();
        }
    }

    @Test
    void shouldAnswerABurstWithTheThreadsOfTheLastOne() throws Exception {
        // given
        Bursts bursts = new Bursts();
        bursts.serve(BURST_COUNT);
        Set<Thread> started = Set.copyOf(bursts.started);

        // when
        Set<Thread> answering = bursts.serve(BURST_COUNT);

        // then
        assertEquals(BURST_COUNT, answering.size());
        assertTrue(started.containsAll(answering));
        assertTrue(bursts.pool.finish(FINISH_NANOS_MAX));
    }

    /** If all took turns, none would be spare for long enough to end. */
    @Test
    void shouldLeaveTheThreadsOfABurstSpareUnderASmallerLoad() throws Exception {
        // given
        Bursts bursts = new Bursts();
        bursts.serve(BURST_COUNT);

        // when
        Set<Thread> answering = new HashSet<>();
        for (int i = 0; i < 5; i++) {
            answering.addAll(bursts.serve(3));
        }

        // then
        assertTrue(answering.size() <= 4, answering::toString); // one receives while three wait
        assertTrue(bursts.pool.finish(FINISH_NANOS_MAX));
    }

    @Test
    void shouldStartNoThreadWhileAnotherIsAboutToRun() throws Exception {
        // given: only the first thread gets to run
        RequestThreads pool = new RequestThreads(Path.of("/mnt"), false);
        AtomicInteger startCount = new AtomicInteger();
        CountDownLatch mayRun = new CountDownLatch(1);
        CountDownLatch allAnswered = new CountDownLatch(BURST_COUNT);
        pool.start(
                0,
                () -> {
                    if (startCount.incrementAndGet() > 1) {
                        await(mayRun);
                    }
                    return new Requests() {
                        @Override
                        public void answer(int size) {
                            pool.passTurn();
                            allAnswered.countDown();
                        }
                    };
                });

        // when
        requests.addAll(Collections.nCopies(BURST_COUNT, SLOW));
        allAnswered.await();
        mayRun.countDown();

        // then
        assertTrue(pool.finish(FINISH_NANOS_MAX));
        assertEquals(2, startCount.get());
    }

    /** Threads that never end by themselves, and requests that are answered together. */
    private final class Bursts implements RequestThreads.Receiver {
        final RequestThreads pool = new RequestThreads(Path.of("/mnt"), true, Long.MAX_VALUE);
        final Set<Thread> started = ConcurrentHashMap.newKeySet();
        private final Set<Thread> receiving = ConcurrentHashMap.newKeySet();
        private final Set<Thread> answering = ConcurrentHashMap.newKeySet();
        private volatile CountDownLatch received = new CountDownLatch(0);

        Bursts() {
            pool.start(
                    0,
                    () -> {
                        started.add(Thread.currentThread());
                        return this;
                    });
        }

        /** Returns the threads that have answered, once all that have no turn are spare. */
        Set<Thread> serve(int count) {
            answering.clear();
            received = new CountDownLatch(count);
            requests.addAll(Collections.nCopies(count, SLOW));
            await(received);
            assertTrue(Polling.await(Duration.ofMinutes(1), this::isIdle));
            return Set.copyOf(answering);
        }

        private boolean isIdle() {
            if (receiving.size() < THREADS) {
                return false; // a thread that has got a turn looks spare until it wakes up
            }
            long spareCount =
                    started.stream()
                            .filter(thread -> pool.equals(LockSupport.getBlocker(thread)))
                            .count();
            return started.size() > BURST_COUNT && spareCount == started.size() - THREADS;
        }

        @Override
        public int receive() {
            receiving.add(Thread.currentThread());
            return take(requests);
        }

        @Override
        public void answer(int size) {
            receiving.remove(Thread.currentThread());
            pool.passTurn();
            answering.add(Thread.currentThread());
            received.countDown();
            await(received);
        }

        @Override
        public void close() {}
    }

    @Test
    void shouldEndWhenTheMountIsGone() throws Exception {
        // given
        threads.start(0, Requests::new);

        // when
        requests.add(GONE);
        requests.add(GONE);

        // then
        assertTrue(threads.finish(FINISH_NANOS_MAX));
    }
}
