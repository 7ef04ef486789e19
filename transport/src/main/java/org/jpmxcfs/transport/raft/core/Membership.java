package org.jpmxcfs.transport.raft.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.core.LogOutline.MembersSince;

/**
 * The members of the cluster. The newest configuration in the journal counts, committed or not
 * (4.1); older ones are kept in case entries are replaced.
 */
final class Membership {
    private final List<MembersSince> history = new ArrayList<>(); // never empty, index grows

    /** The newest members. A leader looks up each peer in each step. */
    private final Map<Integer, Member> byId = new HashMap<>();

    private int voterCount; // of the newest members

    Membership(SnapshotMetadata mark) {
        restartAt(mark);
    }

    void skip(LogOutline outline) {
        outline.members().stream().filter(since -> since.index() > changedAt()).forEach(this::add);
    }

    List<MembersSince> historyUpTo(long index) {
        return history.stream().filter(since -> since.index() <= index).toList();
    }

    void appended(Entry entry) {
        if (entry.mutation() instanceof Mutation.MembersChanged changed) {
            add(new MembersSince(entry.index(), changed.members()));
        }
    }

    void truncateFrom(long index) {
        while (history.size() > 1 && newest().index() >= index) {
            history.remove(history.size() - 1);
        }
        indexNewest();
    }

    void restartAt(SnapshotMetadata mark) {
        history.clear();
        add(new MembersSince(mark.index(), mark.members()));
    }

    private void add(MembersSince newer) {
        history.add(newer);
        indexNewest();
    }

    private void indexNewest() {
        byId.clear();
        members().forEach(member -> byId.put(member.id(), member));
        voterCount = (int) members().stream().filter(Member::voter).count();
    }

    void dropBefore(long index) {
        while (history.size() > 1 && history.get(1).index() <= index) {
            history.remove(0);
        }
    }

    List<Member> members() {
        return newest().members();
    }

    long changedAt() {
        return newest().index();
    }

    List<Member> membersAt(long index) {
        return membersAt(history, index);
    }

    static List<Member> membersAt(List<MembersSince> history, long index) {
        int i = history.size() - 1;
        while (i > 0 && history.get(i).index() > index) {
            i--;
        }
        return history.get(i).members();
    }

    Member find(int id) {
        return byId.get(id);
    }

    private static Member find(List<Member> members, int id) {
        for (Member member : members) {
            if (member.id() == id) {
                return member;
            }
        }
        return null;
    }

    boolean isWitness(int id) {
        Member member = find(id);
        return member != null && member.kind() == Member.Kind.WITNESS;
    }

    boolean isVoter(int id) {
        Member member = find(id);
        return member != null && member.voter();
    }

    /** Whether these two voters alone are a majority. */
    boolean isMajority(int one, int other) {
        return one != other && isVoter(one) && isVoter(other) && voterCount() / 2 < 2;
    }

    /** Whether a majority of the voters among {@code members} fits; false without voters. */
    static boolean isMajority(List<Member> members, IntPredicate fits) {
        int voters = 0;
        int fitting = 0;
        for (Member member : members) {
            if (member.voter()) {
                voters++;
                fitting += fits.test(member.id()) ? 1 : 0;
            }
        }
        return fitting > voters / 2;
    }

    /** The highest value that a majority of the voters has reached; 0 without voters. */
    long reachedByMajority(IntToLongFunction valueOf) {
        long[] values = new long[members().size()];
        int voters = 0;
        for (Member member : members()) {
            if (member.voter()) {
                values[voters++] = valueOf.applyAsLong(member.id());
            }
        }
        Arrays.sort(values, 0, voters);
        return voters == 0 ? 0 : values[(voters - 1) / 2];
    }

    /**
     * Whether a node may start an election: a voter, or one whose removal is not committed yet and
     * which might be needed to commit it (4.2.2).
     */
    boolean mayCampaign(int id, long committed) {
        if (isVoter(id)) {
            return true;
        }
        Member before = find(membersAt(changedAt() - 1), id);
        return changedAt() > committed && before != null && before.voter();
    }

    int voterCount() {
        return voterCount;
    }

    private MembersSince newest() {
        return history.get(history.size() - 1);
    }
}
