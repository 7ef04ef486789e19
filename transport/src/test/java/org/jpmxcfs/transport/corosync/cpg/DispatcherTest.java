package org.jpmxcfs.transport.corosync.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import jnr.ffi.annotations.Out;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.libc.LibC;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The thread of a connection and its callers, with a pipe in Corosync's place. */
@Tag("slow")
class DispatcherTest {
    private static final int FOR_EVER = -1; // so that an event which nobody is told of is seen
    private static final long SECONDS_MAX = 50;
    private static final long DEEP_BYTES = 4 << 20;
    private static final byte[] ONE = {1};

    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<String> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final int[] pipe = new int[2];
    private volatile boolean isUnannounced; // the next event
    private volatile Runnable drained = () -> {};
    private LibC libc;
    private Dispatcher dispatcher;

    // As libqb does it: a byte for each event.
    private int dispatch(int types) {
        if (!isUnannounced && libc.read(pipe[0], new byte[1], 1) != 1) {
            return ResultCode.TRY_AGAIN;
        }
        isUnannounced = false;
        dispatcher.guarded(events.remove());
        return ResultCode.OK;
    }

    public interface Pipes {
        int pipe2(@Out int[] ends, int flags);
    }

    @BeforeEach
    void start() throws CorosyncCallException {
        libc = Corosync.load(LibC.class, LibC.SONAME);
        assertEquals(
                0,
                Corosync.load(Pipes.class, LibC.SONAME)
                        .pipe2(pipe, LibC.CLOSE_ON_EXEC_NONBLOCKING));
        dispatcher =
                new Dispatcher(
                        libc,
                        "events",
                        pipe[0],
                        this::dispatch,
                        () -> drained.run(),
                        () -> finished.complete(null),
                        lost::complete);
        dispatcher.start();
    }

    @AfterEach
    void stop() {
        dispatcher.stop();
        finished.orTimeout(SECONDS_MAX, TimeUnit.SECONDS).join();
        libc.close(pipe[0]);
        libc.close(pipe[1]);
    }

    @Test
    void shouldCallBackByTheThreadThatWaits() throws Exception {
        // given
        CompletableFuture<Thread> by = new CompletableFuture<>();

        // when
        Thread caller =
                deep(
                                () -> {
                                    bring(() -> by.complete(Thread.currentThread()));
                                    dispatcher.dispatchUntil(by::isDone, FOR_EVER);
                                    return Thread.currentThread();
                                })
                        .join();

        // then: or by the connection's own, where that was awake
        Thread seen = by.get();
        assertTrue(seen == caller || seen.getName().equals("events"), seen.getName());
    }

    @Test
    void shouldCallBackByItsOwnThreadWhereTheStackOfTheCallerIsSmall() throws Exception {
        CompletableFuture<Thread> by = new CompletableFuture<>();

        bring(() -> by.complete(Thread.currentThread()));
        dispatcher.dispatchUntil(() -> false, FOR_EVER); // returns at once

        assertEquals("events", by.get().getName());
    }

    @Test
    void shouldWakeACallerWhoseEventWasCollectedUntilNoneWasLeft() {
        // given
        List<CompletableFuture<Integer>> collected = new CopyOnWriteArrayList<>();
        drained =
                () -> {
                    collected.forEach(answer -> answer.complete(collected.size()));
                    collected.clear();
                };

        for (int i = 0; i < 200; i++) {
            // when a further event arrives while one is handled, on either thread
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            Runnable collect = () -> collected.add(answer);
            Supplier<Integer> caller =
                    () -> {
                        bring(() -> {
                            collect.run();
                            bring(collect);
                        });
                        dispatcher.dispatchUntil(answer::isDone, FOR_EVER);
                        return answer.join();
                    };

            // then
            assertEquals(2, deep(caller).join());
        }
    }

    @Test
    void shouldWakeEveryCallerWhoeverBringsWhatItWaitsFor() {
        // given
        int rounds = 20_000;
        List<CompletableFuture<Integer>> callers = new ArrayList<>();

        // when: each waits for its own event, and takes those of others meanwhile
        for (int i = 0; i < 4; i++) {
            callers.add(deep(() -> askAndWait(rounds)));
        }

        // then
        callers.forEach(caller -> assertEquals(rounds, caller.join()));
    }

    @Test
    void shouldWakeACallerWhileFurtherEventsAreHandled() throws Exception {
        // given: the connection's thread is busy, and the caller has found nothing to handle
        CompletableFuture<Void> isBusy = new CompletableFuture<>();
        CompletableFuture<Void> hasAsked = new CompletableFuture<>();
        CompletableFuture<Void> answer = new CompletableFuture<>();
        CompletableFuture<Void> hasLeft = new CompletableFuture<>();
        bring(() -> {
            isBusy.complete(null);
            hasAsked.join();
            answer.complete(null);
            // when: a further event, which no byte announces to the caller, takes long
            isUnannounced = true;
            events.add(hasLeft::join);
        });
        isBusy.get();

        CompletableFuture<Boolean> caller =
                deep(() -> {
                    dispatcher.dispatchUntil(
                            () -> !hasAsked.complete(null) && answer.isDone(), FOR_EVER);
                    return true;
                });

        // then
        caller.whenComplete((result, failure) -> hasLeft.complete(null));
        assertTrue(caller.join());
    }

    @RepeatedTest(200) // the one or the other is told of the end
    void shouldEndWhileACallerWaits() throws Exception {
        // given
        CompletableFuture<Void> isInside = new CompletableFuture<>();
        CompletableFuture<Integer> caller =
                deep(() -> {
                    dispatcher.dispatchUntil(() -> !isInside.complete(null) && false, FOR_EVER);
                    return 1;
                });
        isInside.get();

        // when
        dispatcher.stop();

        // then
        assertEquals(1, caller.join());
    }

    @Test
    void shouldGiveTheConnectionUpWhenACallbackFailsInACaller() throws Exception {
        // given
        IllegalStateException failure = new IllegalStateException("for this test");

        // when
        deep(
                        () -> {
                            bring(() -> {
                                throw failure;
                            });
                            dispatcher.dispatchUntil(lost::isDone, FOR_EVER);
                            return 1;
                        })
                .join();

        // then
        assertEquals(failure.toString(), lost.get());
        assertSame(null, finished.get());
    }

    private int askAndWait(int rounds) {
        int count = 0;
        for (int i = 0; i < rounds; i++) {
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            bring(() -> answer.complete(1));
            dispatcher.dispatchUntil(answer::isDone, FOR_EVER);
            count += answer.join();
        }
        return count;
    }

    // The event is there before its byte is.
    private void bring(Runnable event) {
        events.add(event);
        libc.write(pipe[1], ONE, 1);
    }

    private static <T> CompletableFuture<T> deep(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task =
                () -> {
                    try {
                        result.complete(work.get());
                    } catch (Throwable thrown) {
                        result.completeExceptionally(thrown);
                    }
                };
        DaemonThreads.create("caller", DEEP_BYTES, task).start();
        return result.orTimeout(SECONDS_MAX, TimeUnit.SECONDS);
    }
}
