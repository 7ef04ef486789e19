package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.Dependencies;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKind;
import org.jpmxcfs.log.util.RefusedException;

/**
 * Notices that an undo brings back a name whose object was replaced or removed since.
 *
 * <p>Rights never go to a later object of the same name. Any other use of one is a finding, because
 * the administrator may have created it as a replacement. What an undo has brought back is the same
 * object as before.
 */
final class ReusedNames {
    /** The kinds whose absence {@code check} does not report. */
    private static final Set<ObjectKind> UNCHECKED = Set.of(ObjectKind.VNET, ObjectKind.REALM);

    private final HistoryView view;
    private final ChangeHead undone;
    private final Set<Long> takenBack;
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
    void check(Draft before, Draft draft) throws IOException {
        Map<String, List<ObjectChange>> edits = new LinkedHashMap<>();
        for (String path : draft.pathsChangedSince(before)) {
            edits.put(path, ObjectFile.changes(path, before.content(path), draft.content(path)));
        }
        Set<ObjectKey> broughtBack =
                edits.values().stream()
                        .flatMap(List::stream)
                        .filter(edit -> edit.effect() == ObjectChange.Effect.ADDED)
                        .map(ObjectChange::key)
                        .collect(Collectors.toSet());
        for (Map.Entry<String, List<ObjectChange>> file : edits.entrySet()) {
            for (ObjectChange edit : file.getValue()) {
                for (ObjectKey named : Dependencies.addedBy(edit)) {
                    if (!broughtBack.contains(named)) {
                        findingOf(file.getKey(), named)
                                .map(finding -> Printable.line(edit.key() + ": " + finding))
                                .ifPresent(draft::addFinding);
                    }
                }
            }
        }
    }

    /** What is wrong with a name that comes back in a file. For rights it is a refusal. */
    private Optional<String> findingOf(String path, ObjectKey named) throws IOException {
        search(Dependencies.fileOf(named));
        if (!creations.containsKey(named)) {
            return Optional.ofNullable(removals.get(named))
                    .filter(removal -> UNCHECKED.contains(named.kind()))
                    .map(
                            removal ->
                                    "%s was removed by change %d"
                                            .formatted(named, removal.number()));
        }
        String reason =
                "%s is another %s now, which change %d has created"
                        .formatted(named, named.kind().label(), creations.get(named).number());
        if (path.equals(UserFile.PATH)) {
            throw new RefusedException(
                    Printable.line(reason), "if that one is meant, make the change in Proxmox");
        }
        return Optional.of(reason);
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
