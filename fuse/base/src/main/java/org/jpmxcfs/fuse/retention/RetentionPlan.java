package org.jpmxcfs.fuse.retention;

import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.log.chronicle.JournalStat;

/**
 * What the limits allow at one moment, as a pure function of sizes and times.
 *
 * @param nowMillis 0 while the clock may be wrong
 * @param journal its segments
 * @param disk with the space that is yet to become free
 * @param archiveBytes what the archive's records take
 */
record RetentionPlan(
        History limits, long nowMillis, JournalStat journal, DiskLimits disk, long archiveBytes) {

    /** The most that journal and archive may take together; less than the limit on a small disk. */
    long allBytesMax() {
        return Math.min(limits.bytes(), limits.spaceBytes(journal, disk.plusFree(archiveBytes)));
    }

    long journalBytesMax() {
        return limits.bytesMax(allBytesMax() - archiveBytes);
    }

    /** The first entry that the journal should keep. */
    long firstWanted() {
        return limits.firstIndexToKeep(journal, nowMillis, allBytesMax() - archiveBytes);
    }

    /** As {@link #firstWanted}, if the disk had enough space. */
    long firstWantedWithSpace() {
        return limits.firstIndexToKeep(journal, nowMillis, limits.bytes() - archiveBytes);
    }

    /** Whether the journal is to lose entries that the age limit would keep. */
    boolean dropsYoungEntries() {
        return firstWanted() > limits.firstYoung(journal, nowMillis);
    }

    /** Whether the archive is larger than the disk allows at present. */
    boolean isShortForArchive() {
        return History.isNearlyFilled(archiveBytes, limits.archiveBytesMax(allBytesMax()));
    }

    /**
     * The first record that the archive should keep. A shortage of space takes back only what the
     * archive has grown since it began: other programs cause most shortages, and end them.
     *
     * @param keptBytes its size before the shortage
     */
    long firstWantedRecord(JournalStat records, long keptBytes) {
        long byDisk =
                Math.max(limits.archiveBytesMax(allBytesMax()), History.limitThatKeeps(keptBytes));
        long bytesMax = Math.min(limits.archiveBytesMax(limits.bytes()), byDisk);
        return limits.firstIndexToKeep(records, nowMillis, bytesMax);
    }

    /** As {@link #firstWantedRecord}, if the disk had enough space. */
    long firstWantedRecordWithSpace(JournalStat records) {
        return limits.firstIndexToKeep(records, nowMillis, limits.archiveBytesMax(limits.bytes()));
    }
}
