package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.Event.CleanedUp;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.util.RefusedException;

/**
 * What a save of Proxmox has dropped because it is invalid. That is no part of the change, and so
 * does not come back with its undo.
 */
record SideEffects(HistoryView view, Change change, ChangedFile file, LaterChanges later) {

    /** The version before the change, as if these had happened earlier. */
    Optional<byte[]> appliedTo(Optional<byte[]> before, Optional<byte[]> after, Draft draft)
            throws IOException {
        if (before.isEmpty() || after.isEmpty()) {
            return before;
        }
        return withoutCleanups(before, view.sideEffects(change, file, draft::note));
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
                .filter(it ->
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
}
