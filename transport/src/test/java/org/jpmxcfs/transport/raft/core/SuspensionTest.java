package org.jpmxcfs.transport.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;

/** A replica whose process was suspended while other nodes sent messages. */
class SuspensionTest {
    private static final Input HEARTBEAT =
            new Input.Received(2, new Message.Heartbeat(1, 0, 1, CommitNoticeTest.INCARNATION));

    private final RaftSettings settings = RaftSettings.defaults();
    private final Replica replica = CommitNoticeTest.replica(settings);
    private long now;

    @Test
    void shouldReadWhatWasSaidBeforeItMissesTheLeader() {
        // given a follower whose start the leader knows
        becomeQuorate();

        // when it comes late to its next turn
        now += RaftSettings.LEASE_NANOS;

        // then it asks nobody for votes, and takes changes only after a message that is new
        assertEquals(List.of(), step(new Input.Tick()).send);
        assertFalse(replica.isQuorate());
        step(HEARTBEAT);
        assertFalse(replica.isQuorate());
        now += RaftSettings.ELECTION_NANOS_MIN;
        step(HEARTBEAT);
        assertTrue(replica.isQuorate());
    }

    @Test
    void shouldNotTakeOldMessagesForNewAfterASecondPause() {
        // given a follower that has hung for minutes
        becomeQuorate();
        now += 20 * RaftSettings.LEASE_NANOS;
        step(new Input.Tick());

        // when it pauses again before it reads what has waited
        now += 2 * RaftSettings.ELECTION_NANOS_MAX;
        step(HEARTBEAT);

        // then only a later message gives it quorum
        assertFalse(replica.isQuorate());
        now += RaftSettings.ELECTION_NANOS_MIN;
        step(HEARTBEAT);
        assertTrue(replica.isQuorate());
    }

    @Test
    void shouldKeepItsQuorumWhileEachStepWaitsForASlowDisk() {
        becomeQuorate();

        while (now < 3 * RaftSettings.LEASE_NANOS) {
            now += 2 * RaftSettings.ELECTION_NANOS_MAX;
            step(HEARTBEAT);
            assertTrue(replica.isQuorate());
        }
    }

    @Test
    void shouldMissALeaderThatIsSilentWhileItListens() {
        // given a follower
        step(new Input.Received(2, new Message.Heartbeat(1, 0, 1, 0)));

        // when it hears nothing through many turns
        long end = now + RaftSettings.ELECTION_NANOS_MAX;
        while (now < end) {
            now += RaftSettings.HEARTBEAT_NANOS / 4;
            step(new Input.Tick());
        }

        // then
        assertEquals(Role.PRE_CANDIDATE, replica.termState().role());
    }

    @Test
    void shouldKeepLeadingWhenItWasAwayItself() {
        // given a leader
        step(new Input.Tick());
        now += 2 * RaftSettings.ELECTION_NANOS_MAX;
        while (replica.termState().role() != Role.PRE_CANDIDATE) {
            assertTrue(now < TimeUnit.HOURS.toNanos(1), "it does not ask for votes");
            now += RaftSettings.HEARTBEAT_NANOS / 4;
            step(new Input.Tick());
        }
        step(new Input.Received(3, new Message.VoteReply(1, true, true, false)));
        step(new Input.Received(3, new Message.VoteReply(1, false, true, false)));
        assertEquals(Role.LEADER, replica.termState().role());

        // when it comes late to its next turn
        now += 10 * RaftSettings.ELECTION_NANOS_MAX;
        step(new Input.Tick());

        // then the answers that wait for it are heard first
        assertEquals(Role.LEADER, replica.termState().role());
    }

    @Test
    void shouldNotSendARequestWhoseCallerHasGivenUp() {
        // given a request that waits for an answer
        step(HEARTBEAT);
        assertEquals(1, forwarded(submitted(now + 4 * RaftSettings.RETRY_NANOS)));

        // when the process goes on after the deadline, with a new connection
        now += 100 * RaftSettings.RETRY_NANOS;

        // then
        assertEquals(0, forwarded(new Input.Connected(2)));
        assertEquals(0, replica.requestCount());
    }

    @Test
    void shouldNotSendARequestThatItTakesAfterItsDeadline() {
        step(HEARTBEAT);

        assertEquals(0, forwarded(submitted(now - 1)));
    }

    @Test
    void shouldRepeatARequestLessAndLessOften() {
        // given
        step(HEARTBEAT);
        step(submitted(now + 100 * RaftSettings.RETRY_NANOS));

        // when the leader is heard, and does not order it
        long repeated = 0;
        while (now < 8 * RaftSettings.RETRY_NANOS) {
            now += RaftSettings.RETRY_NANOS / 5;
            repeated += forwarded(HEARTBEAT);
        }

        // then it is sent after 1, 3 and 7 times the first pause
        assertEquals(3, repeated);
    }

    private void becomeQuorate() {
        List<Entry> opening = List.of(new Entry(1, 1, 2, 0, 0, new Mutation.TermOpened()));
        step(new Input.Received(2, new Message.Append(1, 0, 0, 1, 1, 0, 1, opening)));
        step(new Input.Persisted(1));
        step(HEARTBEAT);
        assertTrue(replica.isQuorate());
    }

    private static Input submitted(long deadlineNanos) {
        Mutation change = new Mutation.Create(Location.of("file"));
        ClientRequest request = new ClientRequest(7, 0, Author.UNKNOWN, change);
        return new Input.Submitted(List.of(new Submission(request, deadlineNanos)));
    }

    private long forwarded(Input input) {
        return step(input).send.stream()
                .filter(sent -> sent.message() instanceof Message.Forward)
                .count();
    }

    private Step step(Input input) {
        return replica.step(input, now);
    }
}
