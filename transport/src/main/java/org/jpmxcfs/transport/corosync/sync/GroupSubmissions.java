package org.jpmxcfs.transport.corosync.sync;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.FileChange;

/** The changes that callers on this node wait for: those to be sent, and those that were. */
final class GroupSubmissions {
    /** How long a change waits for the group to be ready before it is refused unsent. */
    private static final long WAIT_NANOS_MAX = 10_000_000_000L;

    private static final int WAITING_MAX = 4096;

    private record Waiting(long token, FileChange change, long deadlineNanos) {}

    private final int inFlightMax;
    private final List<Consumer<? super FileEffects>> effects;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Map<Long, Long> tokensByCount = new LinkedHashMap<>();
    private long lastCount;

    GroupSubmissions(int inFlightMax, List<Consumer<? super FileEffects>> effects) {
        this.inFlightMax = inFlightMax;
        this.effects = effects;
    }

    /** A caller's change; it is sent by {@link #send}, soon or when the group is ready. */
    void add(long token, FileChange change, StepTime now) {
        if (waiting.size() >= WAITING_MAX) {
            deny(token, Refusal.BUSY);
        } else {
            waiting.add(new Waiting(token, change, now.nanos() + WAIT_NANOS_MAX));
        }
    }

    void send(StepTime now) {
        while (!waiting.isEmpty() && tokensByCount.size() < inFlightMax) {
            Waiting next = waiting.remove();
            tokensByCount.put(lastCount + 1, next.token);
            send(next.change, next.token, now);
        }
    }

    boolean hasInFlight() {
        return !tokensByCount.isEmpty();
    }

    void sendUnanswered(FileChange change, StepTime now) {
        send(change, 0, now);
    }

    private void send(FileChange change, long token, StepTime now) {
        byte[] message =
                Envelope.normal(
                                FileGroup.VERSION,
                                change.subtype(),
                                now.wireSeconds(),
                                ++lastCount,
                                change.encode())
                        .encode();
        effects.add(node -> node.multicast(message, token));
    }

    /** Removes a change of this process that was delivered; returns its caller's token, or 0. */
    long takeToken(long count) {
        Long token = tokensByCount.remove(count);
        return token == null ? 0 : token;
    }

    /** The token of the caller of a change in flight; 0 for none. */
    long tokenOf(long count) {
        return tokensByCount.getOrDefault(count, 0L);
    }

    void sendFailed(long token) {
        if (tokensByCount.values().remove(token)) {
            deny(token, Refusal.BUSY);
        }
    }

    /** Answers the callers of all changes in flight: their outcome is unknown. */
    void answerInFlight() {
        tokensByCount.values().forEach(token -> deny(token, Refusal.TIMED_OUT));
        tokensByCount.clear();
    }

    void refuse(Refusal why) {
        waiting.forEach(each -> deny(each.token, why));
        waiting.clear();
    }

    void expire(StepTime now) {
        while (!waiting.isEmpty() && now.nanos() - waiting.peek().deadlineNanos >= 0) {
            deny(waiting.remove().token, Refusal.BUSY);
        }
    }

    private void deny(long token, Refusal why) {
        effects.add(node -> node.denied(token, why));
    }
}
