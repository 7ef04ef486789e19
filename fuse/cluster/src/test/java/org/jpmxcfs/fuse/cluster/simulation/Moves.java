package org.jpmxcfs.fuse.cluster.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.seeds.Violation;

/**
 * Treats some changes as moves of a guest to another node, and checks their answers.
 *
 * <ul>
 *   <li>Since the move was committed, its target has at some time had it, or had no quorum. Only a
 *       message of a leader that was a long time on its way can keep the quorum beyond the wait.
 *   <li>The answer comes within the documented time, unless the caller's node hangs.
 * </ul>
 */
final class Moves {
    private static final int ONE_OF = 20;
    private static final long WAIT_NANOS_MAX = 11_500_000_000L;

    private static final class Move {
        private final SimulatedNode target;
        private final Claims origin;
        private final long index;
        private final long atNanos;
        private boolean isSafe;

        Move(SimulatedNode target, Claims origin, long index, long atNanos) {
            this.target = target;
            this.origin = origin;
            this.index = index;
            this.atNanos = atNanos;
        }

        void look() {
            isSafe |=
                    !target.isUp()
                            || !target.claims().isQuorate()
                            || target.state().index() >= index;
        }
    }

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Map<Long, Move> waiting = new HashMap<>(); // by wait id
    // The newest entry that was committed when a node last had no quorum.
    private final Map<SimulatedNode, Long> committedWithoutQuorum = new HashMap<>();
    private long lastWaitId;

    Moves(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
    }

    /** A node has applied the change of one of its callers. */
    void applied(SimulatedNode origin, Entry entry) {
        if (random.nextInt(ONE_OF) != 0) {
            return;
        }
        SimulatedNode target = simulation.node(1 + random.nextInt(simulation.nodeCount()));
        if (target != origin) {
            await(origin, target, entry.index());
        }
    }

    /** Makes moves one after the other, as HA's recovery does; returns how long all have taken. */
    long playSeries(SimulatedNode origin, SimulatedNode target, int count) {
        long startNanos = simulation.now();
        Clients clients = simulation.clients();
        for (int i = 0; i < count; i++) {
            long token = clients.submit(origin);
            simulation.runUntil("a change", WAIT_NANOS_MAX, () -> clients.isAcknowledged(token));
            long waitId = await(origin, target, origin.state().index());
            simulation.runUntil("a move", WAIT_NANOS_MAX, () -> !waiting.containsKey(waitId));
        }
        return simulation.now() - startNanos;
    }

    private long await(SimulatedNode origin, SimulatedNode target, long index) {
        long waitId = ++lastWaitId;
        Move move = new Move(target, origin.claims(), index, simulation.now());
        // The origin may lag, and the target's reply for a later entry also covers this one.
        move.isSafe = index <= committedWithoutQuorum.getOrDefault(target, 0L);
        waiting.put(waitId, move);
        origin.step(new Input.AwaitApplied(waitId, target.id()));
        return waitId;
    }

    /** A node is about to take a step, in which it may answer a query or regain its quorum. */
    void beforeStep(SimulatedNode node) {
        if (!node.claims().isQuorate()) {
            committedWithoutQuorum.put(node, simulation.oracle().committedIndex());
        }
        for (Move move : waiting.values()) {
            if (move.target == node) {
                move.look();
            }
        }
    }

    void answered(long waitId) {
        Move move = waiting.remove(waitId);
        move.look();
        Violation.unless(
                move.isSafe
                        || move.target.claims().wasMisledAfter(move.atNanos, move.index)
                        || move.target.claims().hasLeaseFromDeadLink(),
                "move: entry %d is answered, and node %d claims quorum without it",
                move.index,
                move.target.id());
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    void checkWaits() {
        waiting.values().removeIf(move -> !move.origin.isRunning());
        for (Move move : waiting.values()) {
            Violation.unless(
                    simulation.now() - move.atNanos < WAIT_NANOS_MAX
                            || move.origin.hasHungSince(move.atNanos),
                    "move: entry %d is not answered in time",
                    move.index);
        }
    }
}
