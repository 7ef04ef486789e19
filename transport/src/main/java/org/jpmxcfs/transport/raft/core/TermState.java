package org.jpmxcfs.transport.raft.core;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.Invariants;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * The state of this replica in its term: vote, role, known leader, and elections, each with a
 * pre-vote (3.4, 3.6.1, 9.6).
 *
 * <p>A vote is synced before it is sent, which can take seconds. So a candidate collects votes
 * until its term has a leader or ends, also during its next pre-vote.
 */
public final class TermState {
    private static final long WIDTH_NANOS =
            RaftSettings.ELECTION_NANOS_MAX - RaftSettings.ELECTION_NANOS_MIN;

    /** See {@link #staggerNanos}. */
    private static final int VOTERS_PER_WIDTH = 16;

    private final int self;
    private final RecoveryDoubt recoveryDoubt;
    private final RandomGenerator random;
    private final Log log;
    private final Timeouts timeouts;
    private Ballot ballot;
    private Role role = Role.FOLLOWER;
    private int leader; // 0 when unknown; self exactly when role is LEADER
    private long leaderHeardNanos;
    private long electionAtNanos;
    private long leaderTimeoutNanos; // when a silent leader is forgotten
    private long undisturbedUntilNanos; // the leader, or an election, is given time until then

    // Node id to whether it is doubtful. There are votes only while this node is a candidate of
    // the present term.
    private final Map<Integer, Boolean> votes = new HashMap<>();
    private final Map<Integer, Boolean> preVotes = new HashMap<>();
    private long openedNanos; // when this node became a candidate
    private long requestedNanos; // when it last asked for votes
    private final Map<Integer, Message> unsentVotes = new TreeMap<>(); // by node id; see sendVote
    private long ballotNanos; // when the newest ballot was given to the disk
    private final Set<Integer> deferredTo = new HashSet<>(); // since the last leader or term

    TermState(
            int self,
            RecoveryDoubt recoveryDoubt,
            RandomGenerator random,
            Log log,
            Timeouts timeouts,
            Ballot ballot,
            long nowNanos) {
        this.self = self;
        this.recoveryDoubt = recoveryDoubt;
        this.random = random;
        this.log = log;
        this.timeouts = timeouts;
        this.ballot = ballot;
        this.undisturbedUntilNanos = nowNanos;
        resetElectionTimer(1, nowNanos);
        Membership members = log.membership();
        boolean isOnlyVoter = members.isVoter(self) && members.voterCount() == 1;
        if (isOnlyVoter && !recoveryDoubt.isDoubtful()) {
            // Only the first election comes at once. A leader that this node hears later proves
            // that its members are out of date, and needs time to send the new ones.
            electionAtNanos = nowNanos;
        }
    }

    int self() {
        return self;
    }

    public long term() {
        return ballot.term();
    }

    public Role role() {
        return role;
    }

    /** Node id of the leader; 0 when none is known. */
    public int leader() {
        return leader;
    }

    boolean isLeader() {
        return role == Role.LEADER;
    }

    /**
     * Whether a leader was heard within the shortest election timeout; then no other candidate gets
     * a vote (4.2.3).
     */
    private boolean hearsLeader(long nowNanos) {
        return isLeader() || (leader != 0 && isUndisturbed(nowNanos));
    }

    private boolean isUndisturbed(long nowNanos) {
        return nowNanos - undisturbedUntilNanos < 0;
    }

    boolean isElectionDue(long nowNanos) {
        return !isLeader() && nowNanos - electionAtNanos >= 0;
    }

    /** Time until the next timeout of a replica that does not lead. */
    long restNanos(long nowNanos) {
        long election = electionAtNanos - nowNanos;
        if (!votes.isEmpty()) {
            return Math.min(election, requestedNanos + RaftSettings.RETRY_NANOS - nowNanos);
        }
        return leader == 0 ? election : Math.min(election, leaderTimeoutNanos - nowNanos);
    }

    void forgetSilentLeader(long nowNanos) {
        if (role == Role.FOLLOWER && leader != 0 && nowNanos - leaderTimeoutNanos >= 0) {
            leader = 0;
            timeouts.suspect(term());
        }
    }

    /**
     * Sets the next election to a random time, spread over a full width (3.4). A witness leaves the
     * nodes time to be elected before.
     */
    private void resetElectionTimer(int factor, long nowNanos) {
        long width = factor * WIDTH_NANOS;
        long earliest = nowNanos + factor * RaftSettings.ELECTION_NANOS_MIN;
        electionAtNanos =
                earliest + random.nextLong(width) + (log.membership().isWitness(self) ? width : 0);
        electionAtNanos += factor * staggerNanos();
    }

