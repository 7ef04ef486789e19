package org.jpmxcfs.transport.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jpmxcfs.log.util.Invariants;

/**
 * What a replica has asked its disk to store, and the disk has not finished. The disk stores the
 * writes of one step after the other, so totals since the start identify any point of that order.
 */
final class PendingWrites {
    private record Totals(long entryCount, long ballotCount, long bytes, long nanos) {}

    private final Deque<Totals> steps = new ArrayDeque<>(); // after each, the oldest first
    private Totals stored = new Totals(0, 0, 0, 0);
    private long entryCount;
    private long ballotCount;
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

    /** A step with writes has ended. */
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

    long entryCount() {
        return entryCount - stored.entryCount();
    }

    boolean hasBallot() {
        return ballotCount > stored.ballotCount();
    }

    long bytes() {
        return bytes - stored.bytes();
    }
}
