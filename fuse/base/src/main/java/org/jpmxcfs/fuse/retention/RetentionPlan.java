package org.jpmxcfs.fuse.retention;

import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.log.chronicle.JournalStat;

/**
 * What the limits and the disk allow at one moment, as a pure function of sizes and times.
 *
 * @param journal its segments
 * @param archiveBytes what the archive's records take
 * @param firstAffordable see {@link LowDisk#firstAffordable}
 */
record RetentionPlan(
        History limits,
        History.Run run,
        JournalStat journal,
        long archiveBytes,
        long firstAffordable) {

    long journalBytesMax() {
        return limits.bytesMax(limits.bytes() - archiveBytes);
    }

    /** The first entry that the journal should keep, once the archive has the earlier ones. */
    long firstWanted() {
        return Math.max(firstInLimits(), firstAffordable);
    }

    /** The first entry to keep now. Only the limits delete entries after a dispensable one. */
    long firstKept(long dispensableIndex) {
        return Math.max(firstInLimits(), Math.min(firstAffordable, dispensableIndex + 1));
    }

    /** The first entry that the limits keep, whatever the disk has space for. */
    long firstInLimits() {
        return limits.firstIndexToKeep(journal, run, journalBytesMax());
    }

    /** Whether the journal is to lose entries that the age limit would keep. */
    boolean dropsYoungEntries() {
        return firstWanted() > limits.firstYoung(journal, run);
    }

    /** The first record that the archive should keep. */
    long firstWantedRecord(JournalStat records) {
        return limits.firstIndexToKeep(records, run, limits.archiveBytesMax());
    }
}
