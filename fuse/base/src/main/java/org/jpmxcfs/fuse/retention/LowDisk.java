package org.jpmxcfs.fuse.retention;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.util.Polling;

/**
 * Decides how journal and archive give space back when the disk {@linkplain DiskLimits#isLow is
 * low}: the journal's oldest segments are archived, and then deleted. That costs runtime state and
 * logins, but no change. One thread.
 */
final class LowDisk {
    /** Less space is not worth ending or deleting segments for. */
    static final long FREED_BYTES_MIN = 1 << 20;

    /** Archiving leaves this much, so that it never takes the journal's released reserve. */
    private static final long UNTOUCHED_BYTES = 2 << 20;

    /** A returning member is sent this much more than the tree, however long that takes. */
    private static final long CATCH_UP_BYTES = 16 << 20;

    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The audit trail normally needs less, so that one attempt frees the space. */
    private static final Duration AUDITED_WITHIN = Duration.ofSeconds(1);

    private final DataDirectory data;
    private final ChronicleJournal journal;
    private final Archive archive;
    private final LongSupplier nanoTime;
    private long periodEndNanos;
    private long keptBytes; // of the journal, until the period ends
    private long firstIndex; // of the journal, when archiveBytes was noted
    private long archiveBytes; // when the disk became low, or the journal last freed space
    private Long auditAwaitedNanos; // since when the audit trail is behind; null if it is not

    LowDisk(DataDirectory data, ChronicleJournal journal, Archive archive, LongSupplier nanoTime) {
        this.data = data;
        this.journal = journal;
        this.archive = archive;
        this.nanoTime = nanoTime;
        this.periodEndNanos = nanoTime.getAsLong();
    }

    /**
     * The first entry that the disk has space for. The journal is at most halved in a minute, plus
     * a segment. Another program may take all freed space, and a write that then fails should find
     * archived segments to delete, and cost no change.
     */
    long firstAffordable(JournalStat stat) {
        DiskLimits disk = DiskLimits.of(data);
        List<SegmentStat> segments = stat.segments();
        long leftBytes = stat.diskBytes();
        if (!disk.isLow()) {
            auditAwaitedNanos = null; // resets the timeout for the next deletion
        }
        if (!disk.isLow() || leftBytes - segments.getLast().diskBytes() < FREED_BYTES_MIN) {
            return stat.firstIndex();
        }
        if (nanoTime.getAsLong() - periodEndNanos >= 0) {
            periodEndNanos = nanoTime.getAsLong() + PERIOD_NANOS;
            keptBytes = leftBytes / 2;
        }
        long wantedBytes = Math.max(keptBytes, leftBytes - disk.lackingBytes());
        int first = 0;
        while (first + 1 < segments.size() && leftBytes > wantedBytes) {
            leftBytes -= segments.get(first++).diskBytes();
        }
        return Math.max(stat.firstIndex(), segments.get(first).firstIndex());
    }

    /**
     * The last entry that is not kept for other members, which have those up to an index. A member
     * that lacks a deleted entry gets a snapshot, and its history has a gap.
     */
    long lastUnneeded(JournalStat stat, long sharedIndex) {
        DiskLimits disk = DiskLimits.of(data);
        if (disk.isNearlyFull()) {
            return stat.lastIndex();
        }
        List<SegmentStat> segments = stat.segments();
        int first = segments.size();
        long bytes = 0;
        while (first > 0 && bytes < disk.databaseBytes() + CATCH_UP_BYTES) {
            bytes += segments.get(--first).diskBytes();
        }
        return Math.max(sharedIndex, segments.get(first).firstIndex() - 1);
    }

    /**
     * Waits briefly for the audit trail, and returns whether the entries up to an index may be
     * deleted. A trail that has been behind for a minute keeps none.
     */
    boolean awaitAudit(LongPredicate audit, long index, BooleanSupplier mustYield) {
        long nowNanos = nanoTime.getAsLong();
        if (auditAwaitedNanos == null) {
            auditAwaitedNanos = nowNanos;
        }
        boolean isOverdue = nowNanos - auditAwaitedNanos >= PERIOD_NANOS;
        Polling.await(
                AUDITED_WITHIN, () -> audit.test(index) || isOverdue || mustYield.getAsBoolean());
        if (audit.test(index)) {
            auditAwaitedNanos = null;
            return true;
        }
        return isOverdue;
    }

    /**
     * Whether ended segments that are worth deleting are not archived, while the disk is low or
     * nearly so. Archiving in advance lets a low disk get its space back sooner.
     */
    boolean isArchivingDue() {
        JournalStat stat = journal.stat();
        SegmentStat newest = stat.segments().getLast();
        return archive.lastIndex() + 1 < newest.firstIndex()
                && stat.diskBytes() - newest.diskBytes() >= FREED_BYTES_MIN
                && DiskLimits.of(data).lackingBytes() > 0;
    }

    /**
     * Returns a test of whether the archive may write more. It may take half of the {@linkplain
     * DiskLimits#ownBytes space}, and on a low disk no more until the journal has freed some. So it
     * neither starves nor fills the disk.
     */
    BooleanSupplier archiveSpace() {
        DiskLimits disk = DiskLimits.of(data);
        if (!disk.isLow() || firstIndex != journal.firstIndex()) {
            firstIndex = journal.firstIndex();
            archiveBytes = archive.diskBytes();
        }
        long takenBytes = Math.max(0, archive.diskBytes() - archiveBytes);
        boolean mayWriteTree = archive.state().isEmpty() || archive.filling().isUrgent();
        long treeBytes = mayWriteTree ? disk.databaseBytes() : 0;
        if (disk.ownBytes() - takenBytes <= UNTOUCHED_BYTES + treeBytes) {
            return () -> false;
        }
        long leftBytes = (disk.ownBytes() + takenBytes) / 2;
        return () -> DiskLimits.of(data).ownBytes() > leftBytes;
    }
}
