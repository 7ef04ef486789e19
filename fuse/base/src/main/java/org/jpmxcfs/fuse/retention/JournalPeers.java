package org.jpmxcfs.fuse.retention;

import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * The nodes of a cluster that may fetch entries from this node's journal.
 *
 * @param keptFrom releases the entries before an index, and returns the first one that the journal
 *     must keep
 * @param withholdUpTo stops sending the entries up to an index, which the stored database holds,
 *     and returns whether that is in force; it may take a further call
 * @param sharedIndex the last entry that all of them are known to have, also the absent ones
 */
public record JournalPeers(
        LongUnaryOperator keptFrom, LongPredicate withholdUpTo, LongSupplier sharedIndex) {
    public static final JournalPeers NONE = new JournalPeers(index -> index, _ -> true);

    /** Peers that lack no entry. */
    public JournalPeers(LongUnaryOperator keptFrom, LongPredicate withholdUpTo) {
        this(keptFrom, withholdUpTo, () -> Long.MAX_VALUE);
    }
}
