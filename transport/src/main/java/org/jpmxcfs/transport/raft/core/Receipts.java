package org.jpmxcfs.transport.raft.core;

import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Callers that wait until another node has applied what this one has, or has no quorum. That node
 * is asked until it confirms one of the two, or its lease must have ended.
 *
 * <p>Like those of the lease, these times include pauses of this replica.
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
    private final List<Wait> waits = new ArrayList<>();

    Receipts(TermState termState, Log log) {
        this.termState = termState;
        this.log = log;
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

    void replied(int from, Message.AppliedReply reply, Step step) {
        for (Wait wait : List.copyOf(waits)) {
            if (wait.input.node() == from && wait.index <= reply.index()) {
                end(wait, step);
            }
        }
    }

    /** Ends the waits that have outlasted a lease, and asks for the others at growing intervals. */
    void advance(long nowNanos, Step step) {
        for (Wait wait : List.copyOf(waits)) {
            long waitedNanos = nowNanos - wait.sinceNanos;
            if (waitedNanos >= RaftSettings.RECEIPT_NANOS_MAX) {
                end(wait, step);
            } else if (nowNanos - wait.askAtNanos >= 0) {
                long intervalNanos = RaftSettings.NOTICE_NANOS + waitedNanos;
                wait.askAtNanos = nowNanos + Math.min(intervalNanos, RaftSettings.HEARTBEAT_NANOS);
                step.send(
                        wait.input.node(), new Message.AppliedQuery(termState.term(), wait.index));
            }
        }
    }

    private void end(Wait wait, Step step) {
        waits.remove(wait);
        step.release(wait.input.waitId());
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
