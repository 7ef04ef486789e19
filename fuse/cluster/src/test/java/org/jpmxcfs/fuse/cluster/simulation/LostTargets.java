package org.jpmxcfs.fuse.cluster.simulation;

import java.util.List;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.seeds.Violation;

/**
 * Series of moves to one member of five, and the time that they take together. {@link Moves} checks
 * that none returns too early. The seed chooses mover and target, so either may be the leader.
 */
final class LostTargets {
    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;
    private static final int NODE_COUNT = 5;
    private static final int MOVE_COUNT = 12;

    /** For the changes themselves, and an election. */
    private static final long NO_WAIT_NANOS = 2 * SECONDS;

    /** The documented limit, deliberately not the program's constant. */
    private static final long ONE_WAIT_NANOS = 12_500 * MILLIS + NO_WAIT_NANOS;

    private final Simulation run;
    private final SimulatedNode mover;
    private final SimulatedNode target;

    private LostTargets(long seed) {
        run = Simulation.settled(seed, Plan.calm(NODE_COUNT));
        mover = run.node(1 + Math.floorMod(seed, NODE_COUNT));
        target = run.node(1 + Math.floorMod(seed + 1, NODE_COUNT));
    }

    static void play(long seed) {
        new LostTargets(seed).crash();
        new LostTargets(seed).cutOffAndBack();
        new LostTargets(seed).stopAndStart();
        new LostTargets(seed).cutFromMover();
    }

    private void crash() {
        target.crash();
        expectWithin(ONE_WAIT_NANOS, "after a crash");
        expectWithin(NO_WAIT_NANOS, "long after a crash");
        boolean hasLed = run.leader() == mover;
        mover.start();
        run.runUntil("the mover has quorum", 5 * SECONDS, () -> mover.claims().isQuorate());
        expectWithin(hasLed ? ONE_WAIT_NANOS : NO_WAIT_NANOS, "after the mover's start");
    }

    /** A member that was lost counts again as soon as it can have quorum. */
    private void cutOffAndBack() {
        for (int round = 0; round < 2; round++) {
            cutOffTarget();
            expectWithin(ONE_WAIT_NANOS, "after a cut");
            run.settle();
        }
    }

    private void stopAndStart() {
        while (target.replica().termState().leader() == target.id()) {
            target.step(new Input.TransferLeadership());
            run.runFor(MILLIS);
        }
        target.stop();
        expectWithin(NO_WAIT_NANOS, "after a stop");
        run.settle();
        cutOffTarget();
        expectWithin(ONE_WAIT_NANOS, "after a stop, a start and a cut");
    }

    /** The mover's own silence says nothing about a member that reaches the leader. */
    private void cutFromMover() {
        if (run.leader() == mover || run.leader() == target) {
            return;
        }
        run.network().separate(List.of(mover.id()), List.of(target.id()));
        expectWithin(NO_WAIT_NANOS, "without a link to the target");
        run.runFor(70 * SECONDS);
        cutOffTarget();
        expectWithin(ONE_WAIT_NANOS, "after the loss of its other links");
    }

    private void cutOffTarget() {
        run.connectOnly(
                run.nodes().stream().filter(node -> node != target).toArray(SimulatedNode[]::new));
    }

    private void expectWithin(long nanosMax, String when) {
        long nanos = run.moves().playSeries(mover, target, MOVE_COUNT);
        Violation.unless(nanos <= nanosMax, "move: a series takes %d ms %s", nanos / MILLIS, when);
    }
}
