package org.jpmxcfs.transport.raft.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Lets callers wait until another node has applied everything that this node had applied when the
 * wait began, or has no quorum.
 *
 * <p>That node is asked repeatedly until it confirms one of the two. The leader is asked as well:
 * it relays the question, and answers by itself for a node that it knows to have lost quorum. An
 * unreachable node therefore delays only the first calls, and not every later one.
 *
 * <p>Each wait is released once: when it is confirmed, or after {@link
 * RaftSettings#RECEIPT_NANOS_MAX}, by which time the lease of a node that lacks the entries has
 * ended. As with the lease, this time includes pauses of this process.
 *
 * <p>Only the thread that owns the {@link Replica} uses this class.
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

    /** By node ID, the highest index that the node has confirmed. */
    private final Map<Integer, Long> confirmedIndex = new HashMap<>();

    Receipts(TermState termState, Log log, Leader leader) {
        this.termState = termState;
        this.log = log;
        this.leader = leader;
    }

    void await(Input.AwaitApplied input, long nowNanos) {
        waits.add(new Wait(input, log.deliveredIndex(), nowNanos));
    }

    /**
     * Answers another node's query. This must run before the step delivers entries, because the
     * step's messages are sent before those entries are applied.
     */
    void asked(int from, Message.AppliedQuery query, boolean isQuorate, Step step) {
        if (log.deliveredIndex() >= query.index() || !isQuorate) {
            step.send(from, new Message.AppliedReply(termState.term(), query.index()));
        }
    }

    /** A node has applied the entries up to {@code index}, or has no quorum without them. */
    void confirm(int node, long index) {
        confirmedIndex.merge(node, index, Math::max);
    }

    /**
     * Answers a query on behalf of another node if its answer is known, and otherwise asks that
     * node. The sender repeats its query, and gets the answer then.
     */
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
