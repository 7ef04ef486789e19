package org.jpmxcfs.transport.raft.core;

import java.util.List;
import java.util.random.RandomGenerator;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * One node of the cluster's consensus: Raft, as in Ongaro's dissertation of 2014. Pure: events come
 * in as an {@link Input} with the time, decisions go out as the effects of a {@link Step}. Owned by
 * one thread.
 */
public final class Replica {
    /**
     * After a longer pause this process was suspended. Messages from that time are still to be
     * read, so that missed heartbeats must not trigger an election. One may be a little late.
     */
    private static final long PAUSE_NANOS_MAX = RaftSettings.HEARTBEAT_NANOS * 5 / 4;

    private final Timeouts timeouts = new Timeouts();
    private final TermState termState;
    private final RecoveryDoubt recoveryDoubt;
    private final Log log;
    private final Follower follower;
    private final Leader leader;
    private final SnapshotSender snapshotSender;
    private final Reconfiguration reconfiguration;
    private final Submissions submissions;
    private final Receipts receipts;
    private final MajoritySync majoritySync;
    private final LeaderContact contact;
    private final RollbackEvidence rollbackEvidence;
    private final RandomGenerator random;
    private final boolean isStoredAtOnce;

    private boolean hasStepped;
    private long steppedAtNanos;
    private long suspendedNanos; // in all such pauses, which the replica leaves out

    /**
     * Starts a replica.
     *
     * @param recovery what was found on disk; all of it is on stable storage
     * @param arbiter is asked while this replica leads
     */
    public Replica(
            Identity identity,
            RaftSettings settings,
            ReplicaRecovery recovery,
            Source source,
            Arbiter arbiter,
            RandomGenerator random,
            long nowNanos) {
        recoveryDoubt = new RecoveryDoubt(identity.incarnation(), recovery.doubt, nowNanos);
        log = new Log(recovery, source, settings);
        termState =
                new TermState(
                        identity.self(),
                        recoveryDoubt,
                        random,
                        log,
                        timeouts,
                        recovery.ballot,
                        nowNanos);
        contact = new LeaderContact(identity.self(), nowNanos);
        follower = new Follower(termState, log, recoveryDoubt, contact);
        snapshotSender = new SnapshotSender(termState, log, settings, source);
        leader = new Leader(termState, log, settings, timeouts, arbiter, snapshotSender);
        reconfiguration = new Reconfiguration(termState, log, leader);
        submissions = new Submissions(termState, leader, settings);
        receipts = new Receipts(termState, log, leader);
        majoritySync = new MajoritySync(termState, log, recoveryDoubt);
        rollbackEvidence = new RollbackEvidence(recoveryDoubt, follower, leader);
        this.random = random;
        isStoredAtOnce = source.isStoredAtOnce();
    }

    /**
     * Processes one input. Its effects must be begun before the next one, as {@link Step} says.
     *
     * @throws IllegalStateException if an invariant of the protocol is broken: the node must stop
     */
    public Step step(Input input, long nowNanos) {
        long pauseNanos = hasStepped ? nowNanos - steppedAtNanos : 0;
        if (pauseNanos > PAUSE_NANOS_MAX) {
            suspendedNanos += pauseNanos - PAUSE_NANOS_MAX;
        }
        hasStepped = true;
        steppedAtNanos = nowNanos;
        Step step = new Step(nowNanos - suspendedNanos);
        contact.advance(nowNanos, isStoring());
        if (submissions.count() > 0 && !holdsWithoutPauses(contactLease())) {
            submissions.abandon(step); // before the input can renew the lease
        }
        log.trim(leader.replicatedIndex());
        if (!log.isInstalling && rollbackEvidence.isIn(input)) {
            recoverFromRollback(step);
        } else {
            recoveryDoubt.expire(step);
            handle(input, step);
        }
        if (leader.isActive() && !termState.isLeader()) {
            leader.end();
        }
        termState.forgetSilentLeader(step.nowNanos);
        if (termState.isElectionDue(step.nowNanos)) {
            termState.loseLeader(Role.FOLLOWER, step.nowNanos);
            // A candidate whose own vote waits for the disk would only hold up the others.
            if (log.membership().mayCampaign(termState.self(), log.committedIndex())
                    && !isStoring()) {
                termState.beginPreVote(step);
            }
        }
        termState.repeatRequests(step);
        reconfiguration.advance(step);
        advanceSubmissions(step);
        endWrites(step);
        receipts.advance(nowNanos, step);
        if (leader.isActive()) {
            leader.commit(step);
            leader.replicate(step);
        }
        for (Entry entry : log.takeUndelivered()) {
            step.deliver(entry, submissions.takeDelivered(entry, step));
        }
        recoveryDoubt.delivered(log.deliveredIndex());
        if (leader.hasCommitted()) {
            contact.leads(log.membership(), log.committedIndex());
        }
        contact.applied(log.deliveredIndex());
        if (majoritySync.isWaiting() && !acceptsChanges()) {
            majoritySync.abandon();
        }
        majoritySync.advance(step);
        return step;
    }

