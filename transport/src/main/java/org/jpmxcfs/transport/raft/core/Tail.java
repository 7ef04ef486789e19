package org.jpmxcfs.transport.raft.core;

import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.model.Entry;

/**
 * The newest entries of the journal, in memory and without gaps. It is a ring that also stores each
 * entry's {@link Weight}, because reading an old entry only to drop it would miss the processor's
 * caches on the path of every write.
 */
final class Tail {
    private static final int INITIAL_CAPACITY = 16;

    // An entry's slot is its index modulo the capacity, which is a power of two.
    private Entry[] entries = new Entry[INITIAL_CAPACITY];
    private int[] weights = new int[INITIAL_CAPACITY];
    private long firstIndex;
    private int size;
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

    /** Consecutive entries from one that this contains; only the first may exceed the bytes. */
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
