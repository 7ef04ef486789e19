package org.jpmxcfs.transport.raft.core;

import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Recognizes that this replica's machine was rolled back to a snapshot that includes its memory.
 *
 * <p>Such a replica has not restarted, and its memory agrees with its disk. Only a peer can reveal
 * the rollback, by naming an entry that this replica once acknowledged or created but no longer
 * knows of. A replica that runs normally never forgets such an entry, so a delayed or repeated
 * message is never evidence.
 */
record RollbackEvidence(RecoveryDoubt recoveryDoubt, Follower follower, Leader leader) {
    boolean isIn(Input input) {
        if (input instanceof Input.Replied replied) {
            for (Input.Received reply : replied.replies()) {
                if (isIn(reply)) {
                    return true;
                }
            }
        }
        return input instanceof Input.Received received
                && isIn(received.from(), received.message());
    }

    private boolean isIn(int from, Message message) {
        return switch (message) {
            case Message.Append append -> hasForgottenEntryOf(append);
            case Message.AppendReply reply ->
                    reply.accepted()
                            && leader.hasForgotten(reply.term(), reply.index())
                            && leader.isFollowedBy(from, reply.incarnation());
            case Message.HeartbeatReply reply ->
                    leader.hasForgotten(reply.term(), reply.index())
                            && leader.isFollowedBy(from, reply.incarnation());
            case Message.Reminder(long term, long incarnation, long index) ->
                    incarnation == recoveryDoubt.incarnation()
                            && follower.hasForgotten(term, index);
            case Message.Committed _,
                    Message.Forward _,
                    Message.Heartbeat _,
                    Message.SnapshotChunk _,
                    Message.SnapshotReply _,
                    Message.VoteRequest _,
                    Message.VoteReply _,
                    Message.CampaignNow _,
                    Message.AppliedQuery _,
                    Message.AppliedReply _,
                    Message.RelayQuery _,
                    Message.RelayReply _,
                    Message.SyncQuery _,
                    Message.SyncReply _,
                    Message.Stopped _ ->
                    false;
        };
    }

    private boolean hasForgottenEntryOf(Message.Append append) {
        for (Entry entry : append.entries()) {
            if (leader.hasForgotten(entry.term(), entry.index())) {
                return true;
            }
        }
        return leader.hasForgotten(append.prevTerm(), append.prevIndex());
    }
}
