package org.jpmxcfs.transport.raft.core;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Has a majority of the voters sync the journal up to an entry, for fsync(2). A commit does not
 * wait for that, unless every write is synced.
 *
 * <p>This node asks each voter directly, itself included, so the slowest disks do not matter. If it
 * has to repeat the query, it also asks the leader to find out, because it may reach no one else.
 *
 * <p>The rules are those of a commit, applied to the disks alone. Only an entry of the present term
 * counts, and only on voters that are in this term (3.6.2): otherwise a node that lacks the entry
 * could be elected after a power failure. A voter {@linkplain RecoveryDoubt in doubt} does not
 * answer.
 *
 * <p>Only the thread that owns the {@link Replica} uses this class.
 */
final class MajoritySync {
    private final TermState termState;
    private final Log log;
    private final RecoveryDoubt recoveryDoubt;

    private long wantedIndex;
    private long confirmedIndex;

    /** The term to which the following fields belong. */
    private long term;

    /** By node ID, the entry up to which a voter has reported a sync. */
    private final Map<Integer, Long> reportedIndex = new HashMap<>();

    /** By node ID, the entry that a node waits for this node to sync. */
    private final Map<Integer, Long> queries = new TreeMap<>();

    private long askedIndex; // of this node's newest query
    private long repeatAtNanos;
    private long servedIndex; // what this node had synced when it last looked at the queries

    MajoritySync(TermState termState, Log log, RecoveryDoubt recoveryDoubt) {
        this.termState = termState;
        this.log = log;
        this.recoveryDoubt = recoveryDoubt;
    }

    /** The entry up to which a majority is known to have synced the journal. */
    long confirmedIndex() {
        return confirmedIndex;
    }

    boolean isWaiting() {
        return confirmedIndex < wantedIndex;
    }

    /** Asks the voters until {@link #confirmedIndex} has reached an entry of this journal. */
    void want(long index) {
        wantedIndex = Math.max(wantedIndex, index);
    }

    /** Stops asking. */
    void abandon() {
        wantedIndex = 0;
        askedIndex = 0;
    }

    void asked(int from, Message.SyncQuery query, Step step) {
        if (!isOfPresentTerm(query)) {
            return;
        }
        if (query.ofMajority()) { // the sender repeats it, and gets the result then
            want(Math.min(query.index(), log.lastIndex()));
            step.send(from, new Message.SyncReply(term, confirmedIndex, true));
        } else {
            queries.merge(from, query.index(), Math::max);
        }
    }

    void replied(int from, Message.SyncReply reply) {
        if (!isOfPresentTerm(reply)) {
            return;
        }
        if (reply.ofMajority()) {
            confirm(reply.index());
        } else {
            reportedIndex.merge(from, reply.index(), Math::max);
            confirm(log.membership().reachedByMajority(id -> reportedIndex.getOrDefault(id, 0L)));
        }
    }

    private void confirm(long index) {
        if (isInPresentTerm(index)) {
            confirmedIndex = Math.max(confirmedIndex, Math.min(index, log.lastIndex()));
        }
    }

    /** Sends the queries and replies that are due, at the end of each step. */
    void advance(Step step) {
        followTerm();
        if (canAsk()) {
            ask(step);
        }
        if (!queries.isEmpty() && !recoveryDoubt.isDoubtful()) {
            serve(step);
        }
    }

    /** Time until a query is repeated; unlimited if none is open. */
    long restNanos(long nowNanos) {
        return canAsk() ? repeatAtNanos - nowNanos : Long.MAX_VALUE;
    }

    private boolean canAsk() {
        return isWaiting() && isInPresentTerm(log.lastIndex());
    }

    private void ask(Step step) {
        long index = Math.max(wantedIndex, log.lastTermIndex());
        boolean isRepeated = index == askedIndex;
        if (isRepeated && step.nowNanos - repeatAtNanos < 0) {
            return;
        }
        askedIndex = index;
        repeatAtNanos = step.nowNanos + RaftSettings.HEARTBEAT_NANOS;
        for (Member member : log.membership().members()) {
            if (member.voter()) {
                ask(member.id(), new Message.SyncQuery(term, index, false), step);
            }
        }
        if (isRepeated && termState.leader() != 0 && !termState.isLeader()) {
            ask(termState.leader(), new Message.SyncQuery(term, index, true), step);
        }
    }

    private void ask(int node, Message.SyncQuery query, Step step) {
        if (node == termState.self()) {
            asked(node, query, step);
        } else {
            step.send(node, query);
        }
    }

    /** Reports each finished sync, so that later queries of a node do not delay its earlier one. */
    private void serve(Step step) {
        long synced = isInPresentTerm(log.syncedIndex()) ? log.syncedIndex() : 0;
        boolean hasAdvanced = synced > servedIndex;
        servedIndex = synced;
        queries.forEach((node, index) -> {
            if (hasAdvanced || index <= synced) {
                reply(node, new Message.SyncReply(term, synced, false), step);
            }
            if (index > synced && index <= log.storedIndex()) {
                log.requestSync(step);
            }
        });
        queries.values().removeIf(index -> index <= synced);
    }

    private void reply(int node, Message.SyncReply reply, Step step) {
        if (node == termState.self()) {
            replied(node, reply);
        } else {
            step.send(node, reply);
        }
    }

    /** Whether the journal has entries of the present term, and they begin by {@code index}. */
    private boolean isInPresentTerm(long index) {
        return log.lastTerm() == termState.term() && index >= log.lastTermIndex();
    }

    private boolean isOfPresentTerm(Message message) {
        followTerm();
        return message.term() == term;
    }

    private void followTerm() {
        if (term != termState.term()) {
            term = termState.term();
            reportedIndex.clear();
            queries.clear();
            askedIndex = 0;
            servedIndex = 0;
        }
    }
}
