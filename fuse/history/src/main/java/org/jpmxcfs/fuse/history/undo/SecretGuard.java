package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.RefusedException;

/**
 * Keeps the undo of a selection from bringing back a secret that was revoked. These are not:
 *
 * <ul>
 *   <li>the secrets of a destroyed guest;
 *   <li>those of an object that the selection has created, and that the undo therefore removes;
 *   <li>those that went with a removed user, realm or storage, which the preview names. The undo of
 *       one user's changes guards these, too: that user may have cleaned up after an intruder.
 * </ul>
 *
 * <p>Like {@link SelectionUndo}, it learns from each pass of the planning.
 */
final class SecretGuard {
    private final boolean returnsWithOwner;
    private final Set<ObjectKey> created = new HashSet<>();
    private final Set<ObjectKey> stayingObjects = new HashSet<>(); // of the created ones
    private final Map<ObjectKey, ChangeHead> stayingSecrets = new HashMap<>(); // by owner

    /** The changes are newest first. */
    SecretGuard(UndoSelection selection, List<Change> changes) {
        returnsWithOwner = !selection.isOfUser();
        for (Change change : changes) {
            for (ObjectChange edit : editsOf(change)) {
                if (edit.effect() == Effect.ADDED && !edit.key().isBuiltIn()) {
                    created.add(edit.key());
                } else {
                    created.remove(edit.key());
                }
            }
        }
    }

    private static List<ObjectChange> editsOf(Change change) {
        return change.files().stream()
                .filter(file -> file.guest().isEmpty())
                .flatMap(file -> file.objects().stream())
                .filter(edit -> edit.key().section().isEmpty())
                .toList();
    }

    /** Grows with all that it learns. */
    int learnedCount() {
        return stayingObjects.size() + stayingSecrets.size();
    }

    /** Learns that a change stays, and with it the objects that it has created. */
    void noteSkipped(Change change) {
        editsOf(change).stream()
                .filter(edit -> edit.effect() == Effect.ADDED && created.contains(edit.key()))
                .forEach(edit -> stayingObjects.add(edit.key()));
    }

    /** Refuses the undo of a change, or returns a sentence for each secret that it brings back. */
    List<String> check(Change change, ChangeUndo undo, Draft before, Draft after)
            throws IOException {
        Predicate<ChangedObject> lasts =
                object -> !created.contains(object.key()) || stayingObjects.contains(object.key());
        List<String> secrets = undo.secretsBetween(before, after, lasts);
        if (!secrets.isEmpty()
                && !undo.secretsBetween(before, after, lasts.and(revokedBy(change))).isEmpty()) {
            change.objects().stream()
                    .filter(object -> TreePaths.isSecret(object.file().path()))
                    .forEach(object -> stayingSecrets.putIfAbsent(object.key(), change.head()));
            throw new RefusedException(
                    "the change must be undone separately because its undo would restore a revoked secret (%s)"
                            .formatted(String.join(" | ", secrets)),
                    "");
        }
        if (!stayingSecrets.isEmpty()) {
            requireSecrets(before, after);
        }
        return secrets;
    }

    private Predicate<ChangedObject> revokedBy(Change change) {
        List<ObjectKey> removed =
                editsOf(change).stream()
                        .filter(edit -> returnsWithOwner && edit.effect() == Effect.REMOVED)
                        .map(ObjectChange::key)
                        .filter(key -> key.kind() != ObjectKind.TOKEN && !key.kind().isCredential())
                        .toList();
        return object ->
                !object.mayHave(Event.Destroyed.class)
                        && !object.mayHave(Event.DestructionBegun.class)
                        && !object.has(Event.MovedAside.class)
                        && removed.stream().noneMatch(owner -> isOwnedBy(object.key(), owner));
    }

    private static boolean isOwnedBy(ObjectKey key, ObjectKey owner) {
        return key.equals(owner)
                || (key.kind() == ObjectKind.TOKEN && key.name().startsWith(owner.name() + "!"));
    }

    /** Refuses to bring back an object, such as a user, whose secret another change has removed. */
    private void requireSecrets(Draft before, Draft after) throws IOException {
        for (List<ObjectChange> edits : after.editsSince(before).values()) {
            for (ObjectChange edit : edits) {
                ChangeHead other = stayingSecrets.get(edit.key());
                if (other != null && edit.effect() == Effect.ADDED) {
                    throw new RefusedException(
                            "%s and its secret can only be restored together".formatted(edit.key()),
                            "see change " + other.label());
                }
            }
        }
    }
}
