package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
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
 *   <li>It is not quorate once it has heard no leader for 10 s, also while it is paused. A leader
 *       hears itself as long as it hears a majority.
 *   <li>It is not quorate while it lacks an entry that a leader said 10 s ago is committed.
 *   <li>While it is quorate, its reads wait if it has hung for a second, or lacks an entry that a
 *       leader said a second ago is committed. They do not wait if it is healthy and lacks nothing.
 *   <li>It counts a member as online only while that can take changes, apart from the time that the
 *       news takes, or is unreachable for less than 10 s.
 *   <li>While only short stalls happen, it stays quorate and counts all members as online.
 * </ul>
 *
 * <p>Links and reports are modelled: a node learns of both each {@link #LOOK_NANOS}.
 */
final class Claims {
    static final long LOOK_NANOS = 100_000_000;

    /** The documented limit, deliberately not the program's constant. */
    private static final long SILENCE_NANOS_MAX = 10_000_000_000L;

    /** A node cannot tell a message that has waited for it no longer from a new one. */
    private static final long UNNOTICED_NANOS_MAX = 600_000_000;

    private static final long BEHIND_NANOS_MAX = 1_000_000_000;

    /** A message that arrives so long after a commit, and does not know of it, was delayed. */
    private static final long DELAYED_NANOS = 900_000_000;

    /** A node closes a link on which it has heard nothing for so long. */
    private static final long LINK_NANOS_MAX = 2_500_000_000L;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private record Notice(long committedIndex, long atNanos) {}

    private final Simulation simulation;
    private final SimulatedNode node;
    private final Presence presence;
    private final Map<Integer, Long> unlinkedNanos = new HashMap<>(); // by member, while awake
    private final Deque<Notice> notices = new ArrayDeque<>(); // of the last 10 s
    private final Map<Integer, Long> heardNanos = new HashMap<>(); // by sender
    private long leaderHeardNanos = NEVER;
    private long deadLinkNanos = NEVER; // the last message of a leader that does not hear it
    private long requiredIndex; // by the newest notice that is older
    private long toldIndex; // the highest of all notices
    private long steppedNanos = NEVER;
    private long hungNanos = NEVER; // the last step after a longer time without one
    private long ledTerm;
    private long electedNanos;
    private long quorateNanos = NEVER; // the last look at which it took changes

    Claims(Simulation simulation, SimulatedNode node) {
        this.simulation = simulation;
        this.node = node;
        this.presence = new Presence(simulation::now);
    }

    boolean isQuorate() {
        return node.lease().holdsAt(simulation.now());
    }

    boolean showsOnline(SimulatedNode other) {
        return presence.isPresumedOnline(other.id());
    }

    /** The replica has processed an input, which may have waited for the end of a pause. */
    void stepped(Input input, long arrivedNanos) {
        long now = node.now();
        long heard = now - arrivedNanos > UNNOTICED_NANOS_MAX ? arrivedNanos : now;
        long term = node.replica().termState().term();
        if (steppedNanos != NEVER && now - steppedNanos > UNNOTICED_NANOS_MAX / 2) {
            hungNanos = now;
        }
        steppedNanos = now;
        if (input instanceof Input.Replied replied) {
            replied.replies().forEach(reply -> heardNanos.put(reply.from(), heard));
        } else if (input instanceof Input.Received received) {
            heardNanos.put(received.from(), heard);
            OptionalLong committed = committedByLeader(received.message());
            if (committed.isPresent() && received.message().term() == term) {
                leaderHeardNanos = Math.max(leaderHeardNanos, heard);
                notices.addLast(new Notice(committed.getAsLong(), heard));
                toldIndex = Math.max(toldIndex, committed.getAsLong());
                Claims leader = simulation.node(received.from()).claims();
                if (now - leader.heardNanos.getOrDefault(node.id(), NEVER) > LINK_NANOS_MAX) {
                    deadLinkNanos = now;
                }
            }
        }
        if (node.replica().termState().role() == Role.LEADER) {
            if (ledTerm != term) {
                ledTerm = term;
                electedNanos = heard;
                notices.clear();
                requiredIndex = 0;
            }
            leaderHeardNanos = Math.max(leaderHeardNanos, majorityHeardNanos());
            long committed = node.replica().log().committedIndex();
            if (committed > node.replica().log().deliveredIndex()) { // it says so to itself
                notices.addLast(new Notice(committed, now));
                toldIndex = Math.max(toldIndex, committed);
            }
        }
    }

    /** What a message says is committed; empty if it is not one of a leader. */
    private static OptionalLong committedByLeader(Message message) {
        return switch (message) {
            case Message.Append append -> OptionalLong.of(append.committed());
            case Message.Heartbeat heartbeat -> OptionalLong.of(heartbeat.committed());
            case Message.Committed committed -> OptionalLong.of(committed.committed());
            case Message.SnapshotChunk chunk -> OptionalLong.of(chunk.mark().index());
            default -> OptionalLong.empty();
        };
    }

    private long majorityHeardNanos() {
        heardNanos.put(node.id(), node.now());
        long[] times =
                voters().stream().mapToLong(id -> heardNanos.getOrDefault(id, NEVER)).toArray();
        Arrays.sort(times);
        return Math.max(electedNanos, times[(times.length - 1) / 2]);
    }

    private List<Integer> voters() {
        return node.replica().members().stream().filter(Member::voter).map(Member::id).toList();
    }

    void checkQuorum() {
        while (!notices.isEmpty()
                && simulation.now() - notices.getFirst().atNanos() >= SILENCE_NANOS_MAX) {
            requiredIndex = notices.removeFirst().committedIndex();
        }
        if (!isQuorate()) {
            Violation.unless(
                    !simulation.isSteady(node), "quorum: node %d loses it in a stall", node.id());
            return;
        }
        quorateNanos = simulation.now();
        long silentNanos = simulation.now() - leaderHeardNanos;
        Violation.unless(
                silentNanos < SILENCE_NANOS_MAX || voters().equals(List.of(node.id())),
                "quorum: node %d claims it %d ms after it has heard a leader",
                node.id(),
                silentNanos / 1_000_000);
        Violation.unless(
                node.state().index() >= requiredIndex,
                "quorum: node %d claims it at entry %d, though %d was committed 10 s ago",
                node.id(),
                node.state().index(),
                requiredIndex);
    }

    /** Whether this start of the node has not ended. */
    boolean isRunning() {
        return node.isUp() && node.claims() == this;
    }

    boolean hasHungSince(long nanos) {
        return node.isHanging() || hungNanos >= nanos;
    }

    /** Whether its lease rests on a message that came long after a commit, and is older. */
    boolean wasMisledAfter(long committedNanos, long index) {
        long lateNanos = committedNanos + DELAYED_NANOS;
        return node.replica().termState().term() == ledTerm
                ? leaderHeardNanos > lateNanos
                : notices.stream()
                        .anyMatch(n -> n.atNanos() > lateNanos && n.committedIndex() < index);
    }

    /** Whether its lease may rest on a one-way cut, which no real connection survives so long. */
    boolean hasLeaseFromDeadLink() {
        return simulation.now() - deadLinkNanos < SILENCE_NANOS_MAX;
    }

    void checkReads() {
        if (!isQuorate() || voters().equals(List.of(node.id()))) {
            return;
        }
        long now = simulation.now();
        long index = node.state().index();
        if (node.readLease().holdsAt(now)) {
            Violation.unless(
                    now - steppedNanos <= BEHIND_NANOS_MAX && !lacksSince(now - BEHIND_NANOS_MAX),
                    "reads: node %d serves entry %d, though it knows that it is behind",
                    node.id(),
                    index);
        } else {
            Violation.unless(
                    index < toldIndex || hasHungSince(now - SILENCE_NANOS_MAX),
                    "reads: they wait on node %d, which is healthy",
                    node.id());
        }
    }

    /** Whether each notice since an earlier time names an entry that it has not applied. */
    private boolean lacksSince(long nanos) {
        for (Iterator<Notice> newest = notices.descendingIterator(); newest.hasNext(); ) {
            Notice notice = newest.next();
            if (notice.committedIndex() <= node.state().index()) {
                return false;
            } else if (notice.atNanos() < nanos) {
                return true;
            }
        }
        return false;
    }

    /** Learns of links and reports, and checks who is online; after all have checked quorum. */
    void checkOnline() {
        if (node.isHanging()) {
            return; // it learns nothing, and its quorum ends
        }
        for (SimulatedNode other : simulation.nodes()) {
            if (other != node) {
                learnOf(other);
                checkOnline(other);
            }
        }
    }

    private void checkOnline(SimulatedNode other) {
        if (!showsOnline(other)) {
            Violation.unless(
                    !simulation.isSteady(node) || !simulation.isSteady(other),
                    "online: node %d drops node %d in a stall",
                    node.id(),
                    other.id());
            return;
        }
        long unlinked = unlinkedNanos.getOrDefault(other.id(), 0L);
        Violation.unless(
                unlinked == 0
                        ? other.claims().hasTakenChangesJustNow()
                        : unlinked < SILENCE_NANOS_MAX,
                "online: node %d shows node %d, which takes no changes",
                node.id(),
                other.id());
    }

    private void learnOf(SimulatedNode other) {
        boolean isLinked =
                other.isUp()
                        && !other.isHanging()
                        && simulation.network().connects(node.id(), other.id());
        presence.linkChanged(other.id(), isLinked);
        if (isLinked) {
            presence.announced(other.id(), other.claims().isQuorate());
            unlinkedNanos.remove(other.id());
        } else {
            unlinkedNanos.merge(other.id(), LOOK_NANOS, Long::sum);
        }
    }

    private boolean hasTakenChangesJustNow() {
        return simulation.now() - quorateNanos <= LOOK_NANOS;
    }
}
