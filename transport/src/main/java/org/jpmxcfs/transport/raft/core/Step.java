package org.jpmxcfs.transport.raft.core;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * One step of a replica: its time, and its effects. The product and the simulator share it.
 *
 * <p>The owner of the replica calls {@link #proceed} at once. If the step {@link #hasWrites}, it
 * also queues them for the disk: {@link #write} there, then {@link Input.Stored} and {@link
 * #written} on its own thread. The replica promises nothing that depends on a write before that
 * input. An owner that {@linkplain Source#isStoredAtOnce waits for its disk} calls {@link #write},
 * {@link #written} and {@link #proceed} in this order.
 */
public final class Step {
    final long nowNanos;
    Ballot ballot; // null if it has not changed
    SnapshotMetadata restartAt; // null if the journal does not restart
    long truncateFrom; // 0 for nothing
    private final List<Entry> persist = new ArrayList<>();
    long ticket; // of the last of them; 0 if it is durable at once
    OptionalLong storedTicket = OptionalLong.empty(); // of an earlier entry that is to be synced
    Message.SnapshotChunk chunk; // null for none
    final List<Outgoing> send = new ArrayList<>();
    final List<Delivery> deliver = new ArrayList<>();
    private final List<Refused> refuse = new ArrayList<>();
    private final List<Long> release = new ArrayList<>();
    boolean takesSnapshot;
    SnapshotMetadata installed; // null for none
    SnapshotMetadata droppedUpTo; // null if no entry is dropped
    boolean recordsTrust;
    boolean recordsRollback;

    record Outgoing(int to, Message message) {}

    record Delivery(Entry entry, long requestId) {}

    private record Refused(long requestId, Refusal refusal) {}

    /**
     * The disk of a replica.
     *
     * @param <E> what it throws when something could not be stored; nothing follows then
     */
    public interface Storage<E extends Exception> {
        /** Stores and syncs a vote. */
        void saveBallot(Ballot ballot) throws E;

        /** Drops all entries and restarts the journal after a mark. */
        void restartAt(SnapshotMetadata mark) throws E;

        /** Truncates this entry and all after it, synced. */
        void truncateFrom(long index) throws E;

        void append(Entry entry) throws E;

        /**
         * Stores a part of an incoming snapshot, in order of arrival. One with offset 0 starts a
         * new file. It is synced when the snapshot is installed.
         */
        void store(Message.SnapshotChunk chunk) throws E;

        /** Stores the mark, then drops entries up to it from the journal; in the background. */
        void dropUpTo(SnapshotMetadata mark) throws E;

        /**
         * Records that this node's journal can be trusted again, so that a start on the same boot
         * of the machine, or after an orderly stop, need not doubt it.
         */
        void recordTrust() throws E;

        /** Records that the machine was rolled back, so that a start doubts the journal, too. */
        default void recordRollback() throws E {}
    }

    /** The node around a replica. */
    public interface World {
        /**
         * Syncs everything that is stored, and then reports the ticket by {@link Input.Persisted}.
         */
        void persist(long ticket);

        /** Sends a message, which may be lost. */
        void send(int to, Message message);

        /**
         * Applies an entry, which is one higher than the one before.
         *
         * @param requestId its number if a caller on this node waits for the outcome; else 0
         */
        void deliver(Entry entry, long requestId);

        /** Answers a caller whose mutation was not ordered, or whose outcome is unknown. */
        void refuse(long requestId, Refusal refusal);

        /** Ends the wait of an {@link Input.AwaitApplied}. */
        default void release(long waitId) {}

        /** Copies the present state: {@link Input.SnapshotTaken} or a failure follows. */
        void takeSnapshot();

        /** Checks and installs the received snapshot: {@link Input.SnapshotInstalled} follows. */
        void installSnapshot(SnapshotMetadata mark);
    }

    Step(long nowNanos) {
        this.nowNanos = nowNanos;
    }

    /** Carries out the effects that do not wait for the disk. */
    public <E extends Exception> void proceed(Storage<E> storage, World world) throws E {
        if (storedTicket.isPresent()) {
            world.persist(storedTicket.getAsLong());
        }
        // By index, since this is the hot path: no iterator for each list of each step.
        for (int i = 0; i < send.size(); i++) {
            world.send(send.get(i).to, send.get(i).message);
        }
        for (int i = 0; i < deliver.size(); i++) {
            world.deliver(deliver.get(i).entry, deliver.get(i).requestId);
        }
        refuse.forEach(refused -> world.refuse(refused.requestId, refused.refusal));
        release.forEach(world::release);
        if (takesSnapshot) {
            world.takeSnapshot();
        }
        if (droppedUpTo != null) {
            storage.dropUpTo(droppedUpTo);
        }
    }

    public boolean hasWrites() {
        return !persist.isEmpty()
                || ballot != null
                || restartAt != null
                || truncateFrom != 0
                || chunk != null
                || recordsTrust
                || recordsRollback;
    }

    /** Carries out the writes, after those of all earlier steps; on any thread. */
    public <E extends Exception> void write(Storage<E> storage) throws E {
        if (recordsRollback) {
            storage.recordRollback();
        }
        if (ballot != null) {
            storage.saveBallot(ballot);
        }
        if (restartAt != null) {
            storage.restartAt(restartAt);
        }
        if (truncateFrom != 0) {
            storage.truncateFrom(truncateFrom);
        }
        for (int i = 0; i < persist.size(); i++) {
            storage.append(persist.get(i));
        }
        if (chunk != null) {
            storage.store(chunk);
        }
        if (recordsTrust) {
            storage.recordTrust();
        }
    }

    /** Begins the work that needs the finished writes. */
    public void written(World world) {
        if (ticket != 0) {
            world.persist(ticket);
        }
        if (installed != null) {
            world.installSnapshot(installed);
        }
    }

    // --- effects --------------------------------------------------------------------------------

    void persist(Entry entry, long newTicket) {
        persist.add(entry);
        ticket = newTicket;
    }

    void send(int to, Message message) {
        send.add(new Outgoing(to, message));
    }

    void deliver(Entry entry, long requestId) {
        deliver.add(new Delivery(entry, requestId));
    }

    void release(long waitId) {
        release.add(waitId);
    }

    void refuse(long requestId, Refusal refusal) {
        refuse.add(new Refused(requestId, refusal));
    }
}
