package org.jpmxcfs.log;

import java.time.Instant;
import java.util.Optional;
import org.jpmxcfs.log.model.Entry;

/** A cursor over a journal, owned by one thread. */
public interface JournalReader extends AutoCloseable {
    /** The next entry, or null at the end for now. {@code DAMAGED} if it has been dropped. */
    Entry next() throws JournalException;

    /** Reads up to the next entry that {@linkplain Entry#hasTime has a time}, and returns that. */
    default Optional<Instant> nextTime() throws JournalException {
        for (Entry entry = next(); entry != null; entry = next()) {
            if (entry.hasTime()) {
                return Optional.of(Instant.ofEpochMilli(entry.timeMillis()));
            }
        }
        return Optional.empty();
    }

    /** Position of the entry that {@link #next} returned last; null if it is unknown. */
    default RecordPosition position() {
        return null;
    }

    @Override
    void close();
}
