package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.PEER_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.entry;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.voter;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.witness;
import static org.jpmxcfs.transport.raft.core.RaftSettings.ELECTION_NANOS_MAX;
import static org.jpmxcfs.transport.raft.core.RaftSettings.HEARTBEAT_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.LEASE_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.NOTICE_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.RETRY_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader of term 3 with entries of the terms 1, 1 and 2. Entry 4 has opened its term. */
class LeaderTest {
    private DrivenReplica node = new DrivenReplica(members(3), 1, 1, 2).elected();

    @ParameterizedTest(name = "{1} of {0}")
    @CsvSource({"2, 2", "3, 2", "4, 3", "5, 3"})
    void shouldCommitWhatMoreThanHalfOfTheVotersHave(int voters, int majority) {
        List<Member> all = new ArrayList<>(members(voters));
        all.add(voter(9).withVote(false));
        node = new DrivenReplica(all, 1, 1, 2).elected().acknowledgedBy(9);

        for (int id = 2; id <= majority; id++) {
            assertEquals(0, node.committedIndex());
            node.acknowledgedBy(id);
        }

        assertEquals(4, node.committedIndex());
    }

    @Test
    void shouldCommitEntriesOfEarlierTermsOnlyWithOneOfItsOwn() {
        node.acknowledge(2, 3);
        node.acknowledge(3, 3);
        assertEquals(0, node.committedIndex());

        node.receive(2, new Message.HeartbeatReply(3, 4, PEER_INCARNATION, false));
        assertEquals(4, node.committedIndex());
    }

    @Test
    void shouldCountItsOwnJournalOnlyOnceThatIsSynced() {
        node.acknowledgedBy(2).takeWithoutSync(new Input.Received(2, forward(3)));

        node.takeWithoutSync(
                new Input.Received(2, new Message.HeartbeatReply(3, 5, PEER_INCARNATION, false)));
        assertEquals(4, node.committedIndex());

        node.sync();
        assertEquals(5, node.committedIndex());
    }

    @Test
    void shouldCountNoAnswerOfAnEarlierTermAndStepDownAtALaterOne() {
        node.receive(2, new Message.HeartbeatReply(2, 4, PEER_INCARNATION, false));
        assertEquals(0, node.committedIndex());

        node.receive(2, new Message.HeartbeatReply(4, 4, PEER_INCARNATION, false));
        assertEquals(0, node.committedIndex());
        node.pass(RaftSettings.HEARTBEAT_NANOS);
        assertEquals(List.of(), node.effects);
    }

    @Test
    void shouldForgetWhatAFollowerHadBeforeItRestarted() {
        node = new DrivenReplica(members(5), 1, 1, 2).elected().acknowledgedBy(2);

        node.receive(2, new Message.HeartbeatReply(3, 0, PEER_INCARNATION + 1, false));
        assertEquals(4, node.sentOne(2, Message.Append.class).prevIndex());
        node.acknowledgedBy(3);

        assertEquals(0, node.committedIndex());
    }

    @Test
    void shouldSkipToWhereAFollowerMayAgree() {
        // when it has another entry 3, of term 1
        node.receive(2, new Message.AppendReply(3, false, 3, 3, 1, PEER_INCARNATION, false, 0));

        // then
        Message.Append again = node.sentOne(2, Message.Append.class);
        assertEquals(2, again.prevIndex());
        assertEquals(1, again.prevTerm());
        assertEquals(List.of(node.journal.get(3L)), again.entries());
    }

    @Test
    void shouldAskASilentFollowerOnceAndNotSendItsEntriesAgain() {
        node.acknowledgedBy(2).pass(RaftSettings.RETRY_NANOS - 1);
        assertEquals(List.of(), node.sent(3, Message.Append.class));

        node.acknowledgedBy(2).pass(3 * RaftSettings.HEARTBEAT_NANOS);

        assertEquals(List.of(), node.sentOne(3, Message.Append.class).entries());
    }

    @Test
    void shouldStepDownWhenNoMajorityHasAnsweredForTheLongestTimeout() {
        node = new DrivenReplica(members(4), 1, 1, 2).elected().acknowledgedBy(2, 3);

        node.pass(RaftSettings.ELECTION_NANOS_MAX - 1);
        node.acknowledgedBy(2);
        assertEquals(Role.LEADER, node.role());

        node.pass(1);
        assertEquals(Role.FOLLOWER, node.role());
    }

