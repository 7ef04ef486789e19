package org.jpmxcfs.bench.disturbance;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds moves of guests that were acknowledged and then lost. It tracks the nodes on which each
 * guest may be, since a move that failed may still have happened. One client moves a guest at a
 * time.
 */
final class GuestMoves {
    private final Map<String, Set<Integer>> possibleHolders = new HashMap<>();
    private final Set<Integer> emptiedNodes = new HashSet<>();
    private int acknowledged;
    private int reverted;

    /** Begins with the numbers of the nodes that hold each guest. */
    GuestMoves(Map<String, List<Integer>> holders) {
        holders.forEach((guest, nodes) -> possibleHolders.put(guest, new HashSet<>(nodes)));
    }

    synchronized void acknowledged(String guest, int source, int target) {
        Set<Integer> possible = possibleHolders.get(guest);
        acknowledged++;
        reverted += possible.contains(source) ? 0 : 1;
        possible.clear();
        possible.add(target);
    }

    synchronized void failed(String guest, int source, int target) {
        Set<Integer> possible = possibleHolders.get(guest);
        if (possible.contains(source)) {
            possible.add(target);
        }
    }

    /** The guests of this node were deleted on purpose, so one that may be there may be missing. */
    synchronized void emptied(int node) {
        emptiedNodes.add(node);
    }

    synchronized int countAcknowledged() {
        return acknowledged;
    }

    /** How often a guest was moved away from a node that it had already left. */
    synchronized int countReverted() {
        return reverted;
    }

    /** The number of guests that are not on exactly one node, or not where they were moved. */
    synchronized int countMisplaced(Map<String, List<Integer>> holders) {
        int misplaced = 0;
        for (Map.Entry<String, Set<Integer>> possible : possibleHolders.entrySet()) {
            List<Integer> nodes = holders.getOrDefault(possible.getKey(), List.of());
            boolean isRight =
                    nodes.isEmpty()
                            ? !Collections.disjoint(possible.getValue(), emptiedNodes)
                            : nodes.size() == 1 && possible.getValue().containsAll(nodes);
            misplaced += isRight ? 0 : 1;
        }
        return misplaced;
    }
}
