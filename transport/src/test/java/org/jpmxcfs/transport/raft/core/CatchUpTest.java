package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.PEER_INCARNATION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 3 returns with an empty journal. It gets entries, unless a snapshot is the better way. */
class CatchUpTest {
    private static final int AWAY = 3;
    private static final int ENTRIES = 1000;
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** One entry is in flight at a time. */
    private static final RaftSettings SETTINGS =
            new RaftSettings(100, 1, 100, 1000, 1 << 20, 1000, 10);

    private final DrivenReplica leader =
            new DrivenReplica(
                    SETTINGS,
                    Doubt.NONE,
                    members(3),
                    LongStream.generate(() -> 1).limit(ENTRIES).toArray());
    private long received;
    private boolean hasTakenSnapshot;

    @BeforeEach
    void elect() {
        leader.elected();
    }

    @Test
    void shouldSendAllEntriesIfThreeFurtherPeriodsCompleteThem() {
        reportEmptyJournal();

        receive(3, 340);

        assertFalse(hasTakenSnapshot);
        assertEquals(leader.lastIndex(), received);
    }

    @Test
    void shouldSendASnapshotIfTheEntriesWouldTakeLonger() {
        reportEmptyJournal();

        receive(2, 95);
        assertFalse(hasTakenSnapshot);

        receive(2, 10);
        assertTrue(hasTakenSnapshot);
    }

    @Test
    void shouldKeepSendingEntriesIfTheSnapshotIsLargerThanThey() {
        leader.stateBytes = 1 << 20;
        reportEmptyJournal();

        receive(2, 510);

        assertFalse(hasTakenSnapshot);
        assertEquals(leader.lastIndex(), received);
    }

    @Test
    void shouldNotTakeAnOutageForASlowRate() {
        reportEmptyJournal();
        receive(3, 5);

        receive(0, 150);
        receive(3, 340);

        assertFalse(hasTakenSnapshot);
        assertEquals(leader.lastIndex(), received);
    }

    @Test
    void shouldSendASnapshotInPlaceOfAnUnreadableEntryAndThenEntriesAgain() {
        // given
        reportEmptyJournal();
        leader.unreadableIndex = 5;

        // when
        receive(4, 1);
        leader.take(new Input.SnapshotTaken(ENTRIES, 10, new byte[32]));

        // then
        assertEquals(ENTRIES, leader.sentOne(AWAY, Message.SnapshotChunk.class).mark().index());
        leader.receive(
                AWAY, new Message.SnapshotReply(leader.term(), ENTRIES, 0, true, PEER_INCARNATION));
        assertEquals(ENTRIES, leader.sentOne(AWAY, Message.Append.class).prevIndex());
    }

    /** It has given up a wrong tree, and would meet the cause again after the old snapshot. */
    @Test
    void shouldTakeANewSnapshotForAPeerThatNeedsOneAgain() {
        // given
        leader.acknowledgedBy(2, AWAY);
        leader.take(new Input.DropAllowed(10));
        leader.take(new Input.SnapshotTaken(29, 10, new byte[32]));
        long restarted = PEER_INCARNATION + 1;

        // when
        leader.receive(AWAY, new Message.HeartbeatReply(leader.term(), 0, restarted, false));
        leader.receive(
                AWAY,
                new Message.AppendReply(
                        leader.term(), false, leader.lastIndex(), 0, 0, restarted, false, 0));

        // then
        assertEquals(List.of(), leader.sent(AWAY, Message.SnapshotChunk.class));
        assertTrue(leader.effects.contains("snapshot"), leader.effects::toString);
    }

    @Test
    void shouldKeepWaitingForTheSnapshotWhenThePeerRepeatsItsPosition() {
        reportEmptyJournal();
        leader.unreadableIndex = 5;
        receive(4, 1);
        leader.unreadableIndex = 0;

        leader.acknowledge(AWAY, 4);

        assertEquals(List.of(), leader.sent(AWAY, Message.Append.class));
    }

    @Test
    void shouldNotKeepTheJournalForASnapshotWhoseReceiverHasGone() {
        // given
        beginSnapshot();

        // when
        receive(0, 110);
        leader.take(new Input.DropAllowed(ENTRIES + 1));

        // then
        assertEquals(ENTRIES + 1, leader.replica.log().mark().index());
        assertFalse(leader.effects.contains("snapshot"), "no snapshot before its return");
    }

    @Test
    void shouldEndAtAnUnreadableEntryThatItHasNotAppliedItself() {
        leader.unreadableIndex = 1;

        assertThrows(IllegalStateException.class, this::refuseProbe);
    }

    @Test
    void shouldKeepTheEntriesAfterASnapshotWhoseReceiverIsBrieflySilent() {
        beginSnapshot();

        receive(0, 50);

        assertEquals(ENTRIES, dropAll());
    }

    @Test
    void shouldNotKeepTheJournalForASnapshotOnceItNoLongerLeads() {
        beginSnapshot();

        leader.receive(2, new Message.Heartbeat(leader.term() + 1, 0, ENTRIES + 2, 0));

        assertEquals(ENTRIES + 1, dropAll());
    }

    @ParameterizedTest(name = "incarnation {0}")
    @ValueSource(longs = {PEER_INCARNATION, PEER_INCARNATION + 1})
    void shouldNotKeepTheJournalForASnapshotWhoseConfirmationWasLost(long incarnation) {
        beginSnapshot();

        leader.receive(
                AWAY, new Message.HeartbeatReply(leader.term(), ENTRIES + 1, incarnation, false));

        assertEquals(ENTRIES + 1, dropAll());
    }

    @Test
    void shouldSendASnapshotIfThePeerSlowsDownAfterAFastPeriod() {
        reportEmptyJournal();
        receive(4, 100);
        assertFalse(hasTakenSnapshot);

        receive(1, 110);

        assertTrue(hasTakenSnapshot);
    }

    @Test
    void shouldNotJudgeTheRateOfAPeerThatAnswersButReceivesNothing() {
        reportEmptyJournal();

        for (int tick = 0; tick < 250; tick++) {
            receive(0, 1);
            leader.acknowledge(AWAY, 0);
            assertFalse(leader.effects.contains("snapshot"));
        }
    }

    /** An entry is unreadable, so the peer gets a snapshot of all entries but the last. */
    private void beginSnapshot() {
        reportEmptyJournal();
        leader.unreadableIndex = 5;
        receive(4, 1);
        leader.take(new Input.SnapshotTaken(ENTRIES, 10, new byte[32]));
    }

    /** Allows all entries to be dropped, and returns the last one that is. */
    private long dropAll() {
        leader.take(new Input.DropAllowed(ENTRIES + 1));
        return leader.replica.log().mark().index();
    }

    private void reportEmptyJournal() {
        leader.acknowledgedBy(2).pass(2 * TICK_NANOS);
        refuseProbe();
    }

    private void refuseProbe() {
        leader.receive(
                AWAY,
                new Message.AppendReply(
                        leader.term(), false, ENTRIES, 0, 0, PEER_INCARNATION, false, 0));
    }

    /** The peer confirms so many entries in each tick, while node 2 keeps the majority. */
    private void receive(int entriesPerTick, int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            leader.acknowledgedBy(2).pass(TICK_NANOS);
            for (int i = 0; i < entriesPerTick && received < leader.lastIndex(); i++) {
                received += hasTakenSnapshot ? 0 : 1;
                leader.acknowledge(AWAY, received);
                hasTakenSnapshot |= leader.effects.contains("snapshot");
            }
        }
    }
}