    /** Requests stay unsent while the disk keeps this node from its quorum, and their outcomes. */
    private void advanceSubmissions(Step step) {
        boolean hasLease = contactLease().holdsAt(steppedAtNanos);
        submissions.expire(steppedAtNanos, hasLease, step);
        if (hasLease || !isStoring()) {
            submissions.send(step);
        }
    }

    /** Ends the writes of a step; the rest of the step adds none. */
    private void endWrites(Step step) {
        if (!step.hasWrites()) {
            return;
        }
        log.writes().endStep(step.nowNanos);
        if (isStoredAtOnce) {
            stored(1, step);
            if (log.writes().entryCount() > 0) { // it is elected, and has opened its term
                endWrites(step);
            }
        }
    }

    private void stored(int stepCount, Step step) {
        boolean hadBallot = log.writes().hasBallot();
        long storedBefore = log.storedIndex();
        log.stored(stepCount);
        if (log.storedIndex() > storedBefore) {
            follower.stored(step);
        }
        if (hadBallot && !log.writes().hasBallot() && termState.ballotSynced(step)) {
            lead(step);
        }
    }

    private boolean isStoring() {
        return !log.writes().isEmpty();
    }

    /** How long the oldest unfinished write had waited for the disk at the last step; else 0. */
    public long storingNanos() {
        return log.writes().waitedNanos(steppedAtNanos - suspendedNanos);
    }

    /**
     * Continues like a new start in doubt. Requests and entries that were created since the
     * rollback may reuse the numbers and indexes of forgotten ones, so none of them is kept.
     */
    private void recoverFromRollback(Step step) {
        recoveryDoubt.rolledBack(random.nextLong(Long.MAX_VALUE) | 1, step);
        termState.withdraw(step.nowNanos);
        leader.rolledBack();
        submissions.abandon(step);
        follower.discardUncommitted(step);
    }

    private void handle(Input input, Step step) {
        switch (input) {
            case Input.Received(int from, Message message) -> receive(from, message, step);
            case Input.Replied(List<Input.Received> replies) ->
                    replies.forEach(reply -> receive(reply.from(), reply.message(), step));
            case Input.Submitted submitted -> submissions.take(submitted.submissions(), step);
            case Input.Stored(int stepCount) -> stored(stepCount, step);
            case Input.Persisted(long ticket) -> {
                log.persisted(ticket);
                follower.persisted(step);
            }
            case Input.Tick _ -> {} // each step checks the time
            case Input.Connected(int node) -> {
                submissions.connected(node);
                leader.connected(node, step.nowNanos);
            }
            case Input.AwaitApplied await -> receipts.await(await, steppedAtNanos);
            case Input.SyncWanted _ -> majoritySync.want(log.deliveredIndex());
            case Input.Wanted(List<Member> members) -> reconfiguration.setWanted(members);
            case Input.TransferLeadership _ -> leader.beginTransfer(step.nowNanos);
            case Input.SnapshotTaken taken -> snapshotSender.taken(taken);
            case Input.SnapshotFailed _ -> snapshotSender.failed();
            case Input.SnapshotInstalled(SnapshotMetadata mark, boolean usable) ->
                    follower.installed(mark, usable, step);
            case Input.DropAllowed(long index) -> dropUpTo(index, step);
        }
    }

