package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Finds the mistakes by hand that went with a change of a guest, and are no part of it: each save
 * of Proxmox drops the lines that it cannot read.
 *
 * <p>A removed line is such a mistake if another program wrote it, and either its name is unknown
 * or the edit that wrote it has been undone.
 */
record DroppedTypos(HistoryView view, ChangeHead head, ChangedFile file, LaterChanges later) {

    /** The version before the change without them. The draft gets a note for each. */
    Optional<byte[]> removeFrom(Optional<byte[]> before, Draft draft) throws IOException {

        if (head.isEdit() || file.guest().isEmpty()) {
            return before;
        }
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
