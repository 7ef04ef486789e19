package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.Event.CleanedUp;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.proxmox.Typos;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.check.ValueCheck;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * Finds what Proxmox dropped by itself: invalid entries of {@code user.cfg}, and what is {@link
 * Retired}. It ignores them when it reads a file, so they vanish with the next save, whoever asks
 * for that. An apply of SDN drops the {@linkplain SdnAccess entries of deleted objects}.
 *
 * <p>A mistake from an edit by hand vanishes in the same way. It is found only on demand, because a
 * later undo is part of the evidence, and the words of a change must not depend on that.
 */
final class Cleanups {
    private final DerivedDatabase database;
    private final ChangedFile file;

    Cleanups(DerivedDatabase database, ChangedFile file) {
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
                Cleanups cleanups = new Cleanups(database, file);
                found.addAll(cleanups.inUserFile());
                if (head.undo().isEmpty()
                        && files.stream().anyMatch(it -> it.path().equals(SdnObjects.APPLIED))) {
                    found.addAll(cleanups.ofDeletedSdnObjects());
                }
            } else if (head.undo().isEmpty()) { // an undo may send requests for several objects
                found.addAll(retiredIn(file, head.by().isHa()));
            }
        }
        return List.copyOf(found);
    }

    /** See {@link HistoryView#sideEffects}. */
    List<CleanedUp> sideEffectsOf(Change change, Consumer<String> notes) throws IOException {
        List<CleanedUp> found = new ArrayList<>();
        if (change.head().isEdit()) {
            return found;
        }
        for (ObjectChange edit : file.objects()) {
            ObjectKey key = edit.key();
            found.addAll(change.cleanupsOf(key));
            for (SettingChange line : removedLines(edit)) {
                Optional<ChangeHead> writer =
                        writerOf(change.head(), key, line).filter(ChangeHead::isDirectEdit);
                if (writer.isPresent() && isMistake(key, line, writer.get())) {
                    ObjectChange dropped = new ObjectChange(key, Effect.CHANGED, List.of(line));
                    found.add(new CleanedUp(dropped, Optional.empty(), Optional.empty()));
                    notes.accept(
                            Printable.line(
                                    "%s: %s is not restored; it was written by hand in change %s"
                                            .formatted(key, line.name(), writer.get().label())));
                }
            }
        }
        return found;
    }

    /** The chosen settings that a known object has lost, if each is a line of the file. */
    private List<SettingChange> removedLines(ObjectChange edit) {
        ObjectKind kind = edit.key().kind();
        if (edit.effect() != Effect.CHANGED
                || !edit.key().section().isEmpty()
                || kind.isUnknown()
                || file.path().equals(UserFile.PATH)) {
            return List.of();
        }
        return edit.settings().stream()
                .filter(it -> it.after().isEmpty())
                .filter(it -> !KnownSettings.of(kind, it.name()).is(Trait.STATE))
                .toList();
    }

    private Optional<ChangeHead> writerOf(ChangeHead removal, ObjectKey key, SettingChange line)
            throws IOException {
        long id =
                database.number(
                        """
                        SELECT e.old_set_by FROM objects o CROSS JOIN keys k CROSS JOIN edits e
                        WHERE o.name = ? AND o.kind = ? AND k.name = ? AND k.section = ''
                        AND e.change = ? AND e.object = o.id AND e.key = k.id\
                        """,
                        key.name(),
                        key.kind().label(),
                        line.name(),
                        removal.firstIndex());
        return new ChangeReader(database).head(id);
    }

    /** An unknown name alone is no evidence: a plugin or a newer Proxmox may know the setting. */
    private boolean isMistake(ObjectKey key, SettingChange line, ChangeHead writer)
            throws IOException {
        boolean looksInvalid =
                Typos.isMisspelledSetting(key.kind(), line.name())
                        || ValueCheck.unmetRule(
                                        key.kind(), line.name(), line.before().orElseThrow())
                                .isPresent();
        return (looksInvalid && !hasProxmoxSavedSince(writer)) || isUndone(writer);
    }

    /** Whether Proxmox saved the file between an edit and this change, and so accepted the line. */
    private boolean hasProxmoxSavedSince(ChangeHead edit) throws IOException {
        return changes(
                        """
                        SELECT f.change FROM paths p JOIN files f ON f.path = p.id
                        WHERE p.path = ? AND f.first > ? AND f.last <= ? AND f.was = f.now\
                        """,
                        file.path(),
                        edit.number(),
                        file.indexBefore())
                .anyMatch(save -> save.madeBy() == ChangeOrigin.PROXMOX);
    }

    /**
     * Whether an undo after this change has taken back the rest of an edit. The values show that:
     * an undo names only its first few changes, and its numbers may be those of another node.
     */
    private boolean isUndone(ChangeHead edit) throws IOException {
        return changes(
                        """
                        SELECT later.change FROM edits own CROSS JOIN edits later
                        WHERE own.change = ? AND later.change > ?
                        AND later.key = own.key AND later.object = own.object
                        AND later.old = own.new
                        AND (later.old_set_by = own.change OR later.new = own.old)\
                        """,
                        edit.firstIndex(),
                        file.indexAfter())
                .flatMap(later -> later.undo().stream())
                .anyMatch(range -> !range.isPartial());
    }

    private Stream<ChangeHead> changes(String selectIds, Object... values) throws IOException {
        String sql =
                "SELECT %s FROM %s WHERE c.id IN (%s)"
                        .formatted(ChangeReader.HEAD_COLUMNS, ChangeReader.HEAD_TABLES, selectIds);
        return database.list(sql, ChangeReader::head, values).stream();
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
                                    && edit.settings().getFirst().removed().size() == 1
                                    && losesRetiredSetting(edit)))) {
                found.add(new CleanedUp(edit, Optional.empty(), Optional.empty()));
            }
        }
        return found;
    }

    /** The permissions and the networks of pools that an apply of SDN has dropped. */
    private List<CleanedUp> ofDeletedSdnObjects() throws IOException {
        List<CleanedUp> found = new ArrayList<>();
        for (ObjectChange edit : file.objects()) {
            ObjectKey key = edit.key();
            if (key.kind() == ObjectKind.PERMISSION) {
                for (SettingChange grant : edit.settings()) {
                    if (grant.after().isEmpty()) {
                        forLackOfOwner(key.name().split(" ", 2)[0], key, grant)
                                .ifPresent(found::add);
                    }
                }
            } else if (edit.effect() == Effect.CHANGED && SdnAccess.isTouchedBy(edit)) {
                SettingChange networks = edit.setting(SdnAccess.NETWORK).orElseThrow();
                for (String network : networks.removed()) {
                    SettingChange loss = networks.with(Optional.of(network), Optional.empty());
                    forLackOfOwner(network, key, loss).ifPresent(found::add);
                }
            }
        }
        return found;
    }

    private Optional<CleanedUp> forLackOfOwner(String place, ObjectKey key, SettingChange loss)
            throws IOException {
        return forLackOf(
                SdnAccess.ownerOf(place).map(SdnAccess.Owner::key).stream().toList(),
                new ObjectChange(key, Effect.CHANGED, List.of(loss)));
    }

    private static boolean isOfRole(ObjectChange edit) {
        return edit.key().kind() == ObjectKind.ROLE;
    }

    private static boolean losesOnlyPrivileges(ObjectChange edit) {
        return isOfRole(edit)
                && edit.effect() == Effect.CHANGED
                && edit.settings().size() == 1
                && edit.settings().getFirst().form().hasItems()
                && edit.settings().getFirst().added().isEmpty();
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
                            AND f.object = o.id AND f.key = k.id AND f.since <= ?\
                            """,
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
