package org.jpmxcfs.fuse.data;

import org.jpmxcfs.log.chronicle.JournalInventory.Gap;

/** What can be proved about a gap in the journal. */
enum JournalVerdict {
    /** The power failed, and the gap lies where nothing was synced yet. */
    UNSYNCED_END,
    /** A database holds the effect of every entry in the gap: only history is missing. */
    COVERED,
    /** Acknowledged changes may be lost. */
    LOSS;

    /**
     * Judges a gap.
     *
     * @param coveredIndex an intact database of this journal holds all entries up to this one
     * @param syncedIndex an entry that is known to have been on stable storage
     */
    static JournalVerdict of(Gap gap, long coveredIndex, long syncedIndex) {
        // A database never holds an entry that no sync had covered.
        if (gap.afterPowerCut() && gap.first() > Math.max(coveredIndex, syncedIndex)) {
            return UNSYNCED_END;
        }
        boolean isCovered =
                gap.isOpenEnded()
                        ? Math.max(gap.first(), gap.last()) <= coveredIndex
                        : !gap.hasEntries() || gap.last() <= coveredIndex;
        return isCovered ? COVERED : LOSS;
    }
}
