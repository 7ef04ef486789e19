package org.jpmxcfs.fuse.history.undo;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKind;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.util.RefusedException;

/** Keeps old rights from a later user, token, group, role or pool of the same name. */
final class ReusedNames {
    private static final String POOL_PATH = "/pool/";

    private ReusedNames() {}

    /**
     * Refuses edits of {@code user.cfg} that grant something to what a later change has created.
     * What an undo has brought back is the same object as before.
     */
    static void requireNone(List<ObjectChange> edits, List<Change> later) throws RefusedException {
        Set<ObjectKey> granted = new HashSet<>();
        edits.forEach(edit -> addGranted(edit, granted));
        edits.stream().filter(ReusedNames::isCreation).forEach(edit -> granted.remove(edit.key()));
        for (Change change : later) {
            if (change.head().undo().isPresent()) {
                continue;
            }
            for (ChangedFile file : change.files()) {
                for (ObjectChange object : file.objects()) {
                    if (isCreation(object) && granted.contains(object.key())) {
                        throw refusal(object.key(), change);
                    }
                }
            }
        }
    }

    private static boolean isCreation(ObjectChange change) {
        return change.effect() == ObjectChange.Effect.ADDED;
    }

    private static void addGranted(ObjectChange edit, Set<ObjectKey> granted) {
        ObjectKey key = edit.key();
        if (key.kind() == ObjectKind.PERMISSION) {
            edit.settings().stream()
                    .filter(role -> role.after().isPresent())
                    .forEach(role -> addPermission(key.name(), role.name(), granted));
        } else if (key.kind() == ObjectKind.GROUP) {
            edit.setting("users").map(SettingChange::added).stream()
                    .flatMap(List::stream)
                    .forEach(user -> granted.add(holder(user)));
        } else if (key.kind() == ObjectKind.TOKEN && isCreation(edit)) {
            granted.add(holder(key.name().split("!", 2)[0]));
        }
    }

    private static void addPermission(String pathAndHolder, String role, Set<ObjectKey> granted) {
        int space = pathAndHolder.lastIndexOf(' ');
        granted.add(holder(pathAndHolder.substring(space + 1)));
        granted.add(new ObjectKey(ObjectKind.ROLE, role));
        if (pathAndHolder.startsWith(POOL_PATH)) {
            String pool = pathAndHolder.substring(POOL_PATH.length(), space);
            granted.add(new ObjectKey(ObjectKind.POOL, pool));
        }
    }

    private static ObjectKey holder(String name) {
        if (name.startsWith("@")) {
            return new ObjectKey(ObjectKind.GROUP, name.substring(1));
        }
        return new ObjectKey(name.contains("!") ? ObjectKind.TOKEN : ObjectKind.USER, name);
    }

    private static RefusedException refusal(ObjectKey key, Change creation) {
        return new RefusedException(
                "%s is another %s now, which change %d has created"
                        .formatted(
                                Printable.line(key.toString()),
                                key.kind().label(),
                                creation.head().number()),
                "if that one is meant, make the change in Proxmox");
    }
}
