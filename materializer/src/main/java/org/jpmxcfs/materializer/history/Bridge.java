package org.jpmxcfs.materializer.history;

import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;

/**
 * The substitutes that replace a range of consecutive entries in a damaged journal. There is
 * exactly one substitute for each index of the range. They restore the tree that the lost entries
 * had led to by a {@link Transfer}: a beginning, the changed rows, and a commit. {@code
 * BridgePlanner} explains how they are computed.
 *
 * @param ending the last substitutes, at least one. Earlier indexes get padding: entries that
 *     change nothing, with the term and time of the first of these substitutes.
 * @param isLoss false if the bridge stands for an intact entry, so that no history is lost. That
 *     entry is the commit of a later transfer, whose checksum of the tree no longer matches after
 *     the repair. Its substitute is the same commit without the checksum.
 */
public record Bridge(long firstIndex, long lastIndex, List<Entry> ending, boolean isLoss) {
    /** Stored in journals, where it identifies the transfer of a bridge. */
    private static final String REASON = "the journal was damaged";

    private static final Mutation PADDING = new Mutation.VerificationAsked();

    /** The request ID of each substitute but the first. Bridges of earlier releases have 0. */
    private static final long CONTINUED = -1;

    public Bridge {
        ending = List.copyOf(ending);
    }

    /** The beginning of the transfer of a bridge, which leads to a version of the tree. */
    public static Transfer.Begun begun(long version, boolean lacksContents) {
        String caveat = lacksContents ? "; files whose content was lost count as changed" : "";
        return new Transfer.Begun(Transfer.Source.DATABASE, 0, version, REASON + caveat);
    }

    /** Whether a transfer is that of a bridge. */
    public static boolean isBegunBy(Transfer.Begun begun) {
        return begun.source() == Transfer.Source.DATABASE && begun.reason().startsWith(REASON);
    }

    /** The substitutes of sorted bridges, by index. */
    public static LongFunction<Entry> substitutes(List<Bridge> bridges) {
        NavigableMap<Long, Bridge> byLastIndex = new TreeMap<>();
        bridges.forEach(bridge -> byLastIndex.put(bridge.lastIndex(), bridge));
        return index -> byLastIndex.ceilingEntry(index).getValue().entry(index);
    }

    public EntryRange entries() {
        return new EntryRange(firstIndex, lastIndex);
    }

    /** The substitute for one of its entries. */
    public Entry entry(long index) {
        Objects.checkIndex(index - firstIndex, lastIndex - firstIndex + 1);
        Entry first = ending.getFirst();
        Entry model = ending.get((int) Math.max(0, index - first.index()));
        return index == firstIndex && index == model.index()
                ? model
                : new Entry(
                        index,
                        model.term(),
                        0,
                        index == firstIndex ? 0 : CONTINUED,
                        model.timeMillis(),
                        index < first.index() ? PADDING : model.mutation());
    }

    static boolean isPadding(Entry entry) {
        return entry.origin() == 0 && entry.mutation() instanceof Mutation.VerificationAsked;
    }

    /** Whether an entry is known to belong to the same bridge as the entry before it. */
    static boolean continuesAt(EntrySource entries, long index) throws JournalException {
        try {
            return entries.entry(index, null).requestId() == CONTINUED;
        } catch (JournalException e) {
            if (e.reason() != JournalException.Reason.DAMAGED) {
                throw e;
            }
            return false;
        }
    }

    // --- half a bridge ---

    /** Whether a bridge is torn between an entry and the one before it; see {@link TearSearch}. */
    public static boolean isTornBefore(EntrySource entries, long index) throws JournalException {
        TearSearch search = new TearSearch();
        try (JournalReader reader = entries.reader(index - 1)) {
            Entry before = reader.next();
            search.previous = before;
            for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
                if (search.findsTearWith(entry)) {
                    return true;
                }
                if (!search.isUndecided()) {
                    return isRow(before)
                            && interrupts(entry, before)
                            && endsInBridge(entries, index - 1);
                }
            }
        }
        return false;
    }

    /** Whether the rows up to an entry are those of a bridge. A reader cannot go backwards. */
    private static boolean endsInBridge(EntrySource entries, long last) throws JournalException {
        Entry beforeRows = null;
        long first = last;
        for (long count = 1; beforeRows == null && first > entries.firstIndex(); count *= 2) {
            first = Math.max(entries.firstIndex(), last - count);
            try (JournalReader reader = entries.reader(first)) {
                for (long index = first; index < last; index++) {
                    Entry entry = reader.next();
                    beforeRows = isRow(entry) ? beforeRows : entry;
                }
            }
        }
        return beforeRows != null && isBeginning(beforeRows);
    }

    /** Whether an entry begins the transfer of a bridge. */
    private static boolean isBeginning(Entry entry) {
        return entry.mutation() instanceof Transfer.Begun begun && isBegunBy(begun);
    }

    private static boolean isRow(Entry entry) {
        return entry.mutation() instanceof Transfer.Row
                || entry.mutation() instanceof Transfer.Dropped;
    }

    private static boolean maySubstitute(Entry entry) {
        return isPadding(entry) || (entry.origin() == 0 && entry.mutation() instanceof Transfer);
    }

    /**
     * Whether an ordinary entry cuts a bridge short. A bridge carries the time of its end, so an
     * entry that is not newer comes from the replaced range. A newer entry was instead appended
     * after a truncation.
     */
    private static boolean interrupts(Entry entry, Entry before) {
        return !maySubstitute(entry) && entry.timeMillis() <= before.timeMillis();
    }

    /** The failure of a replay that has found a tear. */
    public static JournalException tornAt(long index) {
        return new JournalException(
                JournalException.Reason.DAMAGED,
                "the journal has only half of a repair at entry %d, as only some of the repaired files were put back; run 'jpmxcfs journal verify'"
                        .formatted(index));
    }

    /**
     * Looks for half a bridge in consecutive entries. A bridge may span several segments, and is
     * <em>torn</em> if only some of them are put back from a backup. A replay would then omit the
     * changes that the other half stands for.
     *
     * <p>One thread passes it the entries in order, without leaving any out.
     */
    static final class TearSearch {
        private Entry previous; // null before the first

        /**
         * Whether the entries up to the previous one are rows of a transfer that has no beginning.
         */
        private boolean lacksBeginning;

        /** Whether the transfer of a bridge was open before the present entry. */
        private boolean isInTransfer;

        boolean findsTearWith(Entry entry) {
            Entry before = previous;
            previous = entry;
            if (before == null) {
                return false;
            }
            isInTransfer = isBeginning(before) || (isInTransfer && isRow(before));
            if (!maySubstitute(entry)) {
                lacksBeginning = false;
                return (isInTransfer || isUnfinished(before)) && interrupts(entry, before);
            }
            if (entry.requestId() == CONTINUED) {
                return !maySubstitute(before);
            }
            // Earlier releases did not mark continued substitutes. There, only rows without a
            // beginning prove a tear, because any other end could be a complete bridge.
            if (entry.mutation() instanceof Transfer.Committed commit) {
                boolean isTorn = lacksBeginning && RemovedContent.isAll(commit.digest());
                lacksBeginning = false;
                return isTorn;
            }
            lacksBeginning = isRow(entry) && (lacksBeginning || !maySubstitute(before));
            return false;
        }

        private boolean isUndecided() {
            return lacksBeginning;
        }

        private static boolean isUnfinished(Entry entry) {
            return isPadding(entry)
                    || (entry.requestId() == CONTINUED
                            && !(entry.mutation() instanceof Transfer.Committed));
        }
    }
}
