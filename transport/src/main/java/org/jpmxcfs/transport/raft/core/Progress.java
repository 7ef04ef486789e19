package org.jpmxcfs.transport.raft.core;

import java.util.ArrayDeque;
import java.util.Deque;

/** What the leader knows of a peer's journal, and the messages in flight to it (3.5, 10.2.1). */
final class Progress {
    enum Mode {
        /** One message at a time, until the journals are known to agree somewhere. */
        PROBE,
        /** As many as the window holds, without waiting for answers. */
        PIPELINE,
        /** None: the entries that the peer needs are deleted, unreadable or too many. */
        SNAPSHOT
    }

    private record Flight(long lastIndex, int count, int bytes) {}

    private final Deque<Flight> flights = new ArrayDeque<>();
    private long flightBytes;
    Mode mode = Mode.PROBE;
    long matchIndex; // the journals durably agree up to here
    long reportedIndex; // by replies to entries; a peer with another history may hold a snapshot
    long nextIndex; // matchIndex < nextIndex
    long snapshotIndexMin; // in the mode SNAPSHOT: an older snapshot would not help
    final CatchUpRate rate;
    long heardNanos;
    long connectedNanos; // the newest connection, or the election
    private long progressNanos; // last progress, or first message in flight
    long incarnation;
    boolean doubtful;
    long vouchAfter; // the entry that the others must have before this start is vouched for
    long sentCommitted = -1;
    boolean isAwaitingCommit; // a caller of the peer waits to hear what is committed
    long awaitedIndex; // a caller of the peer waits for this entry
    long newestRequestId; // of this start of the peer, among those ordered in this term

    Progress(long nextIndex, long nowNanos) {
        this.nextIndex = nextIndex;
        this.rate = new CatchUpRate(nowNanos);
        this.heardNanos = nowNanos;
        this.connectedNanos = nowNanos;
    }

    void setSentCommitted(long index) {
        sentCommitted = index;
        isAwaitingCommit = false;
    }

    /** Whether a caller of the peer waits for an entry that was not sent there. */
    boolean isAwaitingEntry() {
        return awaitedIndex >= nextIndex;
    }

    /** Whether the peer accepts a stream of entries, and counts for a commit. */
    boolean isReliable() {
        return mode == Mode.PIPELINE && !doubtful;
    }

    /** The peer knows that entries up to {@code index} are committed. */
    void knowsCommitted(long index) {
        if (index > sentCommitted) {
            setSentCommitted(index);
        }
    }

    /** Whether another message with entries may be sent now. */
    boolean isReady(int windowBytesMax) {
        return switch (mode) {
            case PROBE -> flights.isEmpty();
            case PIPELINE -> flightBytes < windowBytesMax;
            case SNAPSHOT -> false;
        };
    }

    /**
     * Records a message of the peer.
     *
     * @return whether the peer has restarted, and may have forgotten everything
     */
    boolean heard(long newIncarnation, boolean newDoubtful, long logLastIndex, long nowNanos) {
        rate.heard(nowNanos - heardNanos, nowNanos);
        heardNanos = nowNanos;
        doubtful = newDoubtful;
        boolean restarted = incarnation != 0 && incarnation != newIncarnation;
        incarnation = newIncarnation;
        if (restarted) {
            matchIndex = 0;
            reportedIndex = 0;
            newestRequestId = 0;
            probe(logLastIndex + 1);
        }
        return restarted;
    }

    /** A message with the entries up to {@code lastIndex} was sent; it may have none. */
    void sent(long lastIndex, int bytes, long nowNanos) {
        if (flights.isEmpty()) {
            progressNanos = nowNanos;
        }
        flights.addLast(new Flight(lastIndex, (int) (lastIndex + 1 - nextIndex), bytes));
        flightBytes += bytes;
        if (mode == Mode.PIPELINE) {
            nextIndex = lastIndex + 1;
        }
    }

    /** The journals durably agree up to {@code index}. */
    void accepted(long index, long nowNanos) {
        if (mode == Mode.SNAPSHOT) {
            matchIndex = Math.max(matchIndex, index);
            return;
        }
        if (index > matchIndex) {
            matchIndex = index;
            progressNanos = nowNanos;
        }
        received(matchIndex, nowNanos);
        nextIndex = Math.max(nextIndex, matchIndex + 1);
    }

    /**
     * The peer has the entries up to {@code index}, perhaps not synced. They leave the window, or a
     * slow disk would get only one window for each sync, and never catch up with a fast majority.
     */
    void received(long index, long nowNanos) {
        if (mode == Mode.PROBE && index >= nextIndex - 1) { // the journals agree there
            mode = Mode.PIPELINE;
            nextIndex = flights.isEmpty() ? nextIndex : flights.peekLast().lastIndex() + 1;
        }
        while (!flights.isEmpty() && flights.peekFirst().lastIndex() <= index) {
            Flight flight = flights.removeFirst();
            flightBytes -= flight.bytes();
            rate.received(flight.count(), flight.bytes());
            progressNanos = nowNanos;
        }
    }

    /** The entry at {@code prevIndex} was not there; those up to {@code hint} may agree. */
    void refused(long prevIndex, long hint) {
        boolean stale =
                prevIndex <= matchIndex || (mode == Mode.PROBE && prevIndex != nextIndex - 1);
        if (mode != Mode.SNAPSHOT && !stale) {
            probe(Math.min(prevIndex, hint + 1));
        }
    }

    /** Whether an answer is overdue: what was sent may be lost, or on a slow line. */
    boolean isStalled(long retryNanos, long nowNanos) {
        return !flights.isEmpty() && nowNanos - progressNanos >= retryNanos;
    }

    /** The peer was asked what it has of the entries in flight. */
    void asked(long nowNanos) {
        progressNanos = nowNanos;
    }

    /** Starts over at {@code newNextIndex}, or after what is known to agree if that is later. */
    void probe(long newNextIndex) {
        mode = Mode.PROBE;
        nextIndex = Math.max(matchIndex + 1, newNextIndex);
        clearFlights();
    }

    /** Sends no entries until the peer has a snapshot that contains entry {@code indexMin}. */
    void awaitSnapshot(long indexMin) {
        mode = Mode.SNAPSHOT;
        snapshotIndexMin = indexMin;
        clearFlights();
    }

    private void clearFlights() {
        flights.clear();
        flightBytes = 0;
    }
}
