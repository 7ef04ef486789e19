package org.jpmxcfs.transport.raft.node;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;

/** A journal whose disk can be full, fail, or hang. */
final class FullableJournal implements Journal {
    private final Journal journal;
    private volatile JournalException.Reason trouble; // null when there is none
    private volatile CompletableFuture<Void> answering = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<Void> syncing = CompletableFuture.completedFuture(null);
    private volatile long syncCount;
    private volatile long obstructingIndex; // the disk is full while the journal has this entry
    private volatile Runnable spaceCheck = () -> {};
    private final AtomicLong batchCount = new AtomicLong();
    private final AtomicLong readCount = new AtomicLong();

    FullableJournal(Journal journal) {
        this.journal = journal;
    }

    void trouble(JournalException.Reason reason) {
        trouble = reason;
    }

    /** Refuses writes until an entry is dropped. Each of them first runs {@code spaceCheck}. */
    void fillUntilDropOf(long index, Runnable spaceCheck) {
        this.spaceCheck = spaceCheck;
        obstructingIndex = index;
    }

    /** Writes wait until the returned future is completed. */
    CompletableFuture<Void> hang() {
        answering = new CompletableFuture<>();
        return answering;
    }

    /** Only syncs wait until the returned future is completed. */
    CompletableFuture<Void> hangSyncs() {
        syncing = new CompletableFuture<>();
        return syncing;
    }

    /** Syncs of entries that were asked for. */
    long syncCount() {
        return syncCount;
    }

    /** Writes of entries that were begun. */
    long batchCount() {
        return batchCount.get();
    }

    /** Entries that were read. */
    long readCount() {
        return readCount.get();
    }

    private void check() throws JournalException {
        answering.join();
        if (firstIndex() <= obstructingIndex) {
            spaceCheck.run();
            throw new JournalException(JournalException.Reason.FULL, "test: full of old entries");
        }
        JournalException.Reason reason = trouble;
        if (reason != null) {
            throw new JournalException(reason, "test: " + reason);
        }
    }

    @Override
    public long firstIndex() {
        return journal.firstIndex();
    }

    @Override
    public long lastIndex() {
        return journal.lastIndex();
    }

    @Override
    public void append(Entry entry) throws JournalException {
        check();
        journal.append(entry);
    }

    @Override
    public int appendBatch(List<Entry> entries, long committedIndex) throws JournalException {
        batchCount.incrementAndGet();
        check();
        for (Entry entry : entries) {
            journal.append(entry);
        }
        return entries.size();
    }

    @Override
    public void sync(long index) throws JournalException {
        syncCount++;
        syncing.join();
        journal.sync(index);
    }

    @Override
    public long syncedIndex() {
        return journal.syncedIndex();
    }

    @Override
    public JournalReader reader(long fromIndex, RecordPosition near) throws JournalException {
        JournalReader reader = journal.reader(fromIndex, near);
        return new JournalReader() {
            @Override
            public Entry next() throws JournalException {
                Entry entry = reader.next();
                readCount.addAndGet(entry == null ? 0 : 1);
                return entry;
            }

            @Override
            public void close() {
                reader.close();
            }
        };
    }

    @Override
    public void truncateFrom(long index) throws JournalException {
        check();
        journal.truncateFrom(index);
    }

    @Override
    public void dropBefore(long index) throws JournalException {
        journal.dropBefore(index);
    }

    @Override
    public Ballot ballot() {
        return journal.ballot();
    }

    @Override
    public void saveBallot(Ballot ballot) throws JournalException {
        check();
        journal.saveBallot(ballot);
    }

    @Override
    public long committedIndex() {
        return journal.committedIndex();
    }

    @Override
    public void saveCommitted(long index) throws JournalException {
        check();
        journal.saveCommitted(index);
    }

    @Override
    public void restartAt(long nextIndex) throws JournalException {
        check();
        journal.restartAt(nextIndex);
    }

    @Override
    public Doubt doubt() {
        return journal.doubt();
    }

    @Override
    public void clearDoubt() throws JournalException {
        journal.clearDoubt();
    }

    @Override
    public void close() throws JournalException {
        journal.close();
    }
}
