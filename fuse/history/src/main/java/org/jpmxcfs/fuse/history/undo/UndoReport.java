package org.jpmxcfs.fuse.history.undo;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;

/**
 * What an undo would do and what it has done, for people and programs. It shows no secret.
 *
 * @param remaining the findings that the changes have caused, and that outlive the undo
 * @param written the paths that were changed and read back
 * @param remarks sentences about the result, such as that a change is pending
 * @param trouble why it has stopped; null if it has not
 * @param commands take back what the undo refuses to, if they are run in this order
 */
public record UndoReport(
        List<Listed> changes,
        List<Listed> skipped,
        @JsonUnwrapped PlanReport preview,
        List<String> remaining,
        boolean done,
        List<String> written,
        List<String> remarks,
        String trouble,
        List<Command> commands) {

    /** A command line of Proxmox, for a root shell on a node. */
    public record Command(String node, String command) {}

    /**
     * A change of the history.
     *
     * @param changeName null if it has none
     * @param reason why it cannot be undone; null if it can
     */
    public record Listed(
            long number, String changeName, long timeMillis, String user, String reason) {
        static Listed of(ChangeHead head, String reason) {
            String user = head.by().isKnown() ? new AuthorText().user(head.by()) : head.author();
            return new Listed(
                    head.number(),
                    head.name().map(ChangeName::toString).orElse(null),
                    head.timeMillis(),
                    user,
                    reason);
        }
    }

    /** The report before anything is written. */
    public static UndoReport of(UndoPlan plan) {
        return of(plan.changes(), plan, PlanReport.of(plan.files(), plan.notes(), plan.findings()));
    }

    /** The same with the sentence that says how a moment was understood, which may be null. */
    public static UndoReport of(UndoPlan plan, String understood) {
        return of(plan.changes(), plan, of(plan).preview.withUnderstood(understood));
    }

    /** The same if a plan is only the rest of what a preview has shown. */
    static UndoReport of(List<ChangeHead> undone, UndoPlan plan, PlanReport preview) {
        return new UndoReport(
                undone.stream().map(head -> Listed.of(head, null)).toList(),
                plan.skipped().stream().map(one -> Listed.of(one.change(), one.reason())).toList(),
                preview,
                plan.remaining(),
                false,
                List.of(),
                List.of(),
                null,
                AdvisedException.commandsOf(
                        plan.skipped().stream().map(UndoPlan.Skipped::refusal)));
    }

    /** The report of an undo that has no plan. */
    public static UndoReport of(RefusedException refusal) {
        return new UndoReport(
                List.of(),
                List.of(),
                PlanReport.NONE,
                List.of(),
                false,
                List.of(),
                List.of(),
                refusal.getMessage(),
                AdvisedException.commandsOf(Stream.of(refusal)));
    }

    /** This report with the result. */
    UndoReport with(List<Action> carriedOut, List<String> said, Optional<String> failure) {
        return new UndoReport(
                changes,
                skipped,
                preview,
                remaining,
                failure.isEmpty() && remaining.isEmpty(),
                carriedOut.stream().map(action -> Names.toText(action.path())).toList(),
                said,
                failure.orElse(null),
                commands);
    }
}
