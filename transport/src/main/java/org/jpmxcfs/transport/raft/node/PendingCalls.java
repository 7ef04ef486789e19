package org.jpmxcfs.transport.raft.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.raft.core.RequestNumbers;
import org.jpmxcfs.transport.raft.core.Submission;
import org.jpmxcfs.transport.raft.wire.ClientRequest;

/**
 * Threads of this node that wait for the outcome of a mutation. Any thread may {@link #add} a call
 * and {@link #await} it; the rest belongs to the loop thread. There are never more calls than
 * threads.
 */
final class PendingCalls {
    /** One mutation, and the thread that waits for its outcome. */
    static final class Call {
        private final Thread thread = Thread.currentThread();
        private final Mutation mutation;
        private final Author by;
        private final long timeMillis;
        private final long deadlineNanos;
        private final LongConsumer numbered;
        private volatile Outcome outcome;

        /**
         * A call of the current thread.
         *
         * @param numbered learns its number before another node does
         */
        Call(
                Mutation mutation,
                Author by,
                long timeMillis,
                long deadlineNanos,
                LongConsumer numbered) {
            this.mutation = mutation;
            this.by = by;
            this.timeMillis = timeMillis;
            this.deadlineNanos = deadlineNanos;
            this.numbered = numbered;
        }

        void answer(Outcome newOutcome) {
            outcome = newOutcome;
            LockSupport.unpark(thread);
        }

        long deadlineNanos() {
            return deadlineNanos;
        }
    }

    /** How often a caller checks whether to give up. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Queue<Call> added = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isTakeDue = new AtomicBoolean();
    private final Map<Long, Call> taken = new HashMap<>(); // by number

    /**
     * Adds a call.
     *
     * @return whether {@link #take} must be scheduled; it also takes calls that are added until
     *     then
     */
    boolean add(Call call) {
        added.add(call);
        return !isTakeDue.get() && isTakeDue.compareAndSet(false, true);
    }

    /**
     * Waits for the answer to a call of this thread. The loop is to give it, but may be blocked.
     *
     * @param reasonToGiveUp is asked now and then. It is the refusal of a call that the loop has
     *     not taken; one that it has taken times out
     */
    Outcome await(Call call, Supplier<Optional<Refusal>> reasonToGiveUp) {
        boolean isInterrupted = false;
        while (call.outcome == null) {
            LockSupport.parkNanos(call, CHECK_NANOS);
            isInterrupted |= Thread.interrupted();
            if (call.outcome == null) {
                reasonToGiveUp.get().ifPresent(why -> giveUp(call, why));
            }
        }
        if (isInterrupted) {
            call.thread.interrupt();
        }
        return call.outcome;
    }

    private void giveUp(Call call, Refusal why) {
        call.outcome = Outcome.refused(added.remove(call) ? why : Refusal.TIMED_OUT);
    }

    /** Takes the new calls, and numbers them. */
    List<Submission> take(RequestNumbers numbers) {
        isTakeDue.set(false);
        List<Submission> submissions = new ArrayList<>();
        for (Call call = added.poll(); call != null; call = added.poll()) {
            long id = numbers.next();
            call.numbered.accept(id);
            taken.put(id, call);
            submissions.add(
                    new Submission(
                            new ClientRequest(id, call.timeMillis, call.by, call.mutation),
                            call.deadlineNanos));
        }
        return submissions;
    }

    /** Answers a call, once. */
    void answer(long id, Outcome outcome) {
        Call call = taken.remove(id);
        if (call != null) {
            call.answer(outcome);
        }
    }

    /** Refuses all calls that were taken. */
    void refuseTaken(Refusal why) {
        taken.values().forEach(call -> call.answer(Outcome.refused(why)));
        taken.clear();
    }

    /** Refuses the new calls instead of taking them. Any thread, once the loop has ended. */
    void refuseNew(Refusal why) {
        isTakeDue.set(false);
        for (Call call = added.poll(); call != null; call = added.poll()) {
            call.answer(Outcome.refused(why));
        }
    }
}
