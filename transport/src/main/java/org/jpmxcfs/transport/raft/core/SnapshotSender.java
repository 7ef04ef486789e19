package org.jpmxcfs.transport.raft.core;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Sends snapshots to peers that are too far behind (5.1). A part is sent again only if the peer
 * lacks it: over a slow line, a part that has no answer yet is still on its way.
 */
final class SnapshotSender {
    private static final int WINDOW_CHUNKS = 4;

    /**
     * Taking and installing even a small snapshot costs as much as this many windows of entries.
     */
    private static final int OVERHEAD_WINDOWS = 4;

    private record Snapshot(SnapshotMetadata mark, long totalBytes, byte[] digest) {}

    private static final class Transfer {
        private final Snapshot snapshot;
        private long sent;
        private long received; // received <= sent
        private long askedAt; // what was sent when the peer was asked last; 0 after its answer
        private long movedNanos;

        Transfer(Snapshot snapshot, long nowNanos) {
            this.snapshot = snapshot;
            this.movedNanos = nowNanos;
        }
    }

    private final TermState termState;
    private final Log log;
    private final RaftSettings settings;
    private final Source source;
    private final Map<Integer, Transfer> transfers = new TreeMap<>();
    private Snapshot newest; // null before the first
    private boolean requested;

    SnapshotSender(TermState termState, Log log, RaftSettings settings, Source source) {
        this.termState = termState;
        this.log = log;
        this.settings = settings;
        this.source = source;
    }

    void end() {
        transfers.clear();
    }

    void taken(Input.SnapshotTaken input) {
        requested = false;
        if (input.index() >= log.mark().index()) {
            newest = new Snapshot(log.markAt(input.index()), input.totalBytes(), input.digest());
        }
    }

    void failed() {
        requested = false;
    }

    /**
     * A journal that begins after this index still serves every peer that is receiving a snapshot.
     */
    long neededAfter() {
        long index = requested ? log.mark().index() : Long.MAX_VALUE;
        for (Transfer transfer : transfers.values()) {
            index = Math.min(index, transfer.snapshot.mark().index());
        }
        return index;
    }

    void forget(int id) {
        transfers.remove(id);
    }

    /** The size of the entries that take about as long as a snapshot. */
    long costBytes() {
        return source.stateBytes() + (long) OVERHEAD_WINDOWS * settings.windowBytesMax();
    }

    /**
     * Sends a peer the next chunks of a snapshot that contains entry {@code indexMin}; requests a
     * snapshot if there is none. The source keeps only the newest, so a transfer of another one
     * starts over.
     */
    void send(int id, long indexMin, Step step) {
        if (newest == null || newest.mark().index() < Math.max(indexMin, log.mark().index())) {
            requestSnapshot(step);
            return;
        }
        Transfer transfer = transfers.get(id);
        if (transfer == null || !transfer.snapshot.equals(newest)) {
            transfer = new Transfer(newest, step.nowNanos);
            transfers.put(id, transfer);
        }
        if (step.nowNanos - transfer.movedNanos >= RaftSettings.RETRY_NANOS) {
            // An empty part requests the received size and the result of the installation.
            transfer.askedAt = transfer.sent;
            transfer.movedNanos = step.nowNanos;
            sendChunk(id, transfer, new byte[0], step);
        }
        long window = (long) WINDOW_CHUNKS * settings.chunkBytesMax();
        while (transfer.sent < transfer.snapshot.totalBytes()
                && transfer.sent - transfer.received < window) {
            long left = transfer.snapshot.totalBytes() - transfer.sent;
            int count = (int) Math.min(settings.chunkBytesMax(), left);
            Optional<byte[]> bytes =
                    source.pollSnapshotBytes(transfer.snapshot.mark(), transfer.sent, count);
            if (bytes.isEmpty()) {
                return;
            }
            sendChunk(id, transfer, bytes.get(), step);
        }
    }

    /**
     * A peer reports how much it has received.
     *
     * @return whether the snapshot is installed
     */
    boolean replied(int from, Message.SnapshotReply reply, long nowNanos) {
        Transfer transfer = transfers.get(from);
        if (reply.installed()) {
            transfers.remove(from);
            return true;
        }
        if (transfer == null || reply.markIndex() != transfer.snapshot.mark().index()) {
            return false;
        }
        if (reply.receivedBytes() == 0) { // the peer starts over
            transfer.received = 0;
            transfer.sent = 0;
        } else if (reply.receivedBytes() > transfer.received) {
            transfer.received = Math.min(reply.receivedBytes(), transfer.snapshot.totalBytes());
            transfer.sent = Math.max(transfer.sent, transfer.received);
            transfer.movedNanos = nowNanos;
        } else if (reply.receivedBytes() < transfer.askedAt) { // nothing was on its way
            transfer.received = reply.receivedBytes();
            transfer.sent = transfer.received;
            transfer.askedAt = 0;
        }
        return false;
    }

    private void requestSnapshot(Step step) {
        if (!requested) {
            requested = true;
            step.takesSnapshot = true;
        }
    }

    private void sendChunk(int id, Transfer transfer, byte[] bytes, Step step) {
        Snapshot snapshot = transfer.snapshot;
        step.send(
                id,
                new Message.SnapshotChunk(
                        termState.term(),
                        snapshot.mark(),
                        snapshot.totalBytes(),
                        snapshot.digest(),
                        transfer.sent,
                        bytes));
        transfer.sent += bytes.length;
    }
}
