package org.jpmxcfs.log;

import org.jpmxcfs.log.model.Entry;

/**
 * Reads many single entries by their recorded positions. An implementation may keep a segment open
 * between calls, so it is fastest in ascending order, and only one thread at a time may use it.
 */
@FunctionalInterface
public interface EntryLookup extends AutoCloseable {
    /** See {@link EntrySource#entry}. */
    Entry entry(long index, RecordPosition position) throws JournalException;

    @Override
    default void close() {}
}
