package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.TIMEOUT_NANOS;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.changed;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.entry;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.voter;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.witness;
import static org.jpmxcfs.transport.raft.core.RaftSettings.ELECTION_NANOS_MAX;
import static org.jpmxcfs.transport.raft.core.RaftSettings.HEARTBEAT_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.NOTICE_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.RETRY_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets a vote, and whose votes elect. The node has entries of the terms 1, 1 and 2. */
class ElectionTest {
    private DrivenReplica node = new DrivenReplica(members(3), 1, 1, 2);

    @ParameterizedTest(name = "last term {0}, last index {1}: {2}")
    @CsvSource({"2, 3, true", "2, 4, true", "3, 1, true", "2, 2, false", "1, 9, false"})
    void shouldVoteOnlyForAJournalThatIsAtLeastAsComplete(
            long lastTerm, long lastIndex, boolean isGranted) {
        for (boolean isPreVote : List.of(true, false)) {
            assertEquals(
                    isGranted,
                    grants(2, new Message.VoteRequest(4, lastIndex, lastTerm, isPreVote, false)));
        }
    }

    @Test
    void shouldGiveOneVoteInATermAndStoreItBeforeItAnswers() {
        assertTrue(grants(2, vote(3)));
        assertEquals(List.of("ballot", "send"), node.effects);
        assertEquals(new Ballot(3, 2), node.ballot);

        assertFalse(grants(3, vote(3)));
        assertTrue(grants(2, vote(3)), "the answer may have been lost");
        assertFalse(grants(2, vote(2)));
        assertTrue(grants(3, vote(4)));
    }

    @Test
    void shouldPromiseNothingByAPreVote() {
        assertFalse(grants(2, preVote(2)), "that term has begun");
        assertTrue(grants(2, preVote(3)));
        assertTrue(grants(3, preVote(3)));

        assertEquals(3, node.sentOne(3, Message.VoteReply.class).term());
        assertEquals(new Ballot(2, 0), node.ballot);
    }

    @Test
    void shouldHaveNoVoteLeftInATermWhoseLeaderItHasHeard() {
        // given
        node.receive(2, new Message.Heartbeat(3, 0, 4, 0));

        // when it has forgotten that leader
        node.pass(TIMEOUT_NANOS);

        // then
        assertEquals(0, node.replica.termState().leader());
        assertFalse(grants(3, vote(3)));
    }

    @Test
    void shouldIgnoreCandidatesForTheShortestTimeoutAfterItHasHeardALeader() {
        node.pass(RaftSettings.HEARTBEAT_NANOS);
        node.receive(2, new Message.Heartbeat(2, 0, 3, 0));

        node.pass(RaftSettings.ELECTION_NANOS_MIN - 1);
        assertFalse(grants(3, vote(3)));
        assertEquals(2, node.term());

        node.pass(1);
        assertTrue(grants(3, vote(3)));
    }

