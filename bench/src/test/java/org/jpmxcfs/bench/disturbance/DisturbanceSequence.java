package org.jpmxcfs.bench.disturbance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Disturbances in the order of their start. Several may last at the same time. */
record DisturbanceSequence(int nodeCount, List<Disturbance> disturbances) {
    private static final int USUAL_NODES = 3;
    private static final int NODES_FOR_TWO_LOSSES = 5;
    private static final int TWO_LOSSES_EVERY = 4; // seeds

    /** The second loss is at most this long before a recovery, so the node may count as online. */
    private static final int DISTANCE_MILLIS_MAX = 8_000;

    /** After the second loss; longer than HA's watchdog waits. */
    private static final long LOST_MILLIS = 70_000;

    private static final long FIRST_MILLIS = 1_000;
    private static final double MEAN_GAP_MILLIS = 5_000;
    private static final List<Integer> DURATIONS_MILLIS =
            List.of(1_500, 1_500, 3_000, 3_000, 5_000, 5_000, 8_000, 12_000, 20_000);

    /** Tells whether a sequence shows a fault. */
    interface Failure {
        boolean isShownBy(DisturbanceSequence sequence) throws Exception;
    }

    static int nodeCountOf(long seed) {
        return seed % TWO_LOSSES_EVERY == 0 ? NODES_FOR_TWO_LOSSES : USUAL_NODES;
    }

    /** The sequence of a seed. It ends within the given time, unless it is one of two losses. */
    static DisturbanceSequence of(long seed, long millis) {
        // The first numbers of Random are nearly the same for consecutive seeds.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        return nodeCountOf(seed) == USUAL_NODES ? mixed(random, millis) : twoLosses(random);
    }

    /** One node is lost, and another just before the manager recovers the guests of the first. */
    private static DisturbanceSequence twoLosses(Random random) {
        List<Integer> others = shuffledNodes(random, NODES_FOR_TWO_LOSSES);
        others.remove(Integer.valueOf(HaServices.MANAGER_NODE));
        long secondMillis =
                HaServices.RECOVERY_EVERY.toMillis() - random.nextInt(DISTANCE_MILLIS_MAX);
        long endMillis = secondMillis + LOST_MILLIS;
        return new DisturbanceSequence(
                NODES_FOR_TWO_LOSSES,
                List.of(
                        loss(1, others.get(0), FIRST_MILLIS, endMillis),
                        loss(2, others.get(1), secondMillis, endMillis)));
    }

    private static Disturbance loss(int index, int node, long startMillis, long endMillis) {
        return new Disturbance(
                index,
                DisturbanceKind.NODE_LOSS,
                List.of(node),
                0,
                startMillis,
                endMillis - startMillis);
    }

    private static DisturbanceSequence mixed(Random random, long millis) {
        List<DisturbanceKind> kinds =
                List.copyOf(EnumSet.complementOf(EnumSet.of(DisturbanceKind.NODE_LOSS)));
        List<Disturbance> all = new ArrayList<>();
        for (long start = FIRST_MILLIS;
                start < millis;
                start += (long) (MEAN_GAP_MILLIS * random.nextExponential())) {
            DisturbanceKind kind = pick(random, kinds);
            List<Integer> nodes = pickNodes(random, kind.pickNodeCount(random));
            int amount = pick(random, kind.amounts());
            long duration = Math.min(pick(random, DURATIONS_MILLIS), millis - start);
            Disturbance next =
                    new Disturbance(all.size() + 1, kind, nodes, amount, start, duration);
            if (all.stream().noneMatch(next::collidesWith)) {
                all.add(next);
            }
        }
        return new DisturbanceSequence(USUAL_NODES, List.copyOf(all));
    }

    List<Integer> indexes() {
        return disturbances.stream().map(Disturbance::index).toList();
    }

    /** The nodes that nothing disturbs, if they are a majority; otherwise none. */
    Set<Integer> healthyMajority() {
        Set<Integer> healthy =
                IntStream.rangeClosed(1, nodeCount)
                        .boxed()
                        .collect(Collectors.toCollection(HashSet::new));
        disturbances.forEach(one -> one.nodes().forEach(healthy::remove));
        return 2 * healthy.size() > nodeCount ? healthy : Set.of();
    }

    /** Keeps these disturbances, at their distances, without the idle time before the first. */
    DisturbanceSequence only(Collection<Integer> indexes) {
        List<Disturbance> kept =
                disturbances.stream().filter(one -> indexes.contains(one.index())).toList();
        long idleMillis = kept.isEmpty() ? 0 : kept.getFirst().startMillis() - FIRST_MILLIS;
        return new DisturbanceSequence(
                nodeCount, kept.stream().map(one -> one.earlierBy(idleMillis)).toList());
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
        return shuffledNodes(random, USUAL_NODES).stream().limit(count).sorted().toList();
    }

    private static List<Integer> shuffledNodes(Random random, int nodeCount) {
        List<Integer> nodes = new ArrayList<>(IntStream.rangeClosed(1, nodeCount).boxed().toList());
        Collections.shuffle(nodes, random);
        return nodes;
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
