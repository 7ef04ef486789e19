package org.jpmxcfs.fuse.cluster.ordering.raft;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's state with that of the others, by checksums over all entries and their
 * outcomes as of common entries. Nodes that have applied the same entries alike have the same one;
 * once it differs it stays so until it is restarted. If a majority of the voters agrees and this
 * node differs, it takes no changes and asks for the state of another node.
 *
 * <p>This finds entries that were lost, changed, or applied by other rules. It does not find
 * damaged memory or a damaged database with the same history: only a digest over the state itself
 * does, {@link ClusterVerification}.
 *
 * <p>All methods but {@link #isDivergent} and {@link #onUnreadable} are called by the loop thread.
 */
final class Divergence {
    /** Why a node with a wrong state takes no changes. */
    static final String TROUBLE =
            "the tree differs from that of the majority; waiting for a copy from another node";

    private static final Logger LOG = LoggerFactory.getLogger(Divergence.class);

    /** Checksums are kept of each entry whose index is a multiple of this. */
    private static final int INTERVAL = 64;

    /**
     * A node publishes the checksums of the newest multiples of these, so that nodes some entries
     * apart have one in common.
     */
    private static final long[] PUBLISHED_INTERVALS = {INTERVAL, 64L * INTERVAL, 1024L * INTERVAL};

    private static final int PAIR_BYTES = 2 * Long.BYTES;
    private static final int OWN_COUNT_MAX = 1024; // those of the last 65,536 entries

    /** Comparisons without a majority after which a warning is logged. */
    private static final int UNDECIDED_MAX = 10;

    /** Actions that follow from a comparison. */
    interface Remedy {
        void publish(byte[] value);

        /** Gets the state of another node, whatever it takes; {@link #onReplaced} follows. */
        void resync();

        /** Whether the voters that are online are a majority without this node. */
        boolean isMajorityElsewhere();
    }

    private final int nodeId;
    private final Remedy remedy;
    private final TreeMap<Long, Long> own = new TreeMap<>(); // checksum by index
    private final Map<Integer, Map<Long, Long>> others = new HashMap<>(); // as last published
    private Set<Integer> voters = Set.of();
    private long publishedIndex;
    private int undecidedCount; // comparisons in which nodes differed and no majority was known
    private volatile boolean divergent;
    private volatile boolean unreadable;

    Divergence(int nodeId, Remedy remedy) {
        this.nodeId = nodeId;
        this.remedy = remedy;
    }

    /** Whether this node's state is known to differ from that of the majority. */
    boolean isDivergent() {
        return divergent;
    }

    /**
     * A part of this node's state cannot be read any more, nor rebuilt from its journal. The node
     * asks for that of another node as soon as the others have a majority without it. Any thread.
     */
    void onUnreadable() {
        unreadable = true;
    }

    /** Sets the voters, of which a majority must agree. Standbys are judged, and do not judge. */
    void setVoters(Collection<Integer> ids) {
        voters = Set.copyOf(ids);
        others.keySet().retainAll(voters);
    }

    void onApplied(long index, long checksum) {
        if (checksum == Tree.UNKNOWN_CHECKSUM) {
            own.clear(); // until the checksum is restarted, which compares the state itself
        } else if (index % INTERVAL == 0) {
            own.put(index, checksum);
            if (own.size() > OWN_COUNT_MAX) {
                own.pollFirstEntry();
            }
        }
    }

    /** The checksums were restarted, which compares the trees: earlier ones no longer count. */
    void onRestarted() {
        own.clear();
    }

    /** A snapshot has replaced the state: earlier checksums no longer count. */
    void onReplaced() {
        own.clear();
        publishedIndex = 0;
        if (divergent) {
            LOG.info(
                    "the tree of this node was replaced by a copy from another node; this node takes part in the cluster again");
        }
        divergent = false;
        unreadable = false;
    }

    /** A member has published its checksums; malformed values are ignored. */
    void onReceived(int from, byte[] value) {
        boolean hasForm =
                value.length % PAIR_BYTES == 0
                        && value.length <= PUBLISHED_INTERVALS.length * PAIR_BYTES;
        if (hasForm && voters.contains(from) && from != nodeId) {
            Map<Long, Long> sums = new HashMap<>();
            ByteBuffer bytes = ByteBuffer.wrap(value);
            while (bytes.hasRemaining()) {
                sums.put(bytes.getLong(), bytes.getLong());
            }
            others.put(from, sums);
        }
    }

    /** Discards the checksums of a member that has restarted or got another tree. */
    void forget(int member) {
        others.remove(member);
    }

    /** Publishes new checksums, and compares the known ones. Called in each round. */
    void compare() {
        if (!own.isEmpty() && own.lastKey() > publishedIndex) {
            publishedIndex = own.lastKey();
            remedy.publish(newestSums());
        }
        if (unreadable && remedy.isMajorityElsewhere()) {
            requestResync(
                    "a part of this node's tree cannot be read, nor rebuilt from its journal");
        } else if (!divergent) {
            compareSums();
        }
    }

    private byte[] newestSums() {
        TreeMap<Long, Long> sums = new TreeMap<>();
        for (long interval : PUBLISHED_INTERVALS) {
            long index = publishedIndex / interval * interval;
            if (own.containsKey(index)) {
                sums.put(index, own.get(index));
            }
        }
        ByteBuffer bytes = ByteBuffer.allocate(sums.size() * PAIR_BYTES);
        sums.forEach((index, sum) -> bytes.putLong(index).putLong(sum));
        return bytes.array();
    }

    /**
     * Compares the newest checksums on which a majority agrees. If newer ones differ, that majority
     * may be from before.
     */
    private void compareSums() {
        TreeSet<Long> common = new TreeSet<>();
        others.values().forEach(sums -> common.addAll(sums.keySet()));
        common.retainAll(own.keySet());
        Optional<Long> right = Optional.empty();
        boolean isUndecided = false;
        while (right.isEmpty() && !common.isEmpty()) {
            long index = common.pollLast();
            Long mine = own.get(index);
            Stream<Long> theirs =
                    others.values().stream()
                            .filter(sums -> sums.containsKey(index))
                            .map(sums -> sums.get(index));
            Stream<Long> ownVote = voters.contains(nodeId) ? Stream.of(mine) : Stream.empty();
            right = ofMajority(Stream.concat(ownVote, theirs), voters.size());
            if (right.isEmpty()) {
                isUndecided |=
                        others.values().stream()
                                .anyMatch(sums -> !sums.getOrDefault(index, mine).equals(mine));
            } else if (!right.get().equals(mine)) {
                onOutvoted("the tree of this node differs from that of the majority", index);
                return;
            }
        }
        if (isUndecided) {
            warnOfUndecided();
        } else if (right.isPresent()) {
            undecidedCount = 0;
        }
    }

    /** The majority has another state as of an entry. */
    void onOutvoted(String difference, long index) {
        requestResync(difference + " as of entry " + index);
    }

    /** The value on which more than half of the voters agree; empty if there is none. */
    static <T> Optional<T> ofMajority(Stream<T> values, int voterCount) {
        return values.collect(groupingBy(Function.identity(), counting())).entrySet().stream()
                .filter(value -> 2 * value.getValue() > voterCount)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Warns with a delay, because a majority may still publish checksums of the same entry. */
    private void warnOfUndecided() {
        undecidedCount++;
        if (undecidedCount == UNDECIDED_MAX) {
            LOG.error(
                    "the trees of the nodes differ, and no majority agrees on one: compare them with 'jpmxcfs cluster status --verify', and let the node with the wrong tree join again");
        }
    }

    /** Asks for the state of another node, since the one of this node is known to be wrong. */
    void requestResync(String reason) {
        if (divergent) {
            return;
        }
        LOG.error(
                "{}; this node is read-only until it has fetched the tree from another node. Check memory and disk of this machine",
                reason);
        divergent = true;
        remedy.resync();
    }
}
