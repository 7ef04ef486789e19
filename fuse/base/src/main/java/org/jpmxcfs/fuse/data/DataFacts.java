package org.jpmxcfs.fuse.data;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.log.chronicle.JournalInventory;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * What a data directory holds; {@link DataVerdict} says what follows from it.
 *
 * @param databaseIndex the entry of the journal whose tree {@code config.db} stands for; empty if
 *     the file is missing, damaged, edited, or not of this journal
 * @param rebuiltIndex the newest entry whose tree could be rebuilt; empty if there is none, or if
 *     the database is usable
 * @param filled the gaps for which substitute entries were found
 * @param member empty unless the node starts as a member of a Raft cluster
 */
record DataFacts(
        DatabaseVerdict database,
        OptionalLong databaseIndex,
        JournalInventory journal,
        OptionalLong rebuiltIndex,
        List<Gap> filled,
        Evidence evidence,
        Optional<RaftMember> member) {

    /**
     * What other files say about the journal.
     *
     * @param syncedIndex the newest entry that they know; 0 for none
     * @param isStopped whether they say that the node was stopped cleanly
     */
    record Evidence(long syncedIndex, boolean isStopped) {
        static final Evidence NONE = new Evidence(0, false);
    }

    /**
     * What the {@link MarkFile} of a member says.
     *
     * @param isReplacing whether a snapshot replaces its state, which may be ahead of the journal
     * @param canRejoin whether the other members are a majority without it
     */
    record RaftMember(long markIndex, long outlinedIndex, boolean isReplacing, boolean canRejoin) {
        private static final int MEMBERS_MIN = 3;

        static RaftMember of(MarkFile marks, long stateIndex) {
            int members = marks.mark().members().size(); // 0 until it has the cluster's tree
            return new RaftMember(
                    marks.mark().index(),
                    marks.outlinedIndex(),
                    marks.installing().isPresent() || marks.isGivenUp(stateIndex),
                    members == 0 || members >= MEMBERS_MIN);
        }
    }

    /** The entry up to which the tree is known without a further replay. */
    OptionalLong coveredIndex() {
        return database == DatabaseVerdict.USABLE ? databaseIndex : rebuiltIndex;
    }

    DataFacts withFilled(List<Gap> gaps) {
        return new DataFacts(
                database, databaseIndex, journal, rebuiltIndex, gaps, evidence, member);
    }
}
