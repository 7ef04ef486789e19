package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** What the clients of a cluster record while they run. */
final class Observations {
    private static final double WATCHDOG_SECONDS = 60;

    /** The content of each file whose save was acknowledged, by its path. */
    final Map<String, String> savedFiles = new ConcurrentHashMap<>();

    /** The acknowledged values of the counter; each may occur once. */
    final Queue<Integer> counterValues = new ConcurrentLinkedQueue<>();

    final AtomicInteger moves = new AtomicInteger();
    final AtomicInteger staleReads = new AtomicInteger();
    final AtomicInteger quorumLosses = new AtomicInteger();

    private final Map<String, Integer> failures = new ConcurrentHashMap<>();
    private final Gaps anySave = new Gaps();
    private final List<Gaps> saves = forEachNode();
    private final List<Gaps> renewals = forEachNode();

    void saved(DisturbedNode node, String path, String content) {
        savedFiles.put(path, content);
        anySave.mark();
        saves.get(node.number() - 1).mark();
    }

    void renewed(DisturbedNode node) {
        renewals.get(node.number() - 1).mark();
    }

    void failed(DisturbedNode node, String activity, IOException error) {
        String reason =
                error instanceof FileSystemException named ? named.getReason() : error.getMessage();
        String name = reason == null ? error.getClass().getSimpleName() : reason;
        failures.merge("node" + node.number() + " " + activity + ": " + name, 1, Integer::sum);
    }

    /** Whether each node has saved a file and renewed its lock after this moment. */
    boolean allWorkSince(long nanos) {
        return Stream.concat(saves.stream(), renewals.stream())
                .allMatch(gaps -> gaps.hasMarkSince(nanos));
    }

    /** Counts the time since the last save and renewal, which would otherwise be left out. */
    void stopClocks() {
        anySave.mark();
        renewals.forEach(Gaps::mark);
    }

    ClientReport report(int lost, boolean hasRecovered) {
        List<Double> unrenewed = renewals.stream().map(Gaps::longestSeconds).toList();
        return new ClientReport(
                savedFiles.size() + counterValues.size() + moves.get(),
                lost,
                new TreeMap<>(failures),
                staleReads.get(),
                quorumLosses.get(),
                anySave.longestSeconds(),
                unrenewed.stream().reduce(0.0, Math::max),
                (int) unrenewed.stream().filter(seconds -> seconds >= WATCHDOG_SECONDS).count(),
                hasRecovered);
    }

    private static List<Gaps> forEachNode() {
        return Stream.generate(Gaps::new).limit(DisturbedCluster.NODES).toList();
    }
}
