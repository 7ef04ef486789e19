package org.jpmxcfs.log.chronicle;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.log.EntryRange;

/**
 * What a journal directory holds, including the entries that follow damage.
 *
 * @param journal the ID of the selected journal; empty if no file can be identified as a segment
 * @param lastIndex the newest entry that is known; {@code firstIndex - 1} if there is none
 * @param committedIndex see {@link ChronicleJournal#committedIndex}
 * @param isStopped whether the journal ends with a clean stop, and no writer has opened it since
 * @param gaps the damage in the segments that were read, oldest first
 * @param unusable files that are no part of the journal: those of another journal, stale ones, and
 *     those whose first record is damaged
 */
public record JournalInventory(
        Optional<UUID> journal,
        long firstIndex,
        long lastIndex,
        long committedIndex,
        boolean isStopped,
        List<Gap> gaps,
        List<Path> unusable) {

    public static final JournalInventory NONE =
            new JournalInventory(Optional.empty(), 1, 0, 0, false, List.of(), List.of());

    /**
     * Records that cannot be read. If none of them is an entry, {@code last} is {@code first - 1}.
     *
     * @param segment number of the segment in which the gap begins
     * @param offset where it begins in that segment; 0 if it begins with the next file
     * @param isOpenEnded whether it ends the journal, so that it may hide entries after {@code
     *     last}
     * @param afterPowerCut see {@link Damage}
     */
    public record Gap(
            Damage.Kind kind,
            Path file,
            long segment,
            long offset,
            long first,
            long last,
            boolean isOpenEnded,
            boolean afterPowerCut) {

        public boolean hasEntries() {
            return first <= last;
        }

        /** A copy of this gap that says whether a power failure explains it. */
        public Gap withPowerCut(boolean isExplained) {
            return new Gap(kind, file, segment, offset, first, last, isOpenEnded, isExplained);
        }

        public EntryRange entries() {
            return new EntryRange(first, last);
        }

        /** One line for people: the file, what is wrong, which entries that affects. */
        public String sentence() {
            String effect =
                    isOpenEnded
                            ? "nothing after entry %d can be read".formatted(first - 1)
                            : hasEntries()
                                    ? entries().text() + " cannot be read"
                                    : "no entry is affected";
            return "%s: %s; %s".formatted(file, kind.text(), effect);
        }
    }

    /** Whether the directory has no trace of a journal. */
    public boolean isAbsent() {
        return journal.isEmpty() && gaps.isEmpty();
    }

    /** The entries between the gaps. */
    public List<EntryRange> readable() {
        List<EntryRange> ranges = new ArrayList<>();
        long next = firstIndex;
        for (Gap gap : gaps) {
            if (gap.hasEntries()) {
                if (next < gap.first()) {
                    ranges.add(new EntryRange(next, gap.first() - 1));
                }
                next = gap.last() + 1;
            }
        }
        if (next <= lastIndex) {
            ranges.add(new EntryRange(next, lastIndex));
        }
        return ranges;
    }
}
