package org.jpmxcfs.fuse.history.change;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.UndoNote.Intent;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * Describes edits by checksums, so that an {@link UndoNote} recognises them without holding their
 * values. Members of all releases compare them, so they must not change.
 */
final class EditChecksums {
    private EditChecksums() {}

    /** A pending change may be taken back by a request for the value that is in effect. */
    static List<Integer> expectedEdits(Intent file) {
        List<ObjectChange> changes =
                changes(file.path(), file.present(), file.wanted()).orElse(List.of());
        Set<Integer> expected = checksums(changes);
        Optional<ObjectFile> wanted = ObjectFile.read(file.path(), file.wanted());
        for (ObjectChange change : changes) {
            if (change.key().kind().isFirewall()) {
                expected.add(reordering(change.key()));
            }
            if (change.key().section().equals(ObjectKey.PENDING)) {
                ObjectKey guest = change.key().withSection("");
                for (String name :
                        change.settings().stream().flatMap(EditChecksums::pendingNames).toList()) {
                    Optional<String> value =
                            wanted.flatMap(it -> it.find(guest)).flatMap(it -> it.setting(name));
                    addChecksums(
                            guest,
                            new SettingChange(name, ValueForm.TEXT, Optional.empty(), value),
                            expected);
                }
            }
        }
        return List.copyOf(expected);
    }

    private static Stream<String> pendingNames(SettingChange setting) {
        return setting.name().equals(GuestEvents.PENDING_REMOVALS)
                ? Stream.concat(setting.before().stream(), setting.after().stream())
                        .flatMap(EditChecksums::deletedNames)
                : Stream.of(setting.name());
    }

    private static Stream<String> deletedNames(String list) {
        return Stream.of(list.replace("!", "").split("[,; ]+", -1));
    }

    /** Empty if the file has no settings, or a version cannot be read. */
    static Optional<List<ObjectChange>> changes(
            String path, Optional<byte[]> before, Optional<byte[]> after) {
        return ObjectFile.read(path, before)
                .flatMap(from -> ObjectFile.read(path, after).map(from::changesTo));
    }

    static Set<Integer> objects(List<ObjectChange> changes) {
        return changes.stream()
                .map(change -> change.key().withSection("").toString().hashCode())
                .collect(Collectors.toSet());
    }

    /** One for each new value, each item that comes or goes, and each object that does. */
    static Set<Integer> checksums(List<ObjectChange> changes) {
        Set<Integer> all = new TreeSet<>();
        for (ObjectChange change : changes) {
            ObjectKey key = change.key();
            if (change.effect() != ObjectChange.Effect.CHANGED) {
                all.add((key + " " + change.effect()).hashCode());
            }
            boolean isPending = key.section().equals(ObjectKey.PENDING);
            for (SettingChange setting : change.settings()) {
                if (!isPending || setting.after().isEmpty()) {
                    addChecksums(key, setting, all);
                } else if (setting.name().equals(GuestEvents.PENDING_REMOVALS)) {
                    deletedNames(setting.after().get())
                            .forEach(name ->
                                    addChecksums(
                                            key.withSection(""),
                                            new SettingChange(
                                                    name,
                                                    ValueForm.TEXT,
                                                    Optional.empty(),
                                                    Optional.empty()),
                                            all));
                } else {
                    addChecksums(key.withSection(""), setting, all);
                }
            }
        }
        return all;
    }

    private static void addChecksums(ObjectKey key, SettingChange change, Set<Integer> all) {
        SettingChange setting = Disclosure.WITHOUT_SECRETS.of(key.kind(), change);
        String place = key + " " + setting.name();
        all.add((place + setting.after().map("="::concat).orElse("")).hashCode());
        if (setting.form().hasItems() && !key.kind().isGuest()) { // it may take several requests
            setting.added().forEach(item -> all.add((place + '+' + enabled(item)).hashCode()));
            setting.removed().forEach(item -> all.add((place + '-' + enabled(item)).hashCode()));
            if (setting.added().isEmpty() && setting.removed().isEmpty()) {
                all.add(reordering(key));
            }
        }
    }

    /** A rule of a firewall is created disabled, then moved to its place, and then enabled. */
    private static String enabled(String item) {
        return item.startsWith("|") ? item.substring(1) : item;
    }

    private static int reordering(ObjectKey key) {
        return (key + " reordered").hashCode();
    }
}