    /**
     * As {@link Input.DropAllowed}, without any other effect. It may therefore be called while the
     * effects of a step are carried out, and after that has failed.
     *
     * @return the mark, which the caller stores before it drops entries
     */
    public SnapshotMetadata dropUpTo(long index, long nowNanos) {
        dropUpTo(index, new Step(nowNanos - suspendedNanos));
        return log.mark();
    }

    private void dropUpTo(long index, Step step) {
        leader.dropUpTo(Math.min(index, log.deliveredIndex()), step);
    }

    private void lead(Step step) {
        recoveryDoubt.elected(log.lastIndex() + 1, step);
        contact.elected();
        leader.begin(step);
    }

    /**
     * How long after {@code nowNanos} a step is due even if nothing happens, in nanoseconds: not
     * positive when it is due now, {@link Long#MAX_VALUE} when none will be. Each step may change
     * it.
     */
    public long restNanos(long nowNanos) {
        long now = nowNanos - suspendedNanos;
        long rest = leader.isActive() ? leader.restNanos(now) : termState.restNanos(now);
        rest = Math.min(rest, receipts.restNanos(nowNanos));
        rest = Math.min(rest, majoritySync.restNanos(now));
        if (leader.isActive() && submissions.count() == 0) {
            return rest;
        }
        // This node waits for others, and a longer pause would count as a suspension.
        return hasStepped ? Math.min(rest, steppedAtNanos + PAUSE_NANOS_MAX - nowNanos) : 0;
    }

    /**
     * How long this node has quorum: for {@link RaftSettings#LEASE_NANOS} after the last contact
     * with a leader. Elections do not affect it. Each step may change it.
     */
    public QuorumLease lease() {
        return recoveryDoubt.isSettled() ? contactLease() : QuorumLease.NONE;
    }

    private QuorumLease contactLease() {
        Membership members = log.membership();
        boolean isRemoved =
                !members.members().isEmpty()
                        && members.find(termState.self()) == null
                        && members.changedAt() <= log.committedIndex();
        if (isRemoved) {
            return QuorumLease.NONE;
        }
        boolean isOnlyVoter = members.isVoter(termState.self()) && members.voterCount() == 1;
        return isOnlyVoter && leader.isActive() ? QuorumLease.UNLIMITED : contact.lease();
    }

    /**
     * The reads that need not wait: those that begin while this lease holds. It ends {@link
     * RaftSettings#BEHIND_NANOS_MAX} after the last step, or earlier if this replica knows that it
     * is behind. Each step may change it.
     */
    public QuorumLease readLease() {
        return lease() instanceof QuorumLease.Until
                ? new QuorumLease.Until(
                        contact.presumedCurrentNanos() + RaftSettings.BEHIND_NANOS_MAX)
                : QuorumLease.UNLIMITED;
    }

    /** Whether this node had quorum at the time of the last step. */
    public boolean isQuorate() {
        return lease().holdsAt(steppedAtNanos);
    }

    /**
     * Whether mutations were accepted at the time of the last step: with quorum, or if only this
     * replica's own pauses or its disk have ended it. They then wait while it looks for a leader.
     */
    public boolean acceptsChanges() {
        return holdsWithoutPauses(lease());
    }

    private boolean holdsWithoutPauses(QuorumLease lease) {
        return lease.holdsAt(steppedAtNanos - contact.pausedNanos());
    }