    @Test
    void shouldStepDownOnlyForACandidateThatWasOrderedToStand() {
        node.elected();
        assertFalse(grants(2, new Message.VoteRequest(4, 4, 3, false, false)));
        assertEquals(Role.LEADER, node.role());

        assertTrue(grants(2, new Message.VoteRequest(4, 4, 3, false, true)));
        assertEquals(Role.FOLLOWER, node.role());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLeaveACandidateTimeAfterItsVote(boolean isPreVote) {
        node.pass(TIMEOUT_NANOS - 1);
        assertTrue(grants(2, isPreVote ? preVote(3) : vote(3)));

        node.pass(TIMEOUT_NANOS - 1);
        assertEquals(Role.FOLLOWER, node.role());
        node.pass(1);
        assertEquals(Role.PRE_CANDIDATE, node.role());
    }

    @Test
    void shouldStandAtOnceIfACandidateCannotWinAndNotYieldToAHigherId() {
        node.receive(2, new Message.VoteRequest(3, 2, 1, true, false));
        assertEquals(preVote(3), node.sentOne(3, Message.VoteRequest.class));

        assertTrue(grants(3, preVote(3)));
        assertEquals(Role.PRE_CANDIDATE, node.role());
    }

    @ParameterizedTest(name = "{1} of {0}")
    @CsvSource({"2, 2", "3, 2", "4, 3", "5, 3"})
    void shouldNeedMoreThanHalfOfTheVotersInBothRounds(int voters, int majority) {
        node = new DrivenReplica(members(voters), 1, 1, 2);
        node.pass(TIMEOUT_NANOS);

        for (Role round : List.of(Role.PRE_CANDIDATE, Role.CANDIDATE)) {
            for (int id = 2; id <= majority; id++) {
                assertEquals(round, node.role());
                node.receive(
                        id, new Message.VoteReply(3, round == Role.PRE_CANDIDATE, true, false));
            }
        }

        assertEquals(Role.LEADER, node.role());
        assertEquals(new Ballot(3, 1), node.ballot);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        // what, from, term, pre-vote, granted, doubtful
        "a refusal,                 2, 3, false, false, false",
        "a pre-vote that is late,   2, 3, true,  true,  false",
        "a vote of an earlier term, 2, 2, false, true,  false",
        "a member without a vote,   4, 3, false, true,  false",
        "no member,                 9, 3, false, true,  false",
        "a voter in doubt,          2, 3, false, true,  true",
    })
    void shouldNotBeElectedBy(
            String what,
            int from,
            long term,
            boolean isPreVote,
            boolean isGranted,
            boolean isDoubtful) {
        // given a candidate that lacks one vote
        node =
                new DrivenReplica(
                        List.of(voter(1), voter(2), voter(3), voter(4).withVote(false)), 1, 1, 2);
        node.pass(TIMEOUT_NANOS);
        node.receive(3, new Message.VoteReply(3, true, true, false));

        // when
        node.receive(from, new Message.VoteReply(term, isPreVote, isGranted, isDoubtful));

        // then
        assertEquals(Role.CANDIDATE, node.role(), what);
    }

    @Test
    void shouldBeElectedInDoubtIfAllVotersAgree() {
        node = new DrivenReplica(RaftSettings.defaults(), Doubt.ANYTHING, members(3), 1, 1, 2);
        node.pass(TIMEOUT_NANOS);

        for (Role round : List.of(Role.PRE_CANDIDATE, Role.CANDIDATE)) {
            node.receive(2, new Message.VoteReply(3, round == Role.PRE_CANDIDATE, true, false));
            assertEquals(round, node.role());
            node.receive(3, new Message.VoteReply(3, round == Role.PRE_CANDIDATE, true, true));
        }

        assertEquals(Role.LEADER, node.role());
        assertEquals(Doubt.NONE, node.replica.recoveryDoubt().doubt());
    }

    @Test
    void shouldLearnALaterTermFromARefusal() {
        node.pass(TIMEOUT_NANOS);

        node.receive(2, new Message.VoteReply(7, true, false, false));

        assertEquals(Role.FOLLOWER, node.role());
        assertEquals(7, node.term());
        assertEquals(new Ballot(2, 0), node.ballot, "a term is synced only with a vote");
    }

    @Test
    void shouldStandWithoutAPreVoteOnlyByOrderOfItsLeader() {
        node.receive(2, new Message.Heartbeat(2, 0, 3, 0));
        node.receive(3, new Message.CampaignNow(2));
        node.receive(2, new Message.CampaignNow(1));
        assertEquals(Role.FOLLOWER, node.role());

        node.receive(2, new Message.CampaignNow(2));

        assertEquals(Role.CANDIDATE, node.role());
        assertEquals(
                new Message.VoteRequest(3, 3, 2, false, true),
                node.sentOne(3, Message.VoteRequest.class));
    }

