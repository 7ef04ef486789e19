package org.jpmxcfs.fuse.cluster.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.core.Input;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write with fsync in a simulated cluster, whose commits wait for no disk. */
class FsyncTest {
    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void shouldKeepTheWriteIfAllLosePowerAndItsNodeBootsLate(int seed) {
        // given a node whose disk is far quicker than the others
        Simulation run = settled(seed, Plan.calm(3));
        SimulatedNode writer = run.node(1 + seed % 3);
        List<SimulatedNode> others = othersThan(run, writer);
        others.forEach(node -> slowDown(run, node, 2 * SECONDS));
        long index = writeAndSync(run, writer, 5 * SECONDS);
        long term = writer.replica().log().termAt(index);

        // when
        run.oracle().powerFails(run.nodes().subList(0, 3));
        for (SimulatedNode node : run.nodes().subList(0, 3)) {
            node.crash();
            node.disk().losePower(new SplittableRandom(seed), true);
        }
        run.calm();
        others.forEach(SimulatedNode::start);
        run.runUntil("a leader", 90 * SECONDS, () -> run.leader() != null);

        // then
        assertTrue(others.stream().anyMatch(node -> node.disk().hasSynced(index, term)));
        assertTrue(run.leader().disk().hasSynced(index, term));
        run.settle();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldNotWaitForOneSlowDiskOfThree(int writerId) {
        Simulation run = settled(1, Plan.calm(3));
        slowDown(run, run.node(1), 20 * SECONDS);

        long index = writeAndSync(run, run.node(writerId), 100 * MILLIS);

        assertEquals(List.of(2, 3), syncedOn(run, index));
    }

    @Test
    void shouldCountTheWitnessButNotTheStandby() {
        // given two nodes, a witness and a standby, of which node 2 is too slow
        Simulation run = settled(1, Plan.calm(3).withObservers());
        SimulatedNode witness = ofKind(run, Member.Kind.WITNESS);
        SimulatedNode standby = ofKind(run, Member.Kind.STANDBY);
        slowDown(run, run.node(2), 20 * SECONDS);
        slowDown(run, witness, 300 * MILLIS);

        // when
        long index = writeAndSync(run, standby, SECONDS);

        // then
        assertTrue(syncedOn(run, index).containsAll(List.of(1, witness.id())));
        assertFalse(syncedOn(run, index).contains(2));
    }

    @Test
    void shouldReturnOnANodeThatReachesOnlyTheLeader() {
        Simulation run = settled(1, Plan.calm(5));
        int leader = run.leader().id();
        SimulatedNode writer = run.node(1 + leader % 5);
        List<Integer> followers =
                othersThan(run, writer).stream()
                        .map(SimulatedNode::id)
                        .filter(id -> id != leader)
                        .toList();
        run.network().separate(List.of(writer.id()), followers);

        long index = writeAndSync(run, writer, SECONDS);

        assertTrue(syncedOn(run, index).size() >= 3);
    }

    @Test
    void shouldReturnAlthoughTheLeaderDiesFirst() {
        Simulation run = settled(1, Plan.calm(3));
        SimulatedNode leader = run.leader();
        SimulatedNode writer = run.node(1 + leader.id() % 3);
        long index = write(run, writer);

        leader.crash();
        sync(run, writer, index, 3 * SECONDS);

        othersThan(run, leader).forEach(n -> assertTrue(syncedOn(run, index).contains(n.id())));
    }

    private static Simulation settled(long seed, Plan plan) {
        return Simulation.settled(seed, plan.withSyncsAlways(false));
    }

    /** Also lets the next flush of the database pass, which would still sync quickly. */
    private static void slowDown(Simulation run, SimulatedNode node, long syncNanos) {
        node.slowSync(syncNanos);
        run.runFor(SECONDS);
    }

    private static long writeAndSync(Simulation run, SimulatedNode writer, long nanosMax) {
        long index = write(run, writer);
        sync(run, writer, index, nanosMax);
        return index;
    }

    private static long write(Simulation run, SimulatedNode writer) {
        long token = run.clients().submit(writer);
        run.runUntil("the write", 100 * MILLIS, () -> run.clients().isAcknowledged(token));
        return writer.state().index();
    }

    private static void sync(Simulation run, SimulatedNode writer, long index, long nanosMax) {
        writer.step(new Input.SyncWanted());
        run.runUntil("fsync", nanosMax, () -> writer.replica().majoritySyncedIndex() >= index);
    }

    /** The IDs of the running nodes that have synced an entry. */
    private static List<Integer> syncedOn(Simulation run, long index) {
        return run.nodes().stream()
                .filter(SimulatedNode::isUp)
                .filter(node -> node.disk().hasSynced(index, node.replica().log().termAt(index)))
                .map(SimulatedNode::id)
                .toList();
    }

    private static List<SimulatedNode> othersThan(Simulation run, SimulatedNode node) {
        return run.wanted().stream()
                .map(member -> run.node(member.id()))
                .filter(other -> other != node)
                .toList();
    }

    private static SimulatedNode ofKind(Simulation run, Member.Kind kind) {
        return run.nodes().stream()
                .filter(node -> run.plan().kindOf(node.id()) == kind)
                .findFirst()
                .orElseThrow();
    }
}
