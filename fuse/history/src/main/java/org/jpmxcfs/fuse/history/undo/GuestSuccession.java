package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.TaskKind;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.materializer.views.GuestPath;

/** Tells the guest of a changed file from a later one with its id, and finds a restored one. */
record GuestSuccession(
        ChangeUndo.Context context, ChangedFile file, LaterChanges later, Draft draft) {

    /**
     * Whether a destroyed guest was restored from a backup since. It then keeps its own files, and
     * gets back what else went with it. In doubt, that is a finding.
     */
    boolean keepsRestored(GuestPath guest, byte[] destroyed, byte[] present) {
        Optional<Change> creation = creation();
        if (creation.isEmpty() || draft.broughtBack(guest.id()).isPresent()) {
            return false;
        }
        boolean isRestored = creation.get().head().hasTask(TaskKind.RESTORE);
        boolean isSame = GuestDefinition.of(destroyed).hasSameIdentity(GuestDefinition.of(present));
        if (!isRestored && (!isSame || creation.get().head().by().isKnown())) {
            return false;
        }
        ObjectKey key = ObjectFile.keyOf(guest);
        if (isRestored && isSame) {
            draft.note(
                    key
                            + " has since been restored from its backup, so the undo leaves its configuration unchanged");
        } else {
            draft.note(
                    key + " exists again, so the undo leaves its current configuration unchanged");
            draft.addFinding(
                    "%s: it is unknown whether change %s restored the same guest or created a different one with the same id"
                            .formatted(key, creation.get().head().label()));
        }
        return true;
    }

    /**
     * Whether the change deleted the file, and a backup has brought it back. Its uid is the same.
     */
    boolean isBackFromBackup(GuestPath guest) {
        return file.pathAfter().isEmpty()
                && draft.broughtBack(guest.id()).isEmpty()
                && creation().filter(it -> it.head().hasTask(TaskKind.RESTORE)).isPresent();
    }

    /** The newest of the later changes that has created the file. */
    private Optional<Change> creation() {
        return later.all().stream()
                .filter(it -> it.files().getFirst().pathBefore().isEmpty())
                .reduce((_, newer) -> newer);
    }

    /** Whether the file went with its guest, and a later guest with that id has one of its own. */
    boolean belongsToSuccessor() throws IOException {
        if (file.guest().isEmpty()
                || file.pathAfter().isPresent()
                || draft.content(file.path()).isEmpty()) {
            return false;
        }
        Optional<GuestPath> holder =
                draft.guest(context.view().guests().of(file.guest().get()).path().id());
        return holder.isPresent()
                && (!isOfPresentGuest(holder.get()) || isBackFromBackup(holder.get()));
    }

    /** Whether the change is of the guest that has the id now, or that the draft brings back. */
    boolean isOfPresentGuest(GuestPath present) throws IOException {
        Optional<Long> life = draft.broughtBack(present.id());
        return life.isPresent()
                ? life.equals(file.guest().map(ChangedFile.Owner::life))
                : context.view().guests().withId(present.id()).stream()
                        .anyMatch(guest -> !guest.isDestroyed() && file.isOf(guest));
    }
}
