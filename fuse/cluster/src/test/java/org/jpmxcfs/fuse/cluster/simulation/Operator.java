package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.seeds.Violation;

/**
 * An administrator who changes members at random and makes slips, on disks that rot. After each
 * action, every running member must accept a change.
 *
 * <p>The operator stops a member only while a majority of the present voters keeps running. It
 * takes no such care when it removes one: the cluster has to protect itself.
 */
final class Operator {
    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;
    private static final int ACTIONS = 6;

    /** The limit from the start of a member to its quorum, also after a long absence. */
    private static final long QUORUM_NANOS_MAX = 30 * SECONDS;

    /** How long a member that has lost entries waits for absent members that may have them. */
    private static final long DOUBT_NANOS = 60 * SECONDS;

    /** The changes of a long absence would take over a minute on this line. */
    private static final int SLOW_LINE_BYTES = 7000;

    private static final int LONG_ABSENCE_CHANGES = 450;

    private enum Action {
        STOP,
        START,
        ADD,
        REMOVE,
        REMOVE_NEEDED,
        SEPARATE,
        ABANDON_CHANGE,
        REPLACE,
        EMPTY,
        CLONE,
        ROLL_BACK,
        KEEP_AWAY,
        DAMAGE_OLD_ENTRY,
        ELECT
    }

    private final Simulation run;
    private final RandomGenerator random;
    private final List<String> done = new ArrayList<>();

    Operator(Simulation run, RandomGenerator random) {
        this.run = run;
        this.random = random;
    }

    void work() {
        run.settle();
        for (int i = 0; i < ACTIONS; i++) {
            Action action = pick(List.of(Action.values()));
            SimulatedNode node = random.nextInt(3) == 0 ? leader() : pick(members());
            done.add(action + " " + node.id());
            carryOut(action, node);
            requireChanges();
        }
    }

    private void carryOut(Action action, SimulatedNode node) {
        switch (action) {
            case STOP -> stop(node);
            case START -> startAll();
            case ADD -> add();
            case REMOVE -> remove(node);
            case REMOVE_NEEDED -> removeNeeded(node);
            case SEPARATE -> separate(node);
            case ABANDON_CHANGE -> abandonChange(node);
            case ROLL_BACK -> rollBack(node);
            case REPLACE -> {
                add();
                remove(node);
            }
            case EMPTY -> empty(node);
            case CLONE -> runClone(node);
            case KEEP_AWAY -> keepAway(node);
            case DAMAGE_OLD_ENTRY -> damageMissedEntry(node);
            case ELECT -> elect();
        }
    }

    /** Returns whether the node is down afterwards. */
    private boolean stop(SimulatedNode node) {
        if (node.isUp() && isSpare(node)) {
            if (random.nextBoolean()) {
                node.stop();
            } else {
                node.crash();
            }
        }
        return !node.isUp();
    }

    private void startAll() {
        members().stream().filter(node -> !node.isUp()).forEach(SimulatedNode::start);
    }

    private boolean isSpare(SimulatedNode node) {
        return 2 * runningVoterCountWithout(node) > voters().size();
    }

    private long runningVoterCountWithout(SimulatedNode node) {
        return voters().stream().filter(voter -> voter != node && voter.isUp()).count();
    }

    private List<SimulatedNode> voters() {
        return leader().replica().members().stream()
                .filter(Member::voter)
                .map(this::nodeOf)
                .toList();
    }

    /** A machine that is no member joins, with a new disk. */
    private void add() {
        List<SimulatedNode> members = members();
        List<SimulatedNode> others =
                run.nodes().stream().filter(n -> !members.contains(n) && !isWanted(n)).toList();
        if (!others.isEmpty()) {
            join(pick(others));
        }
    }

    private void join(SimulatedNode node) {
        node.crash();
        node.disk().rejoin();
        List<Member> wanted = new ArrayList<>(run.wanted());
        wanted.add(run.member(node.id()));
        run.want(wanted);
        node.start();
    }

    /** Asks for the removal, as an edit of corosync.conf does. The last node stays. */
    private void remove(SimulatedNode node) {
        List<Member> wanted = run.wanted().stream().filter(m -> m.id() != node.id()).toList();
        if (wanted.stream().anyMatch(member -> member.kind() == Member.Kind.NODE)) {
            run.want(wanted);
        }
    }

    /** The slip that does harm: all other members that can be spared are down. */
    private void removeNeeded(SimulatedNode node) {
        stopAllSpareBut(node);
        remove(node);
        requireChanges();
        elect();
        requireChanges();
        startAll();
    }

    private void stopAllSpareBut(SimulatedNode node) {
        for (SimulatedNode other : members()) {
            if (other != node && other != leader()) {
                stop(other);
            }
        }
        requireChanges();
    }

    /**
     * The steps of {@code node separate}: the member asks for its removal, and stops once that is
     * committed. If the leader holds the removal back, the member withdraws it and keeps running.
     */
    private void separate(SimulatedNode node) {
        if (random.nextBoolean()) {
            stopAllSpareBut(node);
        }
        List<Member> before = run.wanted();
        remove(node);
        requireChanges();
        if (leader().replica().committedMembers().contains(run.member(node.id()))) {
            run.want(before);
        } else {
            node.crash();
        }
    }

