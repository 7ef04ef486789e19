package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jpmxcfs.log.Doubt;

/** What befalls many nodes of a cluster at once. */
final class Disasters {
    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;

    private final Simulation simulation;
    private final RandomGenerator random;

    Disasters(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
    }

    /**
     * All nodes lose power at once, and a minority stays away. The others must go on within a
     * minute and a half, with everything that a majority had synced.
     */
    void failPower() {
        simulation.calm();
        simulation.oracle().powerFails(voters());
        boolean leavesDoubt = !simulation.plan().syncsAlways();
        for (SimulatedNode node : voters()) {
            node.crash();
            node.disk().losePower(random, leavesDoubt);
        }
        List<SimulatedNode> back = someOf(majority() + random.nextInt(majority()));
        long reliable = back.stream().filter(n -> n.disk().doubt() != Doubt.ANYTHING).count();
        if (reliable < majority()) {
            return; // they have to wait for the others
        }
        back.forEach(this::startSoon);
        // A node may first need a snapshot, which takes some seconds in parts of 20 bytes.
        simulation.runUntil(
                "a majority goes on after a power failure",
                (leavesDoubt ? 90 : 30) * SECONDS,
                () -> back.stream().allMatch(n -> n.isUp() && n.replica().isQuorate()));
        work(back);
    }

    /**
     * A majority continues from earlier disks, which no node can detect. A node with a longer
     * journal must not stop the others.
     */
    void rollBack() {
        simulation.settle();
        List<SimulatedNode> majority = someOf(majority());
        simulation.nodes().forEach(SimulatedNode::crash);
        majority.forEach(SimulatedNode::copyDisk);
        simulation.nodes().forEach(SimulatedNode::start);
        simulation.runUntil("all work again", 10 * SECONDS, simulation::isSettled);
        work(voters());

        simulation.oracle().forgetAll();
        simulation.nodes().forEach(SimulatedNode::crash);
        for (SimulatedNode node : majority) {
            node.putCopyBack();
            node.disk().forgetCopy();
            startSoon(node);
        }
        simulation.runUntil(
                "a majority goes on from earlier disks",
                30 * SECONDS,
                () -> majority.stream().allMatch(n -> n.isUp() && n.replica().isQuorate()));
        work(majority);

        simulation.nodes().stream().filter(n -> !n.isUp()).forEach(SimulatedNode::start);
        simulation.runUntil("all follow one leader", 30 * SECONDS, simulation::isSettled);
        replaceOtherStates();
    }

    /**
     * Both histories can have used the same terms, so that replicas see no difference. Nodes also
     * compare the checksums of their states, and replace one that differs from the majority's.
     */
    private void replaceOtherStates() {
        Map<Long, List<SimulatedNode>> byState =
                simulation.nodes().stream()
                        .collect(
                                Collectors.groupingBy(
                                        SimulatedNode::checksum,
                                        TreeMap::new,
                                        Collectors.toList()));
        byState.values().stream()
                .filter(alike -> alike.stream().filter(voters()::contains).count() < majority())
                .flatMap(List::stream)
                .forEach(SimulatedNode::rejoin);
    }

    private List<SimulatedNode> voters() {
        return simulation.nodes().subList(0, simulation.plan().nodeCount());
    }

    private int majority() {
        return simulation.plan().nodeCount() / 2 + 1;
    }

    private List<SimulatedNode> someOf(int count) {
        List<SimulatedNode> some = new ArrayList<>(voters());
        while (some.size() > count) {
            some.remove(random.nextInt(some.size()));
        }
        return some;
    }

    private void startSoon(SimulatedNode node) {
        simulation.after(random.nextInt(3000) * MILLIS, node::start);
    }

    private void work(List<SimulatedNode> nodes) {
        for (int i = random.nextInt(60); i >= 0; i--) {
            simulation.clients().submit(nodes.get(random.nextInt(nodes.size())));
            simulation.runFor(random.nextInt(40) * MILLIS);
        }
    }
}
