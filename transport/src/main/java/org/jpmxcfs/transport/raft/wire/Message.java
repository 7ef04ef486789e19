package org.jpmxcfs.transport.raft.wire;

import java.util.List;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.SnapshotMetadata;

/**
 * A message between replicas. Sections named here are those of Ongaro's dissertation, "Consensus:
 * Bridging Theory and Practice", 2014.
 *
 * <p>Two numbers travel with many of them. A replica draws its <i>incarnation</i> at every start
 * and a leader echoes the newest that it has heard, so that both sides know which answers were
 * given before a restart. <i>Doubtful</i> is a replica that may have forgotten what it
 * acknowledged: see {@code RecoveryDoubt}.
 */
public sealed interface Message {
    /** Term of the sender; for a pre-vote the term that it would open. */
    long term();

    /**
     * Asks for a vote (3.4), or with a pre-vote whether one would be given (9.6).
     *
     * @param preVote whether this only asks
     * @param ordered whether the leader ordered the election, so that hearing it is no objection
     *     (3.10)
     */
    record VoteRequest(long term, long lastIndex, long lastTerm, boolean preVote, boolean ordered)
            implements Message {}

    /**
     * Answers {@link VoteRequest}.
     *
     * @param term the requested term if granted, otherwise the voter's own
     */
    record VoteReply(long term, boolean preVote, boolean granted, boolean doubtful)
            implements Message {}

    /**
     * Replicates entries (3.5).
     *
     * @param prevIndex index of the entry before the first one here
     * @param prevTerm term of that entry
     * @param committed index up to which the leader knows entries to be committed
     * @param lastIndex index of the leader's newest entry
     * @param echo incarnation of the receiver as the leader knows it; 0 before it does
     * @param stored index up to which the leader's own journal counts for a commit
     * @param entries consecutive, may be none
     */
    record Append(
            long term,
            long prevIndex,
            long prevTerm,
            long committed,
            long lastIndex,
            long echo,
            long stored,
            List<Entry> entries)
            implements Message {}

    /**
     * Answers {@link Append}.
     *
     * @param accepted whether the entry before the sent ones was there
     * @param prevIndex if accepted, an entry of the leader that the sender has, perhaps not synced;
     *     otherwise as in the request
     * @param index if accepted, index up to which the sender's journal durably equals the leader's;
     *     otherwise the newest index that may
     * @param indexTerm if refused, term of the sender's entry at {@code index}
     * @param committed index up to which the sender knows entries to be committed, so that it need
     *     not be informed
     */
    record AppendReply(
            long term,
            boolean accepted,
            long prevIndex,
            long index,
            long indexTerm,
            long incarnation,
            boolean doubtful,
            long committed)
            implements Message {}

    /** A sign of life of the leader, with its committed index; fields as in {@link Append}. */
    record Heartbeat(long term, long committed, long lastIndex, long echo) implements Message {}

    /** The committed index of the leader; not answered. Fields as in {@link Append}. */
    record Committed(long term, long committed) implements Message {}

    /** Answers {@link Heartbeat}; fields as in an accepting {@link AppendReply}. */
    record HeartbeatReply(long term, long index, long incarnation, boolean doubtful)
            implements Message {}

    /**
     * A part of a snapshot (5.1).
     *
     * @param digest SHA-256 of the whole snapshot; never changed
     * @param offset position of {@code bytes} in it
     * @param bytes the part; never changed
     */
    record SnapshotChunk(
            long term,
            SnapshotMetadata mark,
            long totalBytes,
            byte[] digest,
            long offset,
            byte[] bytes)
            implements Message {}

    /**
     * Answers {@link SnapshotChunk}.
     *
     * @param receivedBytes how much of it is there without a gap
     * @param installed whether the receiver's state covers {@code markIndex}
     */
    record SnapshotReply(
            long term, long markIndex, long receivedBytes, boolean installed, long incarnation)
            implements Message {}

    /**
     * Requests of the sender for the leader of the term (6.2). A later leader ignores them: the
     * sender sends them again, so that none arrives late.
     */
    record Forward(long term, List<ClientRequest> requests) implements Message {}

    /** Orders the successor of the leader to start an election now (3.10). */
    record CampaignNow(long term) implements Message {}

    /** Asks any member whether it has applied an entry. It does not affect the receiver's term. */
    record AppliedQuery(long term, long index) implements Message {}

    /** Answers {@link AppliedQuery} if the sender has applied that entry, or has no quorum. */
    record AppliedReply(long term, long index) implements Message {}

    /** Asks the leader for the {@link AppliedReply} of a member that the sender may not reach. */
    record RelayQuery(long term, int node, long index) implements Message {}

    /** Answers {@link RelayQuery} if that member has replied, or is known to have no quorum. */
    record RelayReply(long term, int node, long index) implements Message {}

    /**
     * Asks a voter to sync the journal of this term's leader up to an entry of this term. A
     * receiver in another term ignores it; see {@code MajoritySync}.
     *
     * @param ofMajority whether the receiver is to find out when a majority has done that, for a
     *     sender that may not reach the other voters
     */
    record SyncQuery(long term, long index, boolean ofMajority) implements Message {}

    /**
     * Answers {@link SyncQuery}.
     *
     * @param index the entry up to which the journal is synced, which may not be the wanted one yet
     * @param ofMajority whether that holds for a majority of the voters, rather than for the sender
     */
    record SyncReply(long term, long index, boolean ofMajority) implements Message {}

    /**
     * Tells a follower up to which entry it has acknowledged the journal of this term's leader,
     * after it has reported less. Not answered; see {@code RollbackEvidence}.
     */
    record Reminder(long term, long incarnation, long index) implements Message {}

    /** The last message of a replica. This incarnation has no quorum, and never gets it again. */
    record Stopped(long term, long incarnation) implements Message {}
}
