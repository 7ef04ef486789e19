package org.jpmxcfs.fuse.history.undo;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.LetterCase;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.util.RefusedException;

/**
 * Narrows a change to some of its settings. The result is a change of its own, as if the other
 * settings had been changed just before it, so all rules of an undo apply to it.
 */
public final class ChosenSettings {
    private ChosenSettings() {}

    /** The settings that can be undone alone: those of objects that exist before and after. */
    public static List<String> namesIn(List<ObjectChange> objects) {
        return edited(objects)
                .flatMap(object -> object.settings().stream().flatMap(it -> names(object, it)))
                .distinct()
                .toList();
    }

    static List<String> namesIn(Change change) {
        return change.files().stream()
                .flatMap(file -> namesIn(file.objects()).stream())
                .distinct()
                .toList();
    }

    /** Without what was created or removed, and without Proxmox's own sections of a guest. */
    private static Stream<ObjectChange> edited(List<ObjectChange> objects) {
        Set<ObjectKey> whole =
                objects.stream()
                        .filter(object -> object.effect() != ObjectChange.Effect.CHANGED)
                        .map(ObjectChange::key)
                        .collect(Collectors.toSet());
        Predicate<ObjectKey> isEdited =
                key ->
                        !whole.contains(key)
                                && !whole.contains(key.withSection(""))
                                && (!key.kind().isGuest()
                                        || GuestSettings.isOwnSection(key)
                                        || key.isSnapshot());
        return objects.stream().filter(object -> isEdited.test(object.key()));
    }

    private static Stream<String> names(ObjectChange object, SettingChange setting) {
        return object.key().kind().isGuest()
                ? GuestSettings.namesIn(setting)
                : Stream.of(setting.name());
    }

    /**
     * The part of a change that has these settings, in each of its objects. Its versions are added
     * to those of the change, which must be loaded.
     *
     * @param chosen empty for the whole change
     */
    static Change of(Change change, List<String> chosen, FileVersions versions)
            throws RefusedException {
        if (chosen.isEmpty()) {
            return change;
        }
        List<String> changed = requireChanged(change, chosen);
        List<ChangedFile> parts = new ArrayList<>();
        for (ChangedFile file : change.files()) {
            Set<String> names = withSameVolumes(file, changed);
            List<ObjectChange> objects = narrowed(file.objects(), names);
            if (!objects.isEmpty()) {
                ChangedFile part =
                        new ChangedFile(
                                Optional.of(file.path()),
                                file.pathAfter(),
                                file.indexBefore(),
                                file.indexAfter(),
                                false,
                                file.guest(),
                                objects,
                                false);
                if (!part.equals(file)) {
                    versions.add(part, before(file, objects, versions), versions.after(file));
                }
                parts.add(part);
            }
        }
        return change.withFiles(parts);
    }

    /** The chosen settings in the letter case that the change has. */
    private static List<String> requireChanged(Change change, List<String> chosen)
            throws RefusedException {
        List<String> names = namesIn(change);
        if (names.isEmpty()) {
            throw new RefusedException(
                    "the change has no setting that can be undone alone", "undo the whole change");
        }
        List<String> changed = new ArrayList<>();
        for (String name : chosen) {
            Optional<String> match = LetterCase.only(name, names);
            if (match.isEmpty()) {
                throw new RefusedException(
                        "'%s' is not a setting that the change modified"
                                .formatted(Printable.line(name)),
                        "choose among " + Printable.line(String.join(", ", names)));
            }
            changed.add(match.get());
        }
        return changed;
    }

    /** Adds the unused disks that follow from the chosen ones. A volume is never in two slots. */
    private static Set<String> withSameVolumes(ChangedFile file, List<String> chosen)
            throws RefusedException {
        List<Disk> disks =
                file.objects().stream()
                        .filter(object -> GuestSettings.isOwnSection(object.key()))
                        .flatMap(object -> object.settings().stream())
                        .flatMap(setting ->
                                Stream.of(setting.before(), setting.after())
                                        .map(value -> Disk.of(setting.name(), value)))
                        .flatMap(Optional::stream)
                        .toList();
        Set<String> names = new HashSet<>(chosen);
        List<Disk> tied =
                new ArrayList<>(disks.stream().filter(it -> names.contains(it.setting())).toList());
        for (int i = 0; i < tied.size(); i++) {
            Disk disk = tied.get(i);
            for (Disk other : disks) {
                if (other.volume().equals(disk.volume()) && names.add(other.setting())) {
                    if (other.isAttached()) {
                        throw new RefusedException(
                                "the change also modified %s, which uses the same volume %s"
                                        .formatted(other.setting(), other.volume()),
                                "select that setting too with --setting");
                    }
                    disks.stream()
                            .filter(it -> it.setting().equals(other.setting()))
                            .forEach(tied::add);
                }
            }
        }
        return names;
    }

    private static List<ObjectChange> narrowed(List<ObjectChange> objects, Set<String> names) {
        List<ObjectChange> parts = new ArrayList<>();
        for (ObjectChange object : edited(objects).toList()) {
            List<SettingChange> settings =
                    object.settings().stream()
                            .filter(it -> names(object, it).anyMatch(names::contains))
                            .map(it ->
                                    GuestSettings.isOwnSection(object.key())
                                            ? GuestSettings.narrowed(it, names)
                                            : it)
                            .toList();
            if (!settings.isEmpty()) {
                parts.add(new ObjectChange(object.key(), object.effect(), settings));
            }
        }
        return parts;
    }

    /** The file after the change, with the earlier values of some settings. */
    private static Optional<byte[]> before(
            ChangedFile file, List<ObjectChange> objects, FileVersions versions)
            throws RefusedException {
        RefusedException inseparable =
                new RefusedException(
                        "the settings of %s cannot be reverted separately"
                                .formatted(Printable.path(file.path())),
                        "undo the whole change, or edit the file by hand");
        ObjectFile before =
                ObjectFile.read(file.path(), versions.before(file)).orElseThrow(() -> inseparable);
        ObjectFile result =
                ObjectFile.read(file.path(), versions.after(file))
                        .orElseThrow(() -> inseparable)
                        .spelledLike(before);
        try {
            for (ObjectChange object : objects) {
                ObjectKey key = object.key();
                ObjectKey guest = key.withSection("");
                for (String name : namesIn(List.of(object))) {
                    if (GuestSettings.isOwnSection(key)) {
                        result =
                                new GuestSettings(guest, result)
                                        .withSettingOf(new GuestSettings(guest, before), name)
                                        .file();
                    } else {
                        result =
                                result.with(
                                        key,
                                        name,
                                        before.find(key).flatMap(it -> it.setting(name)));
                    }
                }
            }
        } catch (IllegalArgumentException cannotHold) {
            throw inseparable;
        }
        return result.content();
    }
}
