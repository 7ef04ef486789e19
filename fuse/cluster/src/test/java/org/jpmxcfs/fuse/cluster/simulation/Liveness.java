package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jpmxcfs.fuse.cluster.simulation.SimulatedNode.Io;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.seeds.Violation;

/**
 * Checks that a slow majority elects a leader, keeps it, and saves, whatever the other nodes do.
 * The bounds of its syncs and messages are drawn from the seed, and never end.
 */
final class Liveness {
    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;
    private static final long SYNC_NANOS_MAX = 5 * SECONDS;
    private static final long MESSAGE_NANOS_MAX = SECONDS; // each way
    private static final long APPLY_NANOS_MAX = 200 * MILLIS;

    /** Longest time until the cluster is stable. */
    private static final long ADAPTATION_NANOS_MAX = 120 * SECONDS;

    /** So long one leader must stay, while each node saves and none is refused. */
    private static final long STABLE_NANOS = 20 * SECONDS;

    private final Simulation run;
    private final RandomGenerator random;
    private final List<SimulatedNode> majority = new ArrayList<>();
    private final Map<SimulatedNode, Long> pending = new HashMap<>(); // a token for each
    private final Set<SimulatedNode> haveSaved = new HashSet<>(); // in the stable time
    private long stableSinceNanos;
    private long stableTerm;

    Liveness(Simulation run, RandomGenerator random) {
        this.run = run;
        this.random = random;
    }

    /** The check on a cluster without earlier faults. */
    static void play(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        Plan plan = Plan.calm(2 + random.nextInt(4)).withSyncsAlways(random.nextBoolean());
        Simulation run = new Simulation(seed, random.nextInt(4) == 0 ? plan.withObservers() : plan);
        new Liveness(run, random).check();
        run.settle();
    }

    void check() {
        run.settle();
        run.wanted().stream().filter(Member::voter).forEach(m -> majority.add(run.node(m.id())));
        String bounds = slowDown();
        run.connectOnly(); // so that there is an election
        run.runFor(1500 * MILLIS);
        run.network().heal();
        for (int i = random.nextInt((majority.size() + 1) / 2); i > 0; i--) {
            fail(majority.remove(random.nextInt(majority.size())));
        }
        long startNanos = run.now();
        stableSinceNanos = startNanos;
        while (run.now() - stableSinceNanos < STABLE_NANOS || !haveSaved.containsAll(majority)) {
            Violation.unless(
                    run.now() - startNanos < ADAPTATION_NANOS_MAX + STABLE_NANOS,
                    "liveness: no stable leader and saves with %s%s",
                    bounds,
                    run);
            run.runFor(SECONDS);
            look();
        }
    }

    /** Draws the bounds, and returns them as text. Some nodes and links stay fast. */
    private String slowDown() {
        long syncNanos = random.nextLong(SYNC_NANOS_MAX);
        long messageNanos = random.nextBoolean() ? 0 : random.nextLong(MESSAGE_NANOS_MAX);
        long applyNanos = random.nextBoolean() ? 0 : random.nextLong(APPLY_NANOS_MAX);
        for (SimulatedNode node : majority) {
            if (random.nextInt(4) != 0) {
                node.latency(Io.BLOCKING_SYNC).slowDownUpTo(syncNanos);
                node.latency(Io.BACKGROUND_SYNC).slowDownUpTo(syncNanos);
                node.latency(Io.SNAPSHOT).slowDownUpTo(syncNanos);
                node.latency(Io.APPLY).slowDownUpTo(applyNanos);
            }
            for (SimulatedNode to : majority) {
                // No link is healthy, so that all keep the order of messages, as connections do.
                long nanos = 1 + (random.nextInt(4) == 0 ? 0 : messageNanos);
                run.network().latency(node.id(), to.id()).slowDownUpTo(nanos);
            }
        }
        return "syncs of %d ms, messages of %d ms, applying of %d ms"
                .formatted(syncNanos / MILLIS, messageNanos / MILLIS, applyNanos / MILLIS);
    }

    /** The node crashes, or loses all inbound or all outbound messages. */
    private void fail(SimulatedNode node) {
        switch (random.nextInt(3)) {
            case 0 -> node.crash();
            case 1 -> run.nodes().forEach(from -> run.network().cutOneWay(from.id(), node.id()));
            default -> run.nodes().forEach(to -> run.network().cutOneWay(node.id(), to.id()));
        }
    }

    /** Each node saves again when it has its answer. */
    private void look() {
        SimulatedNode leader = run.leader();
        long term = leader == null ? 0 : leader.replica().termState().term();
        boolean isStable = term != 0 && term == stableTerm;
        for (SimulatedNode node : majority) {
            Long token = pending.get(node);
            if (token != null && run.clients().isAcknowledged(token)) {
                haveSaved.add(node);
            } else if (token != null && run.clients().isAnswered(token)) {
                isStable = false;
            } else if (token != null) {
                continue;
            }
            pending.put(node, run.clients().submit(node));
        }
        if (!isStable) {
            stableTerm = term;
            stableSinceNanos = run.now();
            haveSaved.clear();
        }
    }
}
