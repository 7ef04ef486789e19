package org.jpmxcfs.log;

import java.time.Instant;
import java.util.Optional;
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

    /**
     * The time of the newest entry up to an index that has a time; empty if none has. The entries
     * that a leader adds on its own, such as the one that opens its term, have no time.
     */
    default Optional<Instant> timeUpTo(long index) throws JournalException {
        long first = firstIndex();
        long last = index;
        for (long count = 1; last >= first; count *= 16) {
            long from = Math.max(first, last - count + 1);
            long timeMillis = 0;
            try (JournalReader reader = reader(from)) {
                for (long next = from; next <= last; next++) {
                    Entry entry = reader.next();
                    if (entry != null && entry.hasTime()) {
                        timeMillis = entry.timeMillis();
                    }
                }
            }
            if (timeMillis != 0) {
                return Optional.of(Instant.ofEpochMilli(timeMillis));
            }
            last = from - 1;
        }
        return Optional.empty();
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
