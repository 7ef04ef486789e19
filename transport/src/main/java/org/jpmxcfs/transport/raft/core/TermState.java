package org.jpmxcfs.transport.raft.core;

import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.Invariants;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * The state of this replica in its term: vote, role, known leader, and elections, each with a
 * pre-vote (3.4, 3.6.1, 9.6).
 */
public final class TermState {
    private final int self;
    private final RecoveryDoubt recoveryDoubt;
    private final RandomGenerator random;
    private final Log log;
    private Ballot ballot;
    private Role role = Role.FOLLOWER;
    private int leader; // 0 when unknown; self exactly when role is LEADER
    private long leaderHeardNanos; // void without a leader
    private long electionAtNanos;
    private long leaderTimeoutNanos; // when a silent leader is forgotten

    // Of the election under way.
    private final Map<Integer, Boolean> votes = new HashMap<>(); // node id to whether doubtful

    TermState(
            int self,
            RecoveryDoubt recoveryDoubt,
            RandomGenerator random,
            Log log,
            Ballot ballot,
            long nowNanos) {
        this.self = self;
        this.recoveryDoubt = recoveryDoubt;
        this.random = random;
        this.log = log;
        this.ballot = ballot;
        resetElectionTimer(nowNanos);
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
        return isLeader()
                || (leader != 0 && nowNanos - leaderHeardNanos < RaftSettings.ELECTION_NANOS_MIN);
    }

    boolean isElectionDue(long nowNanos) {
        return !isLeader() && nowNanos - electionAtNanos >= 0;
    }

    /** Time until the next timeout of a replica that does not lead. */
    long restNanos(long nowNanos) {
        long election = electionAtNanos - nowNanos;
        return leader == 0 ? election : Math.min(election, leaderTimeoutNanos - nowNanos);
    }

    void forgetSilentLeader(long nowNanos) {
        if (role == Role.FOLLOWER && leader != 0 && nowNanos - leaderTimeoutNanos >= 0) {
            leader = 0;
        }
    }

    /**
     * Sets the next election to a random time, spread over a full width (3.4). A witness leaves the
     * nodes time to be elected before.
     */
    void resetElectionTimer(long nowNanos) {
        long width = RaftSettings.ELECTION_NANOS_MAX - RaftSettings.ELECTION_NANOS_MIN;
        long earliest = nowNanos + RaftSettings.ELECTION_NANOS_MIN;
        electionAtNanos =
                earliest + random.nextLong(width) + (log.membership().isWitness(self) ? width : 0);
    }

    /**
     * Delays an election while another node is about to be a candidate, because two would split the
     * votes. Of several pre-candidates the one with the lowest id continues.
     */
    private void postponeElection(int candidate, long nowNanos) {
        boolean first = Integer.compareUnsigned(candidate, self) < 0;
        if (role == Role.FOLLOWER || (role == Role.PRE_CANDIDATE && first)) {
            role = Role.FOLLOWER;
            resetElectionTimer(nowNanos);
        }
    }

    /** Enters a term without a known leader, if it is later than the present one. */
    void enterIfNewer(long term, Step step) {
        if (term <= ballot.term()) {
            return;
        }
        recoveryDoubt.enterTerm();
        saveBallot(new Ballot(term, 0), step);
        role = Role.FOLLOWER;
        leader = 0;
    }

    private void voteFor(int candidate, Step step) {
        Invariants.check(
                ballot.votedFor() == 0 || ballot.votedFor() == candidate,
                "vote for %d, given to %d",
                candidate,
                ballot.votedFor());
        if (ballot.votedFor() == 0) {
            saveBallot(new Ballot(ballot.term(), candidate), step);
        }
        resetElectionTimer(step.nowNanos);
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
        role = Role.FOLLOWER;
        leader = newLeader;
        leaderHeardNanos = step.nowNanos;
        resetElectionTimer(step.nowNanos);
        leaderTimeoutNanos = electionAtNanos;
    }

