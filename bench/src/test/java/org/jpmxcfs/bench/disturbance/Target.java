package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jpmxcfs.bench.disturbance.DisturbedCluster.Engine;
import org.jpmxcfs.fuse.testing.Until;

/** The cluster and the nodes that get a load. pmxcfs comes first, since it is the reference. */
enum Target {
    PMXCFS(Engine.PMXCFS, Placement.ONE),
    PMXCFS_ALL(Engine.PMXCFS, Placement.ALL),
    PMXCFS_KILL(Engine.PMXCFS, Placement.ALL_WITH_KILL),
    LEADER(Engine.RAFT, Placement.ONE),
    FOLLOWER(Engine.RAFT, Placement.ONE),
    RAFT_ALL(Engine.RAFT, Placement.ALL),
    RAFT_KILL(Engine.RAFT, Placement.ALL_WITH_KILL),
    COROSYNC(Engine.COROSYNC, Placement.ONE),
    COROSYNC_ALL(Engine.COROSYNC, Placement.ALL),
    COROSYNC_KILL(Engine.COROSYNC, Placement.ALL_WITH_KILL);

    static final int NODE_COUNT = 3;

    /** Where the load is. */
    enum Placement {
        ONE,
        ALL,
        /** On all nodes, and the {@linkplain #choose chosen} one dies meanwhile. */
        ALL_WITH_KILL
    }

    final Engine engine;
    final Placement placement;

    Target(Engine engine, Placement placement) {
        this.engine = engine;
        this.placement = placement;
    }

    /** pmxcfs with the same placement. */
    Target peer() {
        return switch (placement) {
            case ONE -> PMXCFS;
            case ALL -> PMXCFS_ALL;
            case ALL_WITH_KILL -> PMXCFS_KILL;
        };
    }

    /** Whether a load can run on this target. */
    boolean takes(BusyHost.Load load) {
        return switch (load) {
            case BACKUP, RESTORE -> true;
            case RESTART, CRASH -> placement != Placement.ALL_WITH_KILL;
            default -> placement == Placement.ONE;
        };
    }

    /** The leader, unless the target is a follower; with Corosync, the first node. */
    DisturbedNode choose(DisturbedCluster cluster) throws IOException {
        for (DisturbedNode node : cluster.nodes()) {
            Until.holds("a change is taken", () -> DisturbedRun.takesChange(node.path("barrier")));
        }
        for (DisturbedNode node : cluster.nodes()) {
            if (engine != Engine.RAFT
                    || node.raftStatus().role().equals("leader") == (this != FOLLOWER)) {
                return node;
            }
        }
        throw new IOException("the cluster has no leader");
    }

    /** The highest term of these nodes; 0 with an engine that has no elections. */
    long termOf(List<DisturbedNode> nodes) throws IOException {
        long term = 0;
        if (engine == Engine.RAFT) {
            for (DisturbedNode node : nodes) {
                term = Math.max(term, node.raftStatus().term());
            }
        }
        return term;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
