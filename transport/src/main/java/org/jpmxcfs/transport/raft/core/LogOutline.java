package org.jpmxcfs.transport.raft.core;

import java.util.List;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;

/**
 * Where terms and members change in a journal, up to a committed entry. A start that has it need
 * not read these entries.
 *
 * @param index the committed entry
 * @param terms the first entry of each term, oldest first; never empty
 * @param members the members, and the entries that made them so, oldest first; never empty
 */
public record LogOutline(long index, List<TermStart> terms, List<MembersSince> members) {
    /** The first entry of a term. Terms only grow with the index, so a long journal has few. */
    public record TermStart(long index, long term) {}

    public record MembersSince(long index, List<Member> members) {}

    public LogOutline {
        if (terms.isEmpty() || members.isEmpty()) {
            throw new IllegalArgumentException(
                    "the summary of the Raft log is invalid: it lists no Raft terms or no members");
        }
        terms = List.copyOf(terms);
        members = List.copyOf(members);
    }

    /** What stands for the entries up to one that this outline covers. */
    public SnapshotMetadata markAt(long markIndex) {
        long term = terms.get(Log.positionOfTerm(terms, markIndex)).term();
        return new SnapshotMetadata(markIndex, term, Membership.membersAt(members, markIndex));
    }

    public long lastTerm() {
        return terms.get(terms.size() - 1).term();
    }
}
