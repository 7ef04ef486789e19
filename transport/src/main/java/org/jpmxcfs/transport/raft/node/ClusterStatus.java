package org.jpmxcfs.transport.raft.node;

import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.core.Replica;
import org.jpmxcfs.transport.raft.core.Role;

/**
 * The state of the cluster as this node knows it at one moment. Indexes may be some milliseconds
 * old; the rest is as new as the last input of the loop.
 *
 * @param quorate whether mutations are accepted: a leader was heard within the lease
 * @param leader node id of the leader; 0 if none is known
 * @param lastIndex newest entry of this node's journal
 * @param committedIndex newest entry that is known to be committed
 * @param appliedIndex newest entry that this node's state contains
 * @param doubt what this node may have forgotten of its promises, until it has caught up
 * @param waitedInVain whether it lost power, and no node with newer entries came back in time
 * @param trouble why this node takes no part, in one line; empty if it does
 * @param committedMembers the members as of {@code committedIndex}, while {@code members} already
 *     has a change that is not committed
 */
public record ClusterStatus(
        int self,
        boolean quorate,
        long term,
        Role role,
        int leader,
        List<Member> members,
        long lastIndex,
        long committedIndex,
        long appliedIndex,
        Doubt doubt,
        boolean waitedInVain,
        String trouble,
        List<Member> committedMembers) {
    /** A status whose members are committed. */
    public ClusterStatus(
            int self,
            boolean quorate,
            long term,
            Role role,
            int leader,
            List<Member> members,
            long lastIndex,
            long committedIndex,
            long appliedIndex,
            Doubt doubt,
            boolean waitedInVain,
            String trouble) {
        this(
                self,
                quorate,
                term,
                role,
                leader,
                members,
                lastIndex,
                committedIndex,
                appliedIndex,
                doubt,
                waitedInVain,
                trouble,
                members);
    }

    static ClusterStatus before(int self) {
        return new ClusterStatus(
                self, false, 0, Role.FOLLOWER, 0, List.of(), 0, 0, 0, Doubt.NONE, false, "");
    }

    static ClusterStatus of(int self, Replica replica, long appliedIndex) {
        return new ClusterStatus(
                self,
                replica.isQuorate(),
                replica.termState().term(),
                replica.termState().role(),
                replica.termState().leader(),
                replica.members(),
                replica.log().lastIndex(),
                replica.log().committedIndex(),
                appliedIndex,
                replica.recoveryDoubt().doubt(),
                replica.recoveryDoubt().wasOverdue(),
                "",
                replica.committedMembers());
    }

    ClusterStatus withTrouble(String why, long newAppliedIndex) {
        return new ClusterStatus(
                self,
                false,
                term,
                Role.FOLLOWER,
                0,
                members,
                lastIndex,
                committedIndex,
                newAppliedIndex,
                doubt,
                waitedInVain,
                why,
                committedMembers);
    }

    /** The members, and those whose removal is not committed yet. */
    public List<Member> membersUntilRemoved() {
        Stream<Member> leaving =
                committedMembers.stream().filter(member -> nameOf(member.id()).isEmpty());
        return Stream.concat(members.stream(), leaving).toList();
    }

    /** Whether this node may have forgotten something that it acknowledged. */
    public boolean doubtful() {
        return doubt != Doubt.NONE;
    }

    /** Name of a member by its node id; empty if unknown. */
    public String nameOf(int id) {
        for (Member member : members) { // no stream: callers ask for each of up to 64 members
            if (member.id() == id) {
                return member.name();
            }
        }
        return "";
    }

    /** A member in a message: its name, or its id if the name is unknown. */
    public String labelOf(int id) {
        String name = nameOf(id);
        return name.isEmpty() ? "with id " + Integer.toUnsignedLong(id) : name;
    }

    /** Whether a replica would report the same, apart from indexes. */
    boolean hasStateOf(Replica replica) {
        return trouble.isEmpty()
                && quorate == replica.isQuorate()
                && term == replica.termState().term()
                && role == replica.termState().role()
                && leader == replica.termState().leader()
                && doubt == replica.recoveryDoubt().doubt()
                && waitedInVain == replica.recoveryDoubt().wasOverdue()
                && members.equals(replica.members())
                && committedMembers.equals(replica.committedMembers());
    }

    /** Whether the indexes are those of a replica and its state. */
    boolean hasIndexesOf(Replica replica, long newAppliedIndex) {
        return lastIndex == replica.log().lastIndex()
                && committedIndex == replica.log().committedIndex()
                && appliedIndex == newAppliedIndex;
    }
}
