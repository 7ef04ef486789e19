package org.jpmxcfs.fuse.retention;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.data.StoredLimits;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.BackgroundSync;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that keeps the history within its limits. It deletes old segments of the journal,
 * compresses others, and maintains the history's index. It fills the {@link Archive}, at the latest
 * before the size limit or a {@link LowDisk} deletes entries, and deletes its oldest segments by
 * the same limits.
 *
 * <p>{@link RetentionPlan} says what to delete, {@link BaseKeeper} advances the base first, and
 * {@link FullDisk} makes space for a write that has found none. {@link LiveRepair} bridges damage.
 */
public final class Retention implements BackgroundSync, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final long RECHECK_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long WORK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5); // between rests

    private final History history;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final Archive archive;
    private final DataDirectory data;
    private final InstantSource clock;
    private final SteadyClock steadyClock;
    private final JournalPeers peers;
    private final HistoryIndexer indexing;
    private final BaseKeeper base;
    private final HistoryLosses losses;
    private final LowDisk lowDisk;
    private final FullDisk fullDisk;
    private final LiveRepair repair;
    private final BackgroundTask task =
            new BackgroundTask(
                    "retention", RECHECK_NANOS, this::maintain, (reason, cause) -> warn(reason));
    private final AtomicInteger begunSegments = new AtomicInteger(); // since the last drop()
    private LongPredicate audit = _ -> true;
    private long closedBytes; // of the segments that had ended at the last drop()
    private long bytesMax = Long.MAX_VALUE; // see isPastLimit
    private boolean isDropPending; // waits for the database, the audit trail or a change
    private String warned = ""; // the last reason that was logged; empty after a drop
    private volatile boolean isBlocked; // by another process that reads the journal
    private volatile LimitChange lowered; // until its time is over; null without one
    private boolean storesLimits; // from announce() on
    private boolean isGuarding; // the thread is started
    private boolean isQuiet; // no segment has begun during the last rest
    private long restedNanos; // when the last rest ended

    public Retention(
            History history,
            ChronicleJournal journal,
            Materializer materializer,
            Archive archive,
            DataDirectory data,
            InstantSource clock,
            LongSupplier nanoTime,
            JournalPeers peers) {
        this.history = history;
        this.journal = journal;
        this.materializer = materializer;
        this.archive = archive;
        this.data = data;
        this.clock = clock;
        this.steadyClock = new SteadyClock(clock, nanoTime);
        this.peers = peers;
        this.indexing = new HistoryIndexer(data.journal(), data.base());
        this.base = new BaseKeeper(data, journal, materializer);
        this.losses = new HistoryLosses(data, archive, journal, clock);
        this.lowDisk = new LowDisk(data, journal, archive, nanoTime);
        this.fullDisk =
                new FullDisk(data, journal, archive, base, indexing, losses, peers, nanoTime);
        this.repair =
                new LiveRepair(
                        data, journal, materializer, archive, indexing, peers, clock, nanoTime);
    }

    /**
     * Makes space whenever a change finds the disk full. All other work waits for {@link #start}.
     */
    public Retention guardSpace() {
        if (!isGuarding) {
            isGuarding = true;
            journal.setSpaceCheck(() -> fullDisk.awaitSpace(task));
            task.startAfter(BackgroundTask.UNTIL_WOKEN);
        }
        return this;
    }

    /**
     * Says what limits that were lowered since the last start will delete, and delays that. Call it
     * before any other method.
     */
    public Retention announce(Consumer<String> notices) {
        lowered =
                LimitChange.at(clock.instant(), history, journal.stat(), archive, data)
                        .orElse(null);
        storesLimits = true;
        limitsWarning().ifPresent(notices);
        return this;
    }

    /**
     * Lets a low disk delete entries only after the audit trail has hashed them. Call it before the
     * thread starts.
     *
     * @param requestHashes gets the last of them, and returns whether they may be deleted
     */
    public Retention awaiting(LongPredicate requestHashes) {
        audit = requestHashes;
        return this;
    }

    public Retention start() {
        journal.onSegment(() -> {
            begunSegments.incrementAndGet();
            task.wake();
        });
        journal.onDamage(data::markDamage);
        guardSpace();
        task.wake();
        return this;
    }

    // --- deleting -------------------------------------------------------------------------------

    /** Drops old segments; returns whether it did, so that more may be due. */
    public boolean drop() throws IOException {
        begunSegments.set(0);
        restedNanos = System.nanoTime();
        archive.load();
        losses.watchArchive();
        boolean isFreed = fullDisk.makeSpace();
        if (fullDisk.isSpaceAwaited()) {
            isDropPending = true; // the change comes first, and the space is for it
            return isFreed;
        }
        base.renewIfGivenUp();
        boolean isDropped = dropOldest();
        return isFreed || isDropped;
    }

    private RetentionPlan plan() {
        begunSegments.set(0);
        JournalStat stat = journal.stat();
        History.Run run = steadyClock.runOfAtLeast(history.steadyTime());
        RetentionPlan plan =
                new RetentionPlan(
                        limitsInForce(!run.equals(History.Run.NONE)),
                        run,
                        stat,
                        archive.diskBytes(),
                        lowDisk.firstAffordable(stat));
        JournalStat.SegmentStat newest = stat.segments().get(stat.segments().size() - 1);
        indexing.segmentsEnded(newest.firstIndex() - 1);
        closedBytes = stat.diskBytes() - newest.diskBytes();
        bytesMax = Math.max(plan.journalBytesMax(), Math.min(bytesMax, closedBytes));
        return plan;
    }

    /** Archives some of the entries that the journal is about to delete; returns whether it did. */
    private boolean archiveBeforeDrop(RetentionPlan plan) {
        // What is too old needs no archive, but one that exists must not fall behind.
        return (archive.state().isPresent() || plan.dropsYoungEntries())
                && plan.firstWanted()
                        > Math.max(plan.journal().firstIndex(), archive.lastIndex() + 1)
                && !isPastLimit()
                && archiveWithinSpace();
    }

    /** Archives some entries, as long as the disk has space for them; returns whether it did. */
    private boolean archiveWithinSpace() {
        BooleanSupplier hasSpace = lowDisk.archiveSpace();
        return !base.isGivenUp()
                && hasSpace.getAsBoolean()
                && archive.advance(() -> shouldStop() || !hasSpace.getAsBoolean());
    }

    private boolean hasDerivedSpace() {
        return DiskLimits.of(data).derivedBytesMax() > 0;
    }

    private boolean dropOldest() throws IOException {
        RetentionPlan plan = plan();
        while (dropOldestArchived(plan) || archiveBeforeDrop(plan)) {
            if (mustYield()) {
                return true;
            }
            plan = plan();
        }
        long unneededByPeers =
                lowDisk.lastUnneeded(plan.journal(), peers.sharedIndex().getAsLong());
        long wanted = plan.firstKept(Math.min(replaceableIndex(), unneededByPeers));
        if (wanted > base.flushedIndex() + 1 && DiskLimits.of(data).isLow()) {
            base.tryToFlush(); // HA's status would otherwise wait for up to a minute
        }
        long unneeded = Math.min(wanted, materializer.flushedIndex() + 1);
        isDropPending = unneeded < wanted;
        long before = journal.firstIndex();
        long first = journal.firstIndexAfterDrop(unneeded);
        boolean isRead = first <= before && hasUnneeded(plan.journal(), unneeded);
        Optional<String> reader = isRead ? readerProcess() : Optional.empty();
        isBlocked = reader.isPresent();
        if (isRead) {
            warn(
                    reader.map(Retention::remedy)
                            .orElse(
                                    "the old journal entries are still being read, for example by an open web UI of this node"));
        }
        if (first > Math.max(before, plan.firstInLimits())
                && !lowDisk.awaitAudit(audit, first - 1, this::mustYield)) {
            isDropPending = true;
            first = journal.firstIndexAfterDrop(plan.firstInLimits());
        }
        if (first <= before) {
            return false;
        }
        storeTrees(); // while the journal can still supply what a damaged archive lacks
        restedNanos = System.nanoTime();
        long reached =
                DiskLimits.of(data).hasSpaceToAdvanceBase()
                        ? base.advanceTo(first - 1, this::shouldStop, this::mustYield)
                        : base.advanceInMemory(List.of(new BaseKeeper.Cut(first - 1, 0)), 0);
        long drop = Math.min(first, journal.firstIndexAfterDrop(reached + 1));
        if (drop <= before) {
            return false;
        }
        journal.dropBefore(peers.keptFrom().applyAsLong(drop));
        indexing.drop(reached);
        base.renewIfGivenUp();
        // In a cluster, another thread drops them later, once no other node needs them.
        if (journal.firstIndex() <= before) {
            return false;
        }
        warned = "";
        LOG.info("deleted old journal entries {} to {}", before, journal.firstIndex() - 1);
        return true;
    }

    /** The last entry that archive and base can take over from the journal; 0 for none. */
    private long replaceableIndex() {
        return DiskLimits.of(data).hasSpaceForBase()
                ? archive.state()
                        .filter(Archive.State::isMatching)
                        .map(Archive.State::lastIndex)
                        .orElse(0L)
                : 0;
    }

    /** Returns whether it has deleted segments of the archive. */
    private boolean dropOldestArchived(RetentionPlan plan) {
        Optional<JournalStat> records = archive.state().map(Archive.State::records);
        if (records.isEmpty() || !DiskLimits.of(data).hasSpaceToTrimArchive()) {
            return false;
        }
        long wanted = plan.firstWantedRecord(records.get());
        // It goes on even if the journal passes its limit, or the archive would never shrink.
        if (wanted <= records.get().firstIndex()
                || !archive.trimming().dropBefore(wanted, () -> shouldStop() && mustYield())) {
            return false;
        }
        long first = archive.trimming().firstIndexFrom(wanted);
        LOG.info("deleted the archived history before entry {}", first);
        return true;
    }

    /** A lower size waits as long as a lower age: until the clock has been steady. */
    private History limitsInForce(boolean isSteady) {
        if (isSteady) {
            lowered = null;
        }
        History limits = lowered == null ? history : history.atLeast(lowered.former());
        try {
            if (storesLimits) {
                StoredLimits.store(limits, data);
            }
        } catch (IOException e) {
            LOG.debug("cannot save the --history limits in the data directory; will retry", e);
        }
        return limits;
    }

    /** Whether the oldest segment could be deleted if there were no readers. */
    private static boolean hasUnneeded(JournalStat stat, long unneeded) {
        // Segments without valid entries may be there, too, such as those from before a join.
        return stat.segments().stream()
                .mapToLong(JournalStat.SegmentStat::firstIndex)
                .anyMatch(first -> first > stat.firstIndex() && first <= unneeded);
    }

    /**
     * Whether the journal grows past its limit while old segments are being dropped. A journal that
     * was above its limit before, as after the limit was lowered, shrinks gradually.
     */
    private boolean isPastLimit() {
        return closedBytes + begunSegments.get() * history.segmentBytes() > bytesMax;
    }

    /**
     * Is asked after each bit of long work. It rests as long as the work since the last rest took,
     * to use half of one processor at most.
     */
    private boolean shouldStop() {
        long workedNanos = System.nanoTime() - restedNanos;
        if (workedNanos >= WORK_NANOS_MIN) {
            if (!hasSegmentBegun()) {
                task.rest(workedNanos);
            }
            restedNanos = System.nanoTime();
        }
        return mustYield() || isPastLimit();
    }

    /** Whether another thread waits: for the end of this one, for space, or to replace the base. */
    private boolean mustYield() {
        return task.isStopped()
                || fullDisk.isSpaceAwaited()
                || materializer.baseLock().hasQueuedThreads();
    }

    private boolean hasSegmentBegun() {
        return begunSegments.get() > 0;
    }

    // --- the thread -----------------------------------------------------------------------------

    /** Does the most urgent work, and returns how long to rest. */
    private long maintain() {
        repairJournal(); // first, since a base cannot be advanced across damage
        // Otherwise changes that keep waiting for a full disk would prevent all other work.
        boolean isMore = fullDisk.isSpaceAwaited();
        isMore |= fullDisk.serve(this::tryToDrop);
        long startNanos = System.nanoTime();
        if (advanceIndex()) {
            // Works half of the time at most, to leave the processor to others.
            return System.nanoTime() - startNanos;
        }
        if (isMore || advanceArchive() || (isQuiet && compress())) {
            return 0;
        }
        protectArchive();
        long restNanos = isQuiet ? RECHECK_NANOS : QUIET_NANOS;
        isQuiet = !hasSegmentBegun();
        boolean isPending = isDropPending || fullDisk.isPending() || base.hasDraft();
        return isPending || repair.isRequested() ? SOON_NANOS : restNanos;
    }

    /** Repairs the journal if a reader has met damage. */
    public void repairJournal() {
        restedNanos = System.nanoTime();
        if (repair.isRequested() && !fullDisk.isSpaceAwaited() && hasDerivedSpace()) {
            repair.runIfDue(this::shouldStop);
        }
    }

    private boolean tryToDrop() {
        try {
            if (hasSegmentBegun()) {
                // A full disk frees only segments that the database holds, and may be too full
                // to write it then.
                base.tryToFlush();
            }
            return drop();
        } catch (IOException | RuntimeException e) {
            if (!task.isStopped()) {
                warn(FailureText.of(e));
            }
            return false;
        }
    }

    /** Checks the archive, and stores its whole trees, as far as either is due. */
    private void protectArchive() {
        restedNanos = System.nanoTime();
        if (hasDerivedSpace() && !hasSegmentBegun()) {
            archive.protection().check(clock.instant(), this::shouldPostpone);
        }
        storeTrees();
    }

    private void storeTrees() {
        // A full disk can delete a part of the archive only up to a whole tree.
        if (!hasSegmentBegun()
                && !base.isGivenUp()
                && DiskLimits.of(data).hasSpaceToAdvanceBase()) {
            archive.protection().storeTrees(this::shouldPostpone);
        }
    }

    /** Work that can wait must not let a journal that grows fast pass its limit. */
    private boolean shouldPostpone() {
        return hasSegmentBegun() || shouldStop();
    }

    /** Makes a part of the history's index if one is due; returns whether another may be. */
    private boolean advanceIndex() {
        long last = materializer.tree().appliedIndex();
        try {
            if (!indexing.isDue(last) || fullDisk.isSpaceAwaited() || !hasDerivedSpace()) {
                return false;
            }
            // A redaction deletes the index under this lock: no part of former entries may follow.
            materializer.baseLock().lock();
            try {
                return indexing.advance(journal.snapshot(last), journal.id());
            } finally {
                materializer.baseLock().unlock();
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot add the newest changes to the history index; will retry", e);
            return false;
        }
    }

    /** Archives some entries if that is due; returns whether it did. */
    boolean advanceArchive() {
        restedNanos = System.nanoTime();
        return (archive.filling().isUrgent()
                        || lowDisk.isArchivingDue()
                        || (isQuiet && archive.filling().isDue()))
                && !fullDisk.isSpaceAwaited()
                && archiveWithinSpace();
    }

    /** Compresses one ended segment. Returns whether there is more to do at once. */
    boolean compress() {
        try {
            return journal.compressNext(this::restAsLong) || hasSegmentBegun();
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot compress a journal segment; it stays uncompressed for now", e);
            return false;
        }
    }

    private boolean restAsLong(long workedNanos) {
        task.rest(workedNanos);
        return !task.isStopped() && !hasSegmentBegun() && !fullDisk.isSpaceAwaited();
    }

    // --- status ---------------------------------------------------------------------------------

    /** How far back the history reaches. Any thread. */
    public HistoryReach reach() {
        return HistoryReach.of(history, journal.stat(), archive.state(), clock.millis());
    }

    /**
     * Damage that is still in the journal; otherwise when history was last deleted for lack of
     * space, for a day; otherwise a warning of the limits. Any thread.
     */
    public String loss() {
        return Optional.of(repair.trouble())
                .filter(reason -> !reason.isEmpty())
                .or(data::foundDamage)
                .or(losses::warning)
                .or(this::limitsWarning)
                .orElse("");
    }

    private Optional<String> limitsWarning() {
        if (StoredLimits.isUnknown(history)) {
            return Optional.of(
                    "%s was damaged, so the history may grow without a limit: start once with an age and a size, such as --history=%s"
                            .formatted(data.historyLimits(), History.DEFAULT.text()));
        }
        return Optional.ofNullable(lowered).map(LimitChange::warning);
    }

    private void warn(String reason) {
        if (!reason.equals(warned)) {
            warned = reason;
            LOG.warn(
                    "old entries of the journal cannot be deleted, so the journal may exceed the --history limit; retrying every minute: {}",
                    reason);
        }
    }

    private static String remedy(String process) {
        return "process %s is still reading the old journal entries; stop that process, or unmount its mount of a past tree (see 'jpmxcfs status')"
                .formatted(process);
    }

    private Optional<String> readerProcess() {
        return DataDirLock.holder(ReadOnlyJournal.lockFile(data.journal()), "POSIX");
    }

    /** Which process keeps old entries, and what to do about it; empty for none. Any thread. */
    public String trouble() {
        if (repair.isRequested()) {
            task.wake(); // each command asks for the status, and may fail until the repair
        }
        // The process may have ended since the last attempt.
        return isBlocked ? readerProcess().map(Retention::remedy).orElse("") : "";
    }

    @Override
    public void stopSyncing() {
        task.stopWithoutLimit();
        base.close();
    }

    @Override
    public void close() {
        task.close();
        base.close();
    }
}
