package org.jpmxcfs.transport.raft.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Callers that wait until another node has applied what this one has, or has no quorum. That node
 * is asked until it confirms one of the two, or its lease must have ended.
 *
 * <p>The leader is asked as well. It passes the question on, and answers for a node that it has
 * lost. So such a node costs one wait, however many calls follow.
 *
 * <p>Like those of the lease, the times of a wait include pauses of this replica.
 */
final class Receipts {
    private static final class Wait {
        private final Input.AwaitApplied input;
        private final long index;
        private final long sinceNanos;
        private long askAtNanos;

        Wait(Input.AwaitApplied input, long index, long nowNanos) {
            this.input = input;
            this.index = index;
            this.sinceNanos = nowNanos;
            this.askAtNanos = nowNanos;
        }
    }

    private final TermState termState;
    private final Log log;
    private final Leader leader;
    private final List<Wait> waits = new ArrayList<>();
    private final Map<Integer, Long> confirmedIndex = new HashMap<>(); // the highest, by node id

    Receipts(TermState termState, Log log, Leader leader) {
        this.termState = termState;
        this.log = log;
        this.leader = leader;
    }

    void await(Input.AwaitApplied input, long nowNanos) {
        waits.add(new Wait(input, log.deliveredIndex(), nowNanos));
    }

    /** Answers before this step delivers entries: messages are sent before those are applied. */
    void asked(int from, Message.AppliedQuery query, boolean isQuorate, Step step) {
        if (log.deliveredIndex() >= query.index() || !isQuorate) {
            step.send(from, new Message.AppliedReply(termState.term(), query.index()));
        }
    }

    /** A node has applied the entries up to {@code index}, or has no quorum without them. */
    void confirm(int node, long index) {
        confirmedIndex.merge(node, index, Math::max);
    }

    /** Answers for another node, or asks it. The query is repeated, and then finds its reply. */
    void relay(int from, Message.RelayQuery query, Step step) {
        if (isConfirmed(query.node(), query.index(), step)) {
            step.send(from, new Message.RelayReply(termState.term(), query.node(), query.index()));
        } else if (query.node() != termState.self()
                && log.membership().find(query.node()) != null) {
            step.send(query.node(), new Message.AppliedQuery(termState.term(), query.index()));
        }
    }

    private boolean isConfirmed(int node, long index, Step step) {
        return index <= confirmedIndex.getOrDefault(node, -1L)
                || (index <= log.committedIndex() && leader.hasLost(node, step.nowNanos));
    }

    /** Ends waits that are confirmed or have outlasted a lease; asks at growing intervals. */
    void advance(long nowNanos, Step step) {
        for (Wait wait : List.copyOf(waits)) {
            long waitedNanos = nowNanos - wait.sinceNanos;
            if (waitedNanos >= RaftSettings.RECEIPT_NANOS_MAX
                    || isConfirmed(wait.input.node(), wait.index, step)) {
                waits.remove(wait);
                step.release(wait.input.waitId());
            } else if (nowNanos - wait.askAtNanos >= 0) {
                long intervalNanos = RaftSettings.NOTICE_NANOS + waitedNanos;
                wait.askAtNanos = nowNanos + Math.min(intervalNanos, RaftSettings.HEARTBEAT_NANOS);
                ask(wait.input.node(), wait.index, step);
            }
        }
    }

    private void ask(int node, long index, Step step) {
        step.send(node, new Message.AppliedQuery(termState.term(), index));
        int relay = termState.leader();
        if (relay != 0 && relay != node && relay != termState.self()) {
            step.send(relay, new Message.RelayQuery(termState.term(), node, index));
        }
    }

    /** Time until the next query; unlimited if no caller waits. */
    long restNanos(long nowNanos) {
        long restNanos = Long.MAX_VALUE;
        for (Wait wait : waits) {
            restNanos = Math.min(restNanos, wait.askAtNanos - nowNanos);
        }
        return restNanos;
    }
}
