package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.WatchedFiles;

/**
 * Compares the undo of all changes since a moment with the restore of that moment. The restore goes
 * further: it also brings back old secrets and missing runtime state.
 *
 * @param index the entry of that moment
 * @param selected all changes since then
 */
record RestoreAdvice(
        ChangeUndo.Context context, Subject subject, long index, List<Change> selected) {

    /**
     * The sentence on what the restore would add to an undo that leaves something; empty if
     * nothing.
     *
     * @param skipped the changes that the undo leaves
     * @throws RefusedException if files were lost, and the undo would bring back only some of them
     */
    Optional<String> on(Draft undo, List<Change> skipped) throws IOException {
        Set<String> left =
                skipped.stream()
                        .flatMap(change -> change.files().stream())
                        .map(file -> PlanPart.fileOf(file.path()))
                        .collect(Collectors.toSet());
        List<String> added = new ArrayList<>();
        boolean lacksFile = false;
        for (Action action : restoreActions()) {
            Optional<byte[]> undone = undo.content(undo.locate(action.path()));
            boolean isMissing = action.kind() == Kind.CREATE && undone.isEmpty();
            if (isMissing
                    || (left.contains(PlanPart.fileOf(action.path()))
                            && !FileVersions.haveSameSettings(
                                    action.path(), undone, action.wanted()))) {
                added.add(action.path());
                lacksFile |= isMissing;
            }
        }
        if (added.isEmpty()) {
            return Optional.empty();
        }
        String command =
                "'jpmxcfs restore %s --at=%s'"
                        .formatted(subject.argument(), EntryArgument.of(index));
        if (lacksFile && hasLostFiles()) {
            throw new RefusedException(
                    "files were deleted, and an undo cannot bring back " + PastMoment.someOf(added),
                    "nothing was changed; "
                            + command
                            + " restores all of them, and a path narrows the undo");
        }
        return Optional.of(command + " would also restore " + PastMoment.someOf(added));
    }

    private List<Action> restoreActions() throws IOException {
        try {
            return RestorationPlan.of(
                            context.past(),
                            subject,
                            Moment.after(index),
                            context.target(),
                            false,
                            context::view,
                            ProgressListener.NONE)
                    .actions()
                    .stream()
                    .filter(action -> RestorationPlan.obstacle(action).isEmpty())
                    .toList();
        } catch (UserException refused) {
            return List.of();
        }
    }

    /** Whether a file of many objects is missing, and Proxmox has not deleted it. */
    boolean hasLostFiles() throws IOException {
        for (Change change : selected) {
            if (change.head().undo().isPresent()
                    || change.head().madeBy() == ChangeOrigin.PROXMOX) {
                continue;
            }
            for (ChangedFile file : change.files()) {
                if (file.pathAfter().isEmpty()
                        && WatchedFiles.paths().contains(file.path())
                        && ObjectFile.hasObjects(file.path())
                        && context.target().files().readIfFile(file.path()).isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }
}