    /**
     * The entry up to which a majority is known to have synced the journal. After {@link
     * Input.SyncWanted} it reaches the applied entries, provided that this replica {@linkplain
     * #acceptsChanges keeps its quorum}.
     */
    public long majoritySyncedIndex() {
        return majoritySync.confirmedIndex();
    }

    /** What the other members are to be sent once this replica has ended, and claims no quorum. */
    public Message.Stopped lastMessage() {
        return new Message.Stopped(termState.term(), recoveryDoubt.incarnation());
    }

    public TermState termState() {
        return termState;
    }

    public RecoveryDoubt recoveryDoubt() {
        return recoveryDoubt;
    }

    public Log log() {
        return log;
    }

    public List<Member> members() {
        return log.membership().members();
    }

    /** The members without a change that is not committed yet. */
    public List<Member> committedMembers() {
        return log.membership().membersAt(log.committedIndex());
    }

    public int requestCount() {
        return submissions.count();
    }

    private void receive(int from, Message message, Step step) {
        switch (message) {
            case Message.Append append -> {
                timeouts.received(message.term(), step.nowNanos);
                follower.append(from, append, step);
            }
            case Message.AppendReply reply -> {
                if (acceptReply(from, reply, step)) {
                    leader.replied(from, reply, step);
                }
            }
            case Message.Committed committed -> {
                timeouts.received(message.term(), step.nowNanos);
                follower.committed(from, committed, step);
            }
            case Message.Forward forward -> {
                timeouts.received(message.term(), step.nowNanos);
                boolean isMember = log.membership().find(from) != null;
                if (isLeaderOf(message.term()) && isMember && !leader.isTransferring()) {
                    submissions.order(from, forward.requests(), step);
                }
            }
            case Message.Heartbeat heartbeat -> {
                timeouts.received(message.term(), step.nowNanos);
                follower.heartbeat(from, heartbeat, step);
            }
            case Message.HeartbeatReply reply -> {
                if (acceptReply(from, reply, step)) {
                    leader.replied(from, reply, step);
                }
            }
            case Message.SnapshotChunk chunk -> {
                timeouts.received(message.term(), step.nowNanos);
                follower.snapshotChunk(from, chunk, step);
            }
            case Message.SnapshotReply reply -> {
                if (acceptReply(from, reply, step)) {
                    leader.replied(from, reply, step);
                }
            }
            case Message.CampaignNow _ -> {
                timeouts.received(message.term(), step.nowNanos);
                boolean isFromLeader =
                        message.term() == termState.term() && from == termState.leader();
                if (isFromLeader && log.membership().isVoter(termState.self())) {
                    termState.beginElection(true, step);
                }
            }
            case Message.VoteRequest request -> termState.voteRequested(from, request, step);
            case Message.VoteReply reply -> {
                if (termState.voteReceived(from, reply, step)) {
                    lead(step);
                } else if (!reply.granted()) {
                    termState.enterIfNewer(reply.term(), step);
                }
            }
            case Message.AppliedQuery query -> receipts.asked(from, query, isQuorate(), step);
            case Message.AppliedReply(_, long index) -> receipts.confirm(from, index);
            case Message.RelayQuery query -> receipts.relay(from, query, step);
            case Message.RelayReply(_, int node, long index) -> receipts.confirm(node, index);
            case Message.SyncQuery query -> majoritySync.asked(from, query, step);
            case Message.SyncReply reply -> majoritySync.replied(from, reply);
            case Message.Stopped stop -> leader.stopped(from, stop);
            case Message.Reminder _ -> {} // only for RollbackEvidence
        }
    }

    /** Notes a follower's reply and its term; returns whether this replica leads that term. */
    private boolean acceptReply(int from, Message reply, Step step) {
        timeouts.received(reply.term(), step.nowNanos);
        termState.enterIfNewer(reply.term(), step);
        if (!isLeaderOf(reply.term())) {
            return false;
        }
        contact.answered(from);
        return true;
    }

    private boolean isLeaderOf(long term) {
        return termState.isLeader() && term == termState.term();
    }
}
