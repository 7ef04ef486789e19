package org.jpmxcfs.transport.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jpmxcfs.log.util.Invariants;

/**
 * Tracks the writes that a replica has asked its disk to store, and that the disk has not finished
 * yet. It holds only counts. The data is in the {@link Step}s, each of which is the replica's
 * answer to one input.
 *
 * <p>The replica keeps running while the disk works, and needs these counts for three decisions.
 * The number of pending entries tells {@link Log} up to which index the journal is stored. A vote
 * does not count while its <em>ballot</em> (Raft's {@code currentTerm} and {@code votedFor}) is
 * pending. The pending bytes limit how much more data the replica accepts.
 *
 * <p>The disk stores the writes in the order of their steps. So this class keeps running totals
 * since the replica's start, and records them at the end of each step that has writes. What is
 * pending is always the difference between the running totals and those of the last stored step.
 * The totals never decrease: an entry that is truncated from the log stays pending until the step
 * that appended it is stored.
 *
 * <p>Only the thread that owns the {@link Replica} uses this class. It learns of finished writes
 * through {@link Input.Stored}.
 */
final class PendingWrites {
    /** The running totals at the end of a step, and the time of that step. */
    private record Totals(long entryCount, long ballotCount, long bytes, long nanos) {}

    /** The totals of each step that waits for the disk, oldest first. */
    private final Deque<Totals> steps = new ArrayDeque<>();

    /** The totals of the newest step that the disk has finished. */
    private Totals stored = new Totals(0, 0, 0, 0);

    /** All entries that were ever added, including those already stored. */
    private long entryCount;

    /** All ballots that were ever added, including those already stored. */
    private long ballotCount;

    /** The size of all entries and snapshot chunks that were ever added. */
    private long bytes;

    void addEntry(int entryBytes) {
        entryCount++;
        bytes += entryBytes;
    }

    void addBallot() {
        ballotCount++;
    }

    void addChunk(int chunkBytes) {
        bytes += chunkBytes;
    }

    /** Ends a step: the writes that were added since the previous call belong to it. */
    void endStep(long nowNanos) {
        steps.addLast(new Totals(entryCount, ballotCount, bytes, nowNanos));
    }

    /** The disk has finished the writes of the oldest steps. */
    void stored(int stepCount) {
        Invariants.check(
                stepCount <= steps.size(), "%d steps stored of %d", stepCount, steps.size());
        for (int i = 0; i < stepCount; i++) {
            stored = steps.removeFirst();
        }
    }

    /** Whether no earlier step waits for the disk. */
    boolean isEmpty() {
        return steps.isEmpty();
    }

    /** How long the oldest step has waited; 0 if none waits. */
    long waitedNanos(long nowNanos) {
        return steps.isEmpty() ? 0 : nowNanos - steps.getFirst().nanos();
    }

    /** The number of entries that are not stored yet, including those of the current step. */
    long entryCount() {
        return entryCount - stored.entryCount();
    }

    boolean hasBallot() {
        return ballotCount > stored.ballotCount();
    }

    /** The size of the entries and snapshot chunks that are not stored yet. */
    long bytes() {
        return bytes - stored.bytes();
    }
}
