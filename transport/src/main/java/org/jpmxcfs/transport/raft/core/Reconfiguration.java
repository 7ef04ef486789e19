package org.jpmxcfs.transport.raft.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;

/**
 * Brings the members to what the configuration of the cluster asks for, one server at a time, and
 * only after an entry of the leader's own term is committed (4.1, with the correction of 2015). New
 * members catch up before they vote (4.2.1).
 */
final class Reconfiguration {
    private static final long NO_INDEX = -1;

    private final TermState termState;
    private final Log log;
    private final Leader leader;
    private final Map<Integer, Member> wanted = new LinkedHashMap<>(); // by id; empty before a wish
    private long reachedAtIndex = NO_INDEX; // of committed members that need no further step
    private long wantedAtIndex; // committed when these members were asked for

    Reconfiguration(TermState termState, Log log, Leader leader) {
        this.termState = termState;
        this.log = log;
        this.leader = leader;
    }

    void setWanted(List<Member> members) {
        wanted.clear();
        members.forEach(member -> wanted.put(member.id(), member));
        wantedAtIndex = log.committedIndex();
        reachedAtIndex = NO_INDEX;
    }

    /** Takes the next step, if the last one is committed and there is one to take. */
    void advance(Step step) {
        boolean settled = log.membership().changedAt() <= log.committedIndex();
        if (wanted.isEmpty() || !leader.isEstablished() || !settled || leader.isTransferring()) {
            return;
        }
        if (reachedAtIndex == log.membership().changedAt()) {
            return;
        }
        List<Member> next = nextMembers(step.nowNanos);
        if (next != null) {
            leader.append(new Mutation.MembersChanged(next), step);
        } else if (log.membership().members().stream().allMatch(this::isFinal)) {
            reachedAtIndex = log.membership().changedAt();
        }
    }

    /** Whether a member waits neither for its removal nor for its vote. */
    private boolean isFinal(Member member) {
        return wantedForm(member) != null && member.equals(member.withVote(true));
    }

    /** The members after one step, or null when none is due. */
    private List<Member> nextMembers(long nowNanos) {
        List<Member> members = log.membership().members();
        for (Member member : members) {
            Member next = nextForm(member, nowNanos);
            if (!next.equals(member)) {
                return replaced(members, member, next);
            }
        }
        for (Member member : wanted.values()) {
            if (log.membership().find(member.id()) == null
                    && members.size() < Limits.MEMBERS_MAX
                    && !isSecondWitness(member, members)) {
                return replaced(members, null, member.withVote(false));
            }
        }
        return withoutOne(members, nowNanos);
    }

    /** Two would be a majority of the voters with a single node. */
    private static boolean isSecondWitness(Member member, List<Member> members) {
        return member.kind() == Member.Kind.WITNESS
                && members.stream().anyMatch(other -> other.kind() == Member.Kind.WITNESS);
    }

    /** The wanted form of a member; null if it leaves, also to join again as another kind. */
    private Member wantedForm(Member member) {
        Member target = wanted.get(member.id());
        return target != null && target.kind() == member.kind() ? target : null;
    }

    /** A member with its name and address as wanted, and its vote when it has caught up. */
    private Member nextForm(Member member, long nowNanos) {
        Member target = wantedForm(member);
        if (target == null) {
            return member;
        }
        boolean ready =
                member.voter()
                        || member.id() == termState.self()
                        || leader.hasCaughtUp(member.id(), nowNanos);
        return target.withVote(ready);
    }

    /** Removes a member that is not wanted, unless the cluster needs its vote. */
    private List<Member> withoutOne(List<Member> members, long nowNanos) {
        for (Member member : members) {
            if (wantedForm(member) == null && member.id() != termState.self()) {
                List<Member> next = replaced(members, member, null);
                if (!member.voter() || keepsQuorum(next, nowNanos)) {
                    return next;
                }
            }
        }
        Member self = log.membership().find(termState.self());
        boolean isLeaving = self == null || wantedForm(self) == null;
        if (isLeaving && keepsQuorum(replaced(members, self, null), nowNanos)) {
            leader.beginTransfer(nowNanos); // its successor removes a leader (4.2.2)
        }
        return null;
    }

    /**
     * Whether these members could commit at once. A member that has failed just before the request
     * still seems to be up, but it lacks the entries of the request.
     */
    private boolean keepsQuorum(List<Member> members, long nowNanos) {
        return Membership.isMajority(
                members,
                id ->
                        id == termState.self()
                                || (leader.hasCaughtUp(id, nowNanos)
                                        && leader.storedIndex(id) >= wantedAtIndex));
    }

    private static List<Member> replaced(List<Member> members, Member old, Member replacement) {
        List<Member> next = new ArrayList<>(members);
        if (old != null) {
            next.remove(old);
        }
        if (replacement != null) {
            next.add(replacement);
        }
        return next;
    }
}
