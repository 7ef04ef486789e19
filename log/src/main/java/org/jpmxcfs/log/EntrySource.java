package org.jpmxcfs.log;

import org.jpmxcfs.log.model.Entry;

/** Entries to read, from a journal that this process or another one writes. */
public interface EntrySource {
    /** Index of the oldest entry; {@code lastIndex() + 1} when there is none. */
    long firstIndex() throws JournalException;

    /** Index of the newest entry; {@code firstIndex() - 1} when there is none. */
    long lastIndex() throws JournalException;

    /** A cursor that starts at an entry, {@code lastIndex() + 1} at most. */
    default JournalReader reader(long fromIndex) throws JournalException {
        return reader(fromIndex, null);
    }

    /**
     * A cursor that starts faster if the position of the first entry, or of one shortly before it,
     * is known. It may be null.
     */
    JournalReader reader(long fromIndex, RecordPosition near) throws JournalException;

    /** Reads one entry; null if there is none. Its position may be null. */
    default Entry entry(long index, RecordPosition position) throws JournalException {
        try (JournalReader reader = reader(index, position)) {
            return reader.next();
        }
    }

    /** Opens a faster way to read many single entries. */
    default EntryLookup lookup() {
        return this::entry;
    }

    /** Whether the entry with this index is still at that position; false if unknown. */
    default boolean holds(long index, RecordPosition position) {
        return false;
    }
}
