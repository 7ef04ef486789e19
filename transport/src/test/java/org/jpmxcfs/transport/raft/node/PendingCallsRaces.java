package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.transport.raft.core.Identity;
import org.jpmxcfs.transport.raft.core.RequestNumbers;
import org.jpmxcfs.transport.raft.core.Submission;

/** A call that comes while the loop takes others is taken, too, and its caller is woken. */
final class PendingCallsRaces {
    private static final int CALLS = 4;
    private static final Path DIRECTORY = Racers.newDirectory();

    private final PendingCalls calls = new PendingCalls();
    private final Semaphore scheduledTakes = new Semaphore(0);

    @Race(schedules = 80, millisMax = 400) // before a caller checks by itself
    void shouldTakeAndAnswerEachCall() throws InterruptedException {
        Racers.together(this::loop, this::callInTurn);
    }

    private void loop() throws IOException, InterruptedException {
        RequestNumbers numbers =
                new RequestNumbers(
                        new Identity(1, 1, 1), new RecordedState(DIRECTORY.resolve("state")));
        int answered = 0;
        while (answered < CALLS) {
            scheduledTakes.acquire();
            for (Submission taken : calls.take(numbers)) {
                calls.answer(taken.request().id(), Outcome.written(answered++));
            }
        }
    }

    /** Two calls at a time, so that the second meets the take for the first. */
    private void callInTurn() {
        for (int i = 0; i < CALLS; i += 2) {
            PendingCalls.Call first = add();
            PendingCalls.Call second = add();
            assertEquals(Outcome.written(i), calls.await(first, Optional::empty));
            assertEquals(Outcome.written(i + 1), calls.await(second, Optional::empty));
        }
    }

    private PendingCalls.Call add() {
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        PendingCalls.Call call =
                new PendingCalls.Call(
                        TestCluster.create("a"), Author.UNKNOWN, 0, deadlineNanos, _ -> {});
        if (calls.add(call)) {
            scheduledTakes.release();
        }
        return call;
    }
}
