package org.jpmxcfs.fuse.retention;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Makes space for changes when the disk {@linkplain DiskLimits is full}. That needs neither space
 * nor the help of another process. One thread, except for {@link #awaitSpace}.
 *
 * <p>The view can be built again, and goes as soon as the disk is nearly full. Changes go only for
 * a write that has really found no space: the oldest part that covers this write, and nothing if
 * that cannot help. An observer stops recording instead.
 */
final class FullDisk {
    /** How long a change waits for space to be made, before it takes what is left. */
    private static final Duration SPACE_MADE_WITHIN = Duration.ofSeconds(5);

    /** Raft releases entries on its own threads, of which one may be waiting for space. */
    private static final Duration RELEASED_WITHIN = Duration.ofMillis(100);

    /** What a write needs beside its record: a new segment, and the file system's own blocks. */
    private static final long MARGIN_BYTES = 256 << 10;

    /** With copy-on-write, a pool or a quota may be exceeded by an unknown amount. */
    private static final long COPY_ON_WRITE_MARGIN_BYTES = 4 << 20;

    /** With copy-on-write, less free space counts as none. */
    private static final long RETURNED_BYTES_MIN = 512 << 10;

    /** ZFS frees the space of a deleted file some seconds later. */
    private static final Duration RETURNED_WITHIN = Duration.ofSeconds(4);

    /** If another program has taken the freed space, a deletion is not repeated for so long. */
    private static final long REPEATED_AFTER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final DataDirectory data;
    private final ChronicleJournal journal;
    private final Archive archive;
    private final BaseKeeper base;
    private final HistoryIndexer indexing;
    private final HistoryLosses losses;
    private final JournalPeers peers;
    private final boolean isCopyOnWrite;
    private final LongSupplier nanoTime;
    private final RecentGrowth growth;
    private final AtomicLong spaceRequests = new AtomicLong();
    private volatile long servedRequests; // those that came before the last finished attempt began
    private boolean isServingObserver; // during an attempt of serve()
    private long helpedIndex = -1; // the journal's last entry when history was last deleted
    private long helpedNanos; // when that was
    private long givenUpIndex; // the entries before it are deleted as soon as Raft releases them

    /**
     * With copy-on-write: no space has been seen since the disk became full, or since the last
     * deletion. Although view and reserve are deleted then, snapshots hold their space, and would
     * hold that of the history.
     */
    private boolean isSpaceHeld;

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
        this.nanoTime = nanoTime;
        this.growth = new RecentGrowth(nanoTime);
    }

    /**
     * Wakes a task if the disk is low, and waits for one attempt of it if the disk is full. Runs on
     * the thread that appends.
     */
    void awaitSpace(BackgroundTask task) {
        boolean isRefused = journal.refusedBytes() > 0;
        if (!isRefused && DiskLimits.hasPlenty(data)) {
            return;
        }
        DiskLimits disk = DiskLimits.of(data);
        if (isRefused || disk.isFull()) {
            long request = spaceRequests.incrementAndGet();
            task.wake();
            Polling.await(SPACE_MADE_WITHIN, () -> servedRequests >= request || task.isStopped());
        } else if (disk.isLow()) {
            task.wake();
        }
    }

    /**
     * Whether work should end for a waiting change. An observer's change delays no write of
     * Proxmox, so it waits for the whole attempt, which may spare the observer a pause.
     */
    boolean isSpaceAwaited() {
        return !isServingObserver && spaceRequests.get() > servedRequests;
    }

    /** Runs an attempt, and then releases the changes that were waiting when it began. */
    boolean serve(BooleanSupplier attempt) {
        long requests = spaceRequests.get();
        isServingObserver = DiskLimits.of(data).isOfObserver();
        boolean result = attempt.getAsBoolean();
        isServingObserver = false;
        servedRequests = requests;
        return result;
    }

    /** Whether segments that were given up wait for Raft. */
    boolean isPending() {
        return journal.firstIndex() < givenUpIndex;
    }

    /** Frees what the present state of the disk calls for; returns whether it deleted history. */
    boolean makeSpace() throws IOException {
        long refusedBytes = journal.refusedBytes();
        boolean isFull = DiskLimits.of(data).isFull();
        long derivedBytes = 0;
        if (isFull) {
            derivedBytes = data.view().toFile().length();
            DerivedDatabase.discard(data.view());
        }
        watchSpace(isFull);
        if (isPending()) {
            return discardGivenUp();
        }
        DiskLimits disk = DiskLimits.of(data);
        boolean mayTakeSpace = !disk.isOfObserver() || disk.ownBytes() > 0;
        if (mayTakeSpace && (isFull || disk.isLow() || refusedBytes > 0)) {
            endLargeSegment(disk);
        }
        if (disk.isOfObserver()) {
            return false;
        }
        // A write that fails although it fits has met a quota, whose excess is unknown.
        if (refusedBytes == 0 || (!isFull && refusedBytes <= disk.spareBytes())) {
            return false;
        }
        long marginBytes = isCopyOnWrite ? COPY_ON_WRITE_MARGIN_BYTES : MARGIN_BYTES;
        long lackingBytes = refusedBytes + marginBytes - Math.max(derivedBytes, disk.spareBytes());
        if (lackingBytes > 0) {
            lackingBytes -= dropIndex();
        }
        return lackingBytes > 0 && mayHelp(refusedBytes) && giveUpOldest(lackingBytes, disk);
    }

    private void watchSpace(boolean isFull) {
        if (isCopyOnWrite) {
            growth.record(journal.stat().diskBytes() + archive.diskBytes());
            if (!isFull) {
                isSpaceHeld = true; // until the full disk shows otherwise
            } else if (hasReturnedSpace(0) || growth.bytes() > 2 * RETURNED_BYTES_MIN) {
                isSpaceHeld = false;
            }
        }
    }

    private boolean hasReturnedSpace(long bytes) {
        return DiskLimits.of(data).freeBytes() >= bytes + RETURNED_BYTES_MIN;
    }

    /** Only an ended segment can be deleted, and the next one needs some of the last space. */
    private void endLargeSegment(DiskLimits disk) {
        List<SegmentStat> segments = journal.stat().segments();
        long newestBytes = segments.getLast().diskBytes();
        long endedBytes = journal.stat().diskBytes() - newestBytes;
        if (newestBytes
                > Math.max(Math.max(LowDisk.FREED_BYTES_MIN, endedBytes), disk.spareBytes() / 4)) {
            journal.endSegment();
        }
    }

    /** Deletes the journal's index, which can be built again. Returns its size. */
    private long dropIndex() throws IOException {
        long bytes = indexBytes();
        indexing.dropAll();
        return bytes - indexBytes();
    }

    private long indexBytes() {
        File[] files = HistoryIndex.in(data.journal()).toFile().listFiles();
        return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
    }

    /** If no write has succeeded since the last deletion, its space is late, or has been taken. */
    private boolean mayHelp(long refusedBytes) {
        long passedNanos = nanoTime.getAsLong() - helpedNanos;
        if (helpedIndex != journal.lastIndex() || passedNanos >= REPEATED_AFTER_NANOS) {
            return !isSpaceHeld;
        }
        if (isCopyOnWrite) {
            Polling.await(
                    RETURNED_WITHIN.minusNanos(Math.min(passedNanos, RETURNED_WITHIN.toNanos())),
                    () -> hasReturnedSpace(refusedBytes));
        }
        return false;
    }

    /** An archive holds years in little space, so it is spared if the journal has enough. */
    private boolean giveUpOldest(long lackingBytes, DiskLimits disk) throws IOException {
        long archiveBytes = archive.diskBytes();
        if (freedBytes(cutsUpTo(journal.lastIndex())) + archiveBytes < lackingBytes) {
            return false;
        }
        boolean isFlushed = base.tryToFlush();
        List<BaseKeeper.Cut> cuts = cutsUpTo(base.flushedIndex());
        long journalBytes = freedBytes(cuts);
        if (journalBytes + archiveBytes < lackingBytes) {
            return false;
        }
        // A database that falls behind would keep all newer segments from being deleted.
        long flushBytes = isFlushed ? 0 : base.flushBytes();
        boolean flushes = journalBytes + archiveBytes >= lackingBytes + flushBytes;
        long bytes = flushes ? lackingBytes + flushBytes : lackingBytes;
        helpedIndex = journal.lastIndex();
        helpedNanos = nanoTime.getAsLong();
        isSpaceHeld = isCopyOnWrite;
        growth.clear();
        if (journalBytes >= bytes && !isArchiveFirst(bytes, disk)) {
            giveUpSegments(cuts, bytes, disk);
        } else if (archiveBytes >= bytes || cuts.isEmpty()) {
            giveUpArchived(bytes, disk);
        } else {
            giveUpSegments(cuts, bytes, disk);
            giveUpArchived(bytes - journalBytes, disk);
        }
        if (flushes) {
            base.tryToFlush();
        }
        return true;
    }

    /** If changes themselves have filled the disk, the oldest go, and not the unarchived newest. */
    private boolean isArchiveFirst(long bytes, DiskLimits disk) throws IOException {
        return freedBytes(cutsUpTo(archive.lastIndex())) < bytes
                && archive.diskBytes() > disk.reserveBytes()
                && archive.trimming().bytesBeforeNewestTree() >= bytes;
    }

    /** The ends of the ended segments that have no later entry than this one, oldest first. */
    private List<BaseKeeper.Cut> cutsUpTo(long index) {
        List<SegmentStat> segments = journal.stat().segments();
        List<BaseKeeper.Cut> cuts = new ArrayList<>();
        long bytes = 0;
        for (int i = 1; i < segments.size() && segments.get(i).firstIndex() <= index + 1; i++) {
            bytes += segments.get(i - 1).diskBytes();
            cuts.add(new BaseKeeper.Cut(segments.get(i).firstIndex() - 1, bytes));
        }
        return cuts;
    }

    private static long freedBytes(List<BaseKeeper.Cut> cuts) {
        return cuts.isEmpty() ? 0 : cuts.getLast().freedBytes();
    }

    private void giveUpSegments(List<BaseKeeper.Cut> cuts, long bytes, DiskLimits disk)
            throws IOException {
        givenUpIndex = base.advanceInMemory(cuts, bytes) + 1;
        losses.noteInJournal(givenUpIndex, disk.freeBytes());
        discardGivenUp();
    }

    /** Returns whether all of them are deleted. */
    private boolean discardGivenUp() throws IOException {
        long released =
                Polling.until(
                        RELEASED_WITHIN,
                        () -> peers.keptFrom().applyAsLong(givenUpIndex),
                        index -> index >= givenUpIndex);
        journal.discardBefore(released);
        if (released < givenUpIndex) {
            return false;
        }
        givenUpIndex = 0;
        base.storeDraft();
        return true;
    }

    private void giveUpArchived(long bytes, DiskLimits disk) throws IOException {
        archive.trimming()
                .giveUpOldest(bytes)
                .ifPresent(first -> losses.noteBefore(first, disk.freeBytes()));
        if (archive.state().isEmpty()) {
            losses.forgetArchive();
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

        void clear() {
            increases.clear();
        }

        /** The growth in the minute before the last record. */
        long bytes() {
            return increases.stream().mapToLong(Increase::bytes).sum();
        }
    }
}
