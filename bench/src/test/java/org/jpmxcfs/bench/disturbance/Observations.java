package org.jpmxcfs.bench.disturbance;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** What the clients of a cluster record while they run. */
final class Observations {
    private static final double WATCHDOG_SECONDS = 60;

    /** The updates of one HA service; its node is reset if they stop. */
    private record Watchdog(int node, Gaps updates) {}

    /** The content of each file whose save was acknowledged, by its path. */
    final Map<String, String> savedFiles = new ConcurrentHashMap<>();

    /** The acknowledged values of the counter; each may occur once. */
    final Queue<Integer> counterValues = new ConcurrentLinkedQueue<>();

    /** The duration of each call that succeeded after a wait within its limit. */
    final Queue<Long> waitedMillis = new ConcurrentLinkedQueue<>();

    final GuestMoves moves;
    final AtomicInteger staleReads = new AtomicInteger();
    final AtomicInteger quorumLosses = new AtomicInteger();

    private final Map<String, Integer> failures = new ConcurrentHashMap<>();
    private final Set<String> brokenRules = new ConcurrentSkipListSet<>();
    private final Gaps anySave;
    private final List<Gaps> saves;
    private final List<Watchdog> watchdogs = new CopyOnWriteArrayList<>();

    Observations(List<DisturbedNode> nodes, GuestMoves moves) {
        this.moves = moves;
        long startNanos = System.nanoTime();
        anySave = new Gaps(System::nanoTime, () -> startNanos);
        saves = nodes.stream().map(Observations::gapsOf).toList();
    }

    /** Opens a watchdog on a node. The service marks each update in the result. */
    Gaps openWatchdog(DisturbedNode node) {
        Gaps updates = gapsOf(node);
        watchdogs.add(new Watchdog(node.number(), updates));
        return updates;
    }

    void saved(DisturbedNode node, String path, String content) {
        savedFiles.put(path, content);
        anySave.mark();
        saves.get(node.number() - 1).mark();
    }

    void failed(DisturbedNode node, String what, int calls) {
        failures.merge("node" + node.number() + " " + what, calls, Integer::sum);
    }

    /** The operator has deleted the files of a node that is off. */
    void deleted(DisturbedNode node) {
        savedFiles.keySet().removeIf(path -> path.startsWith(ProxmoxClients.savesOf(node) + "/"));
        moves.emptied(node.number());
    }

    void broke(String rule) {
        brokenRules.add(rule);
    }

    /** Whether each node has saved a file and updated its watchdogs after this moment. */
    boolean allWorkSince(long nanos) {
        return gapsOfNodes().allMatch(gaps -> gaps.hasMarkSince(nanos));
    }

    /** Counts the time since the last save and update, which would otherwise be left out. */
    void stopClocks() {
        anySave.mark();
        gapsOfNodes().forEach(Gaps::mark);
    }

    ClientReport report(int lost, Set<Integer> healthyNodes, boolean hasRecovered) {
        List<Integer> resetNodes =
                watchdogs.stream()
                        .filter(watchdog -> watchdog.updates().longestSeconds() >= WATCHDOG_SECONDS)
                        .map(Watchdog::node)
                        .distinct()
                        .toList();
        return new ClientReport(
                savedFiles.size() + counterValues.size() + moves.countAcknowledged(),
                lost,
                new TreeMap<>(failures),
                waitedMillis.size(),
                waitedMillis.stream().mapToLong(Long::longValue).max().orElse(0) / 1e3,
                staleReads.get(),
                quorumLosses.get(),
                anySave.longestSeconds(),
                saves.stream().mapToDouble(Gaps::outageSeconds).sum(),
                watchdogs.stream()
                        .mapToDouble(one -> one.updates().longestSeconds())
                        .max()
                        .orElse(0),
                resetNodes.size(),
                (int) resetNodes.stream().filter(healthyNodes::contains).count(),
                List.copyOf(brokenRules),
                hasRecovered);
    }

    private Stream<Gaps> gapsOfNodes() {
        return Stream.concat(saves.stream(), watchdogs.stream().map(Watchdog::updates));
    }

    private static Gaps gapsOf(DisturbedNode node) {
        return new Gaps(System::nanoTime, node::bootNanos);
    }
}
