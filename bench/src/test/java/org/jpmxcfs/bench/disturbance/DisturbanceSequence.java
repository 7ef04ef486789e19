package org.jpmxcfs.bench.disturbance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Disturbances in the order of their start. Several may last at the same time. */
record DisturbanceSequence(List<Disturbance> disturbances) {
    private static final long FIRST_MILLIS = 1_000;
    private static final double MEAN_GAP_MILLIS = 5_000;
    private static final List<Integer> DURATIONS_MILLIS =
            List.of(1_500, 1_500, 3_000, 3_000, 5_000, 5_000, 8_000, 12_000, 20_000);

    /** Tells whether a sequence shows a fault. */
    interface Failure {
        boolean isShownBy(DisturbanceSequence sequence) throws Exception;
    }

    /** The sequence of a seed; all of it ends within the given time. */
    static DisturbanceSequence of(long seed, long millis) {
        // The first numbers of Random are nearly the same for consecutive seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        List<Disturbance> all = new ArrayList<>();
        for (long start = FIRST_MILLIS;
                start < millis;
                start += (long) (MEAN_GAP_MILLIS * random.nextExponential())) {
            DisturbanceKind kind = pick(random, List.of(DisturbanceKind.values()));
            List<Integer> nodes = pickNodes(random, kind.pickNodeCount(random));
            int amount = pick(random, kind.amounts());
            long duration = Math.min(pick(random, DURATIONS_MILLIS), millis - start);
            Disturbance next =
                    new Disturbance(all.size() + 1, kind, nodes, amount, start, duration);
            if (all.stream().noneMatch(next::collidesWith)) {
                all.add(next);
            }
        }
        return new DisturbanceSequence(List.copyOf(all));
    }

    List<Integer> indexes() {
        return disturbances.stream().map(Disturbance::index).toList();
    }

    /** Keeps these disturbances, at their distances, without the idle time before the first. */
    DisturbanceSequence only(Collection<Integer> indexes) {
        List<Disturbance> kept =
                disturbances.stream().filter(one -> indexes.contains(one.index())).toList();
        long idleMillis = kept.isEmpty() ? 0 : kept.get(0).startMillis() - FIRST_MILLIS;
        return new DisturbanceSequence(
                kept.stream().map(one -> one.earlierBy(idleMillis)).toList());
    }

    /**
     * Removes ever smaller runs of disturbances for as long as the fault shows. The result loses
     * the fault if any one disturbance is removed.
     */
    DisturbanceSequence shrink(Failure failure) throws Exception {
        DisturbanceSequence shortest = this;
        int length = Math.max(1, disturbances.size() / 2);
        while (length > 0) {
            DisturbanceSequence shorter = shortest.withoutRuns(length, failure);
            boolean repeats = length == 1 && !shorter.equals(shortest);
            length = repeats ? 1 : length / 2;
            shortest = shorter;
        }
        return shortest;
    }

    /** One task for each part of each node, which applies its disturbances on time. */
    List<Callable<Void>> tasksFor(DisturbedCluster cluster) {
        long originNanos = System.nanoTime();
        List<Callable<Void>> tasks = new ArrayList<>();
        for (DisturbedNode node : cluster.nodes()) {
            for (DisturbanceKind.Part part : DisturbanceKind.Part.values()) {
                tasks.add(() -> apply(cluster, node, part, originNanos));
            }
        }
        return tasks;
    }

    private Void apply(
            DisturbedCluster cluster,
            DisturbedNode node,
            DisturbanceKind.Part part,
            long originNanos)
            throws Exception {
        for (Disturbance one : disturbances) {
            if (one.kind().part() == part && one.nodes().contains(node.number())) {
                sleepUntil(originNanos, one.startMillis());
                DisturbanceKind.Repair repair = one.kind().begin(cluster, node, one);
                try {
                    sleepUntil(originNanos, one.endMillis());
                } finally {
                    repair.run();
                }
            }
        }
        return null;
    }

    private DisturbanceSequence withoutRuns(int length, Failure failure) throws Exception {
        DisturbanceSequence shortest = this;
        int from = 0;
        while (from < shortest.disturbances.size()) {
            List<Integer> kept = new ArrayList<>(shortest.indexes());
            kept.subList(from, Math.min(from + length, kept.size())).clear();
            if (!kept.isEmpty() && failure.isShownBy(only(kept))) {
                shortest = only(kept);
            } else {
                from += length;
            }
        }
        return shortest;
    }

    private static void sleepUntil(long originNanos, long millis) throws InterruptedException {
        long nanos = originNanos + TimeUnit.MILLISECONDS.toNanos(millis) - System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(nanos);
    }

    private static List<Integer> pickNodes(Random random, int count) {
        List<Integer> nodes =
                new ArrayList<>(IntStream.rangeClosed(1, DisturbedCluster.NODES).boxed().toList());
        Collections.shuffle(nodes, random);
        return nodes.stream().limit(count).sorted().toList();
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