    @Test
    void shouldHaveQuorumForTenSecondsAfterAMajorityHasAnswered() {
        node = new DrivenReplica(members(5), 1, 1, 2).elected();
        node.pass(100);
        node.acknowledgedBy(2);
        long end = node.now + TimeUnit.SECONDS.toNanos(10);

        node.pass(100);
        node.acknowledgedBy(3).pass(100);

        assertTrue(node.replica.lease().holdsAt(end - 1));
        assertFalse(node.replica.lease().holdsAt(end));
    }

    @Test
    void shouldOrderOnlyRequestsThatAMemberHasSentInThisTerm() {
        node.receive(2, forward(2));
        node.receive(9, forward(3));
        assertEquals(4, node.lastIndex());

        node.receive(2, forward(3));
        assertEquals(2, node.journal.get(5L).origin());
    }

    @Test
    void shouldOrderNothingWhileTooMuchIsUncommitted() {
        // given
        int backlogBytesMax = Weight.of(node.journal.get(4L));
        RaftSettings small = new RaftSettings(1000, 10, 1000, 1000, backlogBytesMax, 10, 10);
        node = new DrivenReplica(small, Doubt.NONE, members(3), 1, 1, 2);
        node.receive(2, new Message.Heartbeat(2, 0, 3, 0)); // so that requests may wait
        node.elected();

        // when
        node.receive(2, forward(3));
        node.submit(1);

        // then
        assertEquals(4, node.lastIndex());
        node.acknowledgedBy(2).pass(1);
        assertEquals(1, node.journal.get(5L).origin());
    }

    @Test
    void shouldDropOnlyEntriesThatAreAppliedAndThatNoLiveFollowerLacks() {
        node.acknowledgedBy(2).acknowledge(3, 2);
        node.take(new Input.DropAllowed(9));
        assertEquals(3, node.journal.firstKey());

        node.pass(RaftSettings.ELECTION_NANOS_MAX - 1);
        node.acknowledgedBy(2).submit(1);
        node.pass(1);
        node.take(new Input.DropAllowed(9));
        assertEquals(5, node.journal.firstKey());
        assertEquals(new SnapshotMetadata(4, 3, members(3)), node.replica.log().mark());
    }

    @Test
    void shouldSendASnapshotInThePlaceOfDroppedEntriesAndThenGoOn() {
        // given a follower that lacks dropped entries, and a first snapshot that fails
        node.pass(RaftSettings.ELECTION_NANOS_MAX - 1);
        node.acknowledgedBy(2).pass(1);
        node.take(new Input.DropAllowed(4));
        node.submit(1);
        node.receive(3, new Message.AppendReply(3, false, 3, 0, 0, PEER_INCARNATION, false, 0));
        node.take(new Input.SnapshotFailed());
        assertEquals(List.of("snapshot"), node.effects);

        // when
        node.take(new Input.SnapshotTaken(4, 10, new byte[32]));
        assertEquals(4, node.sentOne(3, Message.SnapshotChunk.class).mark().index());
        node.receive(3, new Message.SnapshotReply(3, 4, 5, false, PEER_INCARNATION));
        node.receive(3, new Message.SnapshotReply(3, 9, 5, false, PEER_INCARNATION));
        assertEquals(List.of(), node.effects, "it is not installed yet");
        node.receive(3, new Message.SnapshotReply(3, 4, 10, true, PEER_INCARNATION));

        // then
        assertEquals(
                List.of(node.journal.get(5L)), node.sentOne(3, Message.Append.class).entries());
    }

    @Test
    void shouldHaveNoMoreInFlightThanItsWindow() {
        // given
        int bytes = Weight.of(entry(1, 1));
        RaftSettings small = new RaftSettings(bytes, 10, 2 * bytes, 10_000, 10_000, 10, 10);
        node =
                new DrivenReplica(small, Doubt.NONE, members(2), 1, 1, 2)
                        .elected()
                        .acknowledgedBy(2);
        int count = 0;

        // when
        for (int i = 0; i < 4; i++) {
            node.receive(2, forward(3));
            count += node.sent(2, Message.Append.class).size();
        }

        // then
        assertEquals(2, count);
        node.acknowledge(2, 5);
        assertEquals(1, node.sentOne(2, Message.Append.class).entries().size());
    }

    /** An older follower answers only when it has synced, with the index before the entries. */
    @ParameterizedTest(name = "received up to {0}, synced up to {1}")
    @CsvSource({"4, 4, 0", "5, 4, 1", "6, 4, 2", "4, 5, 1", "5, 6, 2"})
    void shouldSendMoreForWhatWasReceivedButCommitOnlyWhatWasSynced(
            long received, long synced, int sentCount) {
        // given a full window with the entries 5 and 6, and three more
        int bytes = Weight.of(entry(1, 1));
        RaftSettings small = new RaftSettings(bytes, 10, 2 * bytes, 10_000, 10_000, 10, 10);
        node = new DrivenReplica(small, Doubt.NONE, members(2), 1, 1, 2).elected();
        node.acknowledgedBy(2).submit(1, 2, 3, 4, 5);

        // when
        node.receive(
                2,
                new Message.AppendReply(3, true, received, synced, 0, PEER_INCARNATION, false, 0));

        // then
        assertEquals(sentCount, node.sent(2, Message.Append.class).size());
        assertEquals(synced, node.committedIndex());
    }

