package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.Event.CleanedUp;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;

/**
 * What a save of Proxmox has dropped because it is invalid. That is no part of the change, and so
 * does not come back with its undo.
 *
 * <p>The view knows these entries of {@code user.cfg}. In other files, a removed line is taken for
 * one if another program wrote it, and either its name is unknown or that edit has been undone.
 */
record SideEffects(HistoryView view, Change change, ChangedFile file, LaterChanges later) {

    /** The version before the change, as if these had happened earlier. */
    Optional<byte[]> appliedTo(Optional<byte[]> before, Optional<byte[]> after, Draft draft)
            throws IOException {
        if (change.head().isEdit() || before.isEmpty() || after.isEmpty()) {
            return before;
        } else if (file.path().equals(UserFile.PATH)) {
            return change.head().madeBy() == ChangeOrigin.PROXMOX
                    ? withoutCleanups(before, after)
                    : before;
        }
        return withoutMistakes(before, draft);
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
        Optional<ObjectFile> version = ObjectFile.read(file.path(), before);
        if (version.isEmpty()
                || file.objects().stream().flatMap(SideEffects::removedBy).findAny().isEmpty()) {
            return before;
        }
        ObjectFile result = version.get();
        Subject subject =
                file.isOfGuest()
                        ? new Subject.OfGuest(view.guests().of(file.guest().orElseThrow()))
                        : new Subject.OfPath(file.path());
        for (Blame line : view.blame(subject, file.indexBefore())) {
            if (isRemoved(line) && isMistake(line)) {
                result = result.with(line.key(), line.setting(), Optional.empty());
                draft.note(
                        Printable.line(
                                "%s: %s does not come back; it was written by hand in change %s"
                                        .formatted(
                                                line.key(),
                                                line.setting(),
                                                line.setBy().orElseThrow().label())));
            }
        }
        return result.content();
    }

    /** The chosen settings that a known object has lost, apart from its sections. */
    private static Stream<String> removedBy(ObjectChange edit) {
        ObjectKind kind = edit.key().kind();
        return edit.settings().stream()
                .filter(it -> edit.effect() == ObjectChange.Effect.CHANGED && it.after().isEmpty())
                .filter(it -> edit.key().section().isEmpty() && !kind.isUnknown())
                .map(SettingChange::name)
                .filter(name -> !KnownSettings.of(kind, name).is(Trait.STATE));
    }

    private boolean isRemoved(Blame line) {
        return file.objects().stream()
                .filter(edit -> edit.key().equals(line.key()))
                .flatMap(SideEffects::removedBy)
                .anyMatch(line.setting()::equals);
    }

    private boolean isMistake(Blame line) {
        return line.setBy()
                .filter(ChangeHead::isDirectEdit)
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
