package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.PEER_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.SELF_INCARNATION;
import static org.jpmxcfs.transport.raft.core.RaftSettings.HEARTBEAT_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.LEASE_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.LOST_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.NOTICE_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.RECEIPT_NANOS_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;

/** A caller has moved a guest to node 3, and waits until that node shows it or has no quorum. */
class ReceiptsTest {
    private static final long SECOND = 1_000_000_000;
    private static final int TARGET = 3;
    private static final long WAIT = 7;

    // The move is entry 1, which both have applied.
    private final DrivenReplica follower = new DrivenReplica(members(3)).updatedBy(2);
    private final DrivenReplica leader =
            new DrivenReplica(members(3)).elected().acknowledgedBy(2, TARGET);

    @Test
    void shouldWaitUntilTheTargetConfirmsTheMove() {
        follower.take(new Input.AwaitApplied(WAIT, TARGET));
        assertEquals(1, follower.sentOne(TARGET, Message.AppliedQuery.class).index());

        follower.receive(TARGET, new Message.AppliedReply(1, 0));
        follower.receive(2, new Message.AppliedReply(1, 1));
        assertEquals(List.of(), follower.released, "an older entry, and another node");

        follower.receive(TARGET, new Message.AppliedReply(1, 1));
        assertEquals(List.of(WAIT), follower.released);
    }

    @Test
    void shouldAcceptTheLeadersAnswerForATargetThatItCannotReach() {
        follower.take(new Input.AwaitApplied(WAIT, TARGET));
        assertEquals(new Message.RelayQuery(1, TARGET, 1), follower.sentOne(2, Message.class));

        follower.receive(2, new Message.RelayReply(1, TARGET, 1));

        assertEquals(List.of(WAIT), follower.released);
    }

    @Test
    void shouldRepeatALostQuestionSoonAndThenOnceInEachHeartbeat() {
        follower.pass(HEARTBEAT_NANOS);
        follower.take(new Input.AwaitApplied(WAIT, TARGET));
        assertEquals(NOTICE_NANOS, follower.replica.restNanos(follower.now));

        follower.pass(SECOND);
        follower.pass(10 * HEARTBEAT_NANOS);

        assertEquals(10, follower.sent(TARGET, Message.AppliedQuery.class).size());
    }

    @Test
    void shouldWaitWithoutAnAnswerUntilTheTargetsLeaseMustHaveEnded() {
        follower.pass(SECOND);
        follower.take(new Input.AwaitApplied(WAIT, TARGET));

        follower.pass(LEASE_NANOS);
        assertEquals(List.of(), follower.released);

        follower.pass(RECEIPT_NANOS_MAX - LEASE_NANOS);
        assertEquals(List.of(WAIT), follower.released);
    }

    @Test
    void shouldConfirmAMissingEntryOnlyWithoutQuorum() {
        assertTrue(followerConfirms(1));
        assertFalse(followerConfirms(2));

        follower.pass(LEASE_NANOS);

        assertTrue(followerConfirms(2));
    }

    @Test
    void shouldPassAQuestionOnToTheTargetAndItsAnswerBack() {
        assertFalse(leaderAnswersForTarget(1));
        assertEquals(1, leader.sentOne(TARGET, Message.AppliedQuery.class).index());

        leader.receive(TARGET, new Message.AppliedReply(1, 1));

        assertTrue(leaderAnswersForTarget(1));
    }

    @Test
    void shouldAnswerForASilentTargetOnlyAfterItsLeaseAndOnlyOfCommittedEntries() {
        leader.leadFor(LOST_NANOS, 2, TARGET);

        leader.leadFor(LEASE_NANOS, 2);
        assertFalse(leaderAnswersForTarget(1));

        leader.leadFor(LOST_NANOS - LEASE_NANOS, 2);
        assertTrue(leaderAnswersForTarget(1));
        assertFalse(leaderAnswersForTarget(2));
    }

    @Test
    void shouldNotAnswerForASilentTargetThatHasJustConnected() {
        leader.leadFor(LOST_NANOS, 2);

        leader.take(new Input.Connected(TARGET));

        assertFalse(leaderAnswersForTarget(1), "the connection may have renewed its lease");
    }

    @Test
    void shouldAnswerForAStoppedTargetUntilItsNextStart() {
        leader.receive(TARGET, new Message.Stopped(1, PEER_INCARNATION));
        assertTrue(leaderAnswersForTarget(1));

        leader.receive(TARGET, new Message.HeartbeatReply(1, 0, PEER_INCARNATION + 1, false));
        assertFalse(leaderAnswersForTarget(1));
    }

    @Test
    void shouldRelyOnTheLastMessageOfATargetOnlyInItsTerm() {
        leader.receive(TARGET, new Message.HeartbeatReply(1, 0, SELF_INCARNATION, false));

        leader.receive(TARGET, new DrivenReplica(members(3)).replica.lastMessage());
        assertFalse(leaderAnswersForTarget(1));

        leader.receive(TARGET, follower.replica.lastMessage());
        assertTrue(leaderAnswersForTarget(1));
    }

    private boolean followerConfirms(long index) {
        follower.receive(2, new Message.AppliedQuery(1, index));
        return !follower.sent(2, Message.AppliedReply.class).isEmpty();
    }

    private boolean leaderAnswersForTarget(long index) {
        leader.receive(2, new Message.RelayQuery(1, TARGET, index));
        return !leader.sent(2, Message.RelayReply.class).isEmpty();
    }
}
