package org.jpmxcfs.fuse.retention;

import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.log.chronicle.JournalStat;

/**
 * What the limits allow at one moment, as a pure function of sizes and times.
 *
 * @param journal its segments
 * @param archiveBytes what the archive's records take
 */
record RetentionPlan(History limits, History.Run run, JournalStat journal, long archiveBytes) {

    long journalBytesMax() {
        return limits.bytesMax(limits.bytes() - archiveBytes);
    }

    /** The first entry that the journal should keep. */
    long firstWanted() {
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
