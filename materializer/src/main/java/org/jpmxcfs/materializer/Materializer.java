package org.jpmxcfs.materializer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.Cleaner;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.SyncRule;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.util.BackgroundSync;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.Invariants;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.DatabaseRepair;
import org.jpmxcfs.materializer.sqlite.HiddenFilesCopy;
import org.jpmxcfs.materializer.sqlite.HiddenRows;
import org.jpmxcfs.materializer.sqlite.SkippedFile;
import org.jpmxcfs.materializer.sqlite.SnapshotInstallation;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.StateCut;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeListener;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.materializer.views.LogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the views up to date with the journal: the tree in memory at once, the database a little
 * later, on a thread of its own, so that no mutation waits for it.
 *
 * <p>Changes are drained from the tree under the lock that also covers {@link #apply}; everything
 * slow happens outside it. The journal is synced before the transaction is committed, so the
 * database never holds an entry that the journal could still lose.
 *
 * <p>Only one thread at a time may call {@link #apply}; any thread may call the other methods.
 */
public final class Materializer implements BackgroundSync, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Materializer.class);
    private static final Cleaner CLEANER = Cleaner.create();

    /** Replayed entries between two messages, a matter of seconds. */
    private static final int REPORT_ENTRIES = 1 << 20;

    private final Journal journal;
    private final UUID journalId;
    private final MaterializerConfig config;
    private final LongSupplier nanoClock;
    private final HotFiles hotFiles;
    private final BackgroundTask flushing =
            new BackgroundTask("flush", 0, this::flushIfDue, (reason, e) -> {});
    private volatile LongConsumer flushListener = nanos -> {};
    private volatile LongConsumer checkpointListener = index -> {};
    private volatile DatabaseRepair repair; // null until enableRepair
    private volatile boolean hasSkippedRows;
    private volatile List<SkippedFile> hiddenFiles = List.of();

    // The locks are taken in this order.
    private final Object stateLock = new Object(); // one copy, install or close
    private final ReentrantLock baseLock = new ReentrantLock(); // taken before stateLock
    private final Object flushLock = new Object(); // one flush or install
    private final Object lock = new Object(); // guards the tree and all fields below

    private volatile Runnable beforeInstall = () -> {};
    private Changes drained; // not stored yet, or null; guarded by flushLock
    private long reportedIndex; // to the checkpoint listener; guarded by flushLock
    private final FlushSchedule schedule;
    private volatile StoredTree current; // written under flushLock, too
    private long flushCount;
    private long failureCount;
    private String lastError; // null once a flush has succeeded again
    private String broken; // why the tree may differ from the journal; null while it does not

    /** A tree, and the database that stores it and provides its contents. */
    private record StoredTree(SqliteStore store, Tree tree) {}

    private Materializer(
            SqliteStore store,
            Journal journal,
            UUID journalId,
            long replayTo,
            MaterializerConfig config,
            LongSupplier nanoClock)
            throws IOException {
        this.journal = journal;
        this.journalId = journalId;
        this.config = config;
        this.nanoClock = nanoClock;
        this.current = load(store, new TreeLoader());
        this.hotFiles =
                new HotFiles(Math.max(store.position().appliedIndex(), replayTo), nanoClock);
        this.schedule = new FlushSchedule(config, nanoClock, hotFiles);
    }

    // --- opening --------------------------------------------------------------------------------

    /**
     * Loads the tree from the database and applies the entries of the journal that follow it, up to
     * {@code replayTo}: the last one on a node without a cluster, else the last one that is known
     * to be committed. This materializer closes the store, but not the journal. If this fails, the
     * store stays open. The clock, in nanoseconds, decides when locks expire and flushes are due.
     */
    public static Materializer open(
            SqliteStore store,
            Journal journal,
            UUID journalId,
            long replayTo,
            MaterializerConfig config,
            LongSupplier nanoClock)
            throws IOException {
        ProgressListener logging =
                (done, all) -> {
                    if (done % REPORT_ENTRIES == 0) {
                        LOG.info(
                                "replayed the journal up to entry {} of {}",
                                replayTo - all + done,
                                replayTo);
                    }
                };
        return open(store, journal, journalId, replayTo, config, nanoClock, logging);
    }

    /** Opens as above, and reports the replay to a listener instead of the log. */
    public static Materializer open(
            SqliteStore store,
            Journal journal,
            UUID journalId,
            long replayTo,
            MaterializerConfig config,
            LongSupplier nanoClock,
            ProgressListener progress)
            throws IOException {
        store.requireContinuation(journalId, journal.firstIndex(), journal.lastIndex());
        SnapshotInstallation.discardLeftovers(store.file());
        Materializer materializer =
                new Materializer(store, journal, journalId, replayTo, config, nanoClock);
        if (store.position().journalId().isEmpty()) {
            store.setJournal(journalId);
        }
        materializer.replay(replayTo, progress);
        materializer.tree().locks().reset();
        materializer.databaseUsable();
        materializer.flushing.start();
        return materializer;
    }

    private StoredTree load(SqliteStore store, TreeLoader loader) throws IOException {
        store.load(loader);
        Tree tree = loader.load(store, new LockTable(nanoClock), config.contentCacheBytes());
        for (String warning : loader.warnings()) {
            LOG.warn("{}: {}", store.file(), warning);
        }
        hiddenFiles = List.of();
        hasSkippedRows = !loader.isComplete();
        if (hasSkippedRows) {
            setAsideHidden(store);
        }
        return new StoredTree(store, tree);
    }

    /** If the disk refuses the copy, the rows stay in the database until the next load. */
    private void setAsideHidden(SqliteStore store) throws StoreException {
        HiddenRows hidden = HiddenRows.of(store.file());
        try {
            HiddenFilesCopy.keep(hidden, store.file().toAbsolutePath().getParent());
            store.discard(hidden);
        } catch (StoreException e) {
            LOG.warn("{}: the skipped rows stay in this file: {}", store.file(), e.getMessage());
            hiddenFiles = hidden.files();
        }
    }

    private void replay(long toIndex, ProgressListener progress) throws IOException {
        Tree tree = tree();
        long from = tree.appliedIndex() + 1;
        if (toIndex < from) {
            return;
        }
        long flushAtBytes = config.flushBytes();
        try (JournalReader reader = journal.reader(from)) {
            for (long index = from; index <= toIndex; index++) {
                replay(next(reader, index));
                if (tree.pendingBytes() >= flushAtBytes) {
                    flushAtBytes = flushInReplay() ? config.flushBytes() : 2 * tree.pendingBytes();
                }
                progress.advance(index - from + 1, toIndex - from + 1);
            }
        }
    }

    private static Entry next(JournalReader reader, long index) throws JournalException {
        Entry entry = reader.next();
        if (entry == null || entry.index() != index) {
            throw new JournalException(
                    JournalException.Reason.DAMAGED,
                    "entry " + index + " is missing in the journal; run 'jpmxcfs journal verify'");
        }
        return entry;
    }

    // An entry that cannot be applied means a damaged database; the journal can rebuild it.
    private void replay(Entry entry) throws StoreException {
        try {
            applyToTree(entry);
        } catch (IllegalStateException e) {
            throw new StoreException(
                    StoreException.Reason.DAMAGED,
                    "entry " + entry.index() + " cannot be applied: " + e.getCause().getMessage(),
                    e);
        }
    }

    /** Returns false when the disk cannot be written: the node can still serve from memory. */
    private boolean flushInReplay() throws IOException {
        try {
            flush();
            return true;
        } catch (JournalException e) {
            if (!e.isTemporary()) {
                throw e;
            }
            return false;
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.FULL
                    && !SystemError.refusesWrites(store().file())) {
                throw e;
            }
            return false;
        }
    }

    // --- the present state ----------------------------------------------------------------------

    /**
     * The present state, for readers. {@link #install} replaces the tree, so call this for each
     * request; a tree that was replaced stays readable.
     */
    public Tree tree() {
        return current.tree();
    }

    /** The present database, which {@link #install} replaces, too. */
    public SqliteStore store() {
        return current.store();
    }

    /**
     * Index of the last entry that the database holds. Retention may drop the journal up to there.
     */
    public long flushedIndex() {
        return store().position().appliedIndex();
    }

    /**
     * Decides which entries may delay the sync of the journal: those that only change frequently
     * rewritten files.
     */
    public SyncRule syncRule() {
        return hotFiles;
    }

    /** Whether more than locks and the status of HA services has changed after this entry. */
    public boolean hasLastingChangeAfter(long index) {
        return hotFiles.hasLastingChangeAfter(index);
    }

    /** Grows with each such change. Unlike an index, it never goes back with a snapshot. */
    public long lastingChangeCount() {
        return hotFiles.lastingChangeCount();
    }

    /**
     * The files that the tree lacks and its database still holds. A load moves such files to a
     * {@link HiddenFilesCopy} if it can.
     */
    public List<SkippedFile> hiddenFiles() {
        return hiddenFiles;
    }

    /** Whether the last load has left a row out of the tree. */
    public boolean hasSkippedRows() {
        return hasSkippedRows;
    }

    /** Sets {@link #hiddenFiles} for a tree that follows the database of another program. */
    public void setHiddenFiles(List<SkippedFile> files) {
        hiddenFiles = List.copyOf(files);
    }

    public FlushStatus status() {
        synchronized (lock) {
            long appliedIndex = tree().appliedIndex();
            long flushedIndex = flushedIndex();
            return new FlushStatus(
                    flushedIndex,
                    tree().pendingBytes(),
                    schedule.lagMillis(),
                    flushCount,
                    failureCount,
                    flushedIndex == appliedIndex && store().isCheckpointed(),
                    store().writtenBytes(),
                    Optional.ofNullable(lastError));
        }
    }

    /**
     * The present state, frozen. It delays {@link #apply} by about 0.3 us for each node of the
     * tree.
     */
    public StateCut cut() throws IOException {
        while (true) {
            StoredTree present = current;
            DatabaseReader contents = present.store().reader();
            // Under the lock, because a content that is only in the database must be pinned before
            // a flush can replace it.
            synchronized (lock) {
                if (current == present) {
                    contents.pin();
                    return new StateCut(present.tree(), contents, () -> release(contents));
                }
            }
            release(contents); // they may come from the database that replaced this one
        }
    }

    private static void release(DatabaseReader contents) {
        try {
            contents.close();
        } catch (StoreException e) {
            throw new UncheckedIOException(e);
        }
    }

    // --- applying entries -----------------------------------------------------------------------

    /**
     * Applies the next entry, which is in the journal. Readers see its effect when this returns.
     * However far the database is behind, nothing waits for it: each file is pending only once, so
     * that is at most one tree in memory (128 MiB), and as much again for the transaction in
     * progress.
     *
     * @throws IllegalStateException when the entry cannot be applied, for example because a content
     *     that it changes in part cannot be read; the message has the remedy. From then on nothing
     *     is applied or stored until the process restarts or another state is installed, because
     *     the tree may no longer match the journal
     */
    public Outcome apply(Entry entry) {
        Outcome outcome = applyToTree(entry);
        hotFiles.applied(tree(), entry, outcome);
        return outcome;
    }

    private Outcome applyToTree(Entry entry) {
        synchronized (lock) {
            try {
                if (broken != null) {
                    throw new IllegalStateException(broken);
                }
                Tree tree = tree();
                Outcome outcome = tree.apply(entry);
                if (schedule.applied(tree.pendingBytes())) {
                    flushing.wake();
                }
                return outcome;
            } catch (RuntimeException | Error e) {
                markBroken(e);
                throw new IllegalStateException(broken, e);
            }
        }
    }

    private void markBroken(Throwable cause) {
        if (broken == null) {
            Throwable first = cause instanceof UncheckedIOException io ? io.getCause() : cause;
            String reason = first.getMessage() == null ? first.toString() : first.getMessage();
            broken = reason + "; restart jpmxcfs to rebuild the database from the journal";
            lastError = broken;
        }
    }

    /**
     * Edits the lines of the cluster log as their entries were edited; the next flush stores them.
     */
    public void editLog(UnaryOperator<LogLine> edit) {
        synchronized (lock) {
            tree().editLog(edit);
            if (schedule.applied(tree().pendingBytes())) {
                flushing.wake();
            }
        }
    }

    // --- flushing -------------------------------------------------------------------------------

    /** Flushes if it is time; returns after how many nanoseconds it is. */
    private long flushIfDue() {
        long waitNanos = waitNanos();
        if (waitNanos > 0) {
            return waitNanos;
        }
        try {
            synchronized (flushLock) {
                commitPending();
                if (!flushing.isStopped()) { // a stop need not wait for its three syncs
                    checkpoint();
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            // flushFailed has logged it and set the time of the next attempt.
            LOG.debug("flush failed", e);
        }
        return 0;
    }

    private long waitNanos() {
        synchronized (lock) {
            return broken != null
                    ? BackgroundTask.UNTIL_WOKEN
                    : schedule.waitNanos(tree().pendingBytes(), flushedIndex());
        }
    }

    /**
     * Stores everything that was applied before this call, and runs a checkpoint, so that the
     * database file alone is complete. While a reader prevents that, and after a failure, it is
     * tried again later.
     */
    public void flush() throws IOException {
        synchronized (flushLock) {
            commitPending();
            checkpoint();
        }
    }

    /** Lets no further flush begin in the background, and returns at once. */
    public void askToStopFlushing() {
        flushing.askToStop();
    }

    @Override
    public void stopSyncing() {
        flushing.stopWithoutLimit();
    }

    private void commitPending() throws IOException {
        if (drained != null) {
            storeDrained(); // the last attempt has failed
        }
        drain();
        if (drained != null) {
            storeDrained();
        }
    }

    private void drain() throws StoreException {
        synchronized (lock) {
            if (broken != null) {
                throw new StoreException(StoreException.Reason.FAILED, broken);
            }
            drained = schedule.hasPending() ? tree().drainChanges() : null;
            schedule.drained();
        }
    }

    private void storeDrained() throws IOException {
        long startNanos = nanoClock.getAsLong();
        try {
            journal.sync(drained.appliedIndex());
            Invariants.check(
                    journal.syncedIndex() >= drained.appliedIndex(),
                    "the journal is synced to %d, the database would hold entry %d",
                    journal.syncedIndex(),
                    drained.appliedIndex());
            store().flush(drained);
        } catch (IOException | RuntimeException | Error e) {
            flushFailed(e);
            throw e;
        }
        synchronized (lock) {
            tree().flushed(drained);
            drained = null;
            schedule.committed();
            flushCount++;
        }
        try {
            flushListener.accept(nanoClock.getAsLong() - startNanos);
        } catch (RuntimeException e) {
            LOG.warn(
                    "the database was written, but notifying the rest of the daemon of that write failed: {}",
                    e.toString(),
                    e);
        }
    }

    private void checkpoint() throws IOException {
        try {
            store().checkpoint();
            databaseUsable();
            if (store().isCheckpointed() && hotFiles.hasLastingChangeAfter(reportedIndex)) {
                reportedIndex = flushedIndex();
                checkpointListener.accept(reportedIndex);
            }
        } catch (IOException | RuntimeException | Error e) {
            flushFailed(e);
            throw e;
        }
    }

    /** Must be called when the database was written, opened or replaced. */
    private void databaseUsable() {
        synchronized (lock) {
            if (lastError != null && broken == null) {
                LOG.info(
                        "the database is writable again, and is up to date as of journal entry {}",
                        flushedIndex());
                lastError = null;
            }
            if (!store().isCheckpointed()) {
                schedule.checkpointLater();
                flushing.wake();
            }
        }
    }

    private void flushFailed(Throwable cause) {
        synchronized (lock) {
            schedule.failed();
            flushing.wake(); // it finds nothing pending while another thread flushes
            failureCount++;
            if (lastError == null) {
                LOG.error(
                        "cannot write the database: {}; changes are safe in the journal, retrying every {} ms",
                        cause.getMessage(),
                        config.retryMillis());
            }
            lastError = broken != null ? broken : String.valueOf(cause.getMessage());
        }
    }

    /**
     * Calls {@code listener} after each transaction with its duration in nanoseconds, on the thread
     * that flushes, which it must not block.
     */
    public void onFlush(LongConsumer listener) {
        flushListener = listener;
    }

    /**
     * Calls {@code listener} with the index of an entry that the database file alone holds from now
     * on, whenever more than locks and the status of HA services has changed. It is called on the
     * thread that flushes, which it must not block.
     */
    public void onCheckpoint(LongConsumer listener) {
        checkpointListener = listener;
    }

    // --- the whole state ------------------------------------------------------------------------

    /**
     * Enables repair: when another program touches the database, or the database fails, it is
     * rebuilt from the journal, and from the base or a checkpoint of the history's index. The
     * directory of that index may be missing or null.
     */
    public void enableRepair(Path base, Path indexDirectory, InstantSource clock) {
        repair =
                new DatabaseRepair(
                        (target, index) -> rebuild(target, index, base, indexDirectory),
                        clock,
                        nanoClock);
        store().repairWith(repair);
    }

    private void rebuild(Path target, long index, Path base, Path indexDirectory)
            throws IOException {
        DatabaseOrigin.requireIntact(base); // a timeline would take a missing one for an empty tree
        try (Timeline timeline = Timeline.open(journal, journalId, base, indexDirectory)) {
            timeline.rebuild(target, index, List.of(), ProgressListener.NONE);
        }
    }

    /** The repair of the database; null before {@link #enableRepair}. */
    public DatabaseRepair repair() {
        return repair;
    }

    /**
     * Held by a thread that reads the base and then replaces it. Otherwise a removed content could
     * return, or an older base could follow a newer one.
     */
    public ReentrantLock baseLock() {
        return baseLock;
    }

    /** Sets what runs before each {@link #install}, while the journal still leads to the tree. */
    public void beforeInstall(Runnable task) {
        beforeInstall = task;
    }

    /**
     * Copies the whole state, as of this call or a little later, while entries are applied. Returns
     * the last entry that the copy, of mode 0600, holds.
     */
    public long copyTo(Path target) throws IOException {
        synchronized (stateLock) {
            flush();
            Backups.copyWhole(store().file(), target);
            return DatabasePosition.of(target).orElseThrow().appliedIndex();
        }
    }

    /**
     * Replaces the present state by a snapshot that {@link #copyTo} has written on any node.
     * Readers that hold the present tree can finish with it. Must not run while an entry is
     * applied; the next entry to apply is the one after {@code index}. If this fails, the state is
     * unchanged.
     *
     * <p>If the process dies meanwhile, the database is either the old or the new one, complete,
     * and its applied index says which. The new one follows the journal of this materializer, which
     * the caller continues after {@code index}.
     */
    public void install(Path snapshot, long index) throws IOException {
        beforeInstall.run();
        synchronized (stateLock) {
            replaceState(snapshot, index);
            hotFiles.lastingAt(index);
            tree().listeners().forEach(TreeListener::replaced);
        }
    }

    private void replaceState(Path snapshot, long index) throws IOException {
        synchronized (flushLock) {
            StoredTree next = loadInPlaceOf(current, snapshot, index);
            tree().reportDisplacedBy(next.tree());
            synchronized (lock) {
                current = next;
                drained = null;
                schedule.reset();
                lastError = null;
                broken = null;
                databaseUsable();
            }
        }
    }

    private StoredTree loadInPlaceOf(StoredTree present, Path snapshot, long index)
            throws IOException {
        SqliteStore before = present.store();
        StoredTree next =
                SnapshotInstallation.run(
                        snapshot,
                        index,
                        journalId,
                        before,
                        store -> load(store, new TreeLoader().inPlaceOf(present.tree())));
        next.store().repairWith(repair);
        // The file has no name any more; its space is freed when the last reader releases the tree.
        CLEANER.register(present.tree(), before::closeReplaced);
        return next;
    }

    /** Stores everything in the database file and closes it. */
    @Override
    public void close() throws IOException {
        synchronized (stateLock) {
            flushing.stop();
            if (repair != null) {
                repair.endPause(); // pmxcfs may need the file next
            }
            SqliteStore store = store();
            try (store) {
                flush();
            } catch (StoreException e) {
                throw new StoreException(
                        e.reason(),
                        e.getMessage()
                                + "; the missing changes are safe in the journal, and the next start writes them to the database",
                        e);
            }
        }
    }
}
