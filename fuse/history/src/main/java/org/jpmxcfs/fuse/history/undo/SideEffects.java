package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.Event.CleanedUp;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * What a save of Proxmox has dropped because it is invalid. That is no part of the change, and so
 * does not come back with its undo.
 *
 * <p>The view knows these entries of {@code user.cfg}. A removed line of a guest is taken for one
 * if another program wrote it, and either its name is unknown or that edit has been undone.
 */
record SideEffects(HistoryView view, Change change, ChangedFile file, LaterChanges later) {

    /** The version before the change, as if these had happened earlier. */
    Optional<byte[]> appliedTo(Optional<byte[]> before, Optional<byte[]> after, Draft draft)
            throws IOException {
        if (change.head().isEdit() || before.isEmpty() || after.isEmpty()) {
            return before;
        } else if (file.path().equals(UserFile.PATH)
                && change.head().madeBy() == ChangeOrigin.PROXMOX) {
            return withoutCleanups(before, after);
        }
        return file.isOfGuest() ? withoutMistakes(before, draft) : before;
    }

    private Optional<byte[]> withoutCleanups(Optional<byte[]> before, Optional<byte[]> after) {
        Optional<ObjectFile> earlier = ObjectFile.read(file.path(), before);
        Optional<ObjectFile> saved = ObjectFile.read(file.path(), after);
        if (earlier.isEmpty() || saved.isEmpty()) {
            return before;
        }
        ObjectFile result = earlier.get();
        for (CleanedUp cleanup : change.cleanups()) {
            ObjectKey key = cleanup.dropped().key();
            if (cleanup.dropped().effect() == ObjectChange.Effect.REMOVED) {
                result = result.without(key);
                continue;
            }
            for (SettingChange setting : cleanup.dropped().settings()) {
                String name = setting.name();
                result =
                        result.with(
                                key, name, saved.get().find(key).flatMap(it -> it.setting(name)));
            }
        }
        return result.content();
    }

    /** The draft gets a note for each line. */
    private Optional<byte[]> withoutMistakes(Optional<byte[]> before, Draft draft)
            throws IOException {
        ObjectKey key = ObjectFile.keyOf(GuestPath.parse(file.path()));
        List<String> removed =
                file.objects().stream()
                        .filter(edit -> edit.key().equals(key))
                        .flatMap(edit -> edit.settings().stream())
                        .filter(it -> it.after().isEmpty() && !GuestSettings.isState(it.name()))
                        .map(SettingChange::name)
                        .toList();
        Optional<ObjectFile> version = ObjectFile.read(file.path(), before);
        if (removed.isEmpty() || version.isEmpty()) {
            return before;
        }
        ObjectFile result = version.get();
        Subject subject = new Subject.OfGuest(view.guests().of(file.guest().orElseThrow()));
        for (Blame line : view.blame(subject, file.indexBefore())) {
            if (line.key().equals(key) && removed.contains(line.setting()) && isMistake(line)) {
                result = result.with(key, line.setting(), Optional.empty());
                draft.note(
                        "%s: %s does not come back; it was written by hand in change %s"
                                .formatted(
                                        key,
                                        Printable.line(line.setting()),
                                        line.setBy().orElseThrow().label()));
            }
        }
        return result.content();
    }

    private boolean isMistake(Blame line) {
        return line.setBy()
                .filter(writer -> writer.madeBy() == ChangeOrigin.OTHER && writer.undo().isEmpty())
                .filter(
                        writer ->
                                KnownSettings.find(line.key().kind(), line.setting()).isEmpty()
                                        || later.all().stream()
                                                .anyMatch(it -> hasUndone(it, writer)))
                .isPresent();
    }

    private static boolean hasUndone(Change undo, ChangeHead change) {
        return undo.head().undo().filter(range -> !range.isPartial()).isPresent()
                && undo.head().undone().stream()
                        .flatMap(it -> it.names().stream())
                        .anyMatch(name -> change.name().equals(Optional.of(name)));
    }
}
