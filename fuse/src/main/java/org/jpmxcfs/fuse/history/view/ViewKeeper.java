package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.status.ViewProgress;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.log.util.WorkBudget;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the view of a running node up to date, in a thread of its own. It gives way to clients:
 * unless a reader waits, it takes half a processor at most, and a tenth while they write much.
 *
 * <p>The updater needs a second tree, and a daemon ends when its heap is used up. So once the heap
 * gets short, a {@link ViewProcess} does the work until the daemon stops.
 */
public final class ViewKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ViewKeeper.class);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The rest after a round that left the view as it was. A reader ends it. */
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * How long locks and the status of HA services stay unread unless a reader asks. Each reading
     * changes the access time of the segment, for which ext4 writes 12 KB.
     */
    private static final long EPHEMERAL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long LAG_NANOS_MAX = TimeUnit.MINUTES.toNanos(30);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(3);

    /** One transaction. Shorter ones would write the same pages more often during a build. */
    static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** New entries during a round from which on clients count as busy. */
    private static final long BUSY_ENTRIES = 1_000;

    private static final int BUSY_RESTS = 9;

    /** With less free space the view is deleted, so that changes go on. */
    private static final long FULL_BYTES = 16L << 20;

    /** Left for the daemon's own tree, which may have to take over another of 128 MiB at once. */
    private static final long FREE_HEAP_BYTES = 256L << 20;

    /**
     * The result of a round.
     *
     * @param question the newest one that was asked before the round began
     * @param failure empty if there was none
     */
    private record Round(long question, long index, long storedIndex, String failure) {}

    private final DataDirectory data;
    private final ChronicleJournal journal;
    private final LongSupplier appliedIndex;
    private final LongPredicate hasLastingChangeAfter;
    private final long freeHeapBytes;
    private final ViewUpdater updater;
    private final ViewProcess process;
    private boolean isHeapShort;
    private final BackgroundTask task =
            new BackgroundTask(
                    "view",
                    RETRY_NANOS,
                    this::advance,
                    (reason, cause) ->
                            LOG.warn("the view of the history is not kept up to date: {}", reason));
    private final AtomicLong questions = new AtomicLong();
    private volatile Round newest = new Round(0, 0, 0, "");
    private volatile long currentNanos = System.nanoTime(); // when it last reached the end

    /**
     * A keeper that is not started yet.
     *
     * @param appliedIndex all entries up to it are final
     * @param hasLastingChangeAfter whether more than locks and the status of HA services has
     *     changed after an entry
     */
    public ViewKeeper(
            DataDirectory data,
            ChronicleJournal journal,
            LongSupplier appliedIndex,
            LongPredicate hasLastingChangeAfter) {
        this(data, journal, appliedIndex, hasLastingChangeAfter, FREE_HEAP_BYTES);
    }

    ViewKeeper(
            DataDirectory data,
            ChronicleJournal journal,
            LongSupplier appliedIndex,
            LongPredicate hasLastingChangeAfter,
            long freeHeapBytes) {
        this.freeHeapBytes = freeHeapBytes;
        this.process = new ViewProcess(data);
        this.data = data;
        this.journal = journal;
        this.appliedIndex = appliedIndex;
        this.hasLastingChangeAfter = hasLastingChangeAfter;
        this.updater = new ViewUpdater(data, data.view());
    }

    public void start() {
        task.startAfter(LOOK_NANOS);
    }

    /** The view with all that is applied now. Any thread. */
    public HistoryView open(ProgressListener progress) throws IOException {
        return HistoryView.of(data, this::update, progress);
    }

    /** Hurries the view on, and says how far it is after some seconds at most. Any thread. */
    public ViewProgress update() throws UserException {
        long last = appliedIndex.getAsLong();
        long question = questions.incrementAndGet();
        task.wake();
        Round round = Polling.until(ANSWER_WITHIN, () -> newest, one -> one.question() >= question);
        if (round.question() < question) {
            return new ViewProgress(-1, 0, last);
        }
        if (!round.failure().isEmpty()) {
            throw new UserException(round.failure());
        }
        return new ViewProgress(round.index(), round.storedIndex(), last);
    }

    /** Why the view does not follow the journal; empty if it does. Any thread. */
    public String trouble() {
        long lagNanos = System.nanoTime() - currentNanos;
        if (!task.trouble().isEmpty() || lagNanos < LAG_NANOS_MAX) {
            return task.trouble();
        }
        return "it has been behind for %d minutes, now by %d entries; the node is too busy"
                .formatted(
                        TimeUnit.NANOSECONDS.toMinutes(lagNanos),
                        appliedIndex.getAsLong() - newest.index());
    }

    /** Does what is due, in the calling thread; for a keeper that is not started. */
    void attempt() {
        task.attempt();
    }

    private long advance() throws IOException {
        long question = questions.get();
        boolean isAwaited = question > newest.question();
        long storedBefore = newest.storedIndex();
        long last = appliedIndex.getAsLong();
        long startNanos = System.nanoTime();
        ViewProgress progress;
        try {
            requireSpace();
            if (!isAwaited && mayWait()) {
                return QUIET_NANOS;
            }
            try {
                progress = runRound();
            } catch (IOException | RuntimeException outdated) {
                // Retention or a snapshot has taken away what was open, or the file was damaged.
                LOG.debug("the view is opened again", outdated);
                progress = runRound();
            }
        } catch (IOException | RuntimeException e) {
            newest = new Round(question, 0, 0, FailureText.of(e));
            throw e;
        }
        newest = new Round(question, progress.index(), progress.storedIndex(), "");
        long workedNanos = System.nanoTime() - startNanos;
        boolean isBusy = appliedIndex.getAsLong() - last > BUSY_ENTRIES;
        long restNanos = workedNanos * (isBusy ? BUSY_RESTS : 1);
        if (progress.index() < last) {
            return isAwaited ? 0 : restNanos;
        }
        currentNanos = System.nanoTime();
        boolean isQuiet = newest.storedIndex() == storedBefore;
        return Math.max(isQuiet ? QUIET_NANOS : LOOK_NANOS, restNanos);
    }

    private boolean mayWait() {
        return newest.failure().isEmpty()
                && System.nanoTime() - currentNanos < EPHEMERAL_NANOS
                && !hasLastingChangeAfter.test(newest.index());
    }

    @SuppressWarnings("try") // the budget limits its thread
    private ViewProgress runRound() throws IOException {
        long last = appliedIndex.getAsLong();
        if (isHeapShort) {
            return process.advance(last);
        }
        long startNanos = System.nanoTime();
        try (WorkBudget budget = WorkBudget.leaving(freeHeapBytes)) {
            updater.advance(
                    journal.snapshot(last),
                    journal.id(),
                    () -> task.isStopped() || System.nanoTime() - startNanos > ROUND_NANOS);
            return new ViewProgress(updater.position(), updater.storedPosition(), last);
        } catch (WorkBudget.Exceeded e) {
            LOG.info(
                    "the heap is short: a child process keeps the view of the history from now on");
            isHeapShort = true;
            return process.advance(last);
        }
    }

    private void requireSpace() throws IOException {
        long freeBytes = DiskSpace.freeBytes(data.journal());
        if (freeBytes >= HistoryView.freeBytesMin(data)) {
            return;
        }
        updater.close();
        process.end();
        if (freeBytes < FULL_BYTES) {
            DerivedDatabase.delete(data.view());
        }
        throw new UserException("the disk of %s is nearly full; free some space".formatted(data));
    }

    @Override
    public void close() {
        boolean isStopped = task.stop();
        process.end();
        if (!isStopped) {
            return; // the thread still owns the updater
        }
        try (updater) {
            updater.store();
        } catch (IOException e) {
            LOG.debug("the position of the view was not stored", e);
        }
    }
}
