package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the place of a firewall rule that comes back against the versions in between.
 *
 * <p>A merge of three versions takes a rule that was deleted, and another that was added in its
 * place, for one edited rule. After {@code [a, b]}, {@code [b]}, {@code []} and {@code [c]}, it
 * puts {@code a} back above {@code c}, although {@code c} was added at the top.
 */
public final class RuleOrder {
    private RuleOrder() {}

    /**
     * Whether the later changes, merged one by one, give the planned rules the same order.
     *
     * @param before the rules before the change that is undone
     * @param versions the rules after that change and after each later one; the last are the
     *     present ones
     */
    public static boolean isConfirmed(
            List<String> planned, List<String> before, List<List<String>> versions) {
        List<String> merged = before;
        List<String> base = versions.getFirst();
        for (List<String> version : withoutReversed(versions)) {
            // A version in conflict is skipped: the next one may no longer be.
            Optional<List<String>> next = SequenceMerge.of(merged, base, version, true);
            if (next.isPresent()) {
                merged = next.get();
                base = version;
            }
        }
        return base.equals(versions.getLast())
                && common(merged, planned).equals(common(planned, merged));
    }

    /** Leaves out what lies between two equal versions. */
    private static List<List<String>> withoutReversed(List<List<String>> versions) {
        List<List<String>> standing = new ArrayList<>();
        for (List<String> version : versions) {
            int same = standing.indexOf(version);
            if (same >= 0) {
                standing.subList(same, standing.size()).clear();
            }
            standing.add(version);
        }
        return standing;
    }

    private static List<String> common(List<String> rules, List<String> others) {
        return rules.stream().filter(Set.copyOf(others)::contains).toList();
    }
}
