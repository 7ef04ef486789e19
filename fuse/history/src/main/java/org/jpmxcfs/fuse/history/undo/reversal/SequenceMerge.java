package org.jpmxcfs.fuse.history.undo.reversal;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Merges lists whose order matters, such as firewall rules, item by item.
 *
 * <p>Each item of the list after the change is a <i>slot</i>, and gap {@code i} lies before slot
 * {@code i}. The undo and the later changes each replace slots and fill gaps. Unlike in a merge of
 * text, edits of neighbours do not conflict. A merge fails rather than guess an order, duplicate an
 * item, or bring back one that was removed later.
 */
final class SequenceMerge {
    private SequenceMerge() {}

    /**
     * The present list without a change; empty if there is a conflict.
     *
     * @param isLaterOnTop whether a later item at the top stays above one that comes back there
     */
    static Optional<List<String>> of(
            List<String> before, List<String> after, List<String> present, boolean isLaterOnTop) {
        // An item that is there once is edited or removed wherever it has been moved to.
        Map<String, Long> inAfter = counts(after);
        Map<String, Long> inPresent = counts(present);
        Map<String, List<String>> byItem = new HashMap<>();
        Edits undo = Edits.between(after, before);
        undo.slots.forEach((slot, items) -> {
            String item = after.get(slot);
            if (!undo.unclear.contains(slot)
                    && inAfter.get(item) == 1
                    && inPresent.getOrDefault(item, 0L) == 1) {
                byItem.put(item, items);
            }
        });
        return bySlot(before, replaced(after, byItem), replaced(present, byItem), isLaterOnTop)
                .filter(merged -> hasRightCounts(merged, counts(before), inAfter, inPresent));
    }

    private static Optional<List<String>> bySlot(
            List<String> before, List<String> after, List<String> present, boolean isLaterOnTop) {
        Edits undo = Edits.between(after, before);
        Edits later = Edits.between(after, present);
        List<String> merged = new ArrayList<>();
        for (int i = 0; i <= after.size(); i++) {
            if (undo.collidesWith(later, i) || later.collidesWith(undo, i)) {
                return Optional.empty();
            }
            List<String> returning = undo.gap(i);
            merged.addAll(later.gap(i));
            if (!returning.isEmpty() && !returning.equals(later.gap(i))) {
                if (!later.gap(i).isEmpty() && !(i == 0 && isLaterOnTop)) {
                    return Optional.empty();
                }
                merged.addAll(returning);
            }
            if (i < after.size()) {
                List<String> item = List.of(after.get(i));
                merged.addAll(undo.slots.getOrDefault(i, later.slots.getOrDefault(i, item)));
            }
        }
        return Optional.of(merged);
    }

    /** Whether each item is there as often as the one side wants that has changed its count. */
    private static boolean hasRightCounts(
            List<String> merged,
            Map<String, Long> before,
            Map<String, Long> after,
            Map<String, Long> present) {
        Map<String, Long> result = counts(merged);
        return Stream.of(before, after, present)
                .flatMap(counts -> counts.keySet().stream())
                .allMatch(item -> {
                    long old = before.getOrDefault(item, 0L);
                    long base = after.getOrDefault(item, 0L);
                    long now = present.getOrDefault(item, 0L);
                    long count = result.getOrDefault(item, 0L);
                    return old == base ? count == now : count == old && (now == base || now == old);
                });
    }

    private static Map<String, Long> counts(List<String> items) {
        return items.stream().collect(groupingBy(item -> item, counting()));
    }

    private static List<String> replaced(List<String> items, Map<String, List<String>> by) {
        return items.stream()
                .flatMap(item -> by.getOrDefault(item, List.of(item)).stream())
                .toList();
    }

    /**
     * The way from one list to another.
     *
     * @param slots the item that takes a slot, or none, for the slots that change
     * @param unclear the slots whose item has moved, or was either edited or removed
     */
    private record Edits(
            Map<Integer, List<String>> slots,
            Map<Integer, List<String>> gaps,
            Set<Integer> unclear) {

        static Edits between(List<String> base, List<String> other) {
            List<AbstractDelta<String>> deltas = DiffUtils.diff(base, other).getDeltas();
            Set<String> moved = new HashSet<>();
            Set<String> inserted = new HashSet<>();
            for (AbstractDelta<String> delta : deltas) {
                moved.addAll(delta.getSource().getLines());
                inserted.addAll(delta.getTarget().getLines());
            }
            moved.retainAll(inserted);
            Edits edits = new Edits(new HashMap<>(), new HashMap<>(), new HashSet<>());
            deltas.forEach(delta -> edits.add(delta, moved));
            return edits;
        }

        private void add(AbstractDelta<String> delta, Set<String> moved) {
            int start = delta.getSource().getPosition();
            List<String> source = delta.getSource().getLines();
            List<String> target = delta.getTarget().getLines();
            boolean isEdit =
                    source.size() == target.size()
                            && Collections.disjoint(moved, source)
                            && Collections.disjoint(moved, target);
            for (int i = 0; i < source.size(); i++) {
                slots.put(start + i, isEdit ? List.of(target.get(i)) : List.of());
                if (!isEdit && (!target.isEmpty() || moved.contains(source.get(i)))) {
                    unclear.add(start + i);
                }
            }
            if (!isEdit) {
                gaps.put(start, target);
            }
        }

        List<String> gap(int index) {
            return gaps.getOrDefault(index, List.of());
        }

        /** Whether it changes a slot or a gap in a way that the other side leaves no room for. */
        boolean collidesWith(Edits other, int index) {
            boolean isSlotDisputed =
                    slots.containsKey(index)
                            && other.slots.containsKey(index)
                            && (!slots.get(index).equals(other.slots.get(index))
                                    || other.unclear.contains(index));
            boolean hasLostNeighbour =
                    !gap(index).isEmpty()
                            && (other.unclear.contains(index - 1) || other.unclear.contains(index));
            return isSlotDisputed || hasLostNeighbour;
        }
    }
}
