package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.Dependencies;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.util.RefusedException;

/**
 * Notices that an undo brings back a name whose object was replaced or removed since.
 *
 * <p>Rights and secrets never go to a later object of the same name. Any other use of one is a
 * finding, because the administrator may have created it as a replacement. What an undo has brought
 * back is the same object as before.
 */
final class ReusedNames {
    /** The kinds whose absence {@code check} does not report. */
    private static final Set<ObjectKind> UNCHECKED = Set.of(ObjectKind.VNET, ObjectKind.REALM);

    private final HistoryView view;
    private final ChangeHead undone;
    private final Set<Long> takenBack;
    private final Set<ObjectKey> broughtBack = new HashSet<>();
    private final Set<String> searchedFiles = new HashSet<>();
    private final Map<ObjectKey, ChangeHead> creations = new HashMap<>();
    private final Map<ObjectKey, ChangeHead> removals = new HashMap<>(); // of what is still gone

    /** Looks at the changes after one, without those that the same undo has taken back. */
    ReusedNames(HistoryView view, ChangeHead undone, Set<Long> takenBack) {
        this.view = view;
        this.undone = undone;
        this.takenBack = takenBack;
    }

    /** Checks the edits from one draft to the next, and adds their findings to the latter. */
    void check(Draft before, Draft draft, Map<String, List<ObjectChange>> edits)
            throws IOException {
        edits.values().stream()
                .flatMap(List::stream)
                .filter(edit -> edit.effect() == ObjectChange.Effect.ADDED)
                .forEach(edit -> broughtBack.add(edit.key()));
        for (Map.Entry<String, List<ObjectChange>> file : edits.entrySet()) {
            checkSecrets(file.getKey(), before, draft);
            for (ObjectChange edit : file.getValue()) {
                checkEdit(file.getKey(), edit, draft);
            }
        }
    }

    private void checkEdit(String path, ObjectChange edit, Draft draft) throws IOException {
        for (ObjectKey named : Dependencies.addedBy(edit)) {
            search(Dependencies.fileOf(named));
            if (path.equals(UserFile.PATH)) {
                requireSame(named);
            }
            replacementOf(named)
                    .or(() -> removalOf(named).filter(any -> UNCHECKED.contains(named.kind())))
                    .map(finding -> Printable.line(edit.key() + ": " + finding))
                    .ifPresent(draft::addFinding);
        }
    }

    private void checkSecrets(String path, Draft before, Draft draft) throws IOException {
        Set<ObjectKey> present = SecretOwners.in(path, before.content(path));
        for (ObjectKey owner : SecretOwners.in(path, draft.content(path))) {
            if (!present.contains(owner)) {
                search(Dependencies.fileOf(owner));
                requireSame(owner);
                removalOf(owner)
                        .map(finding -> Printable.path(path) + ": " + Printable.line(finding))
                        .ifPresent(draft::addFinding);
            }
        }
    }

    private void requireSame(ObjectKey key) throws RefusedException {
        Optional<String> reason = replacementOf(key).map(Printable::line);
        if (reason.isPresent()) {
            throw new RefusedException(
                    reason.get(), "if that one is meant, make the change in Proxmox");
        }
    }

    private Optional<String> replacementOf(ObjectKey key) {
        String words = "%s is another %s now, which change %d has created";
        return Optional.ofNullable(creations.get(key))
                .map(creation -> words.formatted(key, key.kind().label(), creation.number()));
    }

    private Optional<String> removalOf(ObjectKey key) {
        return Optional.ofNullable(removals.get(key))
                .map(removal -> "%s was removed by change %d".formatted(key, removal.number()));
    }

    /** Notes the later creations and removals in a file, once. */
    private void search(String path) throws IOException {
        if (!searchedFiles.add(path)) {
            return;
        }
        view.forEach(
                LaterChanges.query(new Subject.OfPath(path), path, undone.firstIndex()),
                change -> {
                    long number = change.head().number();
                    if (number != undone.number() && !takenBack.contains(number)) {
                        change.files().stream()
                                .flatMap(file -> file.objects().stream())
                                .forEach(object -> note(change.head(), object));
                    }
                    return true;
                });
    }

    private void note(ChangeHead change, ObjectChange object) {
        if (broughtBack.contains(object.key()) || object.key().isBuiltIn()) {
            return;
        }
        if (object.effect() == ObjectChange.Effect.REMOVED) {
            removals.put(object.key(), change);
        } else if (object.effect() == ObjectChange.Effect.ADDED) {
            removals.remove(object.key());
            if (change.undo().isEmpty()) {
                creations.put(object.key(), change);
            }
        }
    }
}