    /**
     * A random delay of an election in a large cluster, where each candidate costs a message to
     * every voter and an answer. It is a whole number of widths, so that no more than {@value
     * #VOTERS_PER_WIDTH} voters share a width on average, and the first of them is not late.
     */
    private long staggerNanos() {
        int widthCount = 1 + (log.membership().voterCount() - 1) / VOTERS_PER_WIDTH;
        return widthCount > 1 ? random.nextLong(widthCount) * WIDTH_NANOS : 0;
    }

    /** Gives the leader, or the election in which this node has voted, time to be heard. */
    private void awaitLeader(int factor, long nowNanos) {
        undisturbedUntilNanos = nowNanos + factor * RaftSettings.ELECTION_NANOS_MIN;
        resetElectionTimer(factor, nowNanos);
    }

    /**
     * The newest ballot is synced: sends what has waited for it. The time for the election begins
     * only now.
     *
     * @return whether this node is elected, because there are no other voters
     */
    boolean ballotSynced(Step step) {
        unsentVotes.forEach(step::send);
        unsentVotes.clear();
        if (leader == 0) {
            long allowanceNanos = timeouts.syncAllowanceNanos(step.nowNanos - ballotNanos);
            awaitLeader(timeouts.electionFactor(), step.nowNanos);
            undisturbedUntilNanos += allowanceNanos;
            electionAtNanos += allowanceNanos;
            openedNanos = step.nowNanos;
            requestedNanos = step.nowNanos;
        }
        return isWon(votes);
    }

    /** Sends a vote, or a request that implies this node's own, once the ballot is synced. */
    private void sendVote(int to, Message message, Step step) {
        if (log.writes().hasBallot()) {
            unsentVotes.putIfAbsent(to, message);
        } else {
            step.send(to, message);
        }
    }

    /**
     * Delays an election while another node is about to be a candidate, because two would split the
     * votes. Of several pre-candidates the one with the lowest id continues. Each gets one chance:
     * it may not hear the answers.
     */
    private void postponeElection(int candidate, long nowNanos) {
        boolean first = Integer.compareUnsigned(candidate, self) < 0;
        boolean defers = role == Role.FOLLOWER || (role == Role.PRE_CANDIDATE && first);
        if (defers && deferredTo.add(candidate)) {
            role = Role.FOLLOWER;
            resetElectionTimer(timeouts.electionFactor(), nowNanos);
        }
    }

    /**
     * Enters a term without a known leader, if it is later than the present one. The term is stored
     * only with the vote, before this node promises anything in it: a sync can take seconds.
     */
    void enterIfNewer(long term, Step step) {
        if (term <= ballot.term()) {
            return;
        }
        recoveryDoubt.enterTerm();
        timeouts.termEntered();
        ballot = new Ballot(term, 0);
        role = Role.FOLLOWER;
        leader = 0;
        undisturbedUntilNanos = step.nowNanos;
        votes.clear();
        unsentVotes.clear();
        deferredTo.clear();
    }

    private void voteFor(int candidate, Step step) {
        Invariants.check(
                ballot.votedFor() == 0 || ballot.votedFor() == candidate,
                "vote for %d, given to %d",
                candidate,
                ballot.votedFor());
        if (ballot.votedFor() == 0) {
            saveBallot(new Ballot(ballot.term(), candidate), step);
            awaitLeader(timeouts.electionFactor(), step.nowNanos);
        }
    }

    /**
     * Follows the leader of this term. A follower has no vote left in the term, even if it has
     * forgotten the one it gave.
     */
    void follow(int newLeader, Step step) {
        Invariants.check(
                leader == 0 || leader == newLeader, "leaders %d and %d", leader, newLeader);
        Invariants.check(newLeader != self, "node %d hears itself in term %d", self, term());
        if (ballot.votedFor() == 0) {
            saveBallot(new Ballot(ballot.term(), newLeader), step);
        }
        long silentNanos = step.nowNanos - leaderHeardNanos;
        timeouts.observe(silentNanos, RaftSettings.ELECTION_NANOS_MIN, step.nowNanos);
        setLeader(newLeader, Role.FOLLOWER);
        leaderHeardNanos = step.nowNanos;
        awaitLeader(timeouts.silenceFactor(), step.nowNanos);
        leaderTimeoutNanos = electionAtNanos;
    }

    /** Opens the next term as a candidate, with its own vote. */
    private void openTerm(Step step) {
        enterIfNewer(term() + 1, step);
        voteFor(self, step);
        role = Role.CANDIDATE;
        votes.put(self, recoveryDoubt.isDoubtful());
    }

    void lead(long nowNanos) {
        timeouts.elected(nowNanos - openedNanos, nowNanos);
        setLeader(self, Role.LEADER);
    }

    private void setLeader(int newLeader, Role next) {
        role = next;
        leader = newLeader;
        timeouts.leaderFound();
        votes.clear();
        unsentVotes.clear();
        deferredTo.clear();
    }

    void loseLeader(Role next, long nowNanos) {
        role = next;
        leader = 0;
        resetElectionTimer(1, nowNanos);
    }

