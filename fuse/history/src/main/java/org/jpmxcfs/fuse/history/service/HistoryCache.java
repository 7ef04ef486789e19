package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.audit.PastRevision;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.NotThereException;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.util.BackgroundTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only cached reader of a running node's journal. It stays open for a while, since one request
 * is mostly followed by others, which then need not read the entries after the index again.
 *
 * <p>Any thread may use it. Queries run one at a time, so the memory of past states is that of one
 * query. A query that would wait too long is refused. One that may wait for another program gets a
 * reader {@linkplain #readApart of its own}.
 */
final class HistoryCache implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCache.class);

    /** Each may hold a whole past state in memory. */
    private static final int OWN_READERS_MAX = 2;

    /**
     * The limits of time and memory.
     *
     * @param open how long the reader is cached. Files that retention deletes meanwhile may take up
     *     their space for so long.
     * @param queued how long a query waits for earlier ones
     * @param contentBytes with more contents in memory, the reader is not cached
     */
    record Limits(Duration open, Duration queued, long contentBytes) {
        static final Limits DEFAULT =
                new Limits(Duration.ofMinutes(2), Duration.ofSeconds(10), 64L << 20);
    }

    private final DataDirectory data;
    private final LongSupplier appliedIndex;
    private final Limits limits;
    private final BackgroundTask expiry;
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Semaphore ownReaders = new Semaphore(OWN_READERS_MAX, true);

    // Guarded by the lock.
    private OpenPast past; // null while it is closed
    private PastRevision revision; // at the opening
    private long openedNanos;

    /** All entries up to {@code appliedIndex} are final. */
    HistoryCache(DataDirectory data, LongSupplier appliedIndex, Limits limits) {
        this.data = data;
        this.appliedIndex = appliedIndex;
        this.limits = limits;
        this.expiry =
                new BackgroundTask(
                        "history-cache",
                        limits.open().toNanos(),
                        this::closeIfExpired,
                        (_, cause) -> LOG.debug("the history was not released", cause));
    }

    void start() {
        expiry.startAfter(BackgroundTask.UNTIL_WOKEN);
    }

    /** Answers from the journal up to the present. The query must not call this again. */
    <T> T read(OpenPast.Query<T> query) throws IOException {
        acquire(lock::tryLock);
        boolean isReusable = false;
        try {
            advance();
            try {
                T answer = query.of(past);
                isReusable = release();
                return answer;
            } catch (NotThereException answer) {
                isReusable = release();
                throw answer;
            }
        } finally {
            if (!isReusable) {
                closePast();
            }
            lock.unlock();
        }
    }

    /** Ends a query that has left nothing half done. Returns whether the reader may be kept. */
    private boolean release() throws IOException {
        past.journal().unlock(); // retention must not wait for the next query
        return past.timeline()
                .historyIfRead()
                .filter(it -> it.isWornOut() || it.contentBytes() > limits.contentBytes())
                .isEmpty();
    }

    /** As {@link #read}, for a query that may wait for Proxmox. It delays no other kind. */
    <T> T readApart(OpenPast.Query<T> query) throws IOException {
        acquire(ownReaders::tryAcquire);
        try (OpenPast own = OpenPast.upTo(data, appliedIndex.getAsLong())) {
            own.journal().unlock();
            return query.of(own);
        } finally {
            ownReaders.release();
        }
    }

    @FunctionalInterface
    private interface Turn {
        boolean await(long time, TimeUnit unit) throws InterruptedException;
    }

    private void acquire(Turn turn) throws HistoryUnavailableException {
        try {
            if (turn.await(limits.queued().toNanos(), TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        throw new HistoryUnavailableException(
                "the history is busy with other requests; try again later");
    }

    private void advance() throws IOException {
        long last = appliedIndex.getAsLong(); // before the opening, so the journal has it
        PastRevision present = PastRevision.of(data);
        if (past == null || !present.equals(revision)) {
            closePast();
            revision = present;
            past = OpenPast.following(data);
            openedNanos = System.nanoTime();
            expiry.wake();
        }
        long first = past.journal().firstIndex(); // which also finds the segments that are new
        if (last < past.timeline().baseIndex() || last < first - 1) {
            throw new HistoryUnavailableException(
                    "the node is copying the tree of another node; try again");
        }
        past.timeline().endAt(last);
    }

    private long closeIfExpired() {
        lock.lock();
        try {
            long leftNanos = openedNanos + limits.open().toNanos() - System.nanoTime();
            if (past != null && leftNanos > 0) {
                return leftNanos;
            }
            closePast();
            return BackgroundTask.UNTIL_WOKEN;
        } finally {
            lock.unlock();
        }
    }

    private void closePast() {
        try {
            if (past != null) {
                past.close();
            }
        } catch (IOException e) {
            LOG.debug("a history that was only read did not close cleanly", e);
        }
        past = null;
    }

    @Override
    public void close() {
        expiry.close();
        lock.lock();
        try {
            closePast();
        } finally {
            lock.unlock();
        }
    }
}
