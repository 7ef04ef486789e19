package org.jpmxcfs.transport.raft.core;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.SnapshotMetadata;

/**
 * Reads what a replica has stored. Called by the thread that owns the replica, only for what the
 * replica has asked to be stored before.
 */
public interface Source {
    /**
     * Whether the thread that owns the replica waits for the writes of each step; otherwise {@link
     * Input.Stored} follows. Always the same.
     */
    default boolean isStoredAtOnce() {
        return true;
    }

    /**
     * Whether a stored entry is at once as durable as this node promises; otherwise {@link
     * Input.Persisted} follows. Always the same.
     */
    default boolean isDurableAtOnce() {
        return false;
    }

    /**
     * Consecutive entries from the journal.
     *
     * @param fromIndex index of the first
     * @param bytesMax stop before the entry that would exceed this, except the first
     * @param countMax stop after this many, 1 or more
     * @return no entry if the first one cannot be read. A peer then gets a snapshot; the node stops
     *     only if it has not applied that entry itself
     * @throws java.io.UncheckedIOException to stop the node in any case
     */
    List<Entry> entries(long fromIndex, int bytesMax, int countMax);

    /**
     * As {@link #entries}, without waiting for the disk. The result is empty while another thread
     * reads the entries, and a step follows when they are there. They may be those of an earlier
     * call with the same first index and a higher count.
     */
    default Optional<List<Entry>> pollEntries(long fromIndex, int bytesMax, int countMax) {
        return Optional.of(entries(fromIndex, bytesMax, countMax));
    }

    /** About how large a snapshot would be now; 0 if it is small or unknown. */
    default long stateBytes() {
        return 0;
    }

    /**
     * Bytes of the snapshot at {@code mark}, last announced by {@link Input.SnapshotTaken}.
     *
     * @throws java.io.UncheckedIOException when it cannot be read; the node then stops
     */
    byte[] snapshotBytes(SnapshotMetadata mark, long offset, int count);

    /** As {@link #snapshotBytes}, in the way of {@link #pollEntries}. */
    default Optional<byte[]> pollSnapshotBytes(SnapshotMetadata mark, long offset, int count) {
        return Optional.of(snapshotBytes(mark, offset, count));
    }
}
