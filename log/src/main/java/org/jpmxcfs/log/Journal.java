package org.jpmxcfs.log;

import java.util.List;
import org.jpmxcfs.log.model.Entry;

/**
 * A durable log of entries with consecutive indexes. It also keeps what a member of a cluster must
 * remember across restarts: its ballot and how far the order is final. One thread at a time may
 * change it; {@link #sync} and readers may be used from any thread.
 */
public interface Journal extends EntrySource, AutoCloseable {
    @Override
    long firstIndex();

    @Override
    long lastIndex();

    /**
     * Adds an entry. It survives the death of this process from here on, and a power failure once
     * {@link #sync} covers it. After {@code FULL}, nothing was written.
     */
    void append(Entry entry) throws JournalException;

    /**
     * Adds the first of these entries, and as many of the others as the same write can take. A disk
     * that delays each write, as a throttled pool of ZFS does, then delays them only once. {@code
     * FULL} means that the first entry does not fit even alone, and that nothing was written.
     *
     * @param entries at least one, with consecutive indexes
     * @param committedIndex may be {@linkplain #saveCommitted saved} by the same write, if that
     *     takes all entries; 0 for none
     * @return the number of entries that were added; the caller passes the others again
     */
    default int appendBatch(List<Entry> entries, long committedIndex) throws JournalException {
        append(entries.get(0));
        return 1;
    }

    /**
     * Returns when every entry up to {@code index} is on stable storage. Callers that wait at the
     * same time share one sync. After {@code FAILED}, the journal refuses all further work.
     */
    void sync(long index) throws JournalException;

    /**
     * Throws if the journal could only be opened for reading, and has not become writable since.
     * The exception {@linkplain JournalException#isTemporary is temporary}. Each engine of a
     * cluster asks this before it takes part: a node that cannot store a change must not send or
     * acknowledge one.
     */
    default void requireWritable() throws JournalException {}

    /** Index up to which all entries are known to be on stable storage. */
    long syncedIndex();

    /** Discards the entry at {@code index} and all after it; the next append gets {@code index}. */
    void truncateFrom(long index) throws JournalException;

    /** Deletes segments that hold only entries before {@code index} and that no reader needs. */
    void dropBefore(long index) throws JournalException;

    /**
     * Reports that a file of about this size could not be written to the journal's disk. If the
     * disk lacks that space, the call may wait while the owner of the journal frees some.
     */
    default void awaitSpace(long bytes) {}

    /** The ballot saved last; {@link Ballot#NONE} when none was. */
    Ballot ballot();

    /** Saves a ballot on stable storage. If that fails, the vote must not be given. */
    void saveBallot(Ballot ballot) throws JournalException;

    /** Index up to which entries are final, as saved last; 0 when never saved. */
    long committedIndex();

    /** Notes that entries up to {@code index} are final. Not synced, as it is learned again. */
    void saveCommitted(long index) throws JournalException;

    /**
     * Discards all entries; the next append gets {@code nextIndex}, and what comes before it is
     * final. For a node that received a snapshot which ends before that index. Readers that are
     * open end with {@code DAMAGED}.
     */
    void restartAt(long nextIndex) throws JournalException;

    /** What may be missing since {@link #clearDoubt}, after a power failure or a repair. */
    Doubt doubt();

    void clearDoubt() throws JournalException;

    @Override
    void close() throws JournalException;
}
