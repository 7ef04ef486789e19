package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jpmxcfs.log.model.Member;

/** What goes wrong, at random. */
final class Faults {
    private static final long MILLIS = 1_000_000;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Plan plan;

    Faults(Simulation simulation, RandomGenerator random, Plan plan) {
        this.simulation = simulation;
        this.random = random;
        this.plan = plan;
    }

    /** Causes one fault after another, for as long as the plan says. */
    void work() {
        if (simulation.isCalm()) {
            return;
        }
        cause();
        simulation.after((1 + random.nextInt(2 * plan.faultEveryMillis())) * MILLIS, this::work);
    }

    private void cause() {
        SimulatedNode node = simulation.node(1 + random.nextInt(simulation.nodeCount()));
        if (random.nextInt(3) == 0 && simulation.leader() != null) {
            node = simulation.leader();
        }
        if (plan.copiesReturn() && random.nextInt(4) == 0) {
            copyOrPutBack(node);
            return;
        }
        switch (random.nextInt(14)) {
            case 0, 1 -> kill(node);
            case 2 -> node.crashSoon();
            case 3 -> losePower(node);
            case 4 -> damage(node);
            case 5 -> separate();
            case 6 -> cutOneWay(node);
            case 7, 8 -> simulation.network().heal();
            case 9 -> pause(node);
            case 10, 11 -> slowDisk(node);
            case 12 -> slowLinks(node);
            default -> changeMembers();
        }
    }

    private void kill(SimulatedNode node) {
        if (node.isUp()) {
            simulation.die(node);
        }
    }

    private void losePower(SimulatedNode node) {
        boolean doubt = !plan.syncsAlways() || plan.copiesReturn();
        if (doubt && !mayDoubt(node)) {
            return;
        }
        node.crash();
        node.disk().losePower(random, doubt);
        simulation.restartLater(node);
    }

    /** A copy of a disk comes back, alone or with the whole machine, or a new disk. */
    private void copyOrPutBack(SimulatedNode node) {
        if (!node.hasCopy() || random.nextInt(3) == 0) {
            node.copyDisk();
        } else if (mayDoubt(node)) {
            int kind = random.nextInt(3);
            node.crash();
            if (kind == 1 && membersAreInSnapshots()) {
                node.disk().replace();
            } else {
                node.putCopyBack();
                node.disk().forget(kind == 0);
            }
            simulation.restartLater(node);
        }
    }

    /**
     * Whether a new disk gets the members together with a snapshot. Those of the simulation's
     * founders are in no entry; a real cluster has one founder, and the others joined by entries.
     */
    private boolean membersAreInSnapshots() {
        return simulation.nodes().stream().allMatch(node -> node.disk().firstIndex() > 1);
    }

    private void damage(SimulatedNode node) {
        if (mayDoubt(node)) {
            node.crash();
            node.disk().damage(random);
            simulation.restartLater(node);
        }
    }

    /**
     * What a majority forgets at once is lost, so fewer are in doubt at the same time; and nobody
     * who might take itself for the only voter that there is.
     */
    private boolean mayDoubt(SimulatedNode node) {
        int doubtful = 0;
        for (SimulatedNode other : simulation.nodes()) {
            doubtful += other != node && other.disk().isForgetful() ? 1 : 0;
        }
        int voters = plan.nodeCount();
        for (SimulatedNode other : simulation.nodes()) {
            voters = Math.min(voters, other.disk().fewestVoters());
        }
        return doubtful < (plan.membersChange() ? Math.min(1, voters / 2) : voters / 2);
    }

    private void slowDisk(SimulatedNode node) {
        if (random.nextInt(6) == 0) {
            node.hangDisk();
        } else {
            SimulatedNode.Io[] kinds = SimulatedNode.Io.values();
            SimulatedNode.Io io = kinds[random.nextInt(kinds.length)];
            boolean isPerEntry = io == SimulatedNode.Io.WRITE || io == SimulatedNode.Io.APPLY;
            disturb(node.latency(io), isPerEntry ? 20 * MILLIS : 2000 * MILLIS);
        }
    }

    private void slowLinks(SimulatedNode node) {
        boolean isOutgoing = random.nextBoolean();
        for (SimulatedNode other : simulation.nodes()) {
            if (other != node && random.nextBoolean()) {
                int from = isOutgoing ? node.id() : other.id();
                int to = isOutgoing ? other.id() : node.id();
                disturb(simulation.network().latency(from, to), 1000 * MILLIS);
            }
        }
    }

    /** A stall, or a slow phase of some seconds. */
    private void disturb(Latency latency, long slowNanosMax) {
        if (random.nextBoolean()) {
            latency.stall(random.nextLong(4000 * MILLIS));
        } else {
            latency.slowDownUpTo(random.nextLong(slowNanosMax));
            simulation.after(random.nextLong(5000 * MILLIS), latency::heal);
        }
    }

    private void separate() {
        List<Integer> one = new ArrayList<>();
        List<Integer> other = new ArrayList<>();
        for (SimulatedNode node : simulation.nodes()) {
            (random.nextBoolean() ? one : other).add(node.id());
        }
        simulation.network().separate(one, other);
    }

    private void cutOneWay(SimulatedNode node) {
        for (SimulatedNode other : simulation.nodes()) {
            if (other != node && random.nextBoolean()) {
                simulation.network().cutOneWay(node.id(), other.id());
            }
        }
    }

    private void pause(SimulatedNode node) {
        if (node.isUp() && !node.isPaused()) {
            node.pause((100 + random.nextInt(2000)) * MILLIS);
        }
    }

    private void changeMembers() {
        if (!plan.membersChange()) {
            simulation.node(1 + random.nextInt(simulation.nodeCount())).crashSoon();
            return;
        }
        List<Member> wanted = new ArrayList<>(simulation.wanted());
        Member chosen = simulation.member(1 + random.nextInt(simulation.nodeCount()));
        if (!wanted.remove(chosen)) {
            wanted.add(chosen);
        }
        if (wanted.stream().filter(Member::voter).count() >= 3) {
            simulation.want(wanted);
        }
    }
}
