package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.TIMEOUT_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.HEARTBEAT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a follower of node 2 does with the requests of its callers. */
class SubmissionsTest {
    private final DrivenReplica node = new DrivenReplica(members(3));

    @BeforeEach
    void follow() {
        node.receive(2, heartbeat(1));
    }

    @Test
    void shouldAnswerACallerOnlyByAnEntryOfThisNode() {
        node.submit(7);

        deliver(3, 7);
        assertEquals(List.of(), node.answered);
        assertEquals(1, node.replica.requestCount());

        deliver(1, 7);
        deliver(1, 7);
        assertEquals(List.of(7L), node.answered);
        assertEquals(0, node.replica.requestCount());
    }

    @Test
    void shouldSendAgainOverANewConnectionAndInANewTerm() {
        node.submit(1, 2);
        assertEquals(List.of(1L, 2L), forwarded(2));

        node.take(new Input.Connected(3));
        assertEquals(List.of(), forwarded(2));
        node.take(new Input.Connected(2));
        assertEquals(List.of(1L, 2L), forwarded(2));
        node.receive(2, heartbeat(2));
        assertEquals(List.of(1L, 2L), forwarded(2));
    }

    @Test
    void shouldSendAgainWhatALaterRequestHasOvertaken() {
        node.submit(1, 2, 3);

        deliver(1, 2);

        assertEquals(List.of(1L), forwarded(2));
    }

    @Test
    void shouldRepeatTheOldestRequestAfterGrowingPauses() {
        node.submit(1, 2);
        List<Long> repeatedAtMillis = new ArrayList<>();

        for (long millis = 100; millis <= 12_000; millis += 100) {
            node.receive(2, heartbeat(1));
            node.pass(TimeUnit.MILLISECONDS.toNanos(100));
            if (forwarded(2).equals(List.of(1L))) {
                repeatedAtMillis.add(millis);
            }
        }

        assertEquals(List.of(500L, 1_500L, 3_500L, 7_500L, 11_500L), repeatedAtMillis);
    }

    @Test
    void shouldSendAllAgainWhenTheRepetitionOfTheOldestIsAnsweredAtOnce() {
        node.submit(1, 2, 3);
        node.pass(RaftSettings.RETRY_NANOS / 2);
        node.receive(2, heartbeat(1));
        node.pass(RaftSettings.RETRY_NANOS / 2);
        assertEquals(List.of(1L), forwarded(2));

        deliver(1, 1);

        assertEquals(List.of(2L, 3L), forwarded(2));
    }

    @Test
    void shouldSendNoRequestBeyondWhatTheStateMachineRemembers() {
        long window = Submissions.WINDOW;

        node.submit(1, window, window + 1);
        assertEquals(List.of(1L, window), forwarded(2));

        deliver(1, 1);
        assertEquals(List.of(window + 1), forwarded(2));
    }

    @Test
    void shouldRefuseARequestWithoutRoom() {
        int countMax = RaftSettings.defaults().requestCountMax();

        node.submit(LongStream.rangeClosed(1, countMax + 1).toArray());

        assertEquals(Map.of(countMax + 1L, Refusal.TIMED_OUT), node.refusals);
    }

    /** "No quorum" tells a caller that nothing was changed. */
    @Test
    void shouldSayNoQuorumOnlyOfARequestThatNoLeaderCanHave() {
        // given one that was sent, and one that waits for the election
        node.submit(1);
        node.pass(TIMEOUT_NANOS);
        node.submit(2);
        node.pass(RaftSettings.LEASE_NANOS - 1 - node.now);
        assertEquals(Map.of(), node.refusals);

        // when the quorum ends
        node.pass(1);

        // then
        assertEquals(Map.of(1L, Refusal.TIMED_OUT, 2L, Refusal.NO_QUORUM), node.refusals);
    }

    @Test
    void shouldSendAWaitingRequestToALeaderThatComesBeforeTheQuorumEnds() {
        node.pass(TIMEOUT_NANOS);
        node.submit(1);
        node.pass(RaftSettings.LEASE_NANOS - 1 - node.now);

        node.receive(3, heartbeat(2));

        assertEquals(List.of(1L), forwarded(3));
    }

    @Test
    void shouldForwardNoMoreThanABatchInOneMessage() {
        int batchBytes = 2 * Weight.of(DrivenReplica.CHANGE, Author.UNKNOWN);
        RaftSettings small = new RaftSettings(batchBytes, 10, 10_000, 10_000, 10_000, 10, 10);
        DrivenReplica follower = new DrivenReplica(small, Doubt.NONE, members(3)).updatedBy(2);

        follower.submit(1, 2, 3);
        assertEquals(2, follower.sentOne(2, Message.Forward.class).requests().size());

        follower.take(new Input.Tick());
        assertEquals(3, follower.sentOne(2, Message.Forward.class).requests().getFirst().id());
    }

    @Test
    void shouldRepeatNothingWhileASlowLineDeliversEarlierRequests() {
        node.submit(1, 2, 3, 4);

        for (long request = 1; request <= 4; request++) {
            node.pass(2 * HEARTBEAT_NANOS);
            assertEquals(List.of(), forwarded(2));
            deliver(1, request);
        }
    }

    /** The leader sends the entry of a request, and says that it is committed. */
    private void deliver(int origin, long requestId) {
        long prev = node.lastIndex();
        Entry next = new Entry(prev + 1, 1, origin, requestId, 0, DrivenReplica.CHANGE);
        node.receive(
                2,
                new Message.Append(
                        1, prev, Math.min(prev, 1), prev + 1, prev + 1, 0, 0, List.of(next)));
    }

    private List<Long> forwarded(int leader) {
        return node.sent(leader, Message.Forward.class).stream()
                .flatMap(forward -> forward.requests().stream())
                .map(ClientRequest::id)
                .toList();
    }

    private static Message heartbeat(long term) {
        return new Message.Heartbeat(term, 0, 9, 0);
    }
}
