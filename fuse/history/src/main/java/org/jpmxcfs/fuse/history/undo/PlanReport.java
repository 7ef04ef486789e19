package org.jpmxcfs.fuse.history.undo;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;

/**
 * What the plan of an undo, a restore or an apply would do, for people and programs. It shows no
 * secret.
 *
 * @param understood the moment to which it goes back, in words; null if it has none
 * @param keptReasons for each file that stays, the reason and the remedy
 * @param notes sentences about what does not come back, and about each secret that does
 * @param findings those of {@code check} that it adds
 * @param plan identifies what it would write
 */
public record PlanReport(
        String understood,
        List<PlanPreview.Item> items,
        SortedMap<String, String> keptReasons,
        List<String> notes,
        List<String> findings,
        String plan) {

    /** For a refusal, which has no plan. */
    static final PlanReport NONE =
            new PlanReport(null, List.of(), Collections.emptySortedMap(), List.of(), List.of(), "");

    public static PlanReport of(RestorationPlan files, List<String> notes, List<String> findings) {
        SortedMap<String, String> kept = new TreeMap<>();
        files.kept().forEach((path, reason) -> kept.put(Printable.path(path), reason));
        return new PlanReport(null, PlanPreview.of(files), kept, notes, findings, files.digest());
    }

    /** This report with the sentence that says how a moment was understood. */
    public PlanReport withUnderstood(String sentence) {
        return new PlanReport(sentence, items, keptReasons, notes, findings, plan);
    }

    /** The files that stay. */
    @JsonProperty
    public List<String> kept() {
        return List.copyOf(keptReasons.keySet());
    }
}
