package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.PEER_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.SELF_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.entry;
import static org.jpmxcfs.transport.raft.core.RaftSettings.HEARTBEAT_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.LEASE_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.NOTICE_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;

/** A replica whose writes wait for the disk keeps in touch, and promises nothing unstored. */
class StalledDiskTest {
    private static final long SECOND = 1_000_000_000;
    private static final int ENTRY_BYTES = Weight.of(entry(1, 1));

    /** Two entries may wait for the disk, and one stays in memory afterwards. */
    private static final RaftSettings SMALL =
            new RaftSettings(1 << 20, 1024, 1 << 20, 1, 8 * ENTRY_BYTES, 1000, 10);

    // --- leader ---------------------------------------------------------------------------------

    @Test
    void shouldStayLeaderWhileNoMemberCanStore() {
        DrivenReplica leader = leader(RaftSettings.defaults());
        long stored = leader.lastIndex();
        leader.submit(1);

        for (long end = leader.now + 2 * LEASE_NANOS; leader.now < end; ) {
            leader.pass(HEARTBEAT_NANOS);
            assertEquals(1, leader.sent(2, Message.Heartbeat.class).size());
            leader.receive(
                    2, new Message.HeartbeatReply(leader.term(), stored, PEER_INCARNATION, false));
        }

        assertEquals(Role.LEADER, leader.role());
        assertTrue(leader.replica.isQuorate());
        assertTrue(leader.replica.readLease().holdsAt(leader.now));
        assertEquals(Map.of(), leader.refusals);
    }

    @Test
    void shouldSendAnEntryWhenItIsStoredSoThatThePeerCanTellTheCommit() {
        DrivenReplica leader = leader(RaftSettings.defaults());
        leader.submit(1);
        assertEquals(List.of(), leader.sent(2, Message.Append.class));

        leader.finishWrites();

        assertEquals(leader.lastIndex(), leader.sentOne(2, Message.Append.class).stored());
    }

    @Test
    void shouldCommitWithoutItsOwnDiskAndApplyOnlyWhatItHasStored() {
        // given
        DrivenReplica leader = leader(RaftSettings.defaults());
        leader.submit(1);
        leader.pass(NOTICE_NANOS);
        assertEquals(leader.lastIndex() - 1, leader.sentOne(2, Message.Append.class).stored());

        // when
        leader.acknowledgedBy(2);
        assertEquals(leader.lastIndex() - 1, leader.committedIndex());
        leader.acknowledgedBy(3);

        // then
        assertEquals(leader.lastIndex(), leader.committedIndex());
        assertEquals(List.of(), leader.answered);
        assertFalse(leader.replica.log().hasUndelivered());
        assertEquals(List.of(1L), leader.finishWrites().answered);
    }

    @Test
    void shouldGiveWayAndLoseItsQuorumWhenOthersHaveStoredWhatItCannot() {
        DrivenReplica leader = leader(RaftSettings.defaults());
        leader.submit(1);

        leader.leadFor(LEASE_NANOS - SECOND, 2, 3);
        assertEquals(Role.LEADER, leader.role());
        assertFalse(leader.replica.readLease().holdsAt(leader.now));
        leader.leadFor(2 * SECOND, 2, 3);

        assertEquals(Role.FOLLOWER, leader.role());
        assertFalse(leader.replica.isQuorate());
    }

    @Test
    void shouldLetReadsWaitWhenOthersHaveCommittedTheEntryThatOpensItsTerm() {
        // given
        DrivenReplica node = follower(RaftSettings.defaults());
        node.pass(DrivenReplica.TIMEOUT_NANOS);
        node.receive(3, new Message.VoteReply(2, true, true, false));
        node.finishWrites().receive(3, new Message.VoteReply(2, false, true, false));

        // when
        node.leadFor(2 * SECOND, 2, 3);

        // then
        assertEquals(Role.LEADER, node.role());
        assertTrue(node.replica.isQuorate());
        assertFalse(node.replica.readLease().holdsAt(node.now));
    }