    /** Opens the next term as a candidate, with its own vote. */
    private void openTerm(Step step) {
        recoveryDoubt.enterTerm();
        saveBallot(new Ballot(ballot.term() + 1, self), step);
        loseLeader(Role.CANDIDATE, step.nowNanos);
    }

    void lead() {
        role = Role.LEADER;
        leader = self;
    }

    void loseLeader(Role next, long nowNanos) {
        role = next;
        leader = 0;
        resetElectionTimer(nowNanos);
    }

    private void saveBallot(Ballot newBallot, Step step) {
        ballot = newBallot;
        step.ballot = newBallot;
    }

    // --- elections ------------------------------------------------------------------------------

    /**
     * Asks the other voters whether they would elect this node, without opening a term. If they
     * would, the election follows.
     *
     * @return whether this node is elected already, because there are no other voters
     */
    boolean beginPreVote(Step step) {
        loseLeader(Role.PRE_CANDIDATE, step.nowNanos);
        return requestVotes(term() + 1, true, false, step);
    }

    /** Starts an election without a pre-vote, because the leader ordered it (3.10). */
    boolean beginOrdered(Step step) {
        openTerm(step);
        return requestVotes(term(), false, true, step);
    }

    private boolean requestVotes(long term, boolean preVote, boolean ordered, Step step) {
        votes.clear();
        votes.put(self, recoveryDoubt.isDoubtful());
        Message request =
                new Message.VoteRequest(term, log.lastIndex(), log.lastTerm(), preVote, ordered);
        for (Member member : log.membership().members()) {
            if (member.voter() && member.id() != self) {
                step.send(member.id(), request);
            }
        }
        return concludeRound(step);
    }

    /** Returns whether this node is elected; a won pre-vote starts the election. */
    private boolean concludeRound(Step step) {
        if (!isWon()) {
            return false;
        }
        if (role == Role.CANDIDATE) {
            return true;
        }
        openTerm(step);
        return requestVotes(term(), false, false, step);
    }

    void voteRequested(int from, Message.VoteRequest request, Step step) {
        boolean isIgnored = hearsLeader(step.nowNanos) && !request.ordered();
        if (!isIgnored && !request.preVote()) {
            enterIfNewer(request.term(), step);
        }
        boolean granted = !isIgnored && mayVoteFor(from, request);
        boolean isFollower = role == Role.FOLLOWER;
        if (!isIgnored && isFollower && !log.isUpToDate(request.lastTerm(), request.lastIndex())) {
            // The candidate misses the leader, too, and cannot win: this journal is more complete.
            electionAtNanos = step.nowNanos;
        }
        if (granted && !request.preVote()) {
            voteFor(from, step);
        } else if (granted) {
            postponeElection(from, step.nowNanos);
        }
        long term = granted ? request.term() : term();
        step.send(
                from,
                new Message.VoteReply(
                        term, request.preVote(), granted, recoveryDoubt.isDoubtful()));
    }

    /**
     * Counts a vote or pre-vote.
     *
     * @return whether this node is elected
     */
    boolean voteReceived(int from, Message.VoteReply reply, Step step) {
        boolean preVote = role == Role.PRE_CANDIDATE;
        long requestedTerm = term() + (preVote ? 1 : 0);
        boolean isVoting = preVote || role == Role.CANDIDATE;
        if (!isVoting
                || !reply.granted()
                || reply.preVote() != preVote
                || reply.term() != requestedTerm) {
            return false;
        }
        votes.put(from, reply.doubtful());
        return concludeRound(step);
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
    private boolean isWon() {
        int reliable = 0;
        int all = 0;
        for (Map.Entry<Integer, Boolean> vote : votes.entrySet()) {
            if (log.membership().isVoter(vote.getKey())) {
                all++;
                reliable += vote.getValue() ? 0 : 1;
            }
        }
        int voters = log.membership().voterCount();
        return reliable > voters / 2 || (voters > 0 && all == voters);
    }
}
