package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.VerificationAsked;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.tree.StateCut;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the trees of all nodes on request, contents included. The request is an entry: each node
 * that applies it takes a snapshot there, computes its digest in the background, and publishes it.
 */
final class ClusterVerification {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterVerification.class);
    private static final int VALUE_BYTES = Long.BYTES + 32;

    /**
     * A node that has got an entry without its content, which was removed from the history, skips
     * older requests: its state then was another one. If its clock is behind, they are dated in the
     * future. Others answer, as clocks may differ.
     */
    private static final long REQUEST_MILLIS_MAX = TimeUnit.MINUTES.toMillis(2);

    record Result(long index, String digest) {}

    private final int nodeId;
    private final Materializer materializer;
    private final Executor background;
    private final Consumer<byte[]> publish;
    private final Map<Integer, Result> results = new ConcurrentHashMap<>(); // by node id
    private long outvotedIndex; // loop thread only: entry of the last comparison that was lost

    /** Starts without a comparison. */
    ClusterVerification(
            int nodeId, Materializer materializer, Executor background, Consumer<byte[]> publish) {
        this.nodeId = nodeId;
        this.materializer = materializer;
        this.background = background;
        this.publish = publish;
    }

    /** An entry was applied: starts a comparison if it asks for one. On the applying thread. */
    void applied(Entry entry) {
        if (!(entry.mutation() instanceof VerificationAsked) || isOutdated(entry)) {
            return;
        }
        try {
            StateCut cut = materializer.cut();
            background.execute(() -> finish(cut));
        } catch (IOException | RuntimeException e) {
            LOG.error("cannot take a snapshot for verification: {}", e.getMessage());
        }
    }

    private boolean isOutdated(Entry request) {
        return materializer.tree().checksum() == Tree.UNKNOWN_CHECKSUM
                && Math.abs(System.currentTimeMillis() - request.timeMillis()) > REQUEST_MILLIS_MAX;
    }

    /** Takes the digest of a member; malformed values are ignored. */
    void received(int from, byte[] value) {
        if (value.length == VALUE_BYTES) {
            String digest = HexFormat.of().formatHex(value, Long.BYTES, VALUE_BYTES);
            results.put(from, new Result(ByteBuffer.wrap(value).getLong(), digest));
        }
    }

    void forget(int member) {
        results.remove(member);
    }

    /** Entry of the newest comparison that this node has finished; 0 for none. */
    long index() {
        Result own = results.get(nodeId);
        return own == null ? 0 : own.index;
    }

    Optional<Result> of(int member) {
        return Optional.ofNullable(results.get(member));
    }

    /**
     * Whether more than half of the voters agree on another state than this node's. True once for
     * each comparison. Loop thread only.
     */
    boolean isOutvoted(List<Integer> voters) {
        Result own = results.get(nodeId);
        if (own == null || own.index == outvotedIndex) {
            return false;
        }
        boolean isOutvoted =
                Divergence.ofMajority(
                                voters.stream()
                                        .map(results::get)
                                        .filter(other -> other != null && other.index == own.index)
                                        .map(Result::digest),
                                voters.size())
                        .filter(digest -> !digest.equals(own.digest))
                        .isPresent();
        outvotedIndex = isOutvoted ? own.index : outvotedIndex;
        return isOutvoted;
    }

    private void finish(StateCut open) {
        try (StateCut cut = open) {
            byte[] digest = cut.digest();
            byte[] value =
                    ByteBuffer.allocate(VALUE_BYTES).putLong(cut.index()).put(digest).array();
            received(nodeId, value);
            publish.accept(value.clone());
        } catch (RuntimeException e) {
            LOG.error(
                    "the tree of this node cannot be compared, as it cannot be read: {}; run"
                            + " 'jpmxcfs db check'",
                    e.getMessage());
        }
    }
}
