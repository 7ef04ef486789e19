package org.jpmxcfs.bench.simulation;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.raft.core.Role;
import org.jpmxcfs.transport.raft.node.Presence;
import org.jpmxcfs.transport.raft.wire.Message;
import org.jpmxcfs.transport.seeds.Violation;

/**
 * What one start of a node tells Proxmox, checked against what has happened to it.
 *
 * <ul>
 *   <li>It is not quorate once it has heard no leader for 2 s, also while it is paused. A leader
 *       hears itself as long as it hears a majority.
 *   <li>It counts a member as online only while that can take changes, apart from the time that the
 *       news takes.
 * </ul>
 *
 * <p>Links and reports are modelled: a node learns of both each {@link #LOOK_NANOS}.
 */
final class Claims {
    static final long LOOK_NANOS = 100_000_000;

    /** The documented limit, deliberately not the program's constant. */
    private static final long SILENCE_NANOS_MAX = 2_000_000_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final Simulation simulation;
    private final SimulatedNode node;
    private final Presence presence = new Presence();
    private final Map<Integer, Long> heardNanos = new HashMap<>(); // by sender
    private long leaderHeardNanos = NEVER;
    private long ledTerm;
    private long electedNanos;
    private long quorateNanos = NEVER; // the last look at which it took changes

    Claims(Simulation simulation, SimulatedNode node) {
        this.simulation = simulation;
        this.node = node;
    }

    boolean isQuorate() {
        return node.replica().lease().holdsAt(simulation.now());
    }

    boolean showsOnline(SimulatedNode other) {
        return presence.isOnline(other.id());
    }

    /** The replica has processed an input. */
    void stepped(Input input) {
        long now = simulation.now();
        long term = node.replica().termState().term();
        if (input instanceof Input.Received received) {
            heardNanos.put(received.from(), now);
            if (isOfLeader(received.message()) && received.message().term() == term) {
                leaderHeardNanos = now;
            }
        }
        if (node.replica().termState().role() == Role.LEADER) {
            if (ledTerm != term) {
                ledTerm = term;
                electedNanos = now;
            }
            leaderHeardNanos = Math.max(leaderHeardNanos, majorityHeardNanos());
        }
    }

    private static boolean isOfLeader(Message message) {
        return message instanceof Message.Append
                || message instanceof Message.Heartbeat
                || message instanceof Message.Committed
                || message instanceof Message.SnapshotChunk;
    }

    private long majorityHeardNanos() {
        heardNanos.put(node.id(), simulation.now());
        long[] times =
                voters().stream().mapToLong(id -> heardNanos.getOrDefault(id, NEVER)).toArray();
        Arrays.sort(times);
        return Math.max(electedNanos, times[(times.length - 1) / 2]);
    }

    private List<Integer> voters() {
        return node.replica().members().stream().filter(Member::voter).map(Member::id).toList();
    }

    void checkQuorum() {
        if (!isQuorate()) {
            return;
        }
        quorateNanos = simulation.now();
        long silentNanos = simulation.now() - leaderHeardNanos;
        Violation.unless(
                silentNanos < SILENCE_NANOS_MAX || voters().equals(List.of(node.id())),
                "quorum: node %d claims it %d ms after it has heard a leader",
                node.id(),
                silentNanos / 1_000_000);
    }

    /** Learns of links and reports, and checks who is online; after all have checked quorum. */
    void checkOnline() {
        if (node.isPaused()) {
            return; // it learns nothing, and its quorum ends
        }
        for (SimulatedNode other : simulation.nodes()) {
            if (other != node) {
                learnOf(other);
                Violation.unless(
                        !showsOnline(other) || other.claims().hasTakenChangesJustNow(),
                        "online: node %d shows node %d, which takes no changes",
                        node.id(),
                        other.id());
            }
        }
    }

    private void learnOf(SimulatedNode other) {
        boolean isLinked =
                other.isUp()
                        && !other.isPaused()
                        && simulation.network().connects(node.id(), other.id());
        presence.linkChanged(other.id(), isLinked);
        if (isLinked) {
            presence.announced(other.id(), other.claims().isQuorate());
        }
    }

    private boolean hasTakenChangesJustNow() {
        return simulation.now() - quorateNanos <= LOOK_NANOS;
    }
}
