package org.jpmxcfs.transport.corosync.sync;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Compares the clocks of the members by the times in their messages, as files carry the time of the
 * node that changed them. A message may be late, so the fastest of the last ones counts. After this
 * process was suspended, many late ones come at once.
 */
final class ClockSkew {
    private static final int MESSAGES_COMPARED = 10;
    private static final int SECONDS_MAX = 10; // clocks that differ by less are as good as equal

    private final Map<Integer, Deque<Message>> last = new HashMap<>(); // by node

    /** When a message came, and how far its time was ahead of that, in seconds. */
    private record Message(int cameAt, int ahead) {}

    /** A message has come. Returns whether it shows that a clock has begun to differ. */
    boolean received(int node, int sentSeconds, int nowSeconds) {
        boolean wasEqual = aheadSeconds(node) == 0;
        Deque<Message> messages = last.computeIfAbsent(node, first -> new ArrayDeque<>());
        messages.add(new Message(nowSeconds, sentSeconds - nowSeconds)); // also unsigned ones
        if (messages.size() > MESSAGES_COMPARED) {
            messages.remove();
        }
        return wasEqual && aheadSeconds(node) != 0;
    }

    /** How far a node's clock is ahead of this one, negative if behind; 0 if that is little. */
    int aheadSeconds(int node) {
        Deque<Message> messages = last.get(node);
        if (messages == null) {
            return 0;
        }
        int ahead = messages.stream().mapToInt(Message::ahead).max().orElseThrow();
        int seconds = messages.getLast().cameAt - messages.getFirst().cameAt;
        boolean isBehind =
                ahead < -SECONDS_MAX
                        && messages.size() == MESSAGES_COMPARED
                        && seconds >= SECONDS_MAX;
        return ahead > SECONDS_MAX || isBehind ? ahead : 0;
    }
}
