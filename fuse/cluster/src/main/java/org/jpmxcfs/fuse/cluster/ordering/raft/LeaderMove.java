package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.util.List;
import java.util.function.IntPredicate;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.raft.node.ClusterStatus;

/** Says why a member cannot hand its leadership to another one. */
final class LeaderMove {
    private LeaderMove() {}

    /**
     * Refuses unless this member leads, and another one can take over.
     *
     * @param isLinked whether there is a link to the member with a node id
     */
    static void requirePossible(ClusterStatus status, IntPredicate isLinked)
            throws RefusedException {
        if (status.leader() == 0) {
            throw new RefusedException(
                    "the cluster has no leader",
                    "'jpmxcfs cluster status' shows which members are missing for quorum");
        }
        if (status.leader() != status.self()) {
            throw new RefusedException(
                    "this node is not the leader",
                    "run this on %s, which is the leader"
                            .formatted(status.nameOf(status.leader())));
        }
        List<Member> others =
                status.members().stream()
                        .filter(member -> member.voter() && member.id() != status.self())
                        .toList();
        if (others.isEmpty()) {
            throw new RefusedException(
                    "no other member has a vote", "add a node with 'jpmxcfs cluster invite NODE'");
        }
        if (others.stream().noneMatch(member -> isLinked.test(member.id()))) {
            throw new RefusedException(
                    "all other members with a vote are offline",
                    "'jpmxcfs cluster status' shows why");
        }
    }
}
