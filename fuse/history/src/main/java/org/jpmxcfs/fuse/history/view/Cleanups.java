package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.Event.CleanedUp;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Finds what Proxmox dropped by itself: invalid entries of {@code user.cfg}, and what is {@link
 * Retired}. It ignores them when it reads a file, so they vanish with the next save, whoever asks
 * for that.
 */
final class Cleanups {
    private final DerivedDatabase database;
    private final ChangedFile file;

    private Cleanups(DerivedDatabase database, ChangedFile file) {
        this.database = database;
        this.file = file;
    }

    static List<CleanedUp> in(DerivedDatabase database, ChangeHead head, List<ChangedFile> files)
            throws IOException {
        if (head.madeBy() == ChangeOrigin.OTHER) {
            return List.of();
        }
        List<CleanedUp> found = new ArrayList<>();
        for (ChangedFile file : files) {
            if (file.path().equals(UserFile.PATH)) {
                found.addAll(new Cleanups(database, file).inUserFile());
            } else if (head.undo().isEmpty()) { // an undo may send requests for several objects
                found.addAll(retiredIn(file, head.by().isHa()));
            }
        }
        return found;
    }

    /** A request may remove what is retired, too, but only from the one object that it is for. */
    private static List<CleanedUp> retiredIn(ChangedFile file, boolean isByHa) {
        List<CleanedUp> found = new ArrayList<>();
        for (ObjectChange edit : file.objects()) {
            for (Retired.Loss loss : Retired.lostIn(edit)) {
                boolean isRemoval = edit.effect() == Effect.REMOVED;
                boolean isForOthers =
                        file.objects().stream()
                                .filter(other -> !other.key().equals(edit.key()))
                                .anyMatch(other -> !isRemoval || !losesRetiredSetting(other));
                if (loss.part().effect() == edit.effect() && (isByHa || isForOthers)) {
                    found.add(new CleanedUp(loss.part(), Optional.empty(), Optional.empty()));
                }
            }
        }
        return found;
    }

    private static boolean losesRetiredSetting(ObjectChange edit) {
        return edit.effect() == Effect.CHANGED && !Retired.lostIn(edit).isEmpty();
    }

    private List<CleanedUp> inUserFile() throws IOException {
        List<CleanedUp> found = new ArrayList<>();
        boolean isAboutOthers = false; // whether the request was for something other than a role
        for (ObjectChange edit : file.objects()) {
            List<CleanedUp> own = dangling(edit);
            int droppedCount = own.stream().mapToInt(it -> it.dropped().settings().size()).sum();
            boolean isRequested = own.isEmpty() || droppedCount < edit.settings().size();
            isAboutOthers |= isRequested && edit.key().kind() != ObjectKind.ROLE;
            found.addAll(own);
        }
        // No request edits a role and another object, or two roles.
        long roleCount = file.objects().stream().filter(Cleanups::isOfRole).count();
        for (ObjectChange edit : file.objects()) {
            if (losesOnlyPrivileges(edit)
                    && (isAboutOthers
                            || (roleCount > 1
                                    && edit.settings().get(0).removed().size() == 1
                                    && losesRetiredSetting(edit)))) {
                found.add(new CleanedUp(edit, Optional.empty(), Optional.empty()));
            }
        }
        return found;
    }

    private static boolean isOfRole(ObjectChange edit) {
        return edit.key().kind() == ObjectKind.ROLE;
    }

    private static boolean losesOnlyPrivileges(ObjectChange edit) {
        return isOfRole(edit)
                && edit.effect() == Effect.CHANGED
                && edit.settings().size() == 1
                && edit.settings().get(0).form().hasItems()
                && edit.settings().get(0).added().isEmpty();
    }

    /** A token without its user, and grants without their token or role. */
    private List<CleanedUp> dangling(ObjectChange edit) throws IOException {
        ObjectKey key = edit.key();
        List<CleanedUp> found = new ArrayList<>();
        if (key.kind() == ObjectKind.TOKEN && edit.effect() == Effect.REMOVED) {
            forLackOf(List.of(userOf(key.name())), edit).ifPresent(found::add);
        } else if (key.kind() == ObjectKind.PERMISSION) {
            String holder = key.name().substring(key.name().lastIndexOf(' ') + 1);
            for (SettingChange grant : edit.settings()) {
                List<ObjectKey> needed = new ArrayList<>();
                if (holder.contains("!")) {
                    needed.add(new ObjectKey(ObjectKind.TOKEN, holder));
                    needed.add(userOf(holder));
                }
                if (!UserFile.isBuiltInRole(grant.name())) {
                    needed.add(new ObjectKey(ObjectKind.ROLE, grant.name()));
                }
                if (grant.after().isEmpty()) {
                    forLackOf(needed, new ObjectChange(key, Effect.CHANGED, List.of(grant)))
                            .ifPresent(found::add);
                }
            }
        }
        return found;
    }

    private static ObjectKey userOf(String token) {
        return new ObjectKey(ObjectKind.USER, token.split("!", 2)[0]);
    }

    /** Empty if all these objects existed before the change. */
    private Optional<CleanedUp> forLackOf(List<ObjectKey> needed, ObjectChange dropped)
            throws IOException {
        for (ObjectKey key : needed) {
            long until =
                    database.number(
                            """
                            SELECT max(f.until) FROM objects o CROSS JOIN keys k CROSS JOIN facts f
                            WHERE o.name = ? AND o.kind = ? AND k.name = ? AND k.section = ''
                            AND f.object = o.id AND f.key = k.id AND f.since <= ?""",
                            key.name(),
                            key.kind().label(),
                            ViewSchema.EXISTS,
                            file.indexBefore());
            if (until <= file.indexBefore() && !key.isBuiltIn()) {
                Optional<ChangeName> removal =
                        database.first(
                                "SELECT first.name FROM steps s JOIN steps first ON first.entry = s.change WHERE s.entry = ?",
                                row -> new ChangeName(row.number(1)),
                                until);
                return Optional.of(new CleanedUp(dropped, Optional.of(key), removal));
            }
        }
        return Optional.empty();
    }
}
