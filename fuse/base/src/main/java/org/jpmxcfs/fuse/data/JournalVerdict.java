package org.jpmxcfs.fuse.data;

import org.jpmxcfs.log.chronicle.Damage;

/** What can be proved about a damaged journal, and so what a start does about it. */
public enum JournalVerdict {
    /** The power failed, and the damage lies where nothing was synced yet: the end is cut off. */
    UNSYNCED_END(
            "only what no sync had covered at a power failure is lost; the next start cuts it"),
    /** The database holds every entry of the damaged part; a new journal begins. */
    COVERED("the database holds all that was in it; the next start continues from the database"),
    /** Acknowledged entries may be lost: an administrator must decide. */
    LOSS("entries may be lost, so the daemon does not start");

    private final String text;

    JournalVerdict(String text) {
        this.text = text;
    }

    /** An intact database of this journal holds all entries up to {@code coveredIndex}. */
    public static JournalVerdict of(Damage damage, long coveredIndex) {
        // The database never holds an entry that no sync had covered.
        if (damage.afterPowerCut() && damage.lastGoodIndex() >= coveredIndex) {
            return UNSYNCED_END;
        }
        boolean isDamagedEntryCovered = damage.lastGoodIndex() < coveredIndex;
        return isDamagedEntryCovered && damage.lostIndex() <= coveredIndex ? COVERED : LOSS;
    }

    public String text() {
        return text;
    }
}
