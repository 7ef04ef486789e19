package org.jpmxcfs.transport;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;

/**
 * Puts mutations from this node into the one order that all nodes apply. Safe to use from any
 * thread. What is not overridden is as on a node without a cluster, which keeps nothing on a disk.
 */
@FunctionalInterface
public interface Sequencer extends AutoCloseable {
    /**
     * Orders a mutation and waits until this node has applied it. Returns within a bounded time in
     * every case: a node that accepts no changes refuses with {@code NO_QUORUM} at once, a request
     * that is not finished in time ends as {@code TIMED_OUT}.
     *
     * @param by author, recorded in the entry; the outcome does not depend on it
     */
    Outcome submit(Mutation mutation, Author by);

    default Outcome submit(Mutation mutation) {
        return submit(mutation, Author.UNKNOWN);
    }

    /**
     * Waits until everything that this node has acknowledged is on stable storage, for fsync(2).
     * With Raft, that is the storage of a majority.
     *
     * @return done, or refused with {@code IO_ERROR}, or with {@code TIMED_OUT} at the limit; with
     *     Raft, also refused as a mutation is
     */
    default Outcome sync(WaitLimit limit) {
        return Outcome.done();
    }

    /**
     * Makes the changes that a killed process has applied as durable as acknowledged ones. Only an
     * engine that applies a change before it syncs it has anything to do.
     */
    default Outcome makeDurable() {
        return Outcome.done();
    }

    /** Whether this node has quorum now. */
    default boolean isQuorate() {
        return true;
    }

    /**
     * Whether a mutation would be accepted now. A node that has lost its quorum only because it
     * hangs lets mutations wait.
     */
    default boolean acceptsChanges() {
        return isQuorate();
    }

    /** Whether this node has quorum, and knows that its state is more than a second behind. */
    default boolean isBehind() {
        return false;
    }

    /** Lets a reader wait while {@link #isBehind}, for 10 s at most. */
    default void awaitCurrent() {}

    /**
     * Sets the listener that runs whenever {@link #isQuorate} has changed, and each second while
     * {@link #isBehind}. It runs in the thread that noticed it, and must not block.
     */
    default void onQuorumChange(Runnable listener) {
        // Quorum never changes on a single node.
    }

    /** Learns of the changes by this node before they are stored. */
    interface ChangeWatch {
        /** Ignores all changes. */
        ChangeWatch NONE = new ChangeWatch() {};

        /** This thread is about to store a mutation, on a node without a cluster. */
        default void begins(Mutation mutation) {}

        default void ended(Outcome outcome) {}

        /**
         * The change of this thread waits for others, on a node without a cluster.
         *
         * @return what another thread may call for it, in place of {@link #begins} and {@link
         *     #ended}
         */
        default WaitingWatch waits() {
            return new WaitingWatch() {};
        }

        /**
         * This thread submits a mutation to a cluster.
         *
         * @return what gets the number of the request, on any thread, before another node can
         */
        default LongConsumer submits(Mutation mutation) {
            return number -> {};
        }
    }

    /** Learns of one change that is stored together with others, which may be refused. */
    interface WaitingWatch {
        /**
         * The mutation is about to be stored. Called again if the write has not taken it.
         *
         * @param number of the request, for {@link #carriedOut}; above any version of the state
         */
        default void begins(Mutation mutation, long number) {}

        /**
         * The change is made, which {@link #carriedOut} remembers only for a while. Must not fail.
         */
        default void made() {}
    }

    /** Sets what learns of each change; ignored beside nodes of pmxcfs. */
    default void watchChanges(ChangeWatch watch) {}

    /**
     * Finds out which requests of the last process were carried out, given their numbers. That is
     * certain once a request of this process is applied, because earlier ones are refused from then
     * on. Without a majority, it is not completed.
     */
    default CompletableFuture<Set<Long>> carriedOut(Set<Long> requests) {
        return new CompletableFuture<>();
    }

    /**
     * Why this node itself cannot accept mutations: one line, with a remedy if one is known; empty
     * if it can.
     */
    default Optional<String> trouble() {
        return Optional.empty();
    }

    /**
     * Whether {@link #submit} waits for the disk or for other nodes, rather than only for this
     * process.
     */
    default boolean isWaiting() {
        return false;
    }

    /** The node is about to stop: from here on no mutation waits for Raft longer than 5 s. */
    default void prepareStop() {}

    /** Stops accepting mutations and waits for those under way. */
    @Override
    default void close() {}
}
