package org.jpmxcfs.fuse.retention;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Gives up history when the disk {@linkplain DiskLimits is full}, because changes come first. That
 * needs neither space nor the help of another process. One thread, except for {@link #awaitSpace}.
 *
 * <p>The view and the journal go as soon as the disk is nearly full. The archive is small and holds
 * years, so it pays only for a write that has really found no space.
 */
final class FullDisk {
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

    /** What a write needs beside its record: a new segment, with space in advance. */
    private static final long SEGMENT_BYTES = 512 << 10;

    private final DataDirectory data;
    private final ChronicleJournal journal;
    private final Archive archive;
    private final BaseKeeper base;
    private final HistoryIndexer indexing;
    private final HistoryLosses losses;
    private final JournalPeers peers;
    private final boolean isCopyOnWrite;
    private final UnreturnedSpace unreturned = new UnreturnedSpace();
    private final RecentGrowth growth;
    private final AtomicLong spaceRequests = new AtomicLong();
    private volatile long servedRequests; // those that came before the last finished attempt began
    private long awaitedIndex = -1; // the journal's last entry at the last request for space
    private volatile boolean isSpaceAwaitedAgain; // by a change that the last attempt did not help
    private long paidIndex = -1; // the journal's last entry when the archive last gave up space

    /** What an attempt has achieved. */
    enum Result {
        FREED,
        /** Segments can be deleted once the database is written, or Raft releases them. */
        PENDING,
        NOTHING
    }

    FullDisk(
            DataDirectory data,
            ChronicleJournal journal,
            Archive archive,
            BaseKeeper base,
            HistoryIndexer indexing,
            HistoryLosses losses,
            JournalPeers peers,
            LongSupplier nanoTime) {
        this.data = data;
        this.journal = journal;
        this.archive = archive;
        this.base = base;
        this.indexing = indexing;
        this.losses = losses;
        this.peers = peers;
        this.isCopyOnWrite = DiskSpace.isCopyOnWrite(data.journal());
        this.growth = new RecentGrowth(nanoTime);
    }

    /** On a full disk, waits for one attempt of a task. Runs on the thread that appends. */
    void awaitSpace(BackgroundTask task) {
        if (DiskLimits.isFull(data)) {
            isSpaceAwaitedAgain = awaitedIndex == journal.lastIndex();
            awaitedIndex = journal.lastIndex();
            long request = spaceRequests.incrementAndGet();
            task.wake();
            Polling.await(SPACE_MADE_WITHIN, () -> servedRequests >= request || task.isStopped());
            isSpaceAwaitedAgain = false;
        }
    }

    boolean isSpaceAwaited() {
        return spaceRequests.get() > servedRequests;
    }

    /** Runs an attempt, and then releases the changes that were waiting when it began. */
    boolean serve(BooleanSupplier attempt) {
        long requests = spaceRequests.get();
        boolean result = attempt.getAsBoolean();
        servedRequests = requests;
        return result;
    }

    /** Records the history's size. Returns the disk with the space that is yet to become free. */
    DiskLimits countSpace(DiskLimits disk, long historyBytes) {
        if (!isCopyOnWrite) {
            return disk;
        }
        growth.record(historyBytes);
        return unreturned.addTo(disk, historyBytes);
    }

    /** Frees the view, which can be built again. If that is not enough, it frees ended segments. */
    Result giveUpHistory() throws IOException {
        DerivedDatabase.discard(data.view());
        DiskLimits disk = DiskLimits.of(data);
        if (!disk.isFull()) {
            return Result.FREED;
        }
        JournalStat stat = journal.stat();
        long historyBytes = stat.diskBytes() + archive.diskBytes();
        DiskLimits counted = countSpace(disk, historyBytes);
        if (isCopyOnWrite && !mayGainSpace(historyBytes, disk)) {
            return Result.NOTHING;
        }
        if (stat.segments().size() > 1) {
            return giveUpEndedSegments(stat, disk);
        }
        boolean lacksSpaceForSegment = isSpaceAwaitedAgain && journal.isSegmentEnding();
        if (!lacksSpaceForSegment
                && stat.diskBytes() > Math.max(ENDED_BYTES_MIN, disk.freeBytes() / 2)) {
            journal.endSegment();
        } else if (counted.isFull()) {
            giveUpOldestArchived(disk);
        }
        return Result.NOTHING;
    }

    private Result giveUpEndedSegments(JournalStat stat, DiskLimits disk) throws IOException {
        long firstOfNewest = stat.segments().get(stat.segments().size() - 1).firstIndex();
        long first = base.storeUpTo(firstOfNewest - 1) + 1;
        losses.noteInJournal(first, disk.freeBytes());
        long wanted = Math.min(first, firstOfNewest);
        long released =
                Polling.until(
                        RELEASED_WITHIN,
                        () -> peers.keptFrom().applyAsLong(wanted),
                        index -> index >= wanted);
        journal.discardBefore(released);
        indexing.drop(first - 1);
        if (journal.stat().diskBytes() < stat.diskBytes()) {
            return Result.FREED;
        }
        if (first < stat.segments().get(1).firstIndex()) {
            giveUpOldestArchived(disk); // no segment can go until the database has space
        }
        return Result.PENDING;
    }

    /**
     * Frees what a waiting write needs. If no write has succeeded since the last time, another
     * program takes the space, and more would not help. An observer stops recording instead.
     */
    private void giveUpOldestArchived(DiskLimits disk) throws IOException {
        long refusedBytes = journal.refusedBytes();
        if (refusedBytes == 0
                || paidIndex == journal.lastIndex()
                || disk.isOfObserver()
                || archive.state().isEmpty()) {
            return;
        }
        paidIndex = journal.lastIndex();
        archive.trimming()
                .giveUpOldest(refusedBytes + SEGMENT_BYTES)
                .ifPresent(first -> losses.noteBefore(first, disk.freeBytes()));
        if (archive.state().isEmpty()) {
            losses.forgetArchive();
        }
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
