package org.jpmxcfs.transport.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;

/**
 * A follower has entries 1 and 2 of term 1 and 3 of term 2, all committed, and gets a new leader.
 */
class ContradictionTest {
    private final RaftSettings settings = RaftSettings.defaults();
    private final Replica replica = CommitNoticeTest.replica(settings);

    ContradictionTest() {
        replica.step(received(2, 2, 0, 0, 3, entry(1, 1), entry(2, 1), entry(3, 2)), 0);
        assertEquals(3, replica.log().committedIndex());
    }

    @Test
    void shouldFollowALeaderWithTheSameHistory() {
        replica.step(received(3, 4, 2, 1, 4, entry(3, 2), entry(4, 4)), 1);

        assertEquals(4, replica.log().committedIndex());
    }

    @Test
    void shouldNameTheFirstCommittedEntryThatTheLeaderHasNot() {
        ContradictionException found =
                assertThrows(
                        ContradictionException.class,
                        () -> replica.step(received(3, 4, 2, 1, 4, entry(3, 3), entry(4, 4)), 1));

        assertEquals(3, found.fromIndex());
    }

    @Test
    void shouldNoticeItByTheEntryBefore() {
        assertThrows(
                ContradictionException.class,
                () -> replica.step(received(3, 4, 3, 3, 4, entry(4, 4)), 1));
    }

    @Test
    void shouldNoticeALeaderOfTheSameTermsByItsLastEntry() {
        // given a member that starts with three committed entries
        SnapshotMetadata mark = new SnapshotMetadata(0, 0, CommitNoticeTest.members(3));
        ReplicaRecovery recovery = new ReplicaRecovery(new Ballot(2, 3), mark, 0, 3, Doubt.NONE);
        List.of(entry(1, 1), entry(2, 2), entry(3, 2)).forEach(recovery::accept);
        Replica restarted = CommitNoticeTest.replica(settings, recovery);

        // when the leader that has heard of it has opened the same term, and ends before
        Message append =
                new Message.Append(
                        2, 1, 1, 2, 2, CommitNoticeTest.INCARNATION, 2, List.of(entry(2, 2)));
        ContradictionException found =
                assertThrows(
                        ContradictionException.class,
                        () -> restarted.step(new Input.Received(3, append), 1));

        // then all since the beginning of that term is in doubt
        assertEquals(2, found.fromIndex());
    }

    @Test
    void shouldNoticeALeaderWhoseTermBeginsWithinItsSnapshot() {
        // given
        Replica standby = withSnapshotOf(5, 2);

        // when
        ContradictionException found =
                assertThrows(
                        ContradictionException.class,
                        () -> standby.step(received(3, 4, 3, 2, 3, entry(4, 4)), 1));

        // then
        assertEquals(4, found.fromIndex());
    }

    @Test
    void shouldFollowALeaderThatSendsWhatItsSnapshotHolds() {
        Replica standby = withSnapshotOf(5, 2);

        standby.step(received(3, 4, 3, 1, 6, entry(4, 2), entry(5, 2), entry(6, 4)), 1);

        assertEquals(6, standby.log().committedIndex());
    }

    /** If a follower reports the leader's last index, it gets no entries before the next change. */
    @Test
    void shouldNoticeItByAHeartbeat() {
        Input heartbeat = new Input.Received(3, new Message.Heartbeat(4, 3, 3, 0));

        assertThrows(ContradictionException.class, () -> replica.step(heartbeat, 1));
    }

    @Test
    void shouldLeadWhileAMemberSaysThatItHasMore() {
        // given a leader whose only entry opened its term
        Replica leader = CommitNoticeTest.replica(settings);
        leader.step(new Input.Tick(), 2 * RaftSettings.ELECTION_NANOS_MAX);
        long now = 2 * RaftSettings.ELECTION_NANOS_MAX;
        leader.step(new Input.Received(2, new Message.VoteReply(1, true, true, false)), now);
        leader.step(new Input.Received(2, new Message.VoteReply(1, false, true, false)), now);
        leader.step(new Input.Persisted(1), now);

        // when a member that has committed 5000 others answers
        leader.step(new Input.Received(3, new Message.HeartbeatReply(1, 5000, 7, false)), now);
        leader.step(
                new Input.Received(3, new Message.AppendReply(1, true, 0, 5000, 0, 7, false, 0)),
                now);

        // then it does not count for what is committed here
        assertEquals(Role.LEADER, leader.termState().role());
        assertEquals(0, leader.log().committedIndex());
    }

    @Test
    void shouldFollowAnIdleLeaderAfterARestart() {
        Replica restarted = withSnapshotOf(5, 2);
        long echo = restarted.recoveryDoubt().incarnation();

        restarted.step(
                new Input.Received(3, new Message.Append(2, 5, 2, 5, 5, echo, 5, List.of())), 0);

        assertTrue(restarted.isQuorate());
    }

    @Test
    void shouldNoticeALeaderWithAnEarlierTermAtItsSnapshot() {
        Replica restarted = withSnapshotOf(5, 2);

        assertThrows(
                ContradictionException.class,
                () -> restarted.step(received(3, 4, 5, 1, 6, entry(6, 4)), 0));
    }

    @Test
    void shouldDoubtTheWholeTermInWhichTheHistoriesDiverge() {
        // The leader's entry 3 is of term 1, so its earlier entries of that term may differ, too.
        ContradictionException found =
                assertThrows(
                        ContradictionException.class,
                        () -> replica.step(received(3, 4, 3, 1, 4, entry(4, 4)), 1));

        assertEquals(1, found.fromIndex());
    }

    private Replica withSnapshotOf(long index, long term) {
        SnapshotMetadata mark = new SnapshotMetadata(index, term, CommitNoticeTest.members(3));
        return CommitNoticeTest.replica(
                settings, new ReplicaRecovery(new Ballot(term, 3), mark, index, index, Doubt.NONE));
    }

    private static Input received(
            int from, long term, long prevIndex, long prevTerm, long committed, Entry... entries) {
        return new Input.Received(
                from,
                new Message.Append(
                        term,
                        prevIndex,
                        prevTerm,
                        committed,
                        committed,
                        0,
                        committed,
                        Arrays.asList(entries)));
    }

    private static Entry entry(long index, long term) {
        return new Entry(index, term, 2, index, 0, new Mutation.Create(Location.of("f" + index)));
    }
}
