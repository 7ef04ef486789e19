package org.jpmxcfs.materializer.history;

import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;

/**
 * Substitutes for consecutive entries of a damaged journal; see {@link BridgePlanner}.
 *
 * @param ending the last entries, at least one. Those before them are padding, which changes
 *     nothing and has the same term and time.
 * @param isLoss false if it only removes the digest of a later transfer, which costs no history
 */
public record Bridge(long firstIndex, long lastIndex, List<Entry> ending, boolean isLoss) {
    /** Stored in journals, where it identifies the transfer of a bridge. */
    private static final String REASON = "the journal was damaged";

    private static final Mutation PADDING = new Mutation.VerificationAsked();

    public Bridge {
        ending = List.copyOf(ending);
    }

    /** The beginning of the transfer of a bridge, which leads to a version of the tree. */
    static Transfer.Begun begun(long version, boolean lacksContents) {
        String caveat = lacksContents ? "; files whose content was lost count as changed" : "";
        return new Transfer.Begun(Transfer.Source.DATABASE, 0, version, REASON + caveat);
    }

    /** Whether a transfer is that of a bridge. */
    static boolean isBegunBy(Transfer.Begun begun) {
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
        Entry first = ending.get(0);
        return index < first.index()
                ? new Entry(index, first.term(), 0, 0, first.timeMillis(), PADDING)
                : ending.get((int) (index - first.index()));
    }
}
