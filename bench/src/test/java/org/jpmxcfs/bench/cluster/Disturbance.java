package org.jpmxcfs.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Consumer;
import org.jpmxcfs.bench.cluster.DisturbedCluster.Node;

/**
 * A row of {@link DisturbanceBenchmark}.
 *
 * @param nodeCount how many nodes it affects, the leader first
 * @param repetitions how often it happens, with 200 ms in between
 * @param saveBytes size of the files that are saved meanwhile
 */
record Disturbance(
        String name, Fault fault, int nodeCount, long millis, int repetitions, int saveBytes) {
    private static final long BETWEEN_MILLIS = 200;

    /** The MTU comes last: Corosync needs half a minute to find that jumbo frames pass. */
    static final List<Disturbance> ALL =
            List.of(
                    once("one node paused for 2.5 s", Fault.PAUSE, 1, 2_500),
                    once("all links out for 2 s", Fault.UNPLUG, 3, 2_000),
                    once("all links out for 5 s", Fault.UNPLUG, 3, 5_000),
                    once("one node's link out for 2 s", Fault.UNPLUG, 1, 2_000),
                    once("one node's link out for 15 s", Fault.UNPLUG, 1, 15_000),
                    once("one disk frozen for 4 s", Fault.FREEZE, 1, 4_000),
                    once("all disks frozen for 4 s", Fault.FREEZE, 3, 4_000),
                    new Disturbance(
                            "all disks frozen 8 times for 0.8 s, saves of 900 KB",
                            Fault.FREEZE,
                            3,
                            800,
                            8,
                            900_000),
                    once("10 % of packets lost for 10 s", Fault.LOSS, 3, 10_000),
                    once("packets over 1,500 bytes dropped for 45 s", Fault.MTU, 3, 45_000));

    /** What begins and ends a fault on one node. */
    record Fault(Consumer<Node> begin, Consumer<Node> end) {
        static final Fault PAUSE =
                new Fault(node -> node.signal("STOP"), node -> node.signal("CONT"));
        static final Fault UNPLUG =
                new Fault(node -> node.host().unplug(), node -> node.host().plugIn());
        static final Fault FREEZE =
                new Fault(node -> node.disk().freeze(), node -> node.disk().thaw());
        static final Fault LOSS =
                new Fault(
                        node -> assertTrue(node.host().lose(10), "nftables is missing"),
                        node -> node.host().lose(0));
        static final Fault MTU =
                new Fault(
                        node -> node.host().setSwitchMtu(1500),
                        node -> node.host().setSwitchMtu(DisturbedCluster.JUMBO_MTU));
    }

    private static Disturbance once(String name, Fault fault, int nodeCount, long millis) {
        return new Disturbance(name, fault, nodeCount, millis, 1, 3_000);
    }

    /** Returns when it is over. */
    void happenTo(List<Node> nodes) throws InterruptedException {
        List<Node> affected = nodes.subList(0, nodeCount);
        for (int i = 0; i < repetitions; i++) {
            try {
                affected.forEach(fault.begin);
                Thread.sleep(millis);
            } finally {
                affected.forEach(fault.end);
            }
            Thread.sleep(BETWEEN_MILLIS);
        }
    }
}
