package org.jpmxcfs.log;

import org.jpmxcfs.log.model.Entry;

/** Reads many single entries by their positions, fastest in ascending order. One thread. */
@FunctionalInterface
public interface EntryLookup extends AutoCloseable {
    /** See {@link EntrySource#entry}. */
    Entry entry(long index, RecordPosition position) throws JournalException;

    @Override
    default void close() {}
}
