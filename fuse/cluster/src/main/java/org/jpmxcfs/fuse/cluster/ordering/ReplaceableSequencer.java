package org.jpmxcfs.fuse.cluster.ordering;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.WaitLimit;

/**
 * The sequencer of a node for as long as it runs: passes changes to the engine in use, and holds
 * them while another engine takes its place.
 */
public final class ReplaceableSequencer implements Sequencer {
    /** After that time, clients learn that the next engine accepts no changes. */
    private static final long HOLD_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Answers of an engine that has ended; a change that it still orders is refused everywhere. */
    private static final Set<Refusal> OF_ENDED_ENGINE =
            EnumSet.of(Refusal.BUSY, Refusal.NO_QUORUM, Refusal.TIMED_OUT, Refusal.IO_ERROR);

    private final LongSupplier nanoClock;
    private SubmitListener submitListener; // null if changes are not counted
    private volatile Sequencer current;
    private volatile Runnable quorumListener = () -> {};
    private volatile boolean isHolding;
    private volatile boolean isReleased = true;
    private volatile long holdsSinceNanos;

    public ReplaceableSequencer(Sequencer first) {
        this(first, System::nanoTime);
    }

    ReplaceableSequencer(Sequencer first, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        current = first;
        first.onQuorumChange(this::quorumChanged);
    }

    public void hold() {
        if (!holds()) {
            holdsSinceNanos = nanoClock.getAsLong();
            isReleased = false;
            isHolding = true;
        }
    }

    public void replace(Sequencer next) {
        next.onQuorumChange(this::quorumChanged);
        current = next;
    }

    /** Passes changes on as soon as the engine in use accepts them, also those that were held. */
    public void release() {
        isReleased = true;
    }

    /** Whether changes wait for the next engine. Also ends the wait when it is over. */
    public boolean holds() {
        if (!isHolding) {
            return false;
        }
        boolean isLate = nanoClock.getAsLong() - holdsSinceNanos >= HOLD_NANOS_MAX;
        if (isLate || (isReleased && current.isQuorate())) {
            isHolding = false;
            quorumListener.run();
        }
        return isHolding;
    }

    private void quorumChanged() {
        if (!holds()) {
            quorumListener.run();
        }
    }

    /** Learns of each change that was submitted here, and must not fail. */
    public interface SubmitListener {
        /** Its outcome is known after so many nanoseconds. */
        void submitted(Mutation mutation, Outcome outcome, long nanos);
    }

    /** Sets the only listener; call it before the first change. */
    public void onSubmit(SubmitListener listener) {
        submitListener = listener;
    }

    @Override
    public Outcome submit(Mutation mutation, Author by) {
        if (submitListener == null) {
            return order(mutation, by);
        }
        long startNanos = System.nanoTime();
        Outcome outcome = order(mutation, by);
        submitListener.submitted(mutation, outcome, System.nanoTime() - startNanos);
        return outcome;
    }

    private Outcome order(Mutation mutation, Author by) {
        return callEngine(engine -> engine.submit(mutation, by), WaitLimit.NONE);
    }

    /** Repeats the call on the next engine if the engine has ended meanwhile. */
    private Outcome callEngine(Function<Sequencer, Outcome> call, WaitLimit limit) {
        while (true) {
            while (holds()) {
                if (limit.isReached()) {
                    return Outcome.refused(Refusal.TIMED_OUT);
                }
                LockSupport.parkNanos(this, LOOK_NANOS);
            }
            Sequencer used = current;
            Outcome outcome = call.apply(used);
            boolean isOver =
                    outcome.isDone()
                            || !OF_ENDED_ENGINE.contains(outcome.refusal())
                            || (!holds() && used == current);
            if (isOver) {
                // An engine that has ended answers like a broken disk.
                boolean isBetweenEngines = !isReleased && outcome.refusal() == Refusal.IO_ERROR;
                return isBetweenEngines ? Outcome.refused(Refusal.BUSY) : outcome;
            }
        }
    }

    @Override
    public Outcome sync(WaitLimit limit) {
        return callEngine(engine -> engine.sync(limit), limit);
    }

    @Override
    public Outcome makeDurable() {
        return current.makeDurable();
    }

    @Override
    public boolean isQuorate() {
        return holds() || current.isQuorate();
    }

    @Override
    public boolean acceptsChanges() {
        return holds() || current.acceptsChanges();
    }

    @Override
    public boolean isBehind() {
        return current.isBehind();
    }

    @Override
    public void awaitCurrent() {
        current.awaitCurrent();
    }

    @Override
    public void onQuorumChange(Runnable listener) {
        quorumListener = listener;
    }

    @Override
    public void watchChanges(ChangeWatch watch) {
        current.watchChanges(watch);
    }

    @Override
    public CompletableFuture<Set<Long>> carriedOut(Set<Long> requests) {
        return current.carriedOut(requests);
    }

    @Override
    public Optional<String> trouble() {
        return current.trouble();
    }

    @Override
    public boolean isWaiting() {
        return current.isWaiting();
    }

    @Override
    public void prepareStop() {
        current.prepareStop();
    }

    @Override
    public void close() {
        current.close();
    }
}
