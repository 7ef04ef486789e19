package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.TIMEOUT_NANOS;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.voter;
import static org.jpmxcfs.transport.raft.core.RaftSettings.ELECTION_NANOS_MAX;
import static org.jpmxcfs.transport.raft.core.RaftSettings.HEARTBEAT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the timeouts of a replica adapt to slow disks and links. */
class TimeoutsTest {
    private static final long SECOND = 1_000_000_000;

    private final DrivenReplica node = new DrivenReplica(List.of(voter(1), voter(2), voter(3)), 1);

    @Test
    void shouldBeElectedByAVoteThatComesDuringItsNextPreVote() {
        standForElection();
        node.pass(SECOND);
        assertEquals(Role.PRE_CANDIDATE, node.role());
        assertTrue(
                node.sent(2, Message.VoteRequest.class).stream().anyMatch(r -> !r.preVote()),
                "the vote may have been lost");

        grant(false, 2);

        assertEquals(Role.LEADER, node.role());
    }

    @Test
    void shouldNotBeElectedByALateVoteOnceItsTermHasHadALeader() {
        standForElection();
        node.receive(3, new Message.Heartbeat(2, 0, 2, 0));
        node.pass(SECOND);

        grant(false, 2);

        assertEquals(Role.PRE_CANDIDATE, node.role());
    }

    @Test
    void shouldWaitTwiceAsLongAfterEachTermWithoutALeader() {
        for (int factor : List.of(1, 2, 4, 8, 16, 16)) {
            standForElection();
            assertEquals(factor * TIMEOUT_NANOS, timeToPreVote());
        }
    }

    @Test
    void shouldWaitLongerForALeaderThatProvesAliveUntilItIsPunctualAgain() {
        hearLeader(2, 1);
        assertEquals(TIMEOUT_NANOS, timeToPreVote());
        hearLeader(2, 1);
        assertEquals(2 * TIMEOUT_NANOS, timeToPreVote());

        for (long end = node.now + 21 * SECOND; node.now < end; ) {
            node.pass(HEARTBEAT_NANOS);
            hearLeader(2, 1);
        }

        assertEquals(TIMEOUT_NANOS, timeToPreVote());
    }

    @Test
    void shouldNotWaitLongerBecauseLeadersDie() {
        for (int term = 2; term < 6; term++) {
            hearLeader(2 + term % 2, term);
            assertEquals(TIMEOUT_NANOS, timeToPreVote());
        }
    }

    @Test
    void shouldNotWaitLongerBecauseAReplacedLeaderReturns() {
        hearLeader(2, 1);
        timeToPreVote();
        node.receive(3, new Message.VoteRequest(2, 1, 1, false, false));
        hearLeader(3, 2);

        hearLeader(2, 1);
        hearLeader(3, 2);

        assertEquals(TIMEOUT_NANOS, timeToPreVote());
    }

    @Test
    void shouldNotWaitLongerAfterItWasReplacedAsLeader() {
        node.elected();
        timeToPreVote();

        node.acknowledge(2, node.lastIndex());
        hearLeader(3, node.term() + 1);

        assertEquals(TIMEOUT_NANOS, timeToPreVote());
    }

    @Test
    void shouldWaitLongerAfterItSteppedDownAndWasElectedAgain() {
        node.elected();
        standForElection();
        grant(false, node.term());

        hearLeader(3, node.term() + 1);

        assertEquals(2 * TIMEOUT_NANOS, timeToPreVote());
    }

    @Test
    void shouldRenewNoLeaseWhileItWaitsLongerForItsMajority() {
        standForElection();
        node.pass(SECOND);
        grant(false, 2);
        node.pass(ELECTION_NANOS_MAX + HEARTBEAT_NANOS);

        node.pass(SECOND);
        assertEquals(Role.LEADER, node.role());
        assertEquals(List.of(), node.sent(3, Message.class));

        node.acknowledgedBy(2).pass(HEARTBEAT_NANOS);
        assertFalse(node.sent(3, Message.Heartbeat.class).isEmpty());
    }

    @Test
    void shouldSendTwoMoreHeartbeatsForEachLateAnswerOfItsMajority() {
        // given a leader of five whose election took a second
        DrivenReplica leader = new DrivenReplica(members(5), 1);
        leader.pass(TIMEOUT_NANOS);
        List.of(2, 3)
                .forEach(id -> leader.receive(id, new Message.VoteReply(2, true, true, false)));
        leader.pass(SECOND);
        List.of(2, 3)
                .forEach(id -> leader.receive(id, new Message.VoteReply(2, false, true, false)));
        leader.pass(HEARTBEAT_NANOS);

        // when the two answers that make a majority are a second apart
        leader.acknowledgedBy(2).pass(SECOND);
        leader.acknowledgedBy(3).pass(SECOND);

        // then
        assertEquals(2, leader.sent(4, Message.Heartbeat.class).size());
    }

    @ParameterizedTest(name = "after {0} s of punctual answers: {1}")
    @CsvSource({"0, 4", "9, 4", "11, 2", "19, 2", "21, 1"})
    void shouldHalveALeadersLongerTimeoutAfterEachTenCalmSeconds(int seconds, int factor) {
        standForElection();
        node.pass(SECOND);
        grant(false, 2);

        node.leadFor(seconds * SECOND, 2);

        assertEquals(factor * ELECTION_NANOS_MAX + TIMEOUT_NANOS, timeToPreVote());
    }

    @Test
    void shouldKeepALongerTimeoutWhileTheLeaderStaysSlow() {
        hearLeader(2, 1);
        timeToPreVote();

        for (int heartbeat = 0; heartbeat < 60; heartbeat++) {
            hearLeader(2, 1);
            node.pass(SECOND / 2);
            assertEquals(Role.FOLLOWER, node.role());
        }
    }

    @Test
    void shouldLimitItsTimeoutHoweverLongItsElectionTook() {
        standForElection();
        node.pass(20 * SECOND);

        grant(false, 2);

        assertEquals(8 * ELECTION_NANOS_MAX + TIMEOUT_NANOS, timeToPreVote());
    }

    @Test
    void shouldMissALeaderEvenIfEachOfItsOwnStepsIsSlow() {
        hearLeader(2, 1);

        for (int step = 0; step < 4; step++) {
            node.now += SECOND;
            node.take(new Input.Tick());
            assertTrue(node.replica.restNanos(node.now) > 0, "its thread would spin");
        }

        assertEquals(Role.PRE_CANDIDATE, node.role());
    }

    private void standForElection() {
        timeToPreVote();
        grant(true, node.term() + 1);
        assertEquals(Role.CANDIDATE, node.role());
    }

    private void grant(boolean isPreVote, long term) {
        node.receive(2, new Message.VoteReply(term, isPreVote, true, false));
    }

    private void hearLeader(int leader, long term) {
        node.receive(leader, new Message.Heartbeat(term, 0, 1, 0));
    }

    private long timeToPreVote() {
        long start = node.now;
        while (node.role() != Role.PRE_CANDIDATE) {
            assertTrue(node.now - start < TimeUnit.HOURS.toNanos(1), "it does not ask for votes");
            node.pass(SECOND / 100);
        }
        return node.now - start;
    }
}
