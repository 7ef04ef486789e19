package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.bench.ha.HaRecording;
import org.jpmxcfs.bench.ha.RecordedCall;
import org.jpmxcfs.bench.ha.RecordedCall.Caller;
import org.jpmxcfs.fuse.status.JsonDefaults;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Proxmox's HA as clients: an agent on each node and one manager, which replay recorded rounds.
 * Each is one thread, so all calls of a round lie between two updates of its watchdog.
 *
 * <p>Each second round of the manager is a recovery. It moves 30 guests from one node to the others
 * that are online, without the two minutes for which the real one awaits that node's lock.
 */
final class HaServices {
    static final int MANAGER_NODE = 1;
    static final Duration RECOVERY_EVERY = HaRecording.ROUND.multipliedBy(2);

    /** A service whose call has failed tries again after this time. */
    private static final long RETRY_MILLIS = 1_000;

    private static final int GUESTS_OF_A_NODE = 30;
    private static final String GUEST_PREFIX = "9";
    private static final String AGENT_LOCK_PREFIX = "priv/lock/ha_agent_";
    private static final JsonMapper JSON = JsonDefaults.builder().build();

    private record Move(String guest, DisturbedNode source, DisturbedNode target) {}

    private interface Round {
        /** False if a call has failed. */
        boolean run(int completedRounds);
    }

    private final DisturbedCluster cluster;
    private final Observations seen;
    private final Attempts attempts;
    private final int slowdown;
    private final List<RecordedCall> quietRound =
            HaRecording.REST.firstRound(Caller.CRM, MANAGER_NODE);

    /** The lock of the recovered node is left alone: here its agent may be alive. */
    private final List<RecordedCall> recoveryRound =
            HaRecording.RECOVERY.firstRound(Caller.CRM, MANAGER_NODE).stream()
                    .filter(call -> !call.action().path().startsWith(AGENT_LOCK_PREFIX))
                    .toList();

    /** The time between two recoveries is multiplied by {@code slowdown}. */
    HaServices(DisturbedCluster cluster, Observations seen, Attempts attempts, int slowdown) {
        this.slowdown = slowdown;
        this.cluster = cluster;
        this.seen = seen;
        this.attempts = attempts;
    }

    /**
     * Creates the guests and takes the locks. Their directories must exist, and be empty of them.
     */
    static void setUp(DisturbedCluster cluster) throws IOException {
        for (DisturbedNode node : cluster.nodes()) {
            retakeLocks(node);
            for (int i = 0; i < GUESTS_OF_A_NODE; i++) {
                String guest = GUEST_PREFIX + (node.number() * 100 + i) + ".conf";
                Files.createFile(node.path(ProxmoxClients.guestsOf(node)).resolve(guest));
            }
        }
        DisturbedNode manager = cluster.nodes().get(MANAGER_NODE - 1);
        Files.createDirectories(manager.path("ha"));
    }

    /** A node that has joined again has a new id, and would wait until its old locks expire. */
    static void retakeLocks(DisturbedNode node) throws IOException {
        retake(node.path(AGENT_LOCK_PREFIX + "node" + node.number() + "_lock"));
        if (node.number() == MANAGER_NODE) {
            retake(node.path("priv/lock/ha_manager_lock"));
        }
    }

    private static void retake(Path lock) throws IOException {
        Files.deleteIfExists(lock);
        Files.createDirectory(lock);
    }

    /** One task for each service; they return after {@link Attempts#stop}. */
    List<Callable<Void>> tasks() {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (DisturbedNode node : cluster.nodes()) {
            List<RecordedCall> round = HaRecording.REST.firstRound(Caller.LRM, node.number());
            Gaps watchdog = seen.openWatchdog(node);
            tasks.add(repeat(_ -> replay(node, "agent", round, watchdog, new ArrayDeque<>())));
        }
        DisturbedNode manager = cluster.nodes().get(MANAGER_NODE - 1);
        Gaps watchdog = seen.openWatchdog(manager);
        tasks.add(repeat(count -> manage(manager, watchdog, count)));
        return tasks;
    }