    @Test
    void shouldHaveQuorumOnlyOnceTheEntryThatOpensItsTermIsApplied() {
        node = new DrivenReplica(members(3));
        node.pass(TimeUnit.MINUTES.toNanos(1));
        node.elected();
        assertFalse(node.replica.isQuorate());

        assertTrue(node.acknowledgedBy(2).replica.isQuorate());
    }

    @Test
    void shouldHandOverToTheMostCompleteJournalOnceThatIsWhole() {
        // given
        node.acknowledgedBy(2, 3).submit(1, 2);
        node.acknowledge(3, 5);

        // when
        node.take(new Input.TransferLeadership());

        // then changes wait, and the order comes once
        assertEquals(List.of(), node.sent(3, Message.CampaignNow.class));
        node.submit(3);
        node.receive(2, forward(3));
        assertEquals(6, node.lastIndex());
        assertEquals(3, node.acknowledgedBy(3).sentOne(3, Message.CampaignNow.class).term());
        assertEquals(List.of(), node.acknowledgedBy(3).sent(3, Message.CampaignNow.class));
    }

    @Test
    void shouldGoOnWhenItsSuccessorDoesNotTakeOver() {
        node.acknowledgedBy(2, 3).take(new Input.TransferLeadership());
        node.submit(1);

        node.pass(RaftSettings.ELECTION_NANOS_MAX - 1);
        node.acknowledgedBy(3);
        assertEquals(4, node.lastIndex());

        node.pass(1);
        node.take(new Input.Tick());
        assertEquals(5, node.lastIndex());
    }

    @Test
    void shouldHandOverToANodeRatherThanToAWitness() {
        node = new DrivenReplica(List.of(voter(1), witness(2), voter(3))).elected();

        node.acknowledgedBy(2, 3).take(new Input.TransferLeadership());

        assertEquals(1, node.sent(3, Message.CampaignNow.class).size());
    }

    @Test
    void shouldHandOverAsAWitnessAndNotTryAgainAtOnce() {
        node = new DrivenReplica(List.of(witness(1), voter(2), voter(3))).elected();
        List<Long> orderedAt = new ArrayList<>();

        for (int heartbeat = 0; heartbeat < 60; heartbeat++) {
            node.acknowledgedBy(2).pass(RaftSettings.HEARTBEAT_NANOS);
            node.sent(2, Message.CampaignNow.class).forEach(_ -> orderedAt.add(node.now));
        }

        assertEquals(2, orderedAt.size());
        assertEquals(10 * RaftSettings.ELECTION_NANOS_MAX, orderedAt.get(1) - orderedAt.get(0));
    }

    @ParameterizedTest(name = "from node {0} to node {1}")
    @CsvSource({"1, 2", "2, 3", "3, 4", "4, 1"})
    void shouldHandOverInTurnAmongEqualJournals(int self, int successor) {
        List<Member> all = new ArrayList<>(members(4));
        all.add(0, all.remove(self - 1));
        node = new DrivenReplica(all).elected();
        all.stream().skip(1).forEach(other -> node.acknowledgedBy(other.id()));

        node.take(new Input.TransferLeadership());

        assertEquals(1, node.sent(successor, Message.CampaignNow.class).size());
    }

    @Test
    void shouldNotCountWhatAFollowerHadInItsEarlierTerm() {
        // given that only node 2 had the entries 4 to 6, which another leader has replaced
        node = new DrivenReplica(members(5), 1, 1, 2).elected();
        node.receive(2, forward(3));
        node.receive(2, forward(3));
        node.acknowledgedBy(2);
        node.receive(5, new Message.Append(4, 3, 2, 0, 4, 0, 0, List.of(entry(4, 4))));

        // when
        node.elected().acknowledgedBy(3);

        // then
        assertEquals(0, node.committedIndex());
        assertEquals(5, node.acknowledgedBy(4).committedIndex());
    }

