package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The history of a running node, kept open for a while, since one command is mostly followed by
 * others. Those need not list the segments again, nor read the entries after the index. Any thread;
 * queries wait for each other.
 */
public final class KeptPast implements AutoCloseable {
    /** For so long, files that retention deletes meanwhile may still take up their space. */
    public static final Duration USUAL_TIME = Duration.ofMinutes(2);

    private static final Logger LOG = LoggerFactory.getLogger(KeptPast.class);
    private static final long CONTENT_BYTES_MAX = 16L << 20;

    private final DataDirectory data;
    private final LongSupplier appliedIndex;
    private final long keptNanos;
    private final BackgroundTask release;
    private OpenPast past; // null while it is closed
    private FileIdentity base; // as it was at the opening
    private long openedNanos;

    /** All entries up to {@code appliedIndex} are final. */
    public KeptPast(DataDirectory data, LongSupplier appliedIndex, Duration kept) {
        this.data = data;
        this.appliedIndex = appliedIndex;
        this.keptNanos = kept.toNanos();
        this.release =
                new BackgroundTask(
                        "kept-history",
                        keptNanos,
                        this::releaseIfOld,
                        (reason, cause) -> LOG.debug("the history was not released", cause));
    }

    public void start() {
        release.startAfter(BackgroundTask.UNTIL_WOKEN);
    }

    /** Answers from the history up to the present. */
    public synchronized <T> T read(OpenPast.Query<T> query) throws IOException {
        // Retention, a snapshot and a redaction replace the base.
        if (past != null && !FileIdentity.of(data.base()).equals(base)) {
            closePast();
        }
        boolean isKept = false;
        try {
            LiveHistory history = advance();
            T answer = query.of(past);
            past.journal().unlock(); // retention must not wait for the next command
            isKept = !history.isWornOut() && history.contentBytes() <= CONTENT_BYTES_MAX;
            return answer;
        } finally {
            if (!isKept) {
                closePast();
            }
        }
    }

    private LiveHistory advance() throws IOException {
        long last = appliedIndex.getAsLong(); // before the opening, so the journal has it
        if (past == null) {
            base = FileIdentity.of(data.base());
            past = OpenPast.following(data);
            openedNanos = System.nanoTime();
            release.wake();
        }
        if (last < past.timeline().baseIndex()) {
            throw new UserException("the node is taking over the state of another; try it again");
        }
        past.timeline().endAt(last);
        return past.history(ProgressListener.NONE);
    }

    private synchronized long releaseIfOld() {
        long leftNanos = openedNanos + keptNanos - System.nanoTime();
        if (past != null && leftNanos > 0) {
            return leftNanos;
        }
        closePast();
        return BackgroundTask.UNTIL_WOKEN;
    }

    private synchronized void closePast() {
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
        release.close();
        closePast();
    }
}
