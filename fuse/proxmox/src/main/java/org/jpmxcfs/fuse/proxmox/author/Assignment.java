package org.jpmxcfs.fuse.proxmox.author;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A maximum matching in a bipartite graph, by augmenting paths. Each choice has one holder. */
final class Assignment<K, C> {
    private final Map<K, List<C>> choices;
    private final Map<C, K> holders = new HashMap<>();

    Assignment(Map<K, List<C>> choices) {
        this.choices = choices;
        fill(holders, null, null);
    }

    /**
     * Whether as many keys are served if this key and this choice are reserved for each other.
     * Either may be null, or outside the graph: then the other one stays unmatched.
     */
    boolean allows(K key, C choice) {
        if (choice != null && key != null && key.equals(holders.get(choice))) {
            return true;
        }
        Map<C, K> others = new HashMap<>(holders);
        others.remove(choice);
        others.values().remove(key);
        fill(others, key, choice);
        boolean isEdge = choice != null && choices.getOrDefault(key, List.of()).contains(choice);
        return others.size() + (isEdge ? 1 : 0) == holders.size();
    }

    private void fill(Map<C, K> taken, K reservedKey, C reservedChoice) {
        Set<K> served = new HashSet<>(taken.values());
        Set<C> visited = new HashSet<>(); // a failed search has shown these to lead nowhere
        for (K key : choices.keySet()) {
            visited.add(reservedChoice);
            if (!key.equals(reservedKey) && !served.contains(key) && augment(key, taken, visited)) {
                visited.clear();
            }
        }
    }

    private boolean augment(K key, Map<C, K> taken, Set<C> visited) {
        for (C choice : choices.get(key)) {
            if (!taken.containsKey(choice) && visited.add(choice)) {
                taken.put(choice, key);
                return true;
            }
        }
        for (C choice : choices.get(key)) {
            if (visited.add(choice) && augment(taken.get(choice), taken, visited)) {
                taken.put(choice, key);
                return true;
            }
        }
        return false;
    }
}
