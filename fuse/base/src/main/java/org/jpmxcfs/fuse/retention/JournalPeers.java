package org.jpmxcfs.fuse.retention;

import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * The nodes of a cluster that may fetch entries from this node's journal.
 *
 * @param keptFrom releases the entries before an index, and returns the first one that the journal
 *     must keep
 * @param withholdUpTo stops sending the entries up to an index, which the stored database holds,
 *     and returns whether that is in force; it may take a further call
 */
public record JournalPeers(LongUnaryOperator keptFrom, LongPredicate withholdUpTo) {
    public static final JournalPeers NONE = new JournalPeers(index -> index, _ -> true);
}