    /** Ends this node's leadership or candidacy. */
    void withdraw(long nowNanos) {
        votes.clear();
        unsentVotes.clear();
        loseLeader(Role.FOLLOWER, nowNanos);
    }

    private void saveBallot(Ballot newBallot, Step step) {
        ballot = newBallot;
        step.ballot = newBallot;
        ballotNanos = step.nowNanos;
        log.writes().addBallot();
    }

    // --- elections ------------------------------------------------------------------------------

    /**
     * Asks the other voters whether they would elect this node, without opening a term. If they
     * would, the election follows.
     */
    void beginPreVote(Step step) {
        loseLeader(Role.PRE_CANDIDATE, step.nowNanos);
        preVotes.clear();
        preVotes.put(self, recoveryDoubt.isDoubtful());
        request(term() + 1, true, false, step);
        if (isWon(preVotes)) {
            beginElection(false, step);
        }
    }

    /**
     * Starts an election; {@link #ballotSynced} follows.
     *
     * @param ordered whether the leader ordered it, so that there was no pre-vote (3.10)
     */
    void beginElection(boolean ordered, Step step) {
        openTerm(step);
        requestedNanos = step.nowNanos;
        request(term(), false, ordered, step);
    }

    /** Asks again for missing votes: the request or the vote may be lost. */
    void repeatRequests(Step step) {
        if (!votes.isEmpty() && step.nowNanos - requestedNanos >= RaftSettings.RETRY_NANOS) {
            requestedNanos = step.nowNanos;
            request(term(), false, false, step);
        }
    }

    private void request(long term, boolean preVote, boolean ordered, Step step) {
        Message request =
                new Message.VoteRequest(term, log.lastIndex(), log.lastTerm(), preVote, ordered);
        for (Member member : log.membership().members()) {
            if (member.voter() && !(preVote ? preVotes : votes).containsKey(member.id())) {
                sendVote(member.id(), request, step);
            }
        }
    }

    void voteRequested(int from, Message.VoteRequest request, Step step) {
        boolean isIgnored =
                (hearsLeader(step.nowNanos) && !request.ordered())
                        || (request.preVote()
                                && (isUndisturbed(step.nowNanos) || log.writes().hasBallot()));
        if (!isIgnored && !request.preVote()) {
            enterIfNewer(request.term(), step);
        }
        boolean granted = !isIgnored && mayVoteFor(from, request);
        boolean isFollower = role == Role.FOLLOWER;
        if (!isIgnored && isFollower && !log.isUpToDate(request.lastTerm(), request.lastIndex())) {
            // The candidate misses the leader, too, and cannot win: this journal is more complete.
            electionAtNanos =
                    step.nowNanos + Math.min(electionAtNanos - step.nowNanos, staggerNanos());
        }
        if (granted && !request.preVote()) {
            voteFor(from, step);
        } else if (granted) {
            postponeElection(from, step.nowNanos);
        }
        long term = granted ? request.term() : term();
        Message reply =
                new Message.VoteReply(term, request.preVote(), granted, recoveryDoubt.isDoubtful());
        if (granted) {
            sendVote(from, reply, step);
        } else {
            step.send(from, reply);
        }
    }

    /**
     * Counts a vote or pre-vote.
     *
     * @return whether this node is elected
     */
    boolean voteReceived(int from, Message.VoteReply reply, Step step) {
        boolean isAwaited = reply.preVote() ? role == Role.PRE_CANDIDATE : !votes.isEmpty();
        long requestedTerm = term() + (reply.preVote() ? 1 : 0);
        if (!isAwaited || !reply.granted() || reply.term() != requestedTerm) {
            return false;
        }
        if (reply.preVote()) {
            preVotes.put(from, reply.doubtful());
            if (isWon(preVotes)) {
                beginElection(false, step);
            }
            return false;
        }
        votes.put(from, reply.doubtful());
        return isWon(votes);
    }

    private boolean mayVoteFor(int from, Message.VoteRequest request) {
        if (!log.isUpToDate(request.lastTerm(), request.lastIndex())) {
            return false;
        }
        if (request.preVote()) {
            return request.term() > term();
        }
        return request.term() == term()
                && leader == 0
                && (ballot.votedFor() == 0 || ballot.votedFor() == from);
    }

    /**
     * Whether the votes are a majority without doubtful ones, or those of all voters: see {@link
     * RecoveryDoubt}.
     */
    private boolean isWon(Map<Integer, Boolean> given) {
        int reliable = 0;
        int all = 0;
        for (Map.Entry<Integer, Boolean> vote : given.entrySet()) {
            if (log.membership().isVoter(vote.getKey())) {
                all++;
                reliable += vote.getValue() ? 0 : 1;
            }
        }
        int voters = log.membership().voterCount();
        return reliable > voters / 2 || (voters > 0 && all == voters);
    }
}
