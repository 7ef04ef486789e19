package org.jpmxcfs.transport.raft.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * Requests of this node in flight, until they are delivered, time out, or the quorum ends.
 *
 * <p>A connection loses nothing while it lives, however slow it is. So requests are sent again only
 * to a new leader, over a new connection, or when one that was sent after them was delivered
 * before. If none is delivered for a while, because the leader had no room, the oldest one is sent
 * again. A request keeps its number, so that the state machine applies it once.
 */
final class Submissions {
    /**
     * The numbers of a node's requests in flight are less than this apart, and a leader drops a
     * request that is further behind. The state machine remembers the last 256 requests of a node
     * by their arrival. Up to half of these may be older ones that a request has overtaken, so each
     * copy that a leader orders is still remembered, and is not applied a second time.
     */
    static final int WINDOW = 128;

    /**
     * The pause between two repetitions doubles so often: a slow line must not carry mostly copies.
     */
    private static final int REPEAT_COUNT_MAX = 3;

    private static final class Pending {
        private final ClientRequest request;
        private final long deadlineNanos;
        private long sentAs; // place among all that were sent; 0 if it is to be sent
        private long repeatedAs; // place of its last repetition; 0 for none
        private long sentNanos;
        private boolean isUnsent = true; // no leader can have it

        Pending(Submission submission) {
            this.request = submission.request();
            this.deadlineNanos = submission.deadlineNanos();
        }
    }

    private final TermState termState;
    private final Leader leader;
    private final RaftSettings settings;
    private final Map<Long, Pending> pending = new LinkedHashMap<>(); // by number, which grows
    private long sentTerm; // leader and term that requests marked as sent went to
    private int sentLeader;
    private long sentCount;
    private long deliveredAs; // place of the newest one that was delivered
    private long deliveredNanos;
    private int repeatCount; // since then

    Submissions(TermState termState, Leader leader, RaftSettings settings) {
        this.termState = termState;
        this.leader = leader;
        this.settings = settings;
    }

    int count() {
        return pending.size();
    }

    /** Accepts requests of this node; without room they are refused at once. */
    void take(List<Submission> submissions, Step step) {
        for (Submission submission : submissions) {
            long id = submission.request().id();
            if (pending.size() >= settings.requestCountMax()) {
                step.refuse(id, Refusal.TIMED_OUT);
            } else {
                pending.put(id, new Pending(submission));
            }
        }
    }

    /**
     * Orders requests of a node as far as there is room; the node sends the others again. Nobody
     * waits for a late copy, which a failed link can deliver when it works again.
     */
    void order(int origin, List<ClientRequest> requests, Step step) {
        for (ClientRequest request : requests) {
            if (leader.hasRoom() && !leader.isLate(origin, request)) {
                leader.order(origin, request, step);
            }
        }
    }

    /**
     * Removes the request of a delivered entry, and returns its number if a caller waits; else 0.
     */
    long takeDelivered(Entry entry, Step step) {
        if (entry.origin() != termState.self()) {
            return 0;
        }
        Pending found = pending.remove(entry.requestId());
        if (found == null) {
            return 0;
        }
        if (found.request.timeMillis() != entry.timeMillis()) {
            // A clone has used this number, or this node before a rollback.
            step.refuse(entry.requestId(), Refusal.TIMED_OUT);
            return 0;
        }
        // If the repetition was answered at once, the line is not slow: it has lost the others,
        // too.
        boolean isPrompt = step.nowNanos - found.sentNanos < RaftSettings.HEARTBEAT_NANOS;
        deliveredAs =
                Math.max(deliveredAs, Math.max(found.sentAs, isPrompt ? found.repeatedAs : 0));
        repeatCount = 0;
        deliveredNanos = step.nowNanos;
        return entry.requestId();
    }

    /** What was sent to a node over an earlier connection may be lost. */
    void connected(int node) {
        if (node == sentLeader) {
            sentLeader = 0;
        }
    }

    /**
     * Refuses overdue requests, so that none is sent after its caller has given up.
     *
     * @param nowNanos the callers' clock, which counts a suspension of this process
     */
    void expire(long nowNanos, boolean isQuorate, Step step) {
        if (!isQuorate) {
            refuseAll(
                    request -> request.isUnsent && nowNanos - request.deadlineNanos >= 0,
                    Refusal.NO_QUORUM,
                    step);
        }
        refuseAll(request -> nowNanos - request.deadlineNanos >= 0, Refusal.TIMED_OUT, step);
    }

    /** Refuses all requests, because the quorum has ended. */
    void abandon(Step step) {
        refuseAll(request -> request.isUnsent, Refusal.NO_QUORUM, step);
        refuseAll(request -> true, Refusal.TIMED_OUT, step);
    }

    /** Sends the leader the requests that it does not have. Without a leader they wait. */
    void send(Step step) {
        if (termState.leader() == 0) {
            return;
        }
        if (termState.isLeader() && (leader.isTransferring() || !leader.hasRoom())) {
            return;
        }
        boolean isNewLeader = sentTerm != termState.term() || sentLeader != termState.leader();
        sentTerm = termState.term();
        sentLeader = termState.leader();
        List<ClientRequest> due = takeDue(isNewLeader, step.nowNanos);
        if (due.isEmpty()) {
            return;
        }
        if (termState.isLeader()) {
            due.forEach(request -> leader.order(termState.self(), request, step));
        } else {
            step.send(termState.leader(), new Message.Forward(termState.term(), due));
        }
    }

    private void refuseAll(Predicate<Pending> isOver, Refusal why, Step step) {
        pending.values()
                .removeIf(request -> {
                    boolean isRefused = isOver.test(request);
                    if (isRefused) {
                        step.refuse(request.request.id(), why);
                    }
                    return isRefused;
                });
    }

    /** Returns requests to be sent now, up to the size of a batch, and marks them as sent. */
    private List<ClientRequest> takeDue(boolean isNewLeader, long nowNanos) {
        List<ClientRequest> due = new ArrayList<>();
        long bytes = 0;
        long windowEnd = Long.MAX_VALUE;
        for (Pending next : pending.values()) {
            if (windowEnd == Long.MAX_VALUE) {
                windowEnd = next.request.id() + WINDOW;
            }
            if (isNewLeader || next.sentAs < deliveredAs) {
                next.sentAs = 0;
            }
            boolean fits = bytes < settings.batchBytesMax() && next.request.id() < windowEnd;
            if (next.sentAs == 0 && fits) {
                sentCount++;
                next.sentAs = sentCount;
                next.sentNanos = nowNanos;
                next.isUnsent = false;
                bytes += Weight.of(next.request.mutation(), next.request.by());
                due.add(next.request);
            }
        }
        if (due.isEmpty() && !termState.isLeader()) {
            repeatOldest(due, nowNanos);
        }
        return due;
    }

    private void repeatOldest(List<ClientRequest> due, long nowNanos) {
        for (Pending oldest : pending.values()) {
            long silentNanos = Math.min(nowNanos - oldest.sentNanos, nowNanos - deliveredNanos);
            if (silentNanos >= RaftSettings.RETRY_NANOS << repeatCount) {
                oldest.sentNanos = nowNanos;
                oldest.repeatedAs = ++sentCount;
                repeatCount = Math.min(repeatCount + 1, REPEAT_COUNT_MAX);
                due.add(oldest.request);
            }
            return;
        }
    }
}
