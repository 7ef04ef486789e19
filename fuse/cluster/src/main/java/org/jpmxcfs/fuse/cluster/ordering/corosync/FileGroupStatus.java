package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jpmxcfs.fuse.status.CorosyncStatus.Synchronisation;
import org.jpmxcfs.fuse.status.CorosyncStatus.Verification;
import org.jpmxcfs.transport.corosync.sync.Mode;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of the tree's group, for logs and status. Any thread may read it. */
final class FileGroupStatus {
    private static final Logger LOG = LoggerFactory.getLogger(FileGroupStatus.class);
    private static final long OVERWRITTEN_SECONDS_SHOWN = TimeUnit.DAYS.toSeconds(1);

    volatile Mode mode = Mode.START;
    volatile String trouble = ""; // why this node takes no part; empty while it does
    volatile long verificationCount; // since the start
    volatile Synchronisation synchronisation = Synchronisation.NONE; // written under this
    private volatile Verified verified; // null before the first verification
    private final Map<Integer, Overwritten> overwritten = new HashMap<>(); // guarded by this

    /** The newest changes that a node lost when it took over another tree; no member has them. */
    private record Overwritten(long count, long seconds) {}

    /** The result of a verification, and the ids of the nodes that left during it. */
    private record Verified(boolean isEqual, long seconds, List<Integer> left) {}

    /** The newest verification, with the names of nodes by their ids. */
    Verification verification(IntFunction<String> names) {
        Verified last = verified;
        return last == null
                ? Verification.NONE
                : new Verification(
                        last.isEqual, last.seconds, last.left.stream().map(names::apply).toList());
    }

    /** How many changes each node has lost in the last day, by its name. */
    synchronized Map<String, Long> overwrittenChanges(IntFunction<String> names) {
        long since = Instant.now().getEpochSecond() - OVERWRITTEN_SECONDS_SHOWN;
        overwritten.values().removeIf(loss -> loss.seconds < since);
        Map<String, Long> counts = new TreeMap<>();
        overwritten.forEach((node, loss) -> counts.put(names.apply(node), loss.count));
        return counts;
    }

    synchronized void leaderFound(
            GroupMember leader, List<GroupMember> synced, List<GroupMember> all) {
        synchronised(all.size(), leader, 0, 0);
        LOG.info(
                "synchronising {} members: node {} provides the tree, and {} of them already have the same tree",
                all.size(),
                leader.nodeText(),
                synced.size());
    }

    synchronized void tookOver(GroupMember leader, int putCount, int removedCount) {
        synchronised(synchronisation.synchronisedMembers(), leader, putCount, removedCount);
        LOG.info(
                "tree copied from node {}: {} written, {} removed",
                leader.nodeText(),
                putCount,
                removedCount);
    }

    private void synchronised(
            Integer memberCount, GroupMember leader, int putCount, int removedCount) {
        synchronisation =
                new Synchronisation(
                        memberCount,
                        Integer.toUnsignedLong(leader.nodeId()),
                        putCount,
                        removedCount,
                        Instant.now().getEpochSecond());
    }

    /** A node takes over a tree that lacks some of its changes; 0 for none. */
    synchronized void overwritten(int node, long count) {
        if (count > 0) {
            overwritten.put(node, new Overwritten(count, Instant.now().getEpochSecond()));
        }
    }

    /** A verification has ended on this node. */
    synchronized void verified(GroupMember asker, boolean isEqual, List<GroupMember> gone) {
        verified = new Verified(isEqual, Instant.now().getEpochSecond(), GroupMember.nodeIds(gone));
        verificationCount++; // last: who sees the count finds its result
        if (isEqual) {
            LOG.info("verification requested by node {}: the trees are equal", asker.nodeText());
        } else if (!gone.isEmpty()) {
            LOG.warn(
                    "some nodes left the Corosync process group during a verification, so their trees may have differed: nodes {}",
                    gone.stream().map(GroupMember::nodeText).toList());
        } else {
            LOG.error(
                    "verification requested by node {}: the tree of this node differs, and is replaced by that of the cluster",
                    asker.nodeText());
        }
    }
}
