package org.jpmxcfs.fuse.history.undo;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.Timeline;

/**
 * A planned restore of a past state. The history shows it as one change, which can be undone.
 *
 * @param range the entries since that state, and its time
 * @param findings those that it adds
 */
public record Restoration(RestorationPlan files, UndoRange range, List<String> findings) {
    /** Each history reads the whole note at each step, so a note must be short. */
    private static final int ACTIONS_PER_NOTE = 100;

    /**
     * What a restore would do or has done, for people and programs.
     *
     * @param remarks sentences about the result, such as that a change is pending
     */
    public record Report(
            boolean dryRun,
            @JsonUnwrapped PlanReport preview,
            List<Step> actions,
            List<String> remarks) {}

    /**
     * One action. A size is null if it does not apply.
     *
     * @param trouble why it cannot be done, or could not; null if there is none
     */
    @JsonInclude(JsonInclude.Include.ALWAYS) // released programs read the null values
    public record Step(
            String kind, String path, Long bytesBefore, Integer bytesAfter, String trouble) {
        static Step of(Action action, Optional<String> trouble) {
            return new Step(
                    action.kind().word(),
                    Names.toText(action.path()),
                    action.kind() == Kind.REPLACE ? Long.valueOf(action.sizeNow()) : null,
                    action.wanted().map(content -> content.length).orElse(null),
                    trouble.orElse(null));
        }
    }

    /** The restore of the state after an entry, which is that of a time. */
    public static Restoration of(RestorationPlan files, Timeline timeline, long index, Instant time)
            throws IOException {
        return new Restoration(
                files,
                UndoRange.ofRestore(index + 1, Math.max(index + 1, timeline.lastIndex()), time),
                files.newFindings());
    }

    public PlanReport preview() {
        return PlanReport.of(files, files.notes(), findings);
    }

    /**
     * Carries out each action by itself: one locked guest must not hold up the recovery of a tree.
     *
     * @param by the process that writes
     * @param numberedBy see {@link UndoPlan#numberedBy}
     * @param outcome gets each action, with the reason if it has failed
     */
    public Report carryOut(
            PlanReport preview,
            Author by,
            Optional<String> numberedBy,
            BiConsumer<Action, Optional<String>> outcome)
            throws IOException {
        SharedFiles tree = files.target().files();
        UndoRange numbered = range.withNode(UndoPlan.numberingNode(tree, numberedBy));
        List<Action> actions = actions();
        List<Step> steps = new ArrayList<>();
        for (int from = 0; from < actions.size(); from += ACTIONS_PER_NOTE) {
            List<Action> some =
                    actions.subList(from, Math.min(actions.size(), from + ACTIONS_PER_NOTE));
            try (Announcement notes =
                    new Announcement(tree, by, numbered, Optional.empty(), some)) {
                begin(notes);
                for (Action action : some) {
                    Optional<String> trouble =
                            files.carryOut(List.of(action), _ -> {}, notes::next)
                                    .map(RestorationPlan.Failure::reason);
                    steps.add(Step.of(action, trouble));
                    outcome.accept(action, trouble);
                }
            }
        }
        return new Report(false, preview, steps, files.remarks());
    }

    /** The dry run: passes each action with its obstacle, if it has one. */
    public Report rehearse(PlanReport preview, BiConsumer<Action, Optional<String>> outcome) {
        List<Step> steps = new ArrayList<>();
        for (Action action : actions()) {
            steps.add(Step.of(action, RestorationPlan.obstacle(action)));
            outcome.accept(action, RestorationPlan.obstacle(action));
        }
        return new Report(true, preview, steps, List.of());
    }

    private List<Action> actions() {
        return files.steps().stream().map(RestorationPlan.Step::action).toList();
    }

    private static void begin(Announcement notes) {
        try {
            notes.begin();
        } catch (IOException fullOrWithoutQuorum) {
            // A restore may be what makes room in a full tree. Otherwise each action says why.
        }
    }
}
