package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.PEER_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.SELF_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.entry;
import static org.jpmxcfs.transport.raft.core.RaftSettings.ELECTION_NANOS_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Node 1 was rolled back with its memory to entry 1, and its peers know of later entries. */
class RollbackEvidenceTest {
    private static final long REQUEST = 7;

    private final DrivenReplica node = new DrivenReplica(CommitNoticeTest.members(3));

    @Test
    void shouldRemindOnlyAFollowerThatReportsLessThanBefore() {
        node.elected().submit(REQUEST);
        node.acknowledgedBy(2);

        node.receive(2, new Message.HeartbeatReply(1, 2, PEER_INCARNATION, false));
        assertEquals(List.of(), node.sent(2, Message.Reminder.class));

        node.receive(2, new Message.HeartbeatReply(1, 1, PEER_INCARNATION, false));
        assertEquals(
                new Message.Reminder(1, PEER_INCARNATION, 2),
                node.sentOne(2, Message.Reminder.class));
    }

    @Test
    void shouldBeInDoubtAfterAReminderUntilTheLeaderVouchesForIt() {
        follow();
        node.submit(REQUEST);

        node.receive(2, new Message.Reminder(1, SELF_INCARNATION, 2));

        assertEquals(List.of("rollback"), node.effects);
        assertEquals(Map.of(REQUEST, Refusal.TIMED_OUT), node.refusals);
        assertFalse(node.replica.isQuorate());

        // The entries alone do not end the doubt: the leader has only vouched for the old start.
        node.receive(2, append(1, SELF_INCARNATION, entry(2, 1)));
        Message.AppendReply reply = node.sentOne(2, Message.AppendReply.class);
        assertNotEquals(SELF_INCARNATION, reply.incarnation());
        assertEquals(Doubt.UNSYNCED, doubt());

        node.receive(2, append(1, reply.incarnation(), entry(3, 1)));
        assertEquals(Doubt.NONE, doubt());
        assertTrue(node.replica.isQuorate());
    }

    @Test
    void shouldGiveDoubtfulVotesForAMinuteAfterTheReminder() {
        follow();
        node.pass(TimeUnit.MINUTES.toNanos(2));
        node.receive(2, new Message.Reminder(1, SELF_INCARNATION, 2));

        node.pass(TimeUnit.SECONDS.toNanos(59));
        node.receive(3, new Message.VoteRequest(2, 1, 1, false, false));
        assertEquals(
                new Message.VoteReply(2, false, true, true),
                node.sentOne(3, Message.VoteReply.class));

        node.pass(TimeUnit.SECONDS.toNanos(2));
        assertEquals(Doubt.NONE, doubt());
    }

    static Stream<Message> outdatedReminders() {
        return Stream.of(
                new Message.Reminder(1, SELF_INCARNATION, 1),
                new Message.Reminder(1, SELF_INCARNATION + 1, 2),
                new Message.Reminder(0, SELF_INCARNATION, 2));
    }

    @ParameterizedTest
    @MethodSource("outdatedReminders")
    void shouldIgnoreAReminderOfAKnownEntryOrAnotherStartOrTerm(Message reminder) {
        follow();

        node.receive(2, reminder);

        assertEquals(List.of(), node.effects);
        assertTrue(node.replica.isQuorate());
    }

    static Stream<Input> inputsThatNameEntryThree() {
        Message heartbeatReply = new Message.HeartbeatReply(1, 3, PEER_INCARNATION, false);
        Message appendReply = new Message.AppendReply(1, true, 1, 3, 0, PEER_INCARNATION, false, 3);
        return Stream.of(
                new Input.Replied(List.of(new Input.Received(2, heartbeatReply))),
                new Input.Replied(List.of(new Input.Received(2, appendReply))),
                new Input.Received(2, append(2, 0, entry(3, 1))),
                new Input.Received(2, append(2, 0, entry(4, 2))));
    }

    /** Its new entry 2 has the index and term of another one, which the peers have committed. */
    @ParameterizedTest
    @MethodSource("inputsThatNameEntryThree")
    void shouldStepDownAndDiscardWhatItHasOrderedSinceTheRollback(Input evidence) {
        node.elected().acknowledgedBy(2, 3).submit(REQUEST);

        node.take(evidence);

        assertEquals(Role.FOLLOWER, node.role());
        assertEquals(List.of("rollback", "truncate"), node.effects);
        assertEquals(Map.of(REQUEST, Refusal.TIMED_OUT), node.refusals);

        node.receive(2, append(2, 0, entry(2, 1), entry(3, 1), entry(4, 2)));
        assertEquals(entry(2, 1), node.journal.get(2L));
        assertEquals(4, node.committedIndex());
    }

    @Test
    void shouldKeepLeadingWhenAPeerRestartsWithAnotherHistory() {
        node.elected().acknowledgedBy(2, 3);
        Message reply = new Message.AppendReply(1, true, 1, 9, 0, PEER_INCARNATION + 1, false, 9);

        node.receive(2, reply);
        node.receive(2, reply);

        assertEquals(Role.LEADER, node.role());
    }

    @Test
    void shouldNotAnswerACallerWithTheOutcomeOfAForgottenRequest() {
        follow();
        node.submit(REQUEST);
        long otherTimeMillis = 5;

        node.receive(
                2,
                append(1, 0, new Entry(2, 1, 1, REQUEST, otherTimeMillis, DrivenReplica.CHANGE)));

        assertEquals(List.of(), node.answered);
        assertEquals(Map.of(REQUEST, Refusal.TIMED_OUT), node.refusals);
    }

    @Test
    void shouldGiveUpItsCandidacyAfterARollback() {
        // given a former leader that stands again
        DrivenReplica candidate = new DrivenReplica(members(3)).elected();
        candidate.pass(2 * ELECTION_NANOS_MAX);
        candidate.receive(2, new Message.VoteReply(2, true, true, false));
        assertEquals(Role.CANDIDATE, candidate.role());

        // when it is shown an entry of its own term that it does not know
        candidate.receive(3, new Message.Append(2, 5, 1, 5, 6, 0, 6, List.of()));
        candidate.receive(2, new Message.VoteReply(2, false, true, false));

        // then
        assertEquals(Role.FOLLOWER, candidate.role());
    }

    private void follow() {
        node.receive(
                2, new Message.Append(1, 0, 0, 1, 1, SELF_INCARNATION, 1, List.of(entry(1, 1))));
        assertTrue(node.replica.isQuorate());
    }

    private Doubt doubt() {
        return node.replica.recoveryDoubt().doubt();
    }

    /** The leader's newest entries, which are committed and follow an entry of term 1. */
    private static Message append(long term, long echo, Entry... entries) {
        long last = entries[entries.length - 1].index();
        return new Message.Append(
                term, entries[0].index() - 1, 1, last, last, echo, last, List.of(entries));
    }
}
