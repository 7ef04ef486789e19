package org.jpmxcfs.fuse.history.undo.reversal;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.Chunk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Two versions of some lines, merged as git does.
 *
 * @param lines what each version changed; meaningless if there are conflicts
 * @param conflicts the lines of our version that both changed, in different ways
 */
record LineMerge(List<String> lines, List<String> conflicts) {
    static LineMerge of(List<String> base, List<String> ours, List<String> theirs) {
        List<AbstractDelta<String>> mine = DiffUtils.diff(base, ours).getDeltas();
        List<AbstractDelta<String>> others = DiffUtils.diff(base, theirs).getDeltas();
        List<String> conflicts =
                mine.stream()
                        .filter(one -> others.stream().anyMatch(other -> isConflict(one, other)))
                        .flatMap(one -> linesOf(one).stream())
                        .toList();
        if (!conflicts.isEmpty()) {
            return new LineMerge(List.of(), conflicts);
        }
        Set<AbstractDelta<String>> all = new LinkedHashSet<>(mine);
        all.addAll(others);
        List<AbstractDelta<String>> inOrder = new ArrayList<>(all);
        inOrder.sort(Comparator.comparingInt(delta -> delta.getSource().getPosition()));
        List<String> merged = new ArrayList<>();
        int taken = 0;
        for (AbstractDelta<String> delta : inOrder) {
            merged.addAll(base.subList(taken, delta.getSource().getPosition()));
            merged.addAll(delta.getTarget().getLines());
            taken = end(delta);
        }
        merged.addAll(base.subList(taken, base.size()));
        return new LineMerge(merged, List.of());
    }

    /** Whether no unchanged line lies between two changes that are not the same. */
    private static boolean isConflict(AbstractDelta<String> one, AbstractDelta<String> other) {
        return one.getSource().getPosition() <= end(other)
                && other.getSource().getPosition() <= end(one)
                && !one.equals(other);
    }

    private static int end(AbstractDelta<String> delta) {
        return delta.getSource().getPosition() + delta.getSource().size();
    }

    private static List<String> linesOf(AbstractDelta<String> delta) {
        Chunk<String> now = delta.getTarget();
        return (now.size() == 0 ? delta.getSource() : now).getLines();
    }
}