    @Test
    void shouldOrderNoMoreThanMayWaitInMemory() {
        DrivenReplica leader = leader(SMALL);
        long stored = leader.lastIndex();

        leader.submit(1);
        leader.submit(2);
        leader.submit(3);
        assertEquals(stored + 2, leader.lastIndex());
        leader.pass(NOTICE_NANOS);

        assertEquals(2, leader.sentOne(2, Message.Append.class).entries().size());
        assertEquals(stored + 3, leader.finishWrites().lastIndex());
    }

    @Test
    void shouldSendHeartbeatsWhileOldEntriesAreReadForAPeer() {
        // given
        DrivenReplica leader = DrivenReplica.withQueuedWrites(SMALL, members(3)).elected();
        leader.finishWrites().isReading = true;
        leader.receive(
                3,
                new Message.AppendReply(leader.term(), false, 1, 0, 0, PEER_INCARNATION, false, 0));

        // when
        leader.pass(HEARTBEAT_NANOS);

        // then
        assertEquals(1, leader.sent(3, Message.Heartbeat.class).size());
        assertEquals(List.of(), leader.sent(3, Message.Append.class));
        leader.isReading = false;
        leader.take(new Input.Tick());
        assertEquals(0, leader.sentOne(3, Message.Append.class).prevIndex());
    }

    // --- follower -------------------------------------------------------------------------------

    @Test
    void shouldAnswerHeartbeatsWithWhatIsStoredAndAcknowledgeTheRestLater() {
        DrivenReplica follower = follower(RaftSettings.defaults());
        follower.receive(2, append(3, 2));
        follower.receive(2, append(4, 2));
        assertEquals(List.of(), follower.sent(2, Message.AppendReply.class));

        follower.receive(2, new Message.Heartbeat(1, 2, 4, SELF_INCARNATION));
        assertEquals(2, follower.sentOne(2, Message.HeartbeatReply.class).index());
        follower.finishWrite();

        Message.AppendReply reply = follower.sentOne(2, Message.AppendReply.class);
        assertEquals(List.of(3L, 3L), List.of(reply.prevIndex(), reply.index()));
    }

    @Test
    void shouldNotTakeAReplacedEntryForItsStoredReplacement() {
        DrivenReplica follower = follower(RaftSettings.defaults());
        follower.receive(2, append(3, 2));
        follower.receive(3, new Message.Append(2, 2, 1, 3, 3, 0, 3, List.of(entry(3, 2))));

        follower.finishWrite();

        assertEquals(List.of("append"), follower.effects);
        assertTrue(follower.finishWrites().effects.contains("deliver"));
    }

    @Test
    void shouldTakeNoMoreEntriesAndPartsOfASnapshotThanMayWaitInMemory() {
        DrivenReplica follower = follower(SMALL);

        for (long index = 3; index <= 5; index++) {
            follower.receive(2, append(index, 2));
        }
        SnapshotMetadata mark = new SnapshotMetadata(100, 1, members(3));
        follower.receive(2, new Message.SnapshotChunk(1, mark, 20, new byte[1], 0, new byte[10]));

        assertEquals(4, follower.lastIndex());
        assertEquals(0, follower.sentOne(2, Message.SnapshotReply.class).receivedBytes());
    }

    @Test
    void shouldLetChangesWaitUnsentOnceItsDiskHasCostTheQuorum() {
        // given
        DrivenReplica follower = follower(RaftSettings.defaults());
        follower.receive(2, append(3, 3));
        hearLeaderFor(follower, LEASE_NANOS + SECOND);
        assertFalse(follower.replica.isQuorate());
        assertTrue(follower.replica.acceptsChanges());

        // when
        follower.submit(1);

        // then
        assertEquals(List.of(), follower.sent(2, Message.Forward.class));
        follower.finishWrites();
        assertEquals(1, follower.sent(2, Message.Forward.class).size());
        assertEquals(Map.of(), follower.refusals);
    }

