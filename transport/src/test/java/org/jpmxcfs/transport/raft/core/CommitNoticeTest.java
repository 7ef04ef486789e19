package org.jpmxcfs.transport.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;

/** Who hears when that an entry is committed. */
class CommitNoticeTest {
    static final long INCARNATION = 11;

    static final Arbiter AS_ASKED =
            new Arbiter() {
                @Override
                public Mutation decide(Mutation request) {
                    return request;
                }

                @Override
                public long newestRequestId(int nodeId) {
                    return 0;
                }
            };

    private static final Mutation CHANGE = new Mutation.Create(Location.of("file"));

    private final RaftSettings settings = RaftSettings.defaults();
    private final Replica replica = replica(settings);
    private long now = 2 * RaftSettings.ELECTION_NANOS_MAX;

    @Test
    void shouldTellNodeThatWaitsAtOnceAndOthersInAWhile() {
        // given a leader with a request of node 2
        lead();
        step(
                from(
                        2,
                        new Message.Forward(
                                1, List.of(new ClientRequest(7, 0, Author.UNKNOWN, CHANGE)))));

        // when the other follower has the entry
        Step committed = step(from(3, accepted(2)));

        // then the one that asked hears of it, and nobody else
        assertEquals(List.of(notice(2, 2)), committed.send);
        assertEquals(RaftSettings.NOTICE_NANOS, replica.restNanos(now));

        // and the other one hears of it later
        now += RaftSettings.NOTICE_NANOS;
        assertEquals(List.of(notice(3, 2)), step(new Input.Tick()).send);
        assertTrue(replica.restNanos(now) > RaftSettings.NOTICE_NANOS);
    }

    @Test
    void shouldCommitByRepliesThatArriveTogether() {
        lead();
        step(submitted(1));
        step(submitted(2));

        Step step = step(together(accepted(2), accepted(3)));

        assertEquals(3, replica.log().committedIndex());
        assertEquals(2, step.deliver.size());
    }

    @Test
    void shouldCommitNothingAfterAReplyOfALaterTermAmongThem() {
        lead();
        step(submitted(1));

        step(together(new Message.HeartbeatReply(2, 0, 42, false), accepted(2)));

        assertEquals(Role.FOLLOWER, replica.termState().role());
        assertEquals(1, replica.log().committedIndex());
    }

    private static Input together(Message ofSecond, Message ofThird) {
        return new Input.Replied(
                List.of(new Input.Received(2, ofSecond), new Input.Received(3, ofThird)));
    }

    @Test
    void shouldTellWithTheNextEntriesWhenTheyComeFirst() {
        // given a leader that has committed something of its own
        lead();
        step(submitted(1));
        assertEquals(List.of(), step(from(2, accepted(2))).send);

        // when there is more to send before the time is over
        Step next = step(submitted(2));

        // then it says what is committed
        assertEquals(2, ((Message.Append) next.send.get(0).message()).committed());

        // and the node that no commit needed gets both later, with the same word, and no notice
        assertEquals(1, next.send.size());
        now += RaftSettings.NOTICE_NANOS;
        List<Step.Outgoing> later = step(new Input.Tick()).send;
        assertEquals(List.of(3), later.stream().map(Step.Outgoing::to).toList());
        Message.Append both = (Message.Append) later.get(0).message();
        assertEquals(2, both.committed());
        assertEquals(2, both.entries().size());
    }

    @Test
    void shouldAskTheOthersWhenTheChosenOneIsSilent() {
        // given an entry that went to one follower only
        lead();
        assertEquals(2, step(submitted(1)).send.get(0).to());

        // when it does not answer for a while
        now += RaftSettings.NOTICE_NANOS;
        Step later = step(new Input.Tick());

        // then the other one gets it, and is the one that is asked next
        assertEquals(3, later.send.get(0).to());
        step(from(3, accepted(2)));
        assertEquals(2, replica.log().committedIndex());
        assertEquals(3, step(submitted(2)).send.get(0).to());
    }