    @Test
    void shouldNotStandByOrderOfItsLeaderWithoutAVote() {
        node = new DrivenReplica(List.of(voter(1).withVote(false), voter(2), voter(3)), 1, 1, 2);
        node.receive(2, new Message.Heartbeat(2, 0, 3, 0));

        node.receive(2, new Message.CampaignNow(2));

        assertEquals(Role.FOLLOWER, node.role());
    }

    @Test
    void shouldStandAsAWitnessOnlyAfterEveryNodeWouldHave() {
        node = new DrivenReplica(List.of(witness(1), voter(2), voter(3)));

        node.pass(RaftSettings.ELECTION_NANOS_MAX);
        assertEquals(Role.FOLLOWER, node.role());
        node.pass(RaftSettings.ELECTION_NANOS_MIN);
        assertEquals(Role.PRE_CANDIDATE, node.role());
    }

    /** It may be the only one that has the entry which removes it. */
    @ParameterizedTest(name = "had a vote: {0}, committed up to {1}")
    @CsvSource({"true, 0, PRE_CANDIDATE", "true, 1, FOLLOWER", "false, 0, FOLLOWER"})
    void shouldStandAfterItsRemovalOnlyUntilThatIsCommitted(
            boolean hadVote, long committed, Role expected) {
        node = new DrivenReplica(List.of(voter(1).withVote(hadVote), voter(2), voter(3)));
        Entry removal = changed(1, 1, List.of(voter(2), voter(3)));
        node.receive(2, new Message.Append(1, 0, 0, committed, 1, 0, 1, List.of(removal)));

        node.pass(TIMEOUT_NANOS);

        assertEquals(expected, node.role());
    }

    @Test
    void shouldStopAtASecondLeaderOfOneTerm() {
        node.receive(2, new Message.Heartbeat(3, 0, 4, 0));

        assertThrows(
                IllegalStateException.class,
                () -> node.receive(3, new Message.Heartbeat(3, 0, 4, 0)));
    }

    @Test
    void shouldForgetASilentLeaderInTimeAlthoughItWaitsForACandidate() {
        node.receive(2, new Message.Heartbeat(2, 0, 3, 0));
        node.pass(TIMEOUT_NANOS - 1);
        assertTrue(grants(3, preVote(3)));
        assertEquals(1, node.replica.restNanos(node.now));

        node.pass(1);

        assertEquals(Role.FOLLOWER, node.role());
        assertEquals(0, node.replica.termState().leader());
    }

    @Test
    void shouldCountTheFormerVotersAgainWhenAChangeOfMembersIsReplaced() {
        // given that node 3 had begun to remove node 4, and the next leader has replaced that entry
        node = new DrivenReplica(members(4), 1);
        node.receive(
                3, new Message.Append(1, 1, 1, 0, 2, 0, 0, List.of(changed(2, 1, members(3)))));
        node.receive(2, new Message.Append(2, 1, 1, 0, 2, 0, 0, List.of(entry(2, 2))));
        node.pass(TIMEOUT_NANOS);

        // when, then
        node.receive(2, new Message.VoteReply(3, true, true, false));
        assertEquals(Role.PRE_CANDIDATE, node.role(), "two of four are no majority");

        node.receive(4, new Message.VoteReply(3, true, true, false));
        assertEquals(Role.CANDIDATE, node.role());
    }

    @Test
    void shouldNotAddUpVotesOfDifferentTerms() {
        node = new DrivenReplica(members(5), 1, 1, 2);
        standForElection();
        node.receive(2, new Message.VoteReply(3, false, true, false));

        standForElection();
        node.receive(3, new Message.VoteReply(4, false, true, false));

        assertEquals(Role.CANDIDATE, node.role());
    }

    @Test
    void shouldAskAgainForMissingVotesAfterEachRetryInterval() {
        standForElection();

        node.pass(RETRY_NANOS - NOTICE_NANOS);
        assertFalse(node.sent(2, Message.VoteRequest.class).contains(vote(3)));
        assertEquals(NOTICE_NANOS, node.replica.restNanos(node.now));

        node.pass(NOTICE_NANOS);
        assertEquals(vote(3), node.sentOne(2, Message.VoteRequest.class));
    }

