package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.PEER_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.voter;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.witness;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;

/** A leader changes its members one at a time, and never loses its majority by that. */
class ReconfigurationTest {
    private DrivenReplica node = new DrivenReplica(members(3)).elected();

    @Test
    void shouldWaitForACommitInItsTermAndThenForThatOfEachChange() {
        node.take(new Input.Wanted(members(5)));
        assertEquals(3, node.replica.members().size());

        settle(2);
        node.pass(RaftSettings.HEARTBEAT_NANOS);
        assertEquals(4, node.replica.members().size());

        settle(2);
        assertEquals(5, node.replica.members().size());
    }

    @Test
    void shouldGiveANewMemberItsVoteOnceItHasCaughtUpAndIsNotInDoubt() {
        // given
        node.take(new Input.Wanted(members(4)));
        settle(2);
        settle(2);
        node.pass(RaftSettings.HEARTBEAT_NANOS);

        // when, then
        node.acknowledge(4, 1);
        node.receive(4, new Message.HeartbeatReply(1, 2, PEER_INCARNATION, true));
        assertFalse(node.replica.members().contains(voter(4)));

        node.acknowledge(4, 2);
        assertEquals(members(4), node.replica.members());
    }

    @Test
    void shouldRemoveAVoterOnlyWhileAMajorityOfTheOthersAnswers() {
        // given that node 2 is silent
        node.pass(RaftSettings.ELECTION_NANOS_MAX - 1);
        settle(3);
        node.pass(1);

        // when, then
        node.take(new Input.Wanted(members(2)));
        assertEquals(members(3), node.replica.members());

        node.acknowledgedBy(2);
        assertEquals(members(2), node.replica.members());
    }

    @Test
    void shouldNotCountAPeerThatHasNotAnsweredInItsTerm() {
        // given that node 2 is dead since before the election
        settle(3);

        // when
        node.take(new Input.Wanted(members(2)));

        // then
        assertEquals(members(3), node.replica.members());
    }

    @Test
    void shouldNotCountAPeerThatHasFailedJustBeforeTheRequest() {
        // given that node 2 has answered a moment ago, and lacks the change of the configuration
        settle(2, 3);
        node.submit(1);
        settle(3);

        // when
        node.take(new Input.Wanted(members(2)));

        // then
        assertEquals(members(3), node.replica.members());
    }

    @Test
    void shouldNotHandOverWhileTheQuorumNeedsItsVote() {
        settle(2);

        node.take(new Input.Wanted(List.of(voter(3))));

        assertEquals(members(3), node.replica.members());
        assertEquals(List.of(), node.sent(2, Message.CampaignNow.class));
    }

    @Test
    void shouldShowARemovalAsCommittedOnlyWhenItIs() {
        settle(2, 3);

        node.take(new Input.Wanted(members(2)));
        assertEquals(members(3), node.replica.committedMembers());

        settle(2);
        assertEquals(members(2), node.replica.committedMembers());
    }

    @Test
    void shouldTellARemovedMemberThatItsRemovalIsCommittedAndThenNothing() {
        settle(2, 3);
        node.take(new Input.Wanted(members(2)));

        node.acknowledgedBy(3, 2);
        assertEquals(2, node.sentOne(3, Message.Committed.class).committed());

        node.pass(RaftSettings.HEARTBEAT_NANOS);
        assertEquals(List.of(), node.sent(3, Message.class));
    }

    @Test
    void shouldLeaveItsOwnRemovalToItsSuccessor() {
        settle(2, 3);

        node.take(new Input.Wanted(List.of(voter(2), voter(3))));

        assertEquals(members(3), node.replica.members());
        assertEquals(1, node.sent(2, Message.CampaignNow.class).size());
    }

    @Test
    void shouldKeepTheVoteOfAMemberThatIsRenamed() {
        Member renamed = voter(3).withName("other");
        settle(2);

        node.take(new Input.Wanted(List.of(voter(1), voter(2), renamed)));
        settle(2);

        assertEquals(List.of(voter(1), voter(2), renamed), node.replica.members());
        assertEquals(List.of(), node.sent(2, Message.CampaignNow.class));
    }

    @Test
    void shouldRemoveAWitnessBeforeItAddsAnother() {
        node = new DrivenReplica(List.of(voter(1), voter(2), witness(3))).elected();
        node.take(new Input.Wanted(List.of(voter(1), voter(2), witness(4))));

        settle(2);
        assertEquals(members(2), node.replica.members());

        settle(2);
        assertEquals(
                List.of(voter(1), voter(2), witness(4).withVote(false)), node.replica.members());
    }

    @Test
    void shouldRemoveAMemberThatAnEarlierConfigurationHad() {
        settle(2, 3);
        node.take(new Input.Wanted(members(3)));
        assertEquals(List.of(), node.effects, "nothing is to be done, and no hand-over");

        node.take(new Input.Wanted(members(2)));

        assertEquals(members(2), node.replica.members());
    }

    @Test
    void shouldSendToANewMemberBeforeItsAdditionIsCommitted() {
        settle(2, 3);

        node.take(new Input.Wanted(members(4)));

        assertEquals(1, node.sent(4, Message.Append.class).size());
    }

    @Test
    void shouldRemoveFirstWhenAMemberOfAFullClusterIsReplaced() {
        int count = Limits.MEMBERS_MAX;
        node = new DrivenReplica(members(count)).elected();
        settle(IntStream.range(2, count).toArray());
        List<Member> wanted = new ArrayList<>(members(count - 1));
        wanted.add(voter(count + 1));

        node.take(new Input.Wanted(wanted));

        assertEquals(members(count - 1), node.replica.members());
    }

    /** These followers have all entries, and the leader takes its next step. */
    private void settle(int... followers) {
        node.acknowledgedBy(followers).take(new Input.Tick());
    }
}