    @Test
    void shouldConcludeThatTwoOfThreeHaveIt() {
        // given a follower
        Entry entry = new Entry(1, 1, 1, 7, 0, CHANGE);
        step(from(2, new Message.Heartbeat(1, 0, 1, 0)));

        // when an entry comes that the leader has stored, and one that it has not
        Entry next = new Entry(2, 1, 1, 8, 0, CHANGE);
        Message append = new Message.Append(1, 0, 0, 0, 2, 0, 1, List.of(entry, next));
        Step taken = replica.step(from(2, append), now);

        // then it is committed as soon as it is stored here, too, and the leader hears so
        assertEquals(List.of(), taken.deliver);
        Step stored = replica.step(new Input.Persisted(taken.ticket), now);
        assertEquals(List.of(new Step.Delivery(entry, 0)), stored.deliver);
        assertEquals(1, ((Message.AppendReply) stored.send.get(0).message()).committed());
    }

    @Test
    void shouldDeliverWhenItWasSaidToBeCommittedBeforeItCame() {
        // given a follower that hears of a commit before it has the entry
        Entry entry = new Entry(1, 1, 2, 7, 0, CHANGE);
        step(from(2, new Message.Heartbeat(1, 0, 1, 0)));
        assertEquals(List.of(), step(from(2, new Message.Committed(1, 1))).deliver);

        // when the entry comes, sent before the commit
        Step taken = step(from(2, new Message.Append(1, 0, 0, 0, 1, 0, 0, List.of(entry))));

        // then
        assertEquals(List.of(new Step.Delivery(entry, 0)), taken.deliver);
    }

    /** The entry that opens the term has index 1, and is committed. */
    private void lead() {
        step(new Input.Tick());
        step(from(3, new Message.VoteReply(1, true, true, false)));
        step(from(3, new Message.VoteReply(1, false, true, false)));
        assertEquals(Role.LEADER, replica.termState().role());
        step(from(2, accepted(1)));
        step(from(3, accepted(1)));
        now += RaftSettings.NOTICE_NANOS;
        step(new Input.Tick());
    }

    /** What follows at once from a step is done with it. */
    private Step step(Input input) {
        Step taken = replica.step(input, now);
        if (taken.ticket != 0) {
            replica.step(new Input.Persisted(taken.ticket), now);
        }
        return taken;
    }

    private Input submitted(long id) {
        return new Input.Submitted(
                List.of(
                        new Submission(
                                new ClientRequest(id, 0, Author.UNKNOWN, CHANGE),
                                now + RaftSettings.RETRY_NANOS)));
    }

    private static Input from(int node, Message message) {
        return new Input.Received(node, message);
    }

    private static Message accepted(long index) {
        return new Message.AppendReply(1, true, index - 1, index, 0, 42, false, 0);
    }

    private static Step.Outgoing notice(int to, long committed) {
        return new Step.Outgoing(to, new Message.Committed(1, committed));
    }

    /** The first of three members. */
    static Replica replica(RaftSettings settings) {
        return replica(settings, members(3));
    }

    /** Node 1 of these members. */
    static Replica replica(RaftSettings settings, List<Member> members) {
        SnapshotMetadata mark = new SnapshotMetadata(0, 0, members);
        return replica(settings, new ReplicaRecovery(Ballot.NONE, mark, 0, 0, Doubt.NONE));
    }

    /** Node 1 with what it found on disk. */
    static Replica replica(RaftSettings settings, ReplicaRecovery recovery) {
        Source nothing =
                new Source() {
                    @Override
                    public List<Entry> entries(long fromIndex, int bytesMax, int countMax) {
                        throw new AssertionError("entries are in memory");
                    }

                    @Override
                    public byte[] snapshotBytes(SnapshotMetadata mark, long offset, int count) {
                        throw new AssertionError("there is no snapshot");
                    }
                };
        return new Replica(
                new Identity(1, INCARNATION, 1),
                settings,
                recovery,
                nothing,
                AS_ASKED,
                new SplittableRandom(1),
                0);
    }

    /** Nodes 1 to {@code count}. */
    static List<Member> members(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(CommitNoticeTest::member).toList();
    }

    static Member member(int id) {
        return new Member(id, "node" + id, "10.0.0." + id, 5410, true);
    }
}
