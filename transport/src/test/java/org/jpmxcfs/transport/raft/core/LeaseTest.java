package org.jpmxcfs.transport.raft.core;

import static org.jpmxcfs.transport.raft.core.CommitNoticeTest.members;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.SELF_INCARNATION;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.changed;
import static org.jpmxcfs.transport.raft.core.DrivenReplica.voter;
import static org.jpmxcfs.transport.raft.core.RaftSettings.HEARTBEAT_NANOS;
import static org.jpmxcfs.transport.raft.core.RaftSettings.LEASE_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;

/** When a node has quorum, accepts changes, and lets reads wait. It follows node 2. */
class LeaseTest {
    private static final long SECOND = 1_000_000_000;

    private DrivenReplica node = new DrivenReplica(members(3));

    /** A clock that does not begin at 0 tells a point in time from a duration. */
    LeaseTest() {
        node.pass(60 * SECOND);
        node.updatedBy(2);
    }

    @Test
    void shouldServeReadsWhileItsLeaderIsOnlySilent() {
        node.pass(5 * SECOND);

        assertTrue(node.replica.isQuorate());
        assertFalse(readsWait());
    }

    @Test
    void shouldLetReadsWaitOnceItHasLackedACommittedEntryForASecond() {
        announceMissingEntry();
        node.pass(SECOND / 2);
        assertFalse(readsWait());

        node.pass(SECOND);
        assertTrue(readsWait());

        node.updatedBy(2);
        assertFalse(readsWait());
    }

    @Test
    void shouldLoseItsQuorumIfItHearsTheLeaderButGetsNoEntries() {
        for (int second = 0; second < 10; second++) {
            assertTrue(node.replica.isQuorate());
            node.pass(SECOND);
            announceMissingEntry();
        }

        assertFalse(node.replica.isQuorate());
        assertFalse(node.replica.acceptsChanges());
    }

    @Test
    void shouldCountItsLeaseFromTheLastHeartbeatOnceItHasCaughtUp() {
        // given a snapshot whose installation takes longer than the lease
        SnapshotMetadata mark = new SnapshotMetadata(2, 1, members(3));
        node.receive(2, new Message.SnapshotChunk(1, mark, 1, new byte[32], 0, new byte[1]));
        node.pass(8 * SECOND);
        announceMissingEntry();
        node.pass(4 * SECOND);
        assertFalse(node.replica.isQuorate());

        // when
        node.take(new Input.SnapshotInstalled(mark, true));

        // then
        assertEquals(new QuorumLease.Until(node.now + 6 * SECOND), node.replica.lease());
    }

    @Test
    void shouldLetReadsWaitAfterAPauseUntilAMessageIsCertainlyNew() {
        node.pass(HEARTBEAT_NANOS);
        node.now += 3 * SECOND;

        node.updatedBy(2);
        assertTrue(readsWait(), "the message may be as old as the pause");

        node.pass(SECOND / 2);
        node.updatedBy(2).pass(2 * SECOND);
        assertFalse(readsWait());
    }

    @Test
    void shouldLetChangesWaitIfOnlyItsOwnPauseHasEndedTheQuorum() {
        node.pass(HEARTBEAT_NANOS);
        node.now += 30 * SECOND;

        node.updatedBy(2);
        assertFalse(node.replica.isQuorate());
        assertTrue(node.replica.acceptsChanges());

        node.pass(LEASE_NANOS);
        assertFalse(node.replica.acceptsChanges());
    }

    @Test
    void shouldNotLetChangesWaitLongerForPausesBeforeItsLastContact() {
        for (int slowStep = 0; slowStep < 20; slowStep++) {
            node.now += SECOND;
            node.updatedBy(2);
        }

        node.pass(LEASE_NANOS);

        assertFalse(node.replica.acceptsChanges());
    }

    @Test
    void shouldLoseItsQuorumAsSoonAsItsRemovalIsCommitted() {
        Entry removal = changed(2, 1, List.of(voter(2), voter(3)));
        node.receive(2, new Message.Append(1, 1, 1, 1, 2, SELF_INCARNATION, 2, List.of(removal)));
        assertTrue(node.replica.isQuorate());

        node.receive(2, new Message.Committed(1, 2));

        assertFalse(node.replica.isQuorate());
    }

    @Test
    void shouldKeepItsQuorumAsALeaderWhileAMajorityAnswers() {
        node.elected().leadFor(2 * LEASE_NANOS, 3);

        assertEquals(new QuorumLease.Until(node.now + LEASE_NANOS), node.replica.lease());
    }

    @Test
    void shouldNeedNoContactAsTheOnlyVoter() {
        node = new DrivenReplica(List.of(voter(1), voter(2).withVote(false)));
        node.take(new Input.Tick());

        node.now += 3600 * SECOND;

        assertTrue(node.replica.lease().holdsAt(node.now));
        assertFalse(readsWait());
    }

    private void announceMissingEntry() {
        node.receive(2, new Message.Heartbeat(1, 2, 2, SELF_INCARNATION));
    }

    private boolean readsWait() {
        return !node.replica.readLease().holdsAt(node.now);
    }
}
