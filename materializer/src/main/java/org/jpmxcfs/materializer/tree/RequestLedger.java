package org.jpmxcfs.materializer.tree;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jpmxcfs.log.model.Coded;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;

/**
 * Remembers the outcomes of the last {@value #REQUESTS_MAX} requests of each node, so that a
 * repeated request is applied once and gets its first outcome. Writer only, except for {@link
 * #origins}.
 *
 * <p>A node numbers its requests in ascending order, and those in flight are less than {@value
 * #REQUESTS_MAX} apart. A request that is further behind the newest was applied before, or its node
 * has given up: it comes late, from a closed connection, and is not applied.
 */
public final class RequestLedger {
    /** Requests remembered for each node, which has fewer in flight at any time. */
    static final int REQUESTS_MAX = 256;

    private static final int REPLY_BYTES = Long.BYTES + Integer.BYTES + 1;

    // Refusals are stored by ordinal, so new ones must be added at the end of the enum.
    private static final int DONE = -1;

    private static final Outcome COMES_LATE = Outcome.refused(Refusal.TIMED_OUT);

    private final Map<Integer, Replies> byOrigin = new ConcurrentHashMap<>();
    private final TreeSet<Integer> changed = new TreeSet<>();

    RequestLedger() {}

    /** The remembered requests of one node, as the database stores them; never changed. */
    public record Row(int origin, byte[] replies) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Row row
                    && origin == row.origin
                    && Arrays.equals(replies, row.replies);
        }

        @Override
        public int hashCode() {
            return 31 * origin + Arrays.hashCode(replies);
        }
    }

    /**
     * The newest requests of a node with their outcomes, in the order in which they came.
     *
     * <p>Eviction by arrival is a rule of the tree: it decides outcomes, which all releases must
     * compute alike. So a request that overtook another is briefly neither remembered nor late, and
     * only the leader can keep a copy of it from being applied again, by not appending it.
     */
    private static final class Replies {
        private final Map<Long, Outcome> byRequest = new LinkedHashMap<>();
        private long newest; // highest request id; 0 if there is none

        private Outcome find(long requestId) {
            Outcome first = byRequest.get(requestId);
            return first == null && requestId <= newest - REQUESTS_MAX ? COMES_LATE : first;
        }

        private void add(long requestId, Outcome outcome) {
            byRequest.put(requestId, outcome);
            newest = Math.max(newest, requestId);
            if (byRequest.size() > REQUESTS_MAX) {
                long oldest = byRequest.keySet().iterator().next();
                byRequest.remove(oldest);
                newest = oldest == newest ? Collections.max(byRequest.keySet()) : newest;
            }
        }
    }

    /** The outcome of a request that was applied before or comes late, else null. */
    Outcome find(Entry entry) {
        if (entry.requestId() == 0) {
            return null;
        }
        Replies replies = byOrigin.get(entry.origin());
        return replies == null ? null : replies.find(entry.requestId());
    }

    void remember(Entry entry, Outcome outcome) {
        if (entry.requestId() != 0) {
            byOrigin.computeIfAbsent(entry.origin(), origin -> new Replies())
                    .add(entry.requestId(), outcome);
            changed.add(entry.origin());
        }
    }

    /** Whether a request of a node is remembered and was not refused. */
    public boolean isDone(int origin, long requestId) {
        Replies replies = byOrigin.get(origin);
        Outcome outcome = replies == null ? null : replies.find(requestId);
        return outcome != null && outcome.isDone();
    }

    /** Highest number of a request of a node that was applied; 0 for none. */
    public long newestRequestId(int origin) {
        Replies replies = byOrigin.get(origin);
        return replies == null ? 0 : replies.newest;
    }

    /** Ids of all nodes that have ever changed anything, including former members. Any thread. */
    public Set<Integer> origins() {
        return Set.copyOf(byOrigin.keySet());
    }

    /** The rows that changed since the last call, one for each node. */
    List<Row> drain() {
        List<Row> rows = changed.stream().map(this::row).toList();
        changed.clear();
        return rows;
    }

    public List<Row> rows() {
        return byOrigin.keySet().stream().map(this::row).toList();
    }

    void restore(Row row) {
        ByteBuffer in = ByteBuffer.wrap(row.replies());
        if (in.remaining() % REPLY_BYTES != 0 || in.remaining() > REQUESTS_MAX * REPLY_BYTES) {
            throw new IllegalArgumentException(
                    "ledger of node %s has %s bytes, not up to %s times %s"
                            .formatted(
                                    Integer.toUnsignedLong(row.origin()),
                                    in.remaining(),
                                    REQUESTS_MAX,
                                    REPLY_BYTES));
        }
        Replies replies = new Replies();
        while (in.hasRemaining()) {
            long requestId = in.getLong();
            replies.add(requestId, outcome(in.get(), in.getInt()));
        }
        byOrigin.put(row.origin(), replies);
    }

    private Row row(int origin) {
        Map<Long, Outcome> replies = byOrigin.get(origin).byRequest;
        ByteBuffer out = ByteBuffer.allocate(replies.size() * REPLY_BYTES);
        replies.forEach((requestId, outcome) ->
                out.putLong(requestId)
                        .put((byte) (outcome.isDone() ? DONE : outcome.refusal().code()))
                        .putInt(outcome.count()));
        return new Row(origin, out.array());
    }

    private static Outcome outcome(byte code, int count) {
        if (code == DONE) {
            return Outcome.written(count);
        }
        return Coded.find(Refusal.values(), code)
                .map(Outcome::refused)
                .orElseThrow(() ->
                        new IllegalArgumentException("ledger holds the unknown outcome " + code));
    }
}
