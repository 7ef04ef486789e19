package org.jpmxcfs.fuse.cluster.simulation;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jpmxcfs.transport.seeds.Violation;

/** Stalls of networks and disks while all members submit changes; {@link Claims} judges them. */
final class Outages {
    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;
    private static final int ROUNDS = 6;
    private static final long SUBMIT_NANOS = 100 * MILLIS;

    private final RandomGenerator random;
    private final Simulation run;
    private final List<SimulatedNode> members;

    private Outages(long seed) {
        this(seed, new SplittableRandom(seed));
    }

    private Outages(long seed, RandomGenerator random) {
        this(seed, random, Plan.calm(2 + random.nextInt(4)).withSyncsAlways(random.nextBoolean()));
    }

    private Outages(long seed, RandomGenerator random, Plan plan) {
        this.random = random;
        run = Simulation.settled(seed, random.nextInt(4) == 0 ? plan.withObservers() : plan);
        members = run.wanted().stream().map(member -> run.node(member.id())).toList();
    }

    /** Stalls of up to 5 s refuse nothing, and change neither quorum nor who is online. */
    static void playShort(long seed) {
        Outages outages = new Outages(seed);
        outages.run.runFor(SECONDS);
        outages.run.expectSteady();
        for (int round = 0; round < ROUNDS; round++) {
            outages.stall(Math.min(5 * SECONDS, outages.random.nextLong(7 * SECONDS)));
        }
        outages.run.settle();
        long refused = outages.run.clients().refusedCount();
        Violation.unless(refused == 0, "%d changes are refused in short stalls", refused);
    }

    /** Each sync takes up to 1 s, and a short stall causes an election. Nothing is refused. */
    static void playSlowSyncs(long seed) {
        Outages outages = new Outages(seed);
        outages.run.runFor(SECONDS);
        outages.run.expectSteady();
        long syncNanos = outages.random.nextLong(SECONDS);
        for (SimulatedNode node : outages.members) {
            node.latency(SimulatedNode.Io.BLOCKING_SYNC).slowDown(syncNanos, syncNanos);
            node.slowSync(syncNanos);
        }
        outages.run.connectOnly();
        outages.work(1500 * MILLIS);
        outages.run.network().heal();
        outages.work(10 * SECONDS);
        outages.run.settle();
        long refused = outages.run.clients().refusedCount();
        Violation.unless(refused == 0, "%d changes are refused with slow syncs", refused);
    }

    /** More than a window of changes arrives during each sync of one follower. It keeps up. */
    static void playSlowFollower(long seed) {
        Simulation run = Simulation.settled(seed, Plan.calm(3));
        run.runFor(SECONDS);
        run.expectSteady();
        SimulatedNode follower = run.node(run.leader().id() % 3 + 1);
        follower.slowSync(new SplittableRandom(seed).nextLong(2 * SECONDS, 5 * SECONDS));
        for (int round = 0; round < 8; round++) {
            run.submitMany(50);
            long token = run.clients().submit(follower);
            run.runUntil(
                    "the slow follower saves",
                    2 * SECONDS,
                    () -> run.clients().isAcknowledged(token));
        }
        run.settle();
    }

    /**
     * For a minute, a backup on some or all members stalls their appends for seconds, and each sync
     * takes 12 s. The leader stays, and nothing is refused.
     */
    static void playBackup(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        Outages outages =
                new Outages(seed, random, Plan.calm(2 + random.nextInt(4)).withSyncsAlways(false));
        Simulation run = outages.run;
        run.runFor(SECONDS);
        run.expectSteady();
        int leaderCount = run.oracle().leaderCount();
        boolean isOnAll = random.nextBoolean();
        List<SimulatedNode> busy =
                outages.members.stream().filter(_ -> isOnAll || random.nextBoolean()).toList();
        for (SimulatedNode node : busy) {
            node.latency(SimulatedNode.Io.BLOCKING_SYNC).slowDown(12 * SECONDS, 12 * SECONDS);
            node.slowSync(12 * SECONDS);
        }
        for (int round = 0; round < 10; round++) {
            busy.forEach(node ->
                    node.latency(SimulatedNode.Io.WRITE)
                            .stall(random.nextLong(SECONDS, 6 * SECONDS)));
            outages.work(6 * SECONDS);
        }
        run.settle();
        long refused = run.clients().refusedCount();
        Violation.unless(refused == 0, "%d changes are refused during a backup", refused);
        Violation.unless(run.oracle().leaderCount() == leaderCount, "a backup causes an election");
    }

    /** The leader's disk hangs. The others keep saving, and it gives way and loses its quorum. */
    static void playHangingLeaderDisk(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        Plan plan = Plan.calm(3 + random.nextInt(3)).withSyncsAlways(random.nextBoolean());
        Simulation run = Simulation.settled(seed, plan);
        SimulatedNode hanging = run.leader();
        SimulatedNode healthy = run.node(hanging.id() % plan.nodeCount() + 1);
        stallDisk(hanging, 3600 * SECONDS);
        for (int second = 0; second < 15; second++) {
            long token = run.clients().submit(healthy);
            run.runUntil(
                    "another node saves", 2500 * MILLIS, () -> run.clients().isAcknowledged(token));
            run.runFor(SECONDS);
        }
        Violation.unless(run.leader() != hanging, "a leader whose disk hangs stays");
        Violation.unless(!hanging.claims().isQuorate(), "a node whose disk hangs keeps its quorum");
        hanging.crash();
        run.settle();
    }

    /** Stalls around and beyond the end of the quorum. */
    static void playLong(long seed) {
        Outages outages = new Outages(seed);
        outages.stall(outages.random.nextLong(8 * SECONDS, 25 * SECONDS));
        outages.run.settle();
    }

    /** A follower hears each heartbeat, and gets the entries too slowly to keep up. */
    static void playLagging(long seed) {
        Outages outages = new Outages(seed);
        SimulatedNode leader = outages.run.leader();
        outages.run.network().slowLine(leader.id() % outages.run.plan().nodeCount() + 1, 2000);
        outages.work(15 * SECONDS);
        outages.run.settle();
    }

    private void stall(long nanos) {
        List<SimulatedNode> affected =
                members.stream().filter(_ -> random.nextInt(3) != 0).toList();
        switch (random.nextInt(6)) {
            case 0 -> run.connectOnly();
            case 1 -> run.connectOnly(affected.toArray(SimulatedNode[]::new));
            case 2 -> affected.forEach(node -> node.pause(nanos));
            case 3 -> affected.forEach(node -> stallDisk(node, nanos));
            case 4 -> affected.forEach(node -> stallLinksTo(node, nanos));
            default -> affected.forEach(node -> node.slowSync(nanos));
        }
        work(nanos);
        run.calm();
        work(random.nextLong(2 * SECONDS, 4 * SECONDS) + nanos);
    }

    private static void stallDisk(SimulatedNode node, long nanos) {
        for (SimulatedNode.Io io : SimulatedNode.Io.values()) {
            node.latency(io).stall(nanos);
        }
    }

    private void stallLinksTo(SimulatedNode node, long nanos) {
        members.forEach(from -> run.network().latency(from.id(), node.id()).stall(nanos));
    }

    private void work(long nanos) {
        for (long left = nanos; left > 0; left -= SUBMIT_NANOS) {
            run.clients().submit(members.get(random.nextInt(members.size())));
            run.runFor(Math.min(left, SUBMIT_NANOS));
        }
    }
}
