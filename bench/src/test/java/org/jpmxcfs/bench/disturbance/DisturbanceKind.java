package org.jpmxcfs.bench.disturbance;

import java.util.List;
import java.util.Random;
import org.jpmxcfs.fuse.it.cluster.Lan;

/** What can happen to a node. */
enum DisturbanceKind {
    PAUSE(Part.PROCESS, 1, "paused"),
    KILL(Part.PROCESS, 1, "all processes killed"),
    RESTART(Part.PROCESS, 1, "daemon restarted"),
    SLOW_DISK(Part.DISK, 3, "each flush takes %d ms", 100, 200, 400, 700),
    FROZEN_DISK(Part.DISK, 3, "disk frozen"),
    UNPLUG(Part.CABLE, 3, "link down"),
    ONE_WAY_CUT(Part.FILTER, 2, "node n receives nothing from node n+%d", 1, 2),
    PAIR_CUT(Part.FILTER, 2, "cut from each other"),
    LOSS(Part.FILTER, 3, "%d %% of packets lost", 10, 20, 30),
    DELAY(Part.QUEUE, 3, "packets delayed by %d ms", 50, 150, 400),
    SMALL_MTU(Part.SWITCH_PORT, 3, "packets over %d bytes dropped", 1500),
    NODE_LOSS(Part.PROCESS, 1, "link down and all processes killed");

    /** A part of a node, which has one disturbance at a time. */
    enum Part {
        PROCESS,
        DISK,
        CABLE,
        FILTER,
        QUEUE,
        SWITCH_PORT
    }

    /** Ends a disturbance. */
    interface Repair {
        void run() throws Exception;
    }

    private final Part part;
    private final int nodesMax;
    private final String format;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<Integer> amounts;

    DisturbanceKind(Part part, int nodesMax, String format, Integer... amounts) {
        this.part = part;
        this.nodesMax = nodesMax;
        this.format = format;
        this.amounts = amounts.length == 0 ? List.of(0) : List.of(amounts);
    }

    Part part() {
        return part;
    }

    /** How many nodes a disturbance affects: most often one. */
    int pickNodeCount(Random random) {
        if (this == PAIR_CUT) {
            return nodesMax;
        }
        return random.nextBoolean() ? 1 : 1 + random.nextInt(nodesMax);
    }

    /** The values to choose from, in the unit of {@link #describe}. */
    List<Integer> amounts() {
        return amounts;
    }

    String describe(int amount) {
        return format.formatted(amount);
    }

    Repair begin(DisturbedCluster cluster, DisturbedNode node, Disturbance disturbance)
            throws Exception {
        Lan.Host host = node.host();
        int amount = disturbance.amount();
        return switch (this) {
            case PAUSE -> {
                node.pause();
                yield node::resume;
            }
            case KILL -> {
                node.kill();
                yield node::start;
            }
            case NODE_LOSS -> {
                node.lose();
                yield node::boot;
            }
            case RESTART -> {
                node.stop();
                node.start();
                yield () -> {};
            }
            case SLOW_DISK -> {
                cluster.disks().setFlushMillis(node.number(), amount);
                yield () -> cluster.disks().setFlushMillis(node.number(), 0);
            }
            case FROZEN_DISK -> {
                node.disk().freeze();
                yield node.disk()::thaw;
            }
            case UNPLUG -> {
                host.unplug();
                yield host::plugIn;
            }
            case ONE_WAY_CUT -> filtered(host, host.ignore(cluster.after(node, amount).host()));
            case PAIR_CUT -> {
                DisturbedNode next = cluster.after(node, 1);
                boolean isNext = disturbance.nodes().contains(next.number());
                yield filtered(host, host.ignore((isNext ? next : cluster.after(node, 2)).host()));
            }
            case LOSS -> filtered(host, host.lose(amount));
            case DELAY -> BulkTransfer.start(host, cluster.after(node, 1).host(), amount)::stop;
            case SMALL_MTU -> {
                host.setSwitchMtu(amount);
                yield () -> host.setSwitchMtu(DisturbedCluster.JUMBO_MTU);
            }
        };
    }

    private static Repair filtered(Lan.Host host, boolean isFiltered) {
        if (!isFiltered) {
            throw new IllegalStateException("packets cannot be dropped: install nftables");
        }
        return () -> host.lose(0);
    }
}
