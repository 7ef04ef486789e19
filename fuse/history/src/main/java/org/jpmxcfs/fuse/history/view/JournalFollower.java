package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.view.StepReader.Applied;
import org.jpmxcfs.fuse.history.view.StepReader.Step;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the journal with a copy of the daemon's tree, which is loaded at its first use. Reading
 * the mount instead would load the daemon, and a witness has none. Any thread may call.
 *
 * <p>Whoever needs the present tree advances it. The view subscribes to its steps, and so needs no
 * tree of its own. Nobody waits for the view: if too many steps are queued, its subscription ends,
 * and it replays the journal by itself until it has caught up.
 */
public final class JournalFollower {
    private static final Logger LOG = LoggerFactory.getLogger(JournalFollower.class);

    /** With more entries to catch up, it is faster to start from a stored state. */
    private static final long BEHIND_MAX = 64 << 10;

    private static final long QUEUED_BYTES_MAX = 32 << 20;

    /** The memory of a step beside its contents. */
    private static final long STEP_BYTES = 1 << 10;

    private final DataDirectory data;
    private final LongSupplier appliedIndex;

    // Written under the lock of this.
    private volatile StepReader steps; // null until the tree is loaded
    private Deque<Applied> queue; // null without a subscriber
    private long queuedBytes;

    /** All entries up to {@code appliedIndex} are final. */
    public JournalFollower(DataDirectory data, LongSupplier appliedIndex) {
        this.data = data;
        this.appliedIndex = appliedIndex;
    }

    /**
     * The tree with all entries that the daemon has applied. Each call asks the daemon, so a caller
     * that reads many files keeps the result.
     *
     * @throws UncheckedIOException if the journal cannot be read
     */
    public synchronized Tree caughtUp() {
        long last = appliedIndex.getAsLong();
        if (steps == null || !catchUp(last)) {
            unload(); // its memory is free for the next one
            try (OpenPast past = OpenPast.upTo(data, last)) {
                UUID journal = past.journal().id();
                steps = new StepReader(past.timeline().loadedAt(last, data.database(), journal));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return steps.tree();
    }

    /** The files of the tree that {@link #caughtUp} returns now, for reading many of them. */
    public SharedFiles files() {
        Tree now = caughtUp();
        return new SequencedFiles(() -> now, null);
    }

    /** Returns false if the tree must be loaded again, as after retention or a snapshot. */
    private boolean catchUp(long last) {
        long behind = last - steps.tree().appliedIndex();
        if (behind <= 0 || behind > BEHIND_MAX) {
            return behind == 0;
        }
        try (StoredHistory stored = StoredHistory.open(data)) {
            ReadOnlyJournal journal = stored.journal();
            journal.unlock(); // retention must not wait for this process
            steps.guide(journal);
            steps.read(journal.snapshot(last), last, this::enqueue, () -> false);
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.debug("the copy of the tree is loaded again", e);
            return false;
        }
    }

    private void unload() {
        steps = null;
        queue = null;
    }

    private void enqueue(Applied entry) {
        if (queue == null || queuedBytes > QUEUED_BYTES_MAX) {
            queue = null;
            return;
        }
        if (!queue.isEmpty() && queue.getLast().isEmpty()) {
            queue.removeLast();
        }
        queue.add(entry);
        queuedBytes += sizeOf(entry);
    }

    private static long sizeOf(Applied entry) {
        return entry.isEmpty() ? 0 : STEP_BYTES + entry.step().map(Step::sizeBytes).orElse(0L);
    }

    /**
     * Queues the entries after an index from now on, if the tree is loaded and has not passed it.
     *
     * @return the reader of the tree, which only this follower may advance
     */
    Optional<StepReader> subscribe(long index) {
        if (steps == null) {
            return Optional.empty(); // without the lock, which a load holds for long
        }
        synchronized (this) {
            queue = null;
            if (steps == null || steps.tree().appliedIndex() > index) {
                return Optional.empty();
            }
            if (!catchUp(index)) {
                unload();
                return Optional.empty();
            }
            queue = new ArrayDeque<>();
            queuedBytes = 0;
            return Optional.of(steps);
        }
    }

    /** The subscriber's next entry, which must exist; empty if the subscription has ended. */
    synchronized Optional<Applied> next(EntrySource entries) throws IOException {
        if (queue != null && queue.isEmpty()) {
            steps.read(
                    entries,
                    entries.lastIndex(),
                    this::enqueue,
                    () -> queuedBytes > QUEUED_BYTES_MAX / 8);
        }
        Optional<Applied> next = Optional.ofNullable(queue).map(Deque::remove);
        queuedBytes -= next.map(JournalFollower::sizeOf).orElse(0L);
        return next;
    }

    synchronized void unsubscribe() {
        queue = null;
    }
}
