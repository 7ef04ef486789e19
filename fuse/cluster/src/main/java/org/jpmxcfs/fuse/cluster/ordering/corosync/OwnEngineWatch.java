package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.switchover.SwitchoverFiles;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.cpg.CorosyncCallException;
import org.jpmxcfs.transport.corosync.cpg.CpgGroup;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether other nodes order their changes by the program's own engine: this node has
 * missed that if its files are from before the change.
 *
 * <p>A node with the own engine is in a group of Corosync, but only while its daemon runs. After a
 * start, changes therefore need a majority of the nodes until each node that Corosync reaches has a
 * daemon, for 30 s at most. A majority that uses Corosync proves that the own engine has none.
 */
final class OwnEngineWatch {
    private static final Logger LOG = LoggerFactory.getLogger(OwnEngineWatch.class);
    private static final String MISSED =
            "the other nodes have switched to Raft, but this node's data predates the switch: first save the changes that only this node has ('jpmxcfs history' lists its changes); then let it join again, with 'jpmxcfs cluster remove NODE' and 'jpmxcfs cluster invite NODE' on another node, and 'jpmxcfs cluster join --replace' here";
    private static final String UNKNOWN =
            "the cluster may have switched to Raft while this node was offline: this node is read-only for up to 30 s, or until jpmxcfs or pmxcfs runs on %s";

    private static final long FIRST_MILLIS = 100; // until Corosync has quorum and has answered
    private static final long NEXT_MILLIS = 2_000;

    /** HA resets a node that cannot write for a minute. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final CorosyncEngine engine;
    private final ScheduledExecutorService thread;
    private final BooleanSupplier isChanging;
    private volatile boolean isKnown;
    private volatile boolean isUsed;
    private volatile String silent = ""; // nodes without a daemon, if one might use the own engine
    private long silentSinceNanos; // used by the thread only

    /**
     * Knows nothing before the first {@link #look}.
     *
     * @param isChanging whether the cluster is changing its engine: this node follows
     */
    OwnEngineWatch(
            CorosyncEngine engine, ScheduledExecutorService thread, BooleanSupplier isChanging) {
        this.engine = engine;
        this.thread = thread;
        this.isChanging = isChanging;
    }

    boolean isPossible() {
        return !isKnown || isUsed;
    }

    /** Why this node accepts no changes, in one line; empty if it may. */
    String trouble() {
        if (isChanging.getAsBoolean() || engine.isQuorate()) {
            return "";
        }
        if (isUsed) {
            return MISSED;
        }
        boolean isWaiting = !isKnown && !silent.isEmpty() && engine.hasQuorum;
        return isWaiting ? UNKNOWN.formatted(silent) : "";
    }

    /** Looks now, and then again and again. By the thread. */
    void look() {
        List<ConfiguredCluster.Node> nodes = engine.cluster.nodes();
        // Without quorum, a starting Corosync may be alone in its ring, where it sees no others.
        if (!nodes.isEmpty()
                && engine.hasQuorum
                && engine.status.online.contains(engine.nodeId())) {
            try {
                examine(nodes);
            } catch (CorosyncCallException unreachable) {
                // Without Corosync this node accepts no changes anyway.
            }
        } else {
            silent = ""; // the others may be starting when the quorum is back
        }
        long pause = isKnown || !silent.isEmpty() ? NEXT_MILLIS : FIRST_MILLIS;
        thread.schedule(this::look, pause, TimeUnit.MILLISECONDS);
    }

    private void examine(List<ConfiguredCluster.Node> nodes) throws CorosyncCallException {
        Set<Integer> present = engine.present;
        Set<Integer> online = engine.status.online;
        boolean isMajority = online.size() > nodes.size() / 2;
        List<ConfiguredCluster.Node> others =
                isMajority
                        ? List.of()
                        : nodes.stream()
                                .filter(node -> present.contains(node.id()))
                                .filter(node -> !online.contains(node.id()))
                                .toList();
        List<Integer> users =
                others.isEmpty()
                        ? List.of()
                        : GroupMember.nodeIds(CpgGroup.members(SwitchoverFiles.OWN_ENGINE_GROUP));
        if (silent.isEmpty()) {
            silentSinceNanos = System.nanoTime();
        }
        silent =
                others.stream()
                        .filter(node -> !users.contains(node.id()))
                        .map(ConfiguredCluster.Node::name)
                        .collect(Collectors.joining(", "));
        boolean wasPossible = isPossible();
        boolean wasUsed = isUsed;
        isUsed = others.stream().anyMatch(node -> users.contains(node.id()));
        isKnown |= silent.isEmpty() || System.nanoTime() - silentSinceNanos >= WAIT_NANOS_MAX;
        if (isPossible() != wasPossible) {
            engine.files.wake.run(); // it asks again how many members it needs
        }
        if (isUsed && !wasUsed && !isChanging.getAsBoolean()) {
            LOG.warn("read-only: {}", MISSED);
        }
    }
}
