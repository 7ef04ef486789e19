package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.PastState;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history of the node. Clients ask many times, so what one request has opened is kept for the
 * next until {@link #releaseIfIdle}. Any thread; requests for changes wait for each other.
 */
final class KeptHistory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeptHistory.class);
    private static final long REQUEST_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final DataDirectory data;
    private final LongSupplier appliedIndex;
    private final AtomicBoolean isUsed = new AtomicBoolean();
    private final AtomicBoolean isBusy = new AtomicBoolean(); // with a request for a state
    private OpenPast past; // null while there are no requests
    private LiveHistory changes; // null before the first request for changes
    private PastState state; // the last one that was requested, or null

    /** All entries up to {@code appliedIndex} are final. */
    KeptHistory(DataDirectory data, LongSupplier appliedIndex) {
        this.data = data;
        this.appliedIndex = appliedIndex;
    }

    @FunctionalInterface
    interface Query<S, T> {
        T of(S subject) throws IOException;
    }

    /** Answers from the changes up to the present. */
    synchronized <T> T queryChanges(Query<LiveHistory, T> query) throws IOException {
        try {
            return query.of(changes());
        } catch (IOException | RuntimeException dropped) {
            // The journal was replaced, or has dropped entries whose changes the index omits.
            close();
            return query.of(changes());
        }
    }

    private LiveHistory changes() throws IOException {
        isUsed.set(true);
        long last = appliedIndex.getAsLong();
        if (changes == null || changes.isWornOut()) {
            close();
            past = OpenPast.following(data);
            changes = LiveHistory.open(past.timeline(), last, ProgressListener.NONE);
        }
        changes.advance(last, ProgressListener.NONE);
        return changes;
    }

    /** Answers from the whole history up to the present. */
    <T> T query(Query<OpenPast, T> query) throws IOException {
        return withFree(kept -> kept.with(appliedIndex.getAsLong(), query));
    }

    <T> T queryAt(Moment at, Query<PastState, T> query) throws IOException {
        long reach = Math.min(at.asIndex().orElse(Long.MAX_VALUE), appliedIndex.getAsLong());
        return withFree(kept -> kept.with(reach, open -> query.of(kept.stateAt(at))));
    }

    /** Requests that waited for a long one would soon hold all threads, so they open their own. */
    private <T> T withFree(Query<KeptHistory, T> query) throws IOException {
        if (isBusy.getAndSet(true)) {
            try (KeptHistory own = new KeptHistory(data, appliedIndex)) {
                return query.of(own);
            }
        }
        try {
            return query.of(this);
        } finally {
            isBusy.set(false);
        }
    }

    private PastState stateAt(Moment at) throws IOException {
        long index = at.index(past.timeline());
        if (state == null || state.index() != index) {
            closeState();
            state = past.at(index, timeLimit());
        }
        return state;
    }

    private synchronized <T> T with(long reach, Query<OpenPast, T> query) throws IOException {
        isUsed.set(true);
        if (past != null && past.timeline().lastIndex() < reach) {
            close();
        }
        if (past == null) {
            past = OpenPast.upTo(data, appliedIndex.getAsLong());
        }
        try {
            return query.of(past);
        } catch (UserException outOfReach) {
            close();
            throw Problem.of(404, outOfReach.getMessage());
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Releases the history, and with it segments of the journal, if there was no request since the
     * last call.
     */
    void releaseIfIdle() {
        if (!isUsed.getAndSet(false) && !isBusy.get()) {
            close();
        }
    }

    private void closeState() {
        if (state != null) {
            state.close();
            state = null;
        }
    }

    @Override
    public synchronized void close() {
        closeState();
        if (changes != null) {
            changes.close();
            changes = null;
        }
        try {
            if (past != null) {
                past.close();
            }
        } catch (IOException e) {
            LOG.debug("a history that was only read did not close cleanly", e);
        }
        past = null;
    }

    /** Limits a request to 30 s from now on. */
    ProgressListener timeLimit() {
        long start = System.nanoTime();
        return (done, all) -> {
            if (System.nanoTime() - start > REQUEST_NANOS_MAX) {
                throw new Timeout();
            }
        };
    }

    static final class Timeout extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
