package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.SELF_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a member that may have forgotten its promises counts again. */
class RecoveryDoubtTest {
    /** The documented time, deliberately not the program's constant. */
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    @ParameterizedTest(name = "{0}")
    @CsvSource({"UNSYNCED, NONE", "ANYTHING, ANYTHING"})
    void shouldCountAfterAMinuteWithoutACommitOnlyAfterAPowerFailure(Doubt doubt, Doubt then) {
        // given a commit, and later only the same news again
        DrivenReplica node = inDoubt(doubt);
        node.pass(MINUTE_NANOS / 2);
        node.receive(2, new Message.Committed(1, 1));
        node.pass(MINUTE_NANOS - 1);
        node.receive(2, new Message.Committed(1, 1));
        assertEquals(doubt, node.replica.recoveryDoubt().doubt());

        // when
        node.pass(1);

        // then
        assertEquals(then, node.replica.recoveryDoubt().doubt());
        assertEquals(then == Doubt.NONE, node.replica.recoveryDoubt().wasOverdue());
    }

    @Test
    void shouldCountOnceItHasSyncedAllOfALeaderThatVouchesForThisStart() {
        // given all entries of a leader that vouches for an earlier start
        DrivenReplica node = inDoubt(Doubt.ANYTHING);
        node.receive(2, new Message.Append(1, 1, 1, 0, 1, SELF_INCARNATION - 1, 0, List.of()));
        assertTrue(node.sentOne(2, Message.AppendReply.class).doubtful());

        // when it vouches for this one, and has one entry more by then
        node.receive(2, new Message.Heartbeat(1, 0, 2, SELF_INCARNATION));
        Message next = new Message.Append(1, 1, 1, 0, 3, SELF_INCARNATION, 0, List.of(entry(2, 1)));
        node.takeWithoutSync(new Input.Received(2, next));
        assertEquals(Doubt.ANYTHING, node.replica.recoveryDoubt().doubt());
        node.sync();

        // then
        assertEquals(Doubt.NONE, node.replica.recoveryDoubt().doubt());
        assertTrue(node.effects.contains("trust"));
        assertFalse(node.replica.recoveryDoubt().wasOverdue());
    }

    @Test
    void shouldCountAtOnceIfItAlreadyHasAllOfALeaderThatVouches() {
        DrivenReplica node = inDoubt(Doubt.ANYTHING);

        node.receive(2, new Message.Append(1, 1, 1, 0, 1, SELF_INCARNATION, 0, List.of()));

        assertEquals(Doubt.NONE, node.replica.recoveryDoubt().doubt());
    }

    @Test
    void shouldNotRelyOnTheWordOfALeaderWhoseTermHasPassed() {
        DrivenReplica node = inDoubt(Doubt.ANYTHING);
        node.receive(2, new Message.Heartbeat(1, 0, 2, SELF_INCARNATION));

        node.receive(3, new Message.Append(2, 1, 1, 0, 2, 0, 0, List.of(entry(2, 2))));
        assertEquals(Doubt.ANYTHING, node.replica.recoveryDoubt().doubt());

        node.receive(3, new Message.Heartbeat(2, 0, 2, SELF_INCARNATION));
        assertEquals(Doubt.NONE, node.replica.recoveryDoubt().doubt());
    }

    @Test
    void shouldNotRelyOnTheWordOfALeaderOnceItHasOpenedATermItself() {
        DrivenReplica node = inDoubt(Doubt.ANYTHING);
        node.receive(2, new Message.Heartbeat(1, 0, 2, SELF_INCARNATION));
        node.receive(2, new Message.CampaignNow(1));

        node.receive(3, new Message.Append(2, 1, 1, 0, 2, 0, 0, List.of(entry(2, 2))));

        assertEquals(Doubt.ANYTHING, node.replica.recoveryDoubt().doubt());
    }

    @Test
    void shouldHaveQuorumOnlyOnceItHasAppliedWhatEarlierStartsAskedFor() {
        DrivenReplica node = inDoubt(Doubt.NONE);

        node.receive(2, new Message.Append(1, 1, 1, 0, 1, SELF_INCARNATION, 0, List.of()));
        assertFalse(node.replica.isQuorate());

        node.receive(2, new Message.Committed(1, 1));
        assertTrue(node.replica.isQuorate());
    }

    @Test
    void shouldVouchAsALeaderOnceTheOthersHaveCommittedALaterEntry() {
        // given a follower that comes back in doubt, and has all entries
        DrivenReplica leader = new DrivenReplica(members(5)).elected().acknowledgedBy(2, 3);
        leader.receive(5, new Message.HeartbeatReply(1, 1, 7, true));
        leader.receive(5, new Message.HeartbeatReply(1, 2, 7, true));
        assertEquals(2, leader.lastIndex());

        // when, then
        assertEquals(0, echoTo(5, leader.acknowledgedBy(2)));
        assertEquals(1, leader.committedIndex());
        assertEquals(7, echoTo(5, leader.acknowledgedBy(3)));
    }

    @Test
    void shouldVouchAsALeaderOfTwoOnceItHasSyncedALaterEntry() {
        DrivenReplica leader = new DrivenReplica(members(2)).elected().acknowledgedBy(2);

        leader.takeWithoutSync(new Input.Received(2, new Message.HeartbeatReply(1, 0, 7, true)));
        assertEquals(0, echoTo(2, leader));

        leader.sync();
        assertEquals(7, echoTo(2, leader));
    }

    /** The answer to a snapshot does not say whether its sender is in doubt. */
    @ParameterizedTest(name = "in doubt before: {0}, restarted: {1}")
    @CsvSource({"true, false, false", "false, true, false", "false, false, true"})
    void shouldAssumeTheWorstOfAFollowerThatAnswersASnapshot(
            boolean wasDoubtful, boolean hasRestarted, boolean isVouched) {
        DrivenReplica leader = new DrivenReplica(members(3)).elected();
        leader.receive(3, new Message.HeartbeatReply(1, 0, 7, wasDoubtful));

        leader.receive(3, new Message.SnapshotReply(1, 1, 0, false, hasRestarted ? 8 : 7));

        assertEquals(isVouched ? 7 : 0, echoTo(3, leader));
    }

    private static long echoTo(int follower, DrivenReplica leader) {
        leader.pass(RaftSettings.HEARTBEAT_NANOS);
        return leader.sentOne(follower, Message.Heartbeat.class).echo();
    }

    private static DrivenReplica inDoubt(Doubt doubt) {
        return new DrivenReplica(RaftSettings.defaults(), doubt, members(3), 1);
    }
}
