package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jpmxcfs.fuse.audit.Redactions;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.VerificationAsked;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.tree.ChecksumRestart;
import org.jpmxcfs.materializer.tree.StateCut;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the trees of all nodes on request, contents included. The request is an entry: each node
 * that applies it takes a snapshot there, computes its digest in the background, and publishes it.
 * A {@link ChecksumRestart} is such a request, since it discards what the checksums had shown.
 */
final class ClusterVerification {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterVerification.class);
    private static final int VALUE_BYTES = Long.BYTES + 32;

    record Result(long index, String digest) {}

    /** This node's own digest, before it is published. */
    private record Digest(long index, long treeVersion, String hex) {}

    private final int nodeId;
    private final Materializer materializer;
    private final Executor background;
    private final Runnable computed;
    private final AtomicReference<Digest> unpublished = new AtomicReference<>();
    private final Map<Integer, Result> results = new ConcurrentHashMap<>(); // by node id
    private volatile long requestIndex; // of the newest request; 0 for none
    private long outvotedIndex; // loop thread only: entry of the last comparison that was lost

    /**
     * Starts without a comparison.
     *
     * @param computed runs in the background when there is a digest for {@link #answer}
     */
    ClusterVerification(
            int nodeId, Materializer materializer, Executor background, Runnable computed) {
        this.nodeId = nodeId;
        this.materializer = materializer;
        this.background = background;
        this.computed = computed;
    }

    /** An entry was applied: starts a comparison if it asks for one. On the applying thread. */
    void applied(Entry entry) {
        if (!(entry.mutation() instanceof VerificationAsked) && !ChecksumRestart.isIn(entry)) {
            return;
        }
        try {
            StateCut cut = materializer.cut();
            long treeVersion = materializer.tree().version();
            requestIndex = cut.index();
            background.execute(() -> compute(cut, treeVersion));
        } catch (IOException | RuntimeException e) {
            LOG.error("cannot take a snapshot for verification: {}", e.getMessage());
        }
    }

    /**
     * Returns the digest to publish for the newest request, once. Loop thread only, and only while
     * this node has caught up with the leader.
     *
     * <p>There is none if a redaction has followed the request: this node may have got the earlier
     * entries without their contents, so that its tree of that time was not that of the others.
     */
    Optional<byte[]> answer() {
        Digest digest = unpublished.getAndSet(null);
        if (digest == null
                || digest.index != requestIndex
                || Redactions.isRecordedAfter(materializer.tree(), digest.treeVersion)) {
            return Optional.empty();
        }
        byte[] value =
                ByteBuffer.allocate(VALUE_BYTES)
                        .putLong(digest.index)
                        .put(HexFormat.of().parseHex(digest.hex))
                        .array();
        received(nodeId, value);
        return Optional.of(value);
    }

    /** A snapshot has replaced the tree, so a digest of the former one is not published. */
    void replaced() {
        requestIndex = 0;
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

    private void compute(StateCut open, long treeVersion) {
        try (StateCut cut = open) {
            if (cut.index() == requestIndex) { // a node that catches up passes many requests
                String hex = HexFormat.of().formatHex(cut.digest());
                unpublished.set(new Digest(cut.index(), treeVersion, hex));
                computed.run();
            }
        } catch (RuntimeException e) {
            LOG.error(
                    "the tree of this node cannot be compared, as it cannot be read: {}; run"
                            + " 'jpmxcfs db check'",
                    e.getMessage());
        }
    }
}
