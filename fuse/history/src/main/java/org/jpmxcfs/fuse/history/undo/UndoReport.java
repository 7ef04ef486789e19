package org.jpmxcfs.fuse.history.undo;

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
 * @param plan identifies what it would write
 * @param findings what a forced undo breaks
 * @param remaining the findings that the changes have caused, and that outlive the undo
 * @param written the paths that were changed and read back
 * @param remarks sentences about the result, such as that a change is pending
 * @param trouble why it has stopped; null if it has not
 * @param commands take back what the undo refuses to, if they are run in this order
 */
public record UndoReport(
        List<Listed> changes,
        List<Listed> skipped,
        List<PlanPreview.Item> items,
        List<String> notes,
        List<String> findings,
        List<String> remaining,
        String plan,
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
    public static UndoReport preview(UndoPlan plan) {
        return listing(plan.changes(), plan, PlanPreview.of(plan.files()));
    }

    private static UndoReport listing(
            List<ChangeHead> undone, UndoPlan plan, List<PlanPreview.Item> items) {
        return new UndoReport(
                undone.stream().map(head -> Listed.of(head, null)).toList(),
                plan.skipped().stream().map(one -> Listed.of(one.change(), one.reason())).toList(),
                items,
                plan.notes(),
                plan.findings(),
                plan.remaining(),
                plan.files().digest(),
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
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                "",
                false,
                List.of(),
                List.of(),
                refusal.getMessage(),
                AdvisedException.commandsOf(Stream.of(refusal)));
    }

    /** This preview after Proxmox has rejected some changes, by the plan for the rest. */
    UndoReport replanned(List<ChangeHead> undone, UndoPlan rest) {
        UndoReport last = listing(undone, rest, items);
        return new UndoReport(
                last.changes,
                last.skipped,
                items,
                notes,
                findings,
                last.remaining,
                plan,
                done,
                written,
                remarks,
                trouble,
                last.commands);
    }

    /** This preview with the result. */
    UndoReport with(List<Action> carriedOut, List<String> said, Optional<String> failure) {
        return new UndoReport(
                changes,
                skipped,
                items,
                notes,
                findings,
                remaining,
                plan,
                failure.isEmpty() && remaining.isEmpty(),
                carriedOut.stream().map(action -> Names.toText(action.path())).toList(),
                said,
                failure.orElse(null),
                commands);
    }
}
