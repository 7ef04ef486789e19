package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.audit.PastRevision;
import org.jpmxcfs.fuse.audit.RedactedEntries;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.status.ViewProgress;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the view of a running node up to date, in a thread of its own. It gives way to clients:
 * unless a reader waits, it takes half a processor at most, and a tenth while they write much.
 *
 * <p>A reader that finds the file unusable deletes it. The next round then rebuilds it.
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
    private static final long LAG_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(3);

    /** One transaction. Shorter ones would write the same pages more often during a build. */
    static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** New entries during a round from which on clients count as busy. */
    private static final long BUSY_ENTRIES = 1_000;

    private static final int BUSY_RESTS = 9;

    /** Of one round. On a low disk, retention deletes several segments in quick succession. */
    private static final int ATTEMPTS_MAX = 8;

    /**
     * The result of a round.
     *
     * @param question the newest one that was asked before the round began
     * @param failure empty if there was none
     */
    private record Round(long question, long index, long storedIndex, String failure) {}

    /** Work that has begun: since when, and up to which entry. */
    private record Lag(long sinceNanos, long lastIndex) {}

    private final DataDirectory data;

    private final LongSupplier appliedIndex;
    private final LongPredicate hasLastingChangeAfter;

    private final ViewUpdater updater;
    private Optional<FileIdentity> file = Optional.empty(); // after a round that succeeded
    private PastRevision revision; // before that round
    private final BackgroundTask task =
            new BackgroundTask(
                    "view",
                    RETRY_NANOS,
                    this::advance,
                    (reason, _) ->
                            LOG.warn("the view of the history is not kept up to date: {}", reason));
    private final AtomicLong questions = new AtomicLong();
    private volatile Round newest = new Round(0, 0, 0, "");
    private volatile Optional<Lag> lag = Optional.empty(); // empty once a round has reached its end
    private long currentNanos = System.nanoTime(); // when that was

    /**
     * A keeper that is not started yet.
     *
     * @param appliedIndex all entries up to it are final
     * @param hasLastingChangeAfter whether more than locks and the status of HA services has
     *     changed after an entry
     */
    public ViewKeeper(
            DataDirectory data,
            JournalFollower follower,
            LongSupplier appliedIndex,
            LongPredicate hasLastingChangeAfter) {
        this.data = data;
        this.appliedIndex = appliedIndex;
        this.hasLastingChangeAfter = hasLastingChangeAfter;
        this.updater =
                new ViewUpdater(data, data.view(), data.changeBounds(), Optional.of(follower));
    }

    public void start() {
        task.startAfter(LOOK_NANOS);
    }

    /** The view with all that is applied now. Any thread. */
    public HistoryView open(ProgressListener progress) throws IOException {
        return HistoryView.of(data, () -> update(progress), progress);
    }

    /** Wakes the updater, and returns its progress within 3 s. Any thread. */
    public ViewProgress update(ProgressListener progress) throws UserException {
        long last = appliedIndex.getAsLong();
        long question = questions.incrementAndGet();
        task.wake();
        Round round =
                Polling.until(
                        ANSWER_WITHIN,
                        () -> {
                            progress.waitFor(progressTo(last)::text);
                            return newest;
                        },
                        one -> one.question() >= question);
        if (round.question() < question) {
            return progressTo(last);
        }
        if (!round.failure().isEmpty()) {
            throw new UserException(round.failure());
        }
        return new ViewProgress(updater.base(), round.index(), round.storedIndex(), last);
    }

    private ViewProgress progressTo(long last) {
        return new ViewProgress(updater.base(), updater.position(), ViewProgress.UNCHECKED, last);
    }

    /** Why the view does not follow the journal; empty if it does. Any thread. */
    public String trouble() {
        if (!task.trouble().isEmpty()) {
            return task.trouble();
        }
        return lag.filter(work -> System.nanoTime() - work.sinceNanos() >= LAG_NANOS_MAX)
                .map(work -> "it " + progressTo(work.lastIndex()).distance())
                .orElse("");
    }

    /** See {@link ChangeRecorder#countDefects}. Any thread. */
    public long defectCount() {
        return updater.defectCount();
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
        try {
            boolean isRedacted = isRedactedSinceLastRound();
            if (!isRedacted) { // a redaction deletes the file on purpose
                noticeLoss(last);
            }
            if (!isAwaited && !isRedacted && mayWait()) {
                updater.trySubscribe();
                return QUIET_NANOS;
            }
            lag = Optional.of(new Lag(lag.map(Lag::sinceNanos).orElse(startNanos), last));
            runRoundWithRetries(last);
        } catch (IOException | RuntimeException e) {
            newest = new Round(question, 0, 0, FailureText.of(e));
            throw e;
        }
        newest = new Round(question, updater.position(), updater.storedPosition(), "");
        long workedNanos = System.nanoTime() - startNanos;
        boolean isBusy = appliedIndex.getAsLong() - last > BUSY_ENTRIES;
        long restNanos = workedNanos * (isBusy ? BUSY_RESTS : 1);
        if (newest.index() < last) {
            return isAwaited ? 0 : restNanos;
        }
        currentNanos = System.nanoTime();
        lag = Optional.empty();
        updater.trySubscribe();
        boolean isQuiet = newest.storedIndex() == storedBefore;
        return Math.max(isQuiet ? QUIET_NANOS : LOOK_NANOS, restNanos);
    }

    /** Retries once, and more often if a segment was deleted during the round. */
    private void runRoundWithRetries(long last) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                runRound(last);
                return;
            } catch (IOException | RuntimeException outdated) {
                if (attempt >= (isOfMissingFile(outdated) ? ATTEMPTS_MAX : 2)) {
                    throw outdated;
                }
                // Retention or a snapshot has taken away what was open, or the file was damaged.
                LOG.debug("the view is opened again", outdated);
            }
        }
    }

    private static boolean isOfMissingFile(Throwable failure) {
        return failure instanceof NoSuchFileException
                || (failure.getCause() != null && isOfMissingFile(failure.getCause()));
    }

    private boolean mayWait() {
        return lag.isEmpty()
                && System.nanoTime() - currentNanos < EPHEMERAL_NANOS
                && !hasLastingChangeAfter.test(newest.index());
    }

    private boolean isRedactedSinceLastRound() throws IOException {
        return file.isPresent() && RedactedEntries.of(data).count() != revision.redactionCount();
    }

    private void noticeLoss(long last) {
        if (file.isPresent() && !file.get().isInPlace()) {
            LOG.warn("{} was damaged or deleted; it is rebuilt from the journal", data.view());
            file = Optional.empty();
            lag = Optional.of(new Lag(System.nanoTime() - LAG_NANOS_MAX, last)); // warns at once
        }
    }

    /** The journal is open only during a round, and never keeps retention from its segments. */
    private void runRound(long last) throws IOException {
        PastRevision present = PastRevision.of(data);
        if (file.isEmpty() || updater.position() != last || !present.equals(revision)) {
            file = Optional.empty();
            long startNanos = System.nanoTime();
            try (StoredHistory stored = StoredHistory.open(data)) {
                ReadOnlyJournal journal = stored.journal();
                journal.unlock();
                updater.guide(journal);
                updater.advance(
                        journal.snapshot(last),
                        journal.id(),
                        () -> task.isStopped() || System.nanoTime() - startNanos > ROUND_NANOS);
            }
            file = Optional.of(FileIdentity.of(data.view()));
            revision = present;
        }
    }

    @Override
    public void close() {
        if (!task.stop()) {
            return; // the thread still owns the updater
        }
        try (updater) {
            updater.store();
        } catch (IOException e) {
            LOG.debug("the position of the view was not stored", e);
        }
    }
}
