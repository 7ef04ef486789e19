package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.SELF_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.changed;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.entry;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.voter;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower with entries of the terms 1, 1, 2 and 2, none committed, and a leader of term 3. */
class FollowerTest {
    private static final int LEADER = 2;
    private static final SnapshotMetadata MARK = new SnapshotMetadata(9, 3, members(4));

    private DrivenReplica node = new DrivenReplica(members(3), 1, 1, 2, 2);

    @ParameterizedTest(name = "after entry {0} of term {1}")
    @CsvSource({"5, 3, 4, 2", "4, 3, 4, 2", "4, 1, 2, 1"})
    void shouldRefuseEntriesAfterOneThatItLacksAndSayWhereToGoOn(
            long prevIndex, long prevTerm, long hint, long hintTerm) {
        node.receive(LEADER, append(prevIndex, prevTerm, 9, entry(prevIndex + 1, 3)));

        assertEquals(
                new Message.AppendReply(
                        3, false, prevIndex, hint, hintTerm, SELF_INCARNATION, false, 0),
                reply());
        assertEquals(List.of(1L, 1L, 2L, 2L), node.storedTerms());
    }

    @Test
    void shouldGetNoQuorumFromANewLeaderThatKnowsLessThanItWasToldBefore() {
        // given
        DrivenReplica behind = new DrivenReplica(List.of(voter(1), voter(2), voter(3)));
        long echo = DrivenReplica.SELF_INCARNATION;
        behind.receive(2, new Message.Append(1, 0, 0, 1, 1, echo, 1, List.of(entry(1, 1))));
        assertTrue(behind.replica.isQuorate());
        behind.receive(2, new Message.Heartbeat(1, 2, 2, echo));
        behind.pass(RaftSettings.RECEIPT_NANOS_MAX);

        // when
        behind.receive(3, new Message.Heartbeat(2, 1, 3, echo));

        // then
        assertFalse(behind.replica.isQuorate());
        behind.receive(3, new Message.Append(2, 1, 1, 1, 3, echo, 0, List.of(entry(2, 1))));
        assertTrue(behind.replica.isQuorate());
    }

