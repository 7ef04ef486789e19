package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.SELF_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.entry;
import static org.jpmxcfs.transport.raft.core.RaftSettings.HEARTBEAT_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.LEASE_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.transport.raft.wire.Message;
import org.jpmxcfs.transport.raft.wire.Message.SyncQuery;
import org.jpmxcfs.transport.raft.wire.Message.SyncReply;
import org.junit.jupiter.api.Test;

/** Node 1 follows node 2 in term 1, and has applied entry 2 without a sync. */
class MajoritySyncTest {
    private static final int LEADER = 2;
    private static final int OTHER = 3;
    private static final Input FSYNC = new Input.SyncWanted();

    private final DrivenReplica node =
            DrivenReplica.withQueuedWrites(RaftSettings.defaults(), members(3))
                    .updatedBy(LEADER)
                    .finishWrites();

    @Test
    void shouldWaitForASecondDiskBesideItsOwn() {
        node.take(FSYNC);
        assertEquals(new SyncQuery(1, 2, false), node.sentOne(LEADER, SyncQuery.class));
        assertEquals(new SyncQuery(1, 2, false), node.sentOne(OTHER, SyncQuery.class));
        assertEquals(0, node.replica.majoritySyncedIndex());

        node.receive(OTHER, new SyncReply(1, 2, false));

        assertEquals(2, node.replica.majoritySyncedIndex());
    }

    @Test
    void shouldNotWaitForItsOwnDisk() {
        node.takeWithoutSync(FSYNC);
        node.takeWithoutSync(new Input.Received(LEADER, new SyncReply(1, 2, false)));
        assertEquals(0, node.replica.majoritySyncedIndex());

        node.takeWithoutSync(new Input.Received(OTHER, new SyncReply(1, 2, false)));

        assertEquals(2, node.replica.majoritySyncedIndex());
    }

    @Test
    void shouldNotCountAnotherTermOrANodeWithoutAVote() {
        node.take(FSYNC);

        node.receive(OTHER, new SyncReply(2, 2, false));
        node.receive(4, new SyncReply(1, 2, false));

        assertEquals(0, node.replica.majoritySyncedIndex());
    }

    @Test
    void shouldNeedAnEntryOfTheNewTermAfterAnElection() {
        node.takeWithoutSync(FSYNC);
        node.takeWithoutSync(new Input.Received(LEADER, new SyncReply(1, 2, false)));

        node.receive(OTHER, append(2, 3));
        assertEquals(new SyncQuery(2, 3, false), node.sentOne(OTHER, SyncQuery.class));
        node.finishWrites().sync();
        node.receive(OTHER, new SyncReply(2, 2, false));
        assertEquals(0, node.replica.majoritySyncedIndex());

        node.receive(OTHER, new SyncReply(2, 3, false));
        assertEquals(3, node.replica.majoritySyncedIndex());
    }

    @Test
    void shouldNotCountAReportOfAnEarlierTermForAnotherEntryOfTheSameIndex() {
        // given that the leader has synced an entry 3, which the next leader does not have
        node.takeWithoutSync(FSYNC);
        node.takeWithoutSync(new Input.Received(LEADER, new SyncReply(1, 3, false)));
        node.receive(OTHER, append(2, 3));

        // when only this node has synced the new entry
        node.finishWrites().sync();

        // then
        assertEquals(0, node.replica.majoritySyncedIndex());
    }

    @Test
    void shouldAnswerOnlyAfterItHasStoredAndSyncedTheEntry() {
        node.receive(OTHER, new SyncQuery(1, 3, false));
        assertEquals(List.of(), node.sent(OTHER, SyncReply.class));
        node.receive(LEADER, append(1, 3));
        assertEquals(List.of(), node.sent(OTHER, SyncReply.class));
        node.finishWrites();
        assertEquals(List.of(), node.sent(OTHER, SyncReply.class));

        node.sync();

        assertEquals(new SyncReply(1, 3, false), node.sentOne(OTHER, SyncReply.class));
    }

    @Test
    void shouldReportASyncAlthoughALaterEntryIsWantedMeanwhile() {
        node.takeWithoutSync(new Input.Received(OTHER, new SyncQuery(1, 2, false)));
        node.takeWithoutSync(new Input.Received(OTHER, new SyncQuery(1, 3, false)));

        node.sync();

        assertEquals(new SyncReply(1, 2, false), node.sentOne(OTHER, SyncReply.class));
    }

    @Test
    void shouldNotAnswerWhileItMayHaveForgottenAVote() {
        DrivenReplica doubtful =
                new DrivenReplica(RaftSettings.defaults(), Doubt.ANYTHING, members(3), 1);

        doubtful.receive(OTHER, new SyncQuery(1, 1, false));
        assertEquals(List.of(), doubtful.sent(OTHER, SyncReply.class));

        doubtful.updatedBy(LEADER);
        assertEquals(new SyncReply(1, 2, false), doubtful.sentOne(OTHER, SyncReply.class));
    }

    @Test
    void shouldRepeatItsQueryAndAcceptTheLeadersResult() {
        node.take(FSYNC);

        node.pass(HEARTBEAT_NANOS);
        assertEquals(
                List.of(new SyncQuery(1, 2, false), new SyncQuery(1, 2, true)),
                node.sent(LEADER, SyncQuery.class));

        node.receive(LEADER, new SyncReply(1, 2, true));
        assertEquals(2, node.replica.majoritySyncedIndex());
    }

    @Test
    void shouldStopAskingWithoutQuorum() {
        node.take(FSYNC);
        node.pass(LEASE_NANOS);

        node.pass(LEASE_NANOS);

        assertEquals(List.of(), node.sent(OTHER, SyncQuery.class));
    }

    /** One entry of a term's leader, after one of term 1. */
    private static Message append(long term, long index) {
        return new Message.Append(
                term,
                index - 1,
                1,
                index,
                index,
                SELF_INCARNATION,
                index,
                List.of(entry(index, term)));
    }
}
