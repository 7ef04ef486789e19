package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.raft.core.Role;
import org.jpmxcfs.transport.raft.node.ClusterStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderMoveTest {
    @ParameterizedTest
    @CsvSource({
        "0, true, true, the cluster has no leader",
        "2, true, true, this node is not the leader",
        "1, false, true, no other member has a vote",
        "1, true, false, all other members with a vote are offline"
    })
    void shouldNameTheOneReason(int leader, boolean isVoter, boolean isLinked, String reason) {
        RefusedException refused =
                assertThrows(
                        RefusedException.class,
                        () -> LeaderMove.requirePossible(status(leader, isVoter), _ -> isLinked));

        assertEquals(reason, refused.reason());
    }

    @Test
    void shouldLetALeaderHandOverToAVoterThatIsOnline() {
        assertDoesNotThrow(() -> LeaderMove.requirePossible(status(1, true), id -> id == 2));
    }

    private static ClusterStatus status(int leader, boolean isOtherAVoter) {
        List<Member> members =
                List.of(
                        new Member(1, "a", "10.0.0.1", 1, true),
                        new Member(2, "b", "10.0.0.2", 1, isOtherAVoter));
        return new ClusterStatus(
                1,
                leader != 0,
                1,
                leader == 1 ? Role.LEADER : Role.FOLLOWER,
                leader,
                members,
                0,
                0,
                0,
                Doubt.NONE,
                false,
                "");
    }
}
