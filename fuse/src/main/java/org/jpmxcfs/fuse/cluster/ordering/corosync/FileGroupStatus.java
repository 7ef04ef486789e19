package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jpmxcfs.fuse.status.OrderStatus;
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
    volatile Boolean areTreesEqual; // as far as the last verification has found; null before it
    private final Map<String, Object> details = new LinkedHashMap<>(); // guarded by this
    private List<Integer> left = List.of(); // during the last verification; guarded by this
    private final Map<Integer, Overwritten> overwritten = new HashMap<>(); // guarded by this

    /** The newest changes that a node lost when it took over another tree; no member has them. */
    private record Overwritten(long count, long seconds) {}

    /** Further values for the status, with the names of nodes by their ids. */
    synchronized Map<String, Object> details(IntFunction<String> names) {
        Map<String, Object> shown = new LinkedHashMap<>(details);
        long since = Instant.now().getEpochSecond() - OVERWRITTEN_SECONDS_SHOWN;
        overwritten.values().removeIf(loss -> loss.seconds < since);
        if (!overwritten.isEmpty()) {
            Map<String, Long> counts = new TreeMap<>();
            overwritten.forEach((node, loss) -> counts.put(names.apply(node), loss.count));
            shown.put(OrderStatus.OVERWRITTEN, counts);
        }
        if (!left.isEmpty()) {
            shown.put(OrderStatus.LEFT, left.stream().map(names::apply).toList());
        }
        return shown;
    }

    synchronized void leaderFound(
            GroupMember leader, List<GroupMember> synced, List<GroupMember> all) {
        details.put("synchronisedMembers", all.size());
        synchronised(leader, 0, 0);
        LOG.info(
                "synchronising {} members: node {} leads, {} equal to it",
                all.size(),
                leader.nodeText(),
                synced.size());
    }

    synchronized void tookOver(GroupMember leader, int putCount, int removedCount) {
        synchronised(leader, putCount, removedCount);
        LOG.info(
                "state of node {} taken over: {} put, {} removed",
                leader.nodeText(),
                putCount,
                removedCount);
    }

    private void synchronised(GroupMember leader, int putCount, int removedCount) {
        details.put("synchronisedTo", Integer.toUnsignedLong(leader.nodeId()));
        details.put("rowsPut", putCount);
        details.put("rowsRemoved", removedCount);
        details.put("synchronisationTime", Instant.now().getEpochSecond());
    }

    /** A node takes over a tree that lacks some of its changes; 0 for none. */
    synchronized void overwritten(int node, long count) {
        if (count > 0) {
            overwritten.put(node, new Overwritten(count, Instant.now().getEpochSecond()));
        }
    }

    /** A verification has ended on this node. */
    synchronized void verified(GroupMember asker, boolean isEqual, List<GroupMember> gone) {
        areTreesEqual = isEqual;
        verificationCount++;
        left = GroupMember.nodeIds(gone);
        details.put("verificationTime", Instant.now().getEpochSecond());
        if (isEqual) {
            LOG.info("verification asked for by node {}: equal", asker.nodeText());
        } else if (!gone.isEmpty()) {
            LOG.warn(
                    "left the group during a verification, so their trees may have differed: nodes {}",
                    gone.stream().map(GroupMember::nodeText).toList());
        } else {
            LOG.error(
                    "verification asked for by node {}: the tree of this node differs, the cluster's"
                            + " is taken over",
                    asker.nodeText());
        }
    }
}