    private Callable<Void> repeat(Round round) {
        return () -> {
            int completedRounds = 0;
            long pauseMillis;
            do {
                long startNanos = System.nanoTime();
                if (round.run(completedRounds)) {
                    completedRounds++;
                    long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                    pauseMillis = HaRecording.ROUND.toMillis() - tookMillis;
                } else {
                    pauseMillis = RETRY_MILLIS;
                }
            } while (attempts.pause(pauseMillis));
            return null;
        };
    }

    /** Like the real manager, it reads the members before it renews its lock. */
    private boolean manage(DisturbedNode node, Gaps watchdog, int completedRounds) {
        Queue<Move> moves = new ArrayDeque<>();
        if (completedRounds % (slowdown * RECOVERY_EVERY.dividedBy(HaRecording.ROUND)) != 0) {
            return replay(node, "manager", quietRound, watchdog, moves);
        }
        return attempts.runOnGuests(
                        node, "manager", RETRY_MILLIS, () -> moves.addAll(planRecovery(node)))
                && replay(node, "manager", recoveryRound, watchdog, moves);
    }

    /** Takes the guests of an offline node if one has any, otherwise those of the fullest. */
    private List<Move> planRecovery(DisturbedNode manager) throws IOException {
        JsonNode members =
                JSON.readTree(Files.readString(manager.path(".members"))).path("nodelist");
        record Holder(DisturbedNode node, boolean isOnline, List<String> guests) {}
        List<Holder> holders = new ArrayList<>();
        for (DisturbedNode node : cluster.nodes()) {
            holders.add(
                    new Holder(
                            node,
                            members.path("node" + node.number()).path("online").asInt() == 1,
                            ProxmoxClients.listGuests(manager, node).stream()
                                    .filter(guest -> guest.startsWith(GUEST_PREFIX))
                                    .toList()));
        }
        holders.sort(
                Comparator.comparing((Holder one) -> one.isOnline() || one.guests().isEmpty())
                        .thenComparingInt(one -> -one.guests().size()));
        Holder source = holders.removeFirst();
        List<DisturbedNode> targets =
                holders.stream().filter(Holder::isOnline).map(Holder::node).toList();
        List<Move> moves = new ArrayList<>();
        for (int i = 0; i < source.guests().size() && !targets.isEmpty(); i++) {
            moves.add(
                    new Move(
                            source.guests().get(i),
                            source.node(),
                            targets.get(i % targets.size())));
        }
        return moves;
    }

    /** Stops at the first failure. Each recorded move is replaced by the next of {@code moves}. */
    private boolean replay(
            DisturbedNode node,
            String service,
            List<RecordedCall> round,
            Gaps watchdog,
            Queue<Move> moves) {
        for (RecordedCall call : round) {
            Attempts.Activity activity = () -> make(node, call, moves);
            boolean hasSucceeded =
                    call.action() instanceof RecordedCall.Move
                            ? attempts.runOnGuests(node, service, RETRY_MILLIS, activity)
                            : attempts.run(node, service, RETRY_MILLIS, activity);
            if (!hasSucceeded) {
                return false;
            }
            if (call.action() instanceof RecordedCall.Renew) {
                watchdog.mark();
            }
        }
        return true;
    }

    private void make(DisturbedNode node, RecordedCall call, Queue<Move> moves) throws IOException {
        if (!(call.action() instanceof RecordedCall.Move)) {
            try {
                call.replay(node.path(""));
            } catch (FileAlreadyExistsException leftByAFailedRound) {
                // Only this service takes that lock, so it still holds it.
            }
        } else if (!moves.isEmpty()) {
            Move move = moves.remove();
            ProxmoxClients.move(seen.moves, node, move.guest(), move.source(), move.target());
        }
    }
}
