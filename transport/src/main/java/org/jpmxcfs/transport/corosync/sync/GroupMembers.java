package org.jpmxcfs.transport.corosync.sync;

import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jpmxcfs.transport.corosync.wire.GroupMember;

/** The present members in their order, each with its state. */
final class GroupMembers {
    private final TreeMap<GroupMember, Member> members = new TreeMap<>();

    static final class Member {
        final GroupMember peer;
        boolean isSynced; // its tree is the leader's
        byte[] state; // payload of its STATE; null until it is in

        private Member(GroupMember peer) {
            this.peer = peer;
        }
    }

    GroupMembers(Collection<GroupMember> peers) {
        peers.forEach(peer -> members.put(peer, new Member(peer)));
    }

    Member find(GroupMember peer) {
        return members.get(peer);
    }

    Collection<Member> all() {
        return members.values();
    }

    List<GroupMember> peers() {
        return List.copyOf(members.keySet());
    }

    /** The members whose tree is the leader's, in their order. */
    List<GroupMember> synced() {
        return all().stream().filter(member -> member.isSynced).map(member -> member.peer).toList();
    }

    boolean isAllSynced() {
        return members.values().stream().allMatch(member -> member.isSynced);
    }

    boolean isLowest(int nodeId) {
        return !members.isEmpty() && members.firstKey().nodeId() == nodeId;
    }

    boolean hasAllStates() {
        return members.values().stream().allMatch(member -> member.state != null);
    }

    void dropStates() {
        members.values().forEach(member -> member.state = null);
    }

    void setAllSynced() {
        members.values().forEach(member -> member.isSynced = true);
    }
}
