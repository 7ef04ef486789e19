package org.jpmxcfs.log.chronicle;

import java.nio.file.Path;

/**
 * Damage found in a stored journal.
 *
 * @param file segment in which it was found, or after which a segment is missing
 * @param lastGoodIndex index of the last entry before the damage
 * @param lostIndex newest entry found after the damage, in later files too; {@code lastGoodIndex}
 *     if there is none
 * @param afterPowerCut whether the damage is at the end of the journal and the machine was
 *     restarted without a clean stop. Entries that were not synced may then be missing without a
 *     fault of the disk
 */
public record Damage(
        Kind kind, Path file, long lastGoodIndex, long lostIndex, boolean afterPowerCut) {
    public enum Kind {
        CHECKSUM("a record fails its checksum"),
        HOLE("records are missing in this file"),
        ORDER("entries are not in order"),
        MISSING("the segment before this file is missing or unreadable"),
        /** Unlike wrong bytes, a power failure does not cause it. */
        BAD_BLOCK("the disk cannot read a block of this file"),
        HALF_REPAIRED(
                "it does not continue the file before it, as only one of the two is from before a repair");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    /** One line for people: the file, what is wrong, what is lost. */
    public String sentence() {
        String lost =
                lostIndex > lastGoodIndex
                        ? "entries "
                                + (lastGoodIndex + 1)
                                + " to "
                                + lostIndex
                                + " are damaged or follow the damage"
                        : "no later entry was found";
        return file
                + ": "
                + kind.text
                + "; entries up to "
                + lastGoodIndex
                + " are intact, "
                + lost;
    }
}