    @Test
    void shouldTakeNothingFromAnEarlierLeaderAndTellItTheTerm() {
        node.receive(3, new Message.Committed(1, 2));
        node.receive(3, new Message.Append(1, 2, 1, 2, 3, 0, 3, List.of(entry(3, 1))));

        assertEquals(
                new Message.AppendReply(2, false, 2, 0, 0, SELF_INCARNATION, false, 0),
                node.sentOne(3, Message.AppendReply.class));
        assertEquals(List.of(1L, 1L, 2L, 2L), node.storedTerms());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void shouldReplaceEntriesFromTheFirstThatDiffersAndAnswerAfterTheSync(int first) {
        // when
        Message newest =
                new Message.Append(
                        3, first - 1, first - 2, 0, first, 0, 0, List.of(entry(first, 3)));
        node.takeWithoutSync(new Input.Received(LEADER, newest));

        // then
        assertEquals(List.of("ballot", "truncate", "append"), node.effects);
        node.sync();
        assertEquals(first, reply().index());
        assertEquals(first, node.journal.lastKey());
    }

    @Test
    void shouldReportUnsyncedEntriesAsReceivedButNotAsStoredIfTheLeaderHasMore() {
        node.takeWithoutSync(new Input.Received(LEADER, append(4, 2, 0, entry(5, 3), entry(6, 3))));

        assertEquals(
                new Message.AppendReply(3, true, 6, 4, 0, SELF_INCARNATION, false, 0), reply());
    }

    /** Leaders of all versions count prevIndex as stored if the index exceeds their journal. */
    @Test
    void shouldNotConfirmSentEntriesWhenItHasCommittedMoreThanTheLeaderHas() {
        node.receive(LEADER, new Message.Append(2, 4, 2, 4, 4, 0, 0, List.of()));

        node.receive(LEADER, new Message.Append(2, 2, 1, 0, 3, 0, 0, List.of(entry(3, 2))));

        assertEquals(
                new Message.AppendReply(2, true, 2, 4, 0, SELF_INCARNATION, false, 4), reply());
    }

    @Test
    void shouldTakeAnEntryOfAnEarlierTermInThePlaceOfAWholeTerm() {
        node.receive(LEADER, append(2, 1, 0, entry(3, 1), entry(4, 3)));

        assertEquals(List.of(1L, 1L, 1L, 3L), node.storedTerms());
        assertEquals(1, node.replica.log().termAt(3));
    }

    @Test
    void shouldKeepLaterEntriesWhenEarlierOnesComeAgain() {
        node.receive(LEADER, append(4, 2, 0, entry(5, 3), entry(6, 3)));

        node.receive(LEADER, append(4, 2, 0, entry(5, 3)));

        assertEquals(6, reply().index());
        assertEquals(6, node.journal.lastKey());
    }

    @Test
    void shouldCommitAndAcknowledgeOnlyWhatThisLeaderHasCompared() {
        // given entries that equal those of the leader before
        node.receive(3, new Message.Append(2, 4, 2, 0, 4, 0, 0, List.of()));

        // when, then
        node.receive(LEADER, new Message.Heartbeat(3, 4, 5, 0));
        assertEquals(0, node.sentOne(LEADER, Message.HeartbeatReply.class).index());
        assertEquals(0, node.committedIndex());

        node.receive(LEADER, append(1, 1, 0, entry(2, 1)));
        assertEquals(2, reply().index());
        assertEquals(2, node.committedIndex());
    }

    @Test
    void shouldLearnOfCommitsFromHeartbeatsAndNotices() {
        node.receive(LEADER, append(4, 2, 0, entry(5, 3)));

        node.receive(LEADER, new Message.Heartbeat(3, 2, 5, 0));
        assertEquals(2, node.committedIndex());
        node.receive(LEADER, new Message.Committed(3, 5));
        assertEquals(5, node.committedIndex());
    }

    @ParameterizedTest(name = "{0} voters, {1}, the leader has stored up to {2}")
    @CsvSource({
        "3, NONE, 5, 5",
        "2, NONE, 5, 5",
        "4, NONE, 5, 0",
        "3, UNSYNCED, 5, 0",
        "3, NONE, 4, 0", // which is of an earlier term
    })
    void shouldConcludeACommitOnlyIfItAndTheLeaderAreAMajority(
            int voters, Doubt doubt, long stored, long committed) {
        node = new DrivenReplica(RaftSettings.defaults(), doubt, members(voters), 1, 1, 2, 2, 3);

        node.receive(LEADER, new Message.Append(3, 5, 3, 0, 5, 0, stored, List.of()));

        assertEquals(committed, node.committedIndex());
    }

    @Test
    void shouldForgetAChangeOfMembersThatIsReplaced() {
        node.receive(
                3, new Message.Append(2, 4, 2, 0, 5, 0, 0, List.of(changed(5, 2, members(4)))));
        assertEquals(members(4), node.replica.members());

        node.receive(LEADER, append(4, 2, 0, entry(5, 3)));

        assertEquals(members(3), node.replica.members());
    }

    @Test
    void shouldStoreTheChunksOfOneSnapshotInOrderAndOnce() {
        assertEquals(0, send(chunk(MARK, 1, 10)).receivedBytes());
        assertEquals(10, send(chunk(MARK, 1, 0)).receivedBytes());
        assertEquals(10, send(chunk(MARK, 1, 0)).receivedBytes());
        assertEquals(List.of("send"), node.effects);
        assertEquals(10, send(chunk(MARK, 1, 20)).receivedBytes());
        assertEquals(0, send(chunk(MARK, 2, 10)).receivedBytes(), "of another digest");
        assertEquals(20, send(chunk(MARK, 1, 10)).receivedBytes());
        assertEquals(List.of("chunk", "send"), node.effects);

        assertFalse(send(chunk(MARK, 1, 20)).installed());
        assertEquals(List.of("chunk", "install", "send"), node.effects);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldChangeItsJournalOnlyOnceASnapshotHasProvedUsable(boolean isUsable) {
        // given a whole snapshot, and entries that come while it is checked
        LongStream.of(0, 10, 20).forEach(offset -> send(chunk(MARK, 1, offset)));
        node.receive(LEADER, append(4, 2, 5, entry(5, 3)));
        assertEquals(List.of(), node.effects);

        // when
        node.take(new Input.SnapshotInstalled(MARK, isUsable));

        // then
        assertEquals(isUsable, node.sentOne(LEADER, Message.SnapshotReply.class).installed());
        assertEquals(isUsable ? 9 : 0, node.committedIndex());
        assertEquals(isUsable ? 0 : 4, node.journal.size());
        assertEquals(members(isUsable ? 4 : 3), node.replica.members());
    }

    @ParameterizedTest
    @CsvSource({"true, NONE", "false, ANYTHING"})
    void shouldCountAgainOnceASnapshotHasBroughtAllOfALeaderThatVouches(
            boolean isUsable, Doubt then) {
        node = new DrivenReplica(RaftSettings.defaults(), Doubt.ANYTHING, members(3), 1, 1, 2, 2);
        node.receive(LEADER, new Message.Heartbeat(3, 9, 9, SELF_INCARNATION));
        LongStream.of(0, 10, 20).forEach(offset -> send(chunk(MARK, 1, offset)));
        assertEquals(Doubt.ANYTHING, node.replica.recoveryDoubt().doubt());

        node.take(new Input.SnapshotInstalled(MARK, isUsable));

        assertEquals(then, node.replica.recoveryDoubt().doubt());
        assertEquals(isUsable, node.effects.contains("trust"));
    }

    @Test
    void shouldNotTakeItsEntriesForTheLeadersAfterAnUnusableSnapshot() {
        LongStream.of(0, 10, 20).forEach(offset -> send(chunk(MARK, 1, offset)));
        node.take(new Input.SnapshotInstalled(MARK, false));

        node.receive(LEADER, new Message.Heartbeat(3, 9, 9, 0));

        assertEquals(0, node.sentOne(LEADER, Message.HeartbeatReply.class).index());
        assertEquals(0, node.committedIndex());
    }

    @Test
    void shouldNeedNoSnapshotOfEntriesThatItHasAndKeepThoseAfterIt() {
        assertFalse(send(chunk(new SnapshotMetadata(3, 3, members(3)), 1, 0)).installed());

        for (int repeated = 0; repeated < 2; repeated++) {
            assertTrue(send(chunk(new SnapshotMetadata(3, 2, members(3)), 1, 0)).installed());
            assertEquals(3, node.committedIndex());
            assertEquals(4, node.journal.size());
        }
    }

    @Test
    void shouldStopAtASnapshotThatContradictsWhatItHasCommitted() {
        node.receive(LEADER, append(4, 2, 4));

        assertThrows(
                ContradictionException.class,
                () -> send(chunk(new SnapshotMetadata(4, 3, members(3)), 1, 0)));
    }

    @Test
    void shouldStopIfItsLeaderReplacesAnEntryThatItHasConfirmedToThatLeader() {
        node.receive(LEADER, append(4, 2, 0));

        assertThrows(
                IllegalStateException.class,
                () -> node.receive(LEADER, append(3, 2, 0, entry(4, 3))));

        assertEquals(List.of(1L, 1L, 2L, 2L), node.storedTerms());
    }

    private Message.AppendReply reply() {
        return node.sentOne(LEADER, Message.AppendReply.class);
    }

    private Message.SnapshotReply send(Message.SnapshotChunk chunk) {
        node.receive(LEADER, chunk);
        return node.sentOne(LEADER, Message.SnapshotReply.class);
    }

    /** A third of a snapshot. */
    private static Message.SnapshotChunk chunk(SnapshotMetadata mark, int digest, long offset) {
        return new Message.SnapshotChunk(
                3, mark, 30, new byte[] {(byte) digest}, offset, new byte[10]);
    }

    private static Message append(long prevIndex, long prevTerm, long committed, Entry... entries) {
        return new Message.Append(3, prevIndex, prevTerm, committed, 9, 0, 0, List.of(entries));
    }
}
