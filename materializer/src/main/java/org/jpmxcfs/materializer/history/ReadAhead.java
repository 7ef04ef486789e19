package org.jpmxcfs.materializer.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.DaemonThreads;

/**
 * Reads entries on a second thread, one batch ahead of the caller. Inflating and decoding entries
 * takes about as long as applying them, so a replay gains by doing both at once. This reader
 * provides no positions.
 *
 * <p>One thread calls {@link #next} and {@link #close}. Only the second thread reads from the
 * underlying reader, and at most one batch is being read at a time. Closing waits for that batch
 * before it closes the underlying reader.
 */
final class ReadAhead implements JournalReader {
    private static final int BATCH_ENTRIES_MAX = 1 << 10;
    private static final int BATCH_BYTES_MAX = 1 << 20;

    private final JournalReader reader;
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(DaemonThreads.factory("read-ahead"));

    /** How many more entries may be read. After the constructor, only the second thread uses it. */
    private long unreadCount;

    private Iterator<Entry> batch = Collections.emptyIterator();
    private CompletableFuture<List<Entry>> nextBatch;

    /** Takes ownership of a reader, and reads no more than {@code count} entries from it. */
    ReadAhead(JournalReader reader, long count) {
        this.reader = reader;
        this.unreadCount = count;
        this.nextBatch = CompletableFuture.supplyAsync(this::readBatch, thread);
    }

    /** An unreadable entry fails its whole batch. */
    @Override
    public Entry next() throws JournalException {
        if (!batch.hasNext()) {
            try {
                batch = nextBatch.join().iterator();
            } catch (CompletionException e) {
                if (e.getCause() instanceof JournalException unreadable) {
                    throw unreadable;
                }
                throw new JournalException(
                        JournalException.Reason.FAILED,
                        "cannot read the journal: " + e.getCause(),
                        e);
            }
            nextBatch = CompletableFuture.supplyAsync(this::readBatch, thread);
        }
        return batch.hasNext() ? batch.next() : null;
    }

    private List<Entry> readBatch() {
        List<Entry> entries = new ArrayList<>();
        int bytes = 0;
        try {
            while (unreadCount > 0
                    && entries.size() < BATCH_ENTRIES_MAX
                    && bytes < BATCH_BYTES_MAX) {
                Entry entry = reader.next();
                if (entry == null) {
                    break;
                }
                entries.add(entry);
                bytes += RemovedContent.contentOf(entry).length;
                unreadCount--;
            }
            return entries;
        } catch (JournalException e) {
            throw new CompletionException(e);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        nextBatch.exceptionally(_ -> List.of()).join();
        reader.close();
    }
}