    @Test
    void shouldHaveRoomAgainAfterItsUncommittedEntriesWereReplaced() {
        // given a full backlog, which another leader replaces
        int backlogBytesMax = 3 * Weight.of(entry(1, 1));
        RaftSettings small = new RaftSettings(1000, 10, 1000, 1000, backlogBytesMax, 10, 10);
        node =
                new DrivenReplica(small, Doubt.NONE, members(3), 1, 1, 2)
                        .elected()
                        .acknowledgedBy(2);
        assertEquals(3, orderedOfTenRequests());
        node.receive(3, new Message.Append(4, 4, 3, 4, 5, 0, 0, List.of(entry(5, 4))));

        // when
        node.elected().acknowledgedBy(2);

        // then
        assertEquals(3, orderedOfTenRequests());
    }

    @Test
    void shouldStoreAndCommitInOneStepIfItIsAloneAndNeedsNoSync() {
        node = new DrivenReplica(members(1));
        node.isDurableAtOnce = true;

        node.takeWithoutSync(new Input.Tick());

        assertEquals(List.of("ballot", "append", "deliver"), node.effects);
    }

    @Test
    void shouldKeepTheWholeJournalForALiveFollowerThatHasNoneOfIt() {
        node.acknowledgedBy(2).take(new Input.DropAllowed(4));

        assertEquals(1, node.journal.firstKey());
    }

    @Test
    void shouldFreeAFullDiskWithoutAStep() {
        node.now += LEASE_NANOS; // the disk has held it up
        node.acknowledgedBy(2).acknowledge(3, 2);

        assertEquals(2, node.replica.dropUpTo(4, node.now).index(), "node 3 needs the rest");
    }

    @Test
    void shouldSendASnapshotToAFollowerThatReturnsAfterItsEntriesWereDropped() {
        node.leadFor(ELECTION_NANOS_MAX, 2);
        node.take(new Input.DropAllowed(4));
        node.leadFor(2 * RETRY_NANOS, 2);

        node.receive(3, new Message.HeartbeatReply(3, 0, PEER_INCARNATION, false));

        assertEquals(List.of("snapshot"), node.effects);
    }

    @Test
    void shouldSendAnEntryAtOnceToTheFollowerWhoseCallerWaits() {
        node.leadFor(2 * HEARTBEAT_NANOS, 2, 3);

        node.receive(3, forward(3));

        assertEquals(1, node.sent(3, Message.Append.class).size());
        assertEquals(List.of(), node.sent(2, Message.class), "two nodes are a majority");
    }

    @Test
    void shouldNotWaitForAFollowerInDoubtToFormAMajority() {
        node.leadFor(2 * HEARTBEAT_NANOS, 2, 3);
        node.receive(2, new Message.HeartbeatReply(3, 4, PEER_INCARNATION, true));

        node.submit(1);

        assertEquals(1, node.sent(3, Message.Append.class).size());
    }

    @Test
    void shouldNotAnnounceACommitToAFollowerThatHasConcludedIt() {
        node.leadFor(2 * HEARTBEAT_NANOS, 2, 3);
        node.receive(3, forward(3));

        node.receive(3, new Message.AppendReply(3, true, 5, 5, 0, PEER_INCARNATION, false, 5));

        assertEquals(5, node.committedIndex());
        assertEquals(List.of(), node.sent(3, Message.class));
    }

    @Test
    void shouldLeaveALateCommitToAHeartbeatThatIsAboutToBeSent() {
        node.pass(HEARTBEAT_NANOS - NOTICE_NANOS);

        node.acknowledgedBy(2);
        assertEquals(List.of(), node.sent(2, Message.class));

        node.pass(NOTICE_NANOS);
        assertEquals(
                new Message.Heartbeat(3, 4, 4, PEER_INCARNATION), node.sentOne(2, Message.class));
    }

    @Test
    void shouldFreeTheMemoryOfOldEntriesOnceAllFollowersHaveThem() {
        // given that only the memory can supply entry 5
        node.unreadableIndex = 5;
        for (int i = 0; i < 2 * Log.DELIVERED_TAIL_COUNT_MAX; i++) {
            node.acknowledgedBy(2).receive(2, forward(3));
        }
        assertEquals(1, node.replica.log().pollEntries(5, 1, 1).orElseThrow().size());

        // when
        node.acknowledgedBy(3).take(new Input.Tick());

        // then
        assertEquals(List.of(), node.replica.log().pollEntries(5, 1, 1).orElseThrow());
    }

    private long orderedOfTenRequests() {
        long before = node.lastIndex();
        for (int i = 0; i < 10; i++) {
            node.receive(2, forward(node.term()));
        }
        return node.lastIndex() - before;
    }

    private static Message forward(long term) {
        return new Message.Forward(
                term, List.of(new ClientRequest(7, 0, Author.UNKNOWN, DrivenReplica.CHANGE)));
    }
}