    @Test
    void shouldTellACallerThatNothingWasDoneIfTheDiskNeverReturns() {
        DrivenReplica follower = follower(RaftSettings.defaults());
        follower.receive(2, append(3, 3));
        follower.submit(1);
        hearLeaderFor(follower, LEASE_NANOS + SECOND);
        follower.submit(2);

        hearLeaderFor(follower, 61 * SECOND);

        assertEquals(Map.of(1L, Refusal.TIMED_OUT, 2L, Refusal.NO_QUORUM), follower.refusals);
    }

    // --- elections ------------------------------------------------------------------------------

    @Test
    void shouldSendAVoteOnlyOnceItIsSynced() {
        DrivenReplica voter = DrivenReplica.withQueuedWrites(RaftSettings.defaults(), members(3));
        Message request = new Message.VoteRequest(2, 1, 1, false, false);

        voter.receive(2, request);
        assertEquals(List.of(), voter.effects);
        voter.receive(2, request);
        assertEquals(List.of(), voter.effects);

        assertEquals(List.of("ballot", "send"), voter.finishWrites().effects);
        assertTrue(voter.sentOne(2, Message.VoteReply.class).granted());
    }

    @Test
    void shouldLeadAloneOnlyOnceItsOwnVoteIsSynced() {
        DrivenReplica only = DrivenReplica.withQueuedWrites(RaftSettings.defaults(), members(1));

        only.pass(1);

        assertEquals(Role.CANDIDATE, only.role());
        assertEquals(Role.LEADER, only.finishWrites().role());
    }

    @Test
    void shouldNotStandForElectionWhileItWaitsForItsDisk() {
        DrivenReplica follower = follower(RaftSettings.defaults());
        follower.receive(2, append(3, 2));

        follower.pass(5 * SECOND);

        assertEquals(List.of(), follower.sent(3, Message.VoteRequest.class));
        follower.finishWrites().pass(SECOND);
        assertEquals(Role.PRE_CANDIDATE, follower.role());
    }

    @Test
    void shouldLeaveAnElectionTwiceTheTimeOfItsOwnSync() {
        // given
        DrivenReplica node = DrivenReplica.withQueuedWrites(RaftSettings.defaults(), members(3));
        node.pass(DrivenReplica.TIMEOUT_NANOS);
        node.receive(2, new Message.VoteReply(2, true, true, false));
        node.pass(SECOND);
        assertEquals(List.of(), node.sent(2, Message.VoteRequest.class));
        assertFalse(grantsPreVote(node));

        // when
        assertFalse(node.finishWrites().sentOne(2, Message.VoteRequest.class).preVote());
        node.pass(2 * SECOND);

        // then
        assertFalse(grantsPreVote(node));
        assertTrue(node.sent(2, Message.VoteRequest.class).isEmpty());
        node.pass(SECOND);
        assertEquals(Role.PRE_CANDIDATE, node.role());
    }

    private static boolean grantsPreVote(DrivenReplica node) {
        node.receive(3, new Message.VoteRequest(3, 1, 1, true, false));
        return node.sentOne(3, Message.VoteReply.class).granted();
    }

    private static DrivenReplica leader(RaftSettings settings) {
        DrivenReplica leader = DrivenReplica.withQueuedWrites(settings, members(3)).elected();
        leader.finishWrites().acknowledgedBy(2, 3).pass(NOTICE_NANOS);
        return leader;
    }

    /** A follower of node 2 with two committed entries. */
    private static DrivenReplica follower(RaftSettings settings) {
        return DrivenReplica.withQueuedWrites(settings, members(3)).updatedBy(2).finishWrites();
    }

    private static Message.Append append(long index, long committed) {
        List<Entry> entries = List.of(entry(index, 1));
        return new Message.Append(1, index - 1, 1, committed, index, SELF_INCARNATION, 2, entries);
    }

    private static void hearLeaderFor(DrivenReplica follower, long nanos) {
        long last = follower.lastIndex();
        for (long end = follower.now + nanos; follower.now < end; ) {
            follower.pass(HEARTBEAT_NANOS);
            follower.receive(2, new Message.Heartbeat(1, last, last, SELF_INCARNATION));
        }
    }
}
