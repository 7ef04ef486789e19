package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Items with keys, without what one change did to them.
 *
 * @param items in their present order, then those that come back
 * @param conflicts the keys of the change's items that were changed again
 */
record KeyedMerge(Map<String, String> items, List<String> conflicts) {
    static KeyedMerge of(
            Map<String, String> before, Map<String, String> after, Map<String, String> present) {
        Map<String, String> items = new LinkedHashMap<>(present);
        List<String> conflicts = new ArrayList<>();
        Set<String> keys = new LinkedHashSet<>(before.keySet());
        keys.addAll(after.keySet());
        for (String key : keys) {
            String old = before.get(key);
            if (Objects.equals(old, after.get(key)) || Objects.equals(old, present.get(key))) {
                continue;
            }
            if (Objects.equals(after.get(key), present.get(key))) {
                items.compute(key, (_, _) -> old);
            } else {
                conflicts.add(key);
            }
        }
        return new KeyedMerge(items, conflicts);
    }
}
