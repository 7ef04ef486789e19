package org.jpmxcfs.transport.raft.core;

import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.model.Entry;

/**
 * The newest entries of the journal, kept in memory so that {@link Log} can send and deliver them
 * without reading the disk.
 *
 * <p>It holds exactly the indexes from {@code firstIndex} to {@code firstIndex + size - 1}, without
 * gaps. Entries are added at the new end, and removed at either end. The log decides when to remove
 * them, and keeps every entry that is not stored yet.
 *
 * <p>The entries are in a ring buffer. A second ring holds each entry's {@link Weight}, because
 * reading an old entry only to subtract its weight would cause a CPU cache miss on the path of
 * every write.
 *
 * <p>Only the thread that owns the {@link Replica} uses this class.
 */
final class Tail {
    private static final int INITIAL_CAPACITY = 16;

    // An entry's slot is its index modulo the capacity, which is a power of two.
    private Entry[] entries = new Entry[INITIAL_CAPACITY];
    private int[] weights = new int[INITIAL_CAPACITY];
    private long firstIndex;
    private int size;

    /** The sum of the weights of the entries. */
    private long bytes;

    int size() {
        return size;
    }

    long bytes() {
        return bytes;
    }

    boolean contains(long index) {
        return index >= firstIndex && index < firstIndex + size;
    }

    /** Adds the entry that follows the newest one, or any if there is none; returns its weight. */
    int add(Entry entry) {
        if (size == 0) {
            firstIndex = entry.index();
        } else if (size == entries.length) {
            grow();
        }
        int slot = slot(entry.index());
        entries[slot] = entry;
        weights[slot] = Weight.of(entry);
        bytes += weights[slot];
        size++;
        return weights[slot];
    }

    private void grow() {
        Entry[] oldEntries = entries;
        int[] oldWeights = weights;
        entries = new Entry[2 * size];
        weights = new int[2 * size];
        for (long index = firstIndex; index < firstIndex + size; index++) {
            int oldSlot = (int) (index & (size - 1));
            entries[slot(index)] = oldEntries[oldSlot];
            weights[slot(index)] = oldWeights[oldSlot];
        }
    }

    void removeOldest() {
        remove(firstIndex++);
    }

    /** Removes this entry and all after it. */
    void removeFrom(long index) {
        while (size > 0 && firstIndex + size > index) {
            remove(firstIndex + size - 1);
        }
    }

    private void remove(long index) {
        entries[slot(index)] = null;
        bytes -= weights[slot(index)];
        size--;
    }

    /**
     * Returns consecutive entries from {@code fromIndex} on, within both limits. The first entry is
     * returned even if it alone exceeds {@code bytesMax}.
     */
    List<Entry> from(long fromIndex, int bytesMax, int countMax) {
        List<Entry> found = new ArrayList<>();
        long foundBytes = 0;
        for (long index = fromIndex; contains(index) && found.size() < countMax; index++) {
            foundBytes += weights[slot(index)];
            if (!found.isEmpty() && foundBytes > bytesMax) {
                break;
            }
            found.add(entries[slot(index)]);
        }
        return found;
    }

    private int slot(long index) {
        return (int) (index & (entries.length - 1));
    }
}
