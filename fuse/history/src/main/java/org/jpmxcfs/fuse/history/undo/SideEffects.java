package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.Event.CleanedUp;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.log.util.RefusedException;

/**
 * What a save of Proxmox has dropped because it is invalid. That is no part of the change, and so
 * does not come back with its undo.
 *
 * <p>The view knows the {@link Change#cleanups}. Apart from them, a removed line outside {@code
 * user.cfg} is taken for one if another program wrote it, and either its name is unknown or that
 * edit has been undone.
 */
record SideEffects(HistoryView view, Change change, ChangedFile file, LaterChanges later) {

    /** The version before the change, as if these had happened earlier. */
    Optional<byte[]> appliedTo(Optional<byte[]> before, Optional<byte[]> after, Draft draft)
            throws IOException {
        if (change.head().isEdit() || before.isEmpty() || after.isEmpty()) {
            return before;
        }
        List<CleanedUp> cleanups =
                file.objects().stream()
                        .flatMap(edit -> change.cleanupsOf(edit.key()).stream())
                        .toList();
        Optional<byte[]> cleaned = withoutCleanups(before, cleanups);
        return file.path().equals(UserFile.PATH) ? cleaned : withoutMistakes(cleaned, draft);
    }

    /**
     * The version after the change, without what later saves dropped from the objects that it
     * created. Refuses a change whose own result was retired: it may live on in another form.
     */
    Optional<byte[]> laterAppliedTo(Optional<byte[]> after) throws RefusedException {
        List<CleanedUp> ofCreated = new ArrayList<>();
        for (Change save : later.all().stream().filter(it -> !it.cleanups().isEmpty()).toList()) {
            for (ObjectChange edit : file.objects()) {
                for (CleanedUp cleanup : retiredResults(edit, save)) {
                    if (edit.effect() == Effect.ADDED
                            && cleanup.dropped().effect() == Effect.CHANGED) {
                        ofCreated.add(cleanup);
                    } else if (edit.key().kind() != ObjectKind.ROLE) { // no privilege lives on
                        throw refusal(cleanup, save.head());
                    }
                }
            }
        }
        return withoutCleanups(after, ofCreated);
    }

    /** The cleanups in which a later save has retired something that an edit had written. */
    private static List<CleanedUp> retiredResults(ObjectChange edit, Change save) {
        return save.cleanupsOf(edit.key()).stream()
                .filter(it -> it.retired().isPresent() && edit.effect() != Effect.REMOVED)
                .filter(
                        it ->
                                it.dropped().effect() == Effect.REMOVED
                                        || edit.settings().stream().anyMatch(it::includes))
                .toList();
    }

    private static RefusedException refusal(CleanedUp cleanup, ChangeHead save) {
        Retired retired = cleanup.retired().orElseThrow();
        return new RefusedException(
                "Proxmox itself has rewritten %s in change %s (%s)"
                        .formatted(
                                Printable.line(cleanup.dropped().key().toString()),
                                save.label(),
                                retired.reason()),
                retired.remedy());
    }

    private Optional<byte[]> withoutCleanups(Optional<byte[]> version, List<CleanedUp> cleanups) {
        Optional<ObjectFile> read =
                cleanups.isEmpty() ? Optional.empty() : ObjectFile.read(file.path(), version);
        if (read.isEmpty()) {
            return version;
        }
        ObjectFile result = read.get();
        for (CleanedUp cleanup : cleanups) {
            ObjectKey key = cleanup.dropped().key();
            if (cleanup.dropped().effect() == Effect.REMOVED) {
                result = result.without(key);
                continue;
            }
            for (SettingChange setting : cleanup.dropped().settings()) {
                Optional<String> value = result.find(key).flatMap(it -> it.setting(setting.name()));
                result = result.with(key, setting.name(), afterCleanup(value, setting));
            }
        }
        return result.content();
    }

    private static Optional<String> afterCleanup(Optional<String> value, SettingChange cleanup) {
        if (!cleanup.form().hasItems()) {
            return cleanup.after();
        }
        List<String> items = new ArrayList<>(cleanup.form().itemsOf(value));
        items.removeAll(cleanup.removed());
        return items.isEmpty() ? Optional.empty() : Optional.of(cleanup.form().join(items));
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
                .filter(it -> edit.effect() == Effect.CHANGED && it.after().isEmpty())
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
