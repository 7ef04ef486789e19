package org.jpmxcfs.bench.disturbance;

import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * One event of a {@link DisturbanceSequence}.
 *
 * @param index its position in the whole sequence of its seed, from 1
 * @param nodes the numbers of the affected nodes
 * @param amount one of {@link DisturbanceKind#amounts}
 */
record Disturbance(
        int index,
        DisturbanceKind kind,
        List<Integer> nodes,
        int amount,
        long startMillis,
        long durationMillis) {

    long endMillis() {
        return startMillis + durationMillis;
    }

    Disturbance earlierBy(long millis) {
        return new Disturbance(index, kind, nodes, amount, startMillis - millis, durationMillis);
    }

    /** Whether both affect the same part of a node at the same time. */
    boolean collidesWith(Disturbance other) {
        return kind.part() == other.kind.part()
                && !Collections.disjoint(nodes, other.nodes)
                && startMillis < other.endMillis()
                && other.startMillis < endMillis();
    }

    String describe() {
        return String.format(
                Locale.ROOT,
                "%2d. at %4.1f s for %4.1f s, nodes %s: %s",
                index,
                startMillis / 1e3,
                durationMillis / 1e3,
                nodes,
                kind.describe(amount));
    }
}