    /**
     * The leader is cut off with an uncommitted removal, which the operator then withdraws. The
     * next leader replaces that entry, so the first one must count the member as a voter again.
     */
    private void abandonChange(SimulatedNode node) {
        SimulatedNode first = leader();
        if (node == first || !isSpare(first)) {
            return;
        }
        List<Member> before = run.wanted();
        run.connectOnly(run.nodes().stream().filter(n -> n != first).toArray(SimulatedNode[]::new));
        remove(node);
        run.runFor(100 * MILLIS);
        run.want(before);
        run.runFor(5 * SECONDS);
        run.network().heal();
        for (int i = 0; i < before.size() && leader() != first; i++) {
            run.runFor(SECONDS);
            leader().step(new Input.TransferLeadership());
            run.runFor(SECONDS);
        }
    }

    /** The member's machine is rolled back to a snapshot with RAM, and a client writes there. */
    private void rollBack(SimulatedNode node) {
        awaitRest();
        if (!node.isUp() || !isWanted(node) || runningVoterCountWithout(node) == 0) {
            return;
        }
        boolean waitsForAbsent = !isSpare(node);
        SimulatedNode.MachineSnapshot snapshot = node.new MachineSnapshot();
        change(5 + random.nextInt(40));
        requireChanges();
        if (random.nextInt(3) == 0) {
            elect();
            requireChanges();
        }
        awaitRest();
        node.crash();
        run.runFor(random.nextLong(100 * MILLIS, 2 * SECONDS));
        snapshot.rollBack();
        if (random.nextBoolean()) {
            run.clients().submit(node);
        }
        run.runFor(waitsForAbsent ? DOUBT_NANOS : 5 * SECONDS);
    }

    private void awaitRest() {
        run.runFor(SECONDS);
        run.runUntil("operator: the end of all moves", QUORUM_NANOS_MAX, run.moves()::isIdle);
        run.runUntil(
                "operator: the end of all writes",
                QUORUM_NANOS_MAX,
                () -> run.nodes().stream().noneMatch(node -> node.isUp() && node.isWriting()));
    }

    /** A member loses its data directory with its key, so it is removed and joins again. */
    private void empty(SimulatedNode node) {
        if (stop(node)) {
            remove(node);
            requireChanges();
            if (!members().contains(node) && !isWanted(node)) {
                join(node);
            }
        }
    }

    /** The peers admit a clone while the original is cut off; then the clone is switched off. */
    private void runClone(SimulatedNode original) {
        if (!original.isUp() || !isSpare(original) || !isWanted(original)) {
            return;
        }
        SimulatedNode clone = original.cloneMachine();
        run.connectInstead(clone);
        clone.start();
        requireChanges();
        clone.crash();
        run.connectInstead(original);
        original.step(new Input.Wanted(run.wanted()));
    }

    private void keepAway(SimulatedNode node) {
        if (stop(node)) {
            change(LONG_ABSENCE_CHANGES);
            run.network().slowLine(node.id(), SLOW_LINE_BYTES);
            node.start();
            requireChanges();
            run.network().calm();
        }
    }

    /** The member is away while an entry that it lacks rots on the disk of the leader. */
    private void damageMissedEntry(SimulatedNode node) {
        if (stop(node)) {
            change(20 + random.nextInt(20));
            leader().disk().damageOldEntryAfter(node.disk().lastIndex(), random);
            node.start();
        }
    }

    private void elect() {
        if (random.nextBoolean()) {
            leader().step(new Input.TransferLeadership());
        } else {
            leader().start();
        }
    }

    private void change(int count) {
        for (int i = 0; i < count; i++) {
            run.clients().submit(leader());
            run.runFor(5 * MILLIS);
        }
        run.runFor(SECONDS);
    }

    /** Checks the rule, twice: a change of members that was under way has happened in between. */
    private void requireChanges() {
        awaitChanges();
        run.runFor(2 * SECONDS);
        awaitChanges();
    }

    private void awaitChanges() {
        long endNanos = run.now() + QUORUM_NANOS_MAX;
        for (SimulatedNode node : run.nodes()) {
            while (node.isUp() && isNeeded(node) && !acceptsChange(node, endNanos)) {
                Violation.unless(
                        run.now() < endNanos,
                        "operator: node %d accepts no change after %s%s",
                        node.id(),
                        done,
                        run);
            }
        }
    }

    private boolean acceptsChange(SimulatedNode node, long endNanos) {
        long token = run.clients().submit(node);
        do {
            run.runFor(100 * MILLIS);
        } while (!run.clients().isAnswered(token) && node.isUp() && run.now() < endNanos);
        return run.clients().isAcknowledged(token);
    }

    /** Whether a node is wanted, or its removal has been held back. */
    private boolean isNeeded(SimulatedNode node) {
        return isWanted(node) || members().contains(node);
    }

    private boolean isWanted(SimulatedNode node) {
        return run.wanted().contains(run.member(node.id()));
    }

    private List<SimulatedNode> members() {
        return leader().replica().members().stream().map(this::nodeOf).toList();
    }

    private SimulatedNode leader() {
        run.runUntil(
                "operator: a leader after " + done, QUORUM_NANOS_MAX, () -> run.leader() != null);
        return run.leader();
    }

    private SimulatedNode nodeOf(Member member) {
        return run.node(member.id());
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
