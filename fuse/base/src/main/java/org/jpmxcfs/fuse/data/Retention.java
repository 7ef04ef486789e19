package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes old segments of the journal, compresses others, and maintains the history's index. It
 * first advances the base over the deleted entries, so that base and journal always give the whole
 * state. If the journal grows faster than that, the present state becomes the base, and the history
 * before it is lost.
 *
 * <p>It also fills the {@link Archive}, at the latest before the size limit deletes entries, and
 * deletes its oldest segments by the same limits.
 *
 * <p>Changes come before the history. When the disk {@linkplain DiskLimits is full}, the thread
 * that appends waits while the history is given up, which needs neither space nor the help of
 * another process.
 */
public final class Retention implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
    private static final long RECHECK_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a change waits for space to be made, before it takes what is left. */
    private static final Duration SPACE_MADE_WITHIN = Duration.ofSeconds(5);

    /** Raft releases entries on its own threads, of which one may be waiting for space. */
    private static final Duration RELEASED_WITHIN = Duration.ofMillis(100);

    /** A smaller segment is not ended early: giving it up would free too little. */
    private static final long ENDED_BYTES_MIN = 1 << 20;

    // With copy-on-write: less free space counts as none, and a smaller history is not worth its
    // loss.
    private static final long RETURNED_BYTES_MIN = 512 << 10;
    private static final long GAINED_BYTES_MIN = 4 << 20;

    private static final int REPLAY_PART_ENTRIES = 4_096;

    private static final Duration LOSS_REPORTED = Duration.ofDays(1);

    /** History that its limits would have kept was deleted. */
    private record Loss(Instant time, String what, long freeBytes) {}

    private final History history;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final Archive archive;
    private final DataDirectory data;
    private final Path base;
    private final Path readersLock;
    private final InstantSource clock;
    private final SteadyClock steadyClock;
    private final LongUnaryOperator
            neededFrom; // by other nodes of a cluster, at an index or before
    private final HistoryIndexer indexing;
    private final BackgroundTask task =
            new BackgroundTask(
                    "retention", RECHECK_NANOS, this::maintain, (reason, cause) -> warn(reason));
    private final boolean isCopyOnWrite;
    private final UnreturnedSpace unreturned = new UnreturnedSpace();
    private final RecentGrowth growth;
    private final AtomicInteger begunSegments = new AtomicInteger(); // since the last drop()
    private final AtomicLong spaceRequests = new AtomicLong();
    private volatile long servedRequests; // those that came before the last finished drop() began
    private long awaitedIndex = -1; // the journal's last entry at the last request for space
    private volatile boolean isSpaceAwaitedAgain; // by a change that the last attempt did not help
    private long closedBytes; // of the segments that had ended at the last drop()
    private long bytesMax = Long.MAX_VALUE; // see isPastLimit
    private boolean isDropPending; // until the database is written, or Raft releases entries
    private boolean isBaseGivenUp; // on a full disk, also by an earlier run
    private volatile long allBytesMax; // of journal and archive, at the last drop()
    private String warned = ""; // the last reason that was logged; empty after a drop
    private volatile boolean isBlocked; // by another process that reads the journal
    private volatile Loss loss; // the last one; null before the first
    private volatile LimitChange lowered; // until its time is over; null without one
    private boolean areLimitsStored = true; // false from announce() until they are in force
    private boolean isGuarding; // the thread is started
    private boolean isQuiet; // no segment has begun during the last rest
    private int replayedCount;
    private long replayPartNanos; // when the present part of a replay began

    public Retention(
            History history,
            ChronicleJournal journal,
            Materializer materializer,
            Archive archive,
            DataDirectory data,
            InstantSource clock,
            LongSupplier nanoTime,
            LongUnaryOperator neededFrom) {
        this.history = history;
        this.journal = journal;
        this.materializer = materializer;
        this.archive = archive;
        this.allBytesMax = history.bytes();
        this.data = data;
        this.isCopyOnWrite = DiskSpace.isCopyOnWrite(data.journal());
        this.base = data.base();
        this.isBaseGivenUp = Files.notExists(base);
        this.readersLock = ReadOnlyJournal.lockFile(data.journal());
        this.clock = clock;
        this.steadyClock = new SteadyClock(clock, nanoTime);
        this.growth = new RecentGrowth(nanoTime);
        this.neededFrom = neededFrom;
        this.indexing = new HistoryIndexer(data.journal(), data.base());
    }

    /**
     * Makes space whenever a change finds the disk full. All other work waits for {@link #start}.
     */
    public Retention guardSpace() {
        if (!isGuarding) {
            isGuarding = true;
            journal.setSpaceCheck(this::awaitSpace);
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
        areLimitsStored = false;
        if (lowered != null) {
            notices.accept(lowered.warning());
        }
        return this;
    }

    public Retention start() {
        journal.onSegment(
                () -> {
                    begunSegments.incrementAndGet();
                    task.wake();
                });
        guardSpace();
        task.wake();
        return this;
    }

    /** On a full disk, waits for one attempt to make space. Runs on the thread that appends. */
    private void awaitSpace() {
        if (DiskLimits.isFull(data)) {
            isSpaceAwaitedAgain = awaitedIndex == journal.lastIndex();
            awaitedIndex = journal.lastIndex();
            long request = spaceRequests.incrementAndGet();
            task.wake();
            Polling.await(SPACE_MADE_WITHIN, () -> servedRequests >= request || task.isStopped());
            isSpaceAwaitedAgain = false;
        }
    }

    private boolean isSpaceAwaited() {
        return spaceRequests.get() > servedRequests;
    }

    /** Drops old segments; returns whether it did, so that more may be due. */
    boolean drop() throws IOException {
        begunSegments.set(0);
        replayPartNanos = System.nanoTime();
        archive.load();
        boolean isFull = DiskLimits.isFull(data);
        boolean isFreed = isFull && giveUpHistory();
        if (isBaseGivenUp) { // before dropOldest(), which would take a missing base for damage
            isBaseGivenUp = Files.notExists(base) && !tryToRenewBase();
        }
        return isFull ? isFreed : dropOldest();
    }

    /**
     * What the limits allow at one moment.
     *
     * @param nowMillis 0 while the clock may be wrong
     * @param wanted the first entry that the journal should keep
     * @param wantedWithSpace the same if the disk had enough space
     */
    private record Plan(
            History limits,
            long nowMillis,
            JournalStat stat,
            DiskLimits disk,
            long wanted,
            long wantedWithSpace) {}

    private Plan plan() {
        begunSegments.set(0);
        JournalStat stat = journal.stat();
        DiskLimits disk = DiskLimits.of(data);
        boolean isSteady = steadyClock.isSteadyFor(history.steadyTime());
        History limits = limitsInForce(isSteady);
        long archiveBytes = archive.diskBytes();
        DiskLimits counted = countSpace(disk, stat.diskBytes() + archiveBytes);
        allBytesMax =
                Math.min(limits.bytes(), limits.spaceBytes(stat, counted.plusFree(archiveBytes)));
        long spaceBytes = allBytesMax - archiveBytes;
        indexing.segmentsEnded(newest(stat).firstIndex() - 1);
        closedBytes = stat.diskBytes() - newest(stat).diskBytes();
        bytesMax = Math.max(limits.bytesMax(spaceBytes), Math.min(bytesMax, closedBytes));
        long nowMillis = isSteady ? clock.millis() : 0;
        return new Plan(
                limits,
                nowMillis,
                stat,
                disk,
                limits.firstIndexToKeep(stat, nowMillis, spaceBytes),
                limits.firstIndexToKeep(stat, nowMillis, limits.bytes() - archiveBytes));
    }

    /** Records the history's size. Returns the disk with the space that is yet to become free. */
    private DiskLimits countSpace(DiskLimits disk, long historyBytes) {
        if (!isCopyOnWrite) {
            return disk;
        }
        growth.record(historyBytes);
        return unreturned.addTo(disk, historyBytes);
    }

    /** Archives some of the entries that the journal is about to delete; returns whether it did. */
    private boolean archiveBeforeDrop(Plan plan) {
        // What is too old needs no archive, but one that exists must not fall behind.
        boolean needsArchive =
                archive.state().isPresent()
                        || plan.wanted() > plan.limits().firstYoung(plan.stat(), plan.nowMillis());
        return needsArchive
                && plan.wanted() > Math.max(plan.stat().firstIndex(), archive.lastIndex() + 1)
                && !isPastLimit()
                && archiveWithinSpace();
    }

    /** Archives some entries, as long as the disk has space for them; returns whether it did. */
    private boolean archiveWithinSpace() {
        return hasDerivedSpace()
                && archive.advance(() -> restAndShouldStop() || !hasDerivedSpace());
    }

    private boolean hasDerivedSpace() {
        return DiskLimits.of(data).derivedBytesMax() > 0;
    }

    private boolean dropOldest() throws IOException {
        Plan plan = plan();
        while (dropOldestArchived(plan) || archiveBeforeDrop(plan)) {
            if (mustYield()) {
                return true;
            }
            plan = plan();
        }
        JournalStat stat = plan.stat();
        DiskLimits disk = plan.disk();
        long wanted = plan.wanted();
        long unneeded = Math.min(wanted, materializer.flushedIndex() + 1);
        isDropPending = unneeded < wanted;
        long before = journal.firstIndex();
        long first = journal.firstIndexAfterDrop(unneeded);
        boolean isRead = first <= before && hasUnneeded(stat, unneeded);
        Optional<String> reader = isRead ? readerProcess() : Optional.empty();
        isBlocked = reader.isPresent();
        if (isRead) {
            warn(
                    reader.map(Retention::remedy)
                            .orElse(
                                    "the old journal entries are still being read, for example by an open web UI of this node"));
        }
        if (first <= before) {
            return false;
        }
        advanceBase(first - 1);
        // A base never lies within a transfer, so it may end before the requested index.
        long reached = DatabasePosition.indexOf(base);
        long drop = Math.min(first, journal.firstIndexAfterDrop(reached + 1));
        if (drop <= before) {
            return false;
        }
        if (drop > plan.wantedWithSpace() && disk.freeBytes() < disk.reserveBytes()) {
            noteLossInJournal(drop, disk.freeBytes());
        }
        journal.dropBefore(neededFrom.applyAsLong(drop));
        indexing.drop(reached);
        // In a cluster, another thread drops them later, once no other node needs them.
        if (journal.firstIndex() <= before) {
            return false;
        }
        warned = "";
        LOG.info("deleted old journal entries {} to {}", before, journal.firstIndex() - 1);
        return true;
    }

    /** Returns whether it has deleted segments of the archive. */
    private boolean dropOldestArchived(Plan plan) {
        History limits = plan.limits();
        long nowMillis = plan.nowMillis();
        DiskLimits disk = plan.disk();
        Optional<JournalStat> records = archive.state().map(Archive.State::records);
        if (records.isEmpty()) {
            return false;
        }
        long wanted =
                limits.firstIndexToKeep(
                        records.get(), nowMillis, limits.archiveBytesMax(allBytesMax));
        long wantedWithSpace =
                limits.firstIndexToKeep(
                        records.get(), nowMillis, limits.archiveBytesMax(limits.bytes()));
        // It goes on even if the journal passes its limit, or the archive would never shrink.
        if (wanted <= records.get().firstIndex()
                || !archive.dropBefore(wanted, () -> shouldStopReplay() && mustYield())) {
            return false;
        }
        long first = archive.firstIndexFrom(wanted);
        LOG.info("deleted the archived history before entry {}", first);
        if (wanted > wantedWithSpace && disk.freeBytes() < disk.reserveBytes()) {
            noteLoss("before entry " + first, disk.freeBytes());
        }
        return true;
    }

    /** A lower size waits as long as a lower age: until the clock has been steady. */
    private History limitsInForce(boolean isSteady) {
        if (lowered != null && !isSteady) {
            return history.atLeast(lowered.former());
        }
        lowered = null;
        if (!areLimitsStored) {
            try {
                LimitChange.store(history, data);
                areLimitsStored = true;
            } catch (IOException e) {
                LOG.debug("cannot save the --history limits in the data directory; will retry", e);
            }
        }
        return history;
    }

    /** Notes what the journal loses before an entry, unless the archive has it. */
    private void noteLossInJournal(long firstIndex, long freeBytes) {
        long firstLost = archive.lastIndex() + 1;
        if (archive.state().isEmpty()) {
            noteLoss("before entry " + firstIndex, freeBytes);
        } else if (firstLost < firstIndex) {
            noteLoss("from entry %d to %d".formatted(firstLost, firstIndex - 1), freeBytes);
        }
    }

    private void noteLoss(String what, long freeBytes) {
        if (loss == null || !loss.what().equals(what)) {
            loss = new Loss(clock.instant(), what, freeBytes);
            LOG.warn(loss());
        }
    }

    /** How far back the history reaches. Any thread. */
    public HistoryReach reach() {
        return HistoryReach.of(
                history, allBytesMax, journal.stat(), archive.state(), clock.millis());
    }

    /**
     * When history was last deleted for lack of space, for a day; otherwise what lower limits are
     * about to delete. Any thread.
     */
    public String loss() {
        Loss last = loss;
        if (last == null || clock.instant().isAfter(last.time().plus(LOSS_REPORTED))) {
            LimitChange coming = lowered;
            return coming == null ? "" : coming.warning();
        }
        return "the history %s was deleted at %s, because only %d MiB of the disk were free: free some disk space"
                .formatted(
                        last.what(),
                        last.time().truncatedTo(ChronoUnit.SECONDS),
                        last.freeBytes() >> 20);
    }

    private static JournalStat.SegmentStat newest(JournalStat stat) {
        return stat.segments().get(stat.segments().size() - 1);
    }

    /**
     * Frees the view, which can be built again. If that is not enough, it frees all ended segments,
     * and at last the archive. Returns whether there is more space.
     */
    private boolean giveUpHistory() throws IOException {
        isDropPending = false;
        isBlocked = false;
        DerivedDatabase.discard(data.view());
        DiskLimits disk = DiskLimits.of(data);
        if (!disk.isFull()) {
            return true;
        }
        JournalStat stat = journal.stat();
        long historyBytes = stat.diskBytes() + archive.diskBytes();
        DiskLimits counted = countSpace(disk, historyBytes);
        if (isCopyOnWrite && !mayGainSpace(historyBytes, disk)) {
            return false;
        }
        if (stat.segments().size() == 1) {
            boolean lacksSpaceForSegment = isSpaceAwaitedAgain && journal.isSegmentEnding();
            if (!lacksSpaceForSegment
                    && stat.diskBytes() > Math.max(ENDED_BYTES_MIN, disk.freeBytes() / 2)) {
                journal.endSegment();
            } else if (archive.state().isPresent() && counted.isFull()) {
                archive.discard();
                noteLoss("before entry " + stat.firstIndex(), disk.freeBytes());
                return archive.state().isEmpty();
            }
            return false;
        }
        isDropPending = true;
        long first = storeUpTo(newest(stat).firstIndex() - 1) + 1;
        noteLossInJournal(first, disk.freeBytes());
        long wanted = Math.min(first, newest(stat).firstIndex());
        long released =
                Polling.until(
                        RELEASED_WITHIN,
                        () -> neededFrom.applyAsLong(wanted),
                        index -> index >= wanted);
        journal.discardBefore(released);
        indexing.drop(first - 1);
        return journal.stat().diskBytes() < stat.diskBytes();
    }

    /**
     * Whether giving up the history may help with copy-on-write. If nothing is free there, although
     * view and reserve are deleted, then snapshots hold deleted files, or a pool or quota is
     * exceeded by an unknown amount. Only the history's {@linkplain RecentGrowth recent growth}
     * counts then, which may itself have taken the last space.
     */
    private boolean mayGainSpace(long historyBytes, DiskLimits disk) {
        long gainedBytes =
                disk.freeBytes() >= RETURNED_BYTES_MIN
                        ? historyBytes
                        : Math.min(historyBytes, growth.bytes());
        return gainedBytes > GAINED_BYTES_MIN;
    }

    /**
     * Stores the state after an entry, or a later one, outside the journal. Returns the last entry
     * that it holds, which is an earlier one if the database cannot be written.
     */
    private long storeUpTo(long index) throws IOException {
        materializer.baseLock().lock();
        try {
            if (hasBaseAt(index) || tryToRenewBase()) {
                return DatabasePosition.indexOf(base);
            }
            // The database alone holds the state until there is space for a base again.
            isBaseGivenUp = true;
            DiskSpace.reclaim(base);
            tryToWrite(materializer::flush);
            return materializer.store().sync();
        } finally {
            materializer.baseLock().unlock();
        }
    }

    private boolean hasBaseAt(long index) {
        try {
            return DatabasePosition.of(base)
                    .filter(found -> found.follows(journal.id()) && found.appliedIndex() >= index)
                    .isPresent();
        } catch (StoreException unreadable) {
            return false; // it is replaced next
        }
    }

    /** Makes the present state the base; false if the disk has no space for it. */
    private boolean tryToRenewBase() throws IOException {
        materializer.baseLock().lock();
        try {
            return DiskLimits.of(data).hasSpaceForBase()
                    && tryToWrite(() -> materializer.copyTo(base));
        } finally {
            materializer.baseLock().unlock();
        }
    }

    @FunctionalInterface
    private interface Write {
        void run() throws IOException;
    }

    /** Returns false if the disk is full. */
    private static boolean tryToWrite(Write write) throws IOException {
        try {
            write.run();
            return true;
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.FULL) {
                throw e;
            }
            return false;
        }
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

    /** Ends a replay that took too long. */
    private static final class ReplayInterruptedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Ends a replay that takes too long. */
    private void requireTime() {
        if (shouldStopReplay()) {
            throw new ReplayInterruptedException();
        }
    }

    /** Is asked after each entry of a replay, and rests now and then. */
    private boolean shouldStopReplay() {
        replayedCount++;
        return replayedCount % REPLAY_PART_ENTRIES == 0
                ? restAndShouldStop()
                : mustYield() || isPastLimit();
    }

    /** Rests as long as the work since the last call took, to use half of one processor at most. */
    private boolean restAndShouldStop() {
        if (!hasSegmentBegun()) {
            task.rest(System.nanoTime() - replayPartNanos);
        }
        replayPartNanos = System.nanoTime();
        return mustYield() || isPastLimit();
    }

    /** Whether another thread waits: for the end of this one, for space, or to replace the base. */
    private boolean mustYield() {
        return task.isStopped() || isSpaceAwaited() || materializer.baseLock().hasQueuedThreads();
    }

    private boolean hasSegmentBegun() {
        return begunSegments.get() > 0;
    }

    private void advanceBase(long toIndex) throws IOException {
        materializer.baseLock().lock();
        try {
            if (!hasBaseAt(toIndex)) {
                replayPartNanos = System.nanoTime();
                DatabaseRebuild.run(
                        base, base, journal, journal.id(), toIndex, (done, all) -> requireTime());
            }
        } catch (ReplayInterruptedException e) {
            if (!mustYield()) { // otherwise a later run continues
                beginAnew(
                        "new journal entries arrive faster than old ones can be merged into base.db");
            }
        } catch (JournalException e) {
            if (e.reason() != JournalException.Reason.DAMAGED) {
                throw e;
            }
            beginAnew(e.getMessage());
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED
                    && e.reason() != StoreException.Reason.MISMATCH) {
                throw e;
            }
            beginAnew(e.getMessage());
        } finally {
            materializer.baseLock().unlock();
        }
    }

    /** Makes the present state the base, which has all entries that are about to be dropped. */
    private void beginAnew(String reason) throws IOException {
        LOG.warn(
                "{}: cannot replay the journal into this base database up to entry {} ({}); the current tree is copied instead, so earlier trees can no longer be rebuilt from this file",
                base,
                materializer.flushedIndex() + 1,
                reason);
        materializer.copyTo(base);
    }

    /** Does the most urgent work, and returns how long to rest. */
    private long maintain() {
        long requests = spaceRequests.get();
        boolean isMore = false;
        try {
            if (hasSegmentBegun() && !isSpaceAwaited()) {
                // A full disk frees only segments that the database holds, and may be too full
                // to write it then.
                tryToWrite(materializer::flush);
            }
            isMore = drop();
        } catch (IOException | RuntimeException e) {
            if (!task.isStopped()) {
                warn(FailureText.of(e));
            }
        }
        servedRequests = requests;
        long startNanos = System.nanoTime();
        if (advanceIndex()) {
            // Works half of the time at most, to leave the processor to others.
            return System.nanoTime() - startNanos;
        }
        if (isMore || advanceArchive() || (isQuiet && compress())) {
            return 0;
        }
        long restNanos = isQuiet ? RECHECK_NANOS : QUIET_NANOS;
        isQuiet = !hasSegmentBegun();
        return isDropPending ? SOON_NANOS : restNanos;
    }

    /** Makes a part of the history's index if one is due; returns whether another may be. */
    private boolean advanceIndex() {
        long last = materializer.tree().appliedIndex();
        try {
            if (!indexing.isDue(last) || isSpaceAwaited() || !hasDerivedSpace()) {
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
        replayPartNanos = System.nanoTime();
        return (archive.isUrgent() || (isQuiet && archive.isDue()))
                && !isSpaceAwaited()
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
        return !task.isStopped() && !hasSegmentBegun() && !isSpaceAwaited();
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
        return DataDirLock.holder(readersLock, "POSIX");
    }

    /** Which process keeps old entries, and what to do about it; empty for none. Any thread. */
    public String trouble() {
        // The process may have ended since the last attempt.
        return isBlocked ? readerProcess().map(Retention::remedy).orElse("") : "";
    }

    @Override
    public void close() {
        task.close();
    }

    /** Knows for how long the machine's clock was not set: before, it may be years wrong. */
    private static final class SteadyClock {
        private static final long STEP_MILLIS_MIN = TimeUnit.MINUTES.toMillis(1);

        private final InstantSource clock;
        private final LongSupplier nanoTime;
        private long sinceNanos;
        private long aheadMillis; // of the monotonic clock, which cannot be set

        SteadyClock(InstantSource clock, LongSupplier nanoTime) {
            this.clock = clock;
            this.nanoTime = nanoTime;
            begin();
        }

        private void begin() {
            sinceNanos = nanoTime.getAsLong();
            aheadMillis = clock.millis() - TimeUnit.NANOSECONDS.toMillis(sinceNanos);
        }

        /** Whether it has not been set for this long, as far as the calls of this method show. */
        boolean isSteadyFor(Duration time) {
            long now = nanoTime.getAsLong();
            long ahead = clock.millis() - TimeUnit.NANOSECONDS.toMillis(now);
            if (Math.abs(ahead - aheadMillis) >= STEP_MILLIS_MIN) {
                begin();
            }
            return nanoTime.getAsLong() - sinceNanos >= time.toNanos();
        }
    }

    /**
     * The space of deleted segments that has not become free: copy-on-write frees it seconds later,
     * or with the last snapshot that holds it. It counts as free. Otherwise one shortage would
     * cause deletion after deletion, until no history is left.
     */
    static final class UnreturnedSpace {
        private long bytes;
        private long lastJournalBytes;
        private long lastFreeBytes;

        DiskLimits addTo(DiskLimits disk, long journalBytes) {
            long deleted = lastJournalBytes - journalBytes;
            long missing = deleted - (disk.freeBytes() - lastFreeBytes);
            boolean isShort = disk.freeBytes() < Math.max(disk.reserveBytes(), disk.tenthBytes());
            // Other programs have taken what is missing beyond the deleted bytes.
            bytes = isShort ? Math.max(0, bytes + Math.min(missing, Math.max(0, deleted))) : 0;
            lastJournalBytes = journalBytes;
            lastFreeBytes = disk.freeBytes();
            return disk.plusFree(bytes);
        }
    }

    /**
     * How much the history has grown in the last minute. btrfs reports written space as free until
     * it commits, which it does every 30 s, so that growth can fill a disk without notice.
     */
    private static final class RecentGrowth {
        private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

        private record Increase(long nanos, long bytes) {}

        private final LongSupplier nanoTime;
        private final Deque<Increase> increases = new ArrayDeque<>();
        private long lastSize = Long.MAX_VALUE; // the first size is no growth

        RecentGrowth(LongSupplier nanoTime) {
            this.nanoTime = nanoTime;
        }

        /** Records the present size of the history. */
        void record(long size) {
            long now = nanoTime.getAsLong();
            increases.removeIf(increase -> now - increase.nanos() >= PERIOD_NANOS);
            if (size > lastSize) {
                increases.add(new Increase(now, size - lastSize));
            }
            lastSize = size;
        }

        /** The growth in the minute before the last record. */
        long bytes() {
            return increases.stream().mapToLong(Increase::bytes).sum();
        }
    }
}