    @Test
    void shouldYieldToAPreCandidateWithALowerIdOnceInEachElection() {
        node = new DrivenReplica(List.of(voter(2), voter(1), voter(3)), 1, 1, 2);
        assertTrue(yieldsTo(1));
        assertFalse(yieldsTo(1), "that node may not hear the answers");

        node.receive(3, new Message.Heartbeat(2, 0, 3, 0));
        assertTrue(yieldsTo(1), "after a leader");

        node.receive(3, new Message.VoteReply(5, true, false, false));
        assertTrue(yieldsTo(1), "in a later term");
    }

    @Test
    void shouldLeadAtOnceIfTheLeaderHandsOverToItAsTheOnlyVoter() {
        node = new DrivenReplica(members(2), 1);
        node.receive(
                2, new Message.Append(1, 1, 1, 1, 2, 0, 2, List.of(changed(2, 1, members(1)))));

        node.receive(2, new Message.CampaignNow(1));

        assertEquals(Role.LEADER, node.role());
    }

    @Test
    void shouldRestWithoutALeaderIfItHasNoVote() {
        node = new DrivenReplica(List.of(voter(1).withVote(false), voter(2)));

        node.pass(ELECTION_NANOS_MAX);

        assertEquals(List.of(), node.effects);
        assertTrue(node.replica.restNanos(node.now) > 0, "its thread would spin");
    }

    @Test
    void shouldStopAtALeaderWithItsOwnId() {
        Message heartbeat = new Message.Heartbeat(3, 0, 4, 0);

        assertThrows(IllegalStateException.class, () -> node.receive(1, heartbeat));
    }

    @Test
    void shouldNotAnswerIfItsVoteCouldNotBeStored() {
        node.failsToStore = true;

        assertThrows(IllegalStateException.class, () -> node.receive(2, vote(3)));

        assertEquals(List.of(), node.sent(2, Message.class));
    }

    @Test
    void shouldStaggerItsEarlyElectionInALargeCluster() {
        node = new DrivenReplica(members(32), 1, 1, 2);

        assertFalse(grants(2, new Message.VoteRequest(3, 1, 1, true, false)));
        assertEquals(Role.FOLLOWER, node.role(), "all voters have got that request");

        node.pass(RaftSettings.ELECTION_NANOS_MIN);
        assertEquals(Role.PRE_CANDIDATE, node.role());
    }

    @Test
    void shouldNotPostponeItsElectionForACandidateThatCannotWin() {
        node = new DrivenReplica(members(32), 1, 1, 2);
        node.pass(ELECTION_NANOS_MAX);

        assertFalse(grants(2, new Message.VoteRequest(3, 1, 1, true, false)));

        node.pass(HEARTBEAT_NANOS);
        assertEquals(Role.PRE_CANDIDATE, node.role());
    }

    private void standForElection() {
        node.pass(TIMEOUT_NANOS);
        Message preVote = new Message.VoteReply(node.term() + 1, true, true, false);
        node.receive(2, preVote);
        node.receive(3, preVote);
        assertEquals(Role.CANDIDATE, node.role());
    }

    /** Whether it gives up its own pre-vote for that of another node. */
    private boolean yieldsTo(int other) {
        node.pass(ELECTION_NANOS_MAX);
        assertEquals(Role.PRE_CANDIDATE, node.role());
        assertTrue(grants(other, preVote(node.term() + 1)));
        return node.role() == Role.FOLLOWER;
    }

    private boolean grants(int candidate, Message.VoteRequest request) {
        node.receive(candidate, request);
        return node.sentOne(candidate, Message.VoteReply.class).granted();
    }

    private static Message.VoteRequest vote(long term) {
        return new Message.VoteRequest(term, 3, 2, false, false);
    }

    private static Message.VoteRequest preVote(long term) {
        return new Message.VoteRequest(term, 3, 2, true, false);
    }
}
