package org.jpmxcfs.fuse.history.view;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;

/** Says what a change did to one guest, in the terms of Proxmox's interface. */
final class GuestWords {
    /** What Proxmox notes for itself while a task runs, or as its side effect. */
    private static final Set<String> BOOKKEEPING = Set.of("lock", "parent", "snapstate");

    /** The snapshot from which a container is backed up. */
    private static final String OF_BACKUP = ObjectKey.SNAPSHOT + "vzdump";

    private static final Pattern DISK =
            Pattern.compile("(?:ide|sata|scsi|virtio|efidisk|tpmstate|mp)\\d+");

    private final ChangeHead head;
    private final Optional<String> rolledBackTo;
    private final ObjectKey guest;
    private final Map<String, ObjectChange> sections = new LinkedHashMap<>();
    private final Map<String, SettingChange> untold = new LinkedHashMap<>(); // of the guest itself
    private final List<String> words = new ArrayList<>();

    private GuestWords(ChangeHead head, ChangedFile file, List<ObjectChange> changes) {
        this.head = head;
        this.rolledBackTo = file.guest().flatMap(ChangedFile.Owner::rolledBackTo);
        this.guest = changes.get(0).key();
        changes.forEach(change -> sections.put(change.key().section(), change));
        settingsOf("").forEach(setting -> untold.put(setting.name(), setting));
    }

    /** The words for the changed sections of one guest; none if nobody would call it a change. */
    static List<String> of(ChangeHead head, ChangedFile file, List<ObjectChange> changes) {
        return new GuestWords(head, file, changes).tell();
    }

    static String rolledBack(Optional<String> snapshot) {
        return "rolled back" + snapshot.map(" to snapshot "::concat).orElse("");
    }

    private List<String> tell() {
        Effect effect = sections.containsKey("") ? sections.get("").effect() : Effect.CHANGED;
        Optional<SettingChange> node = settingsOf(GuestLife.LOCATION).stream().findFirst();
        if (effect == Effect.REMOVED) {
            return List.of("destroyed");
        }
        if (effect == Effect.ADDED) {
            return List.of(
                    creation() + node.flatMap(SettingChange::after).map(" on "::concat).orElse(""));
        }
        if (newValue("lock").equals(Optional.of("destroyed"))) {
            return List.of("being destroyed"); // Proxmox has replaced all settings by this lock
        }
        node.filter(move -> move.before().isPresent() && move.after().isPresent())
                .ifPresent(
                        move ->
                                words.add(
                                        "migrated "
                                                + move.before().get()
                                                + " -> "
                                                + move.after().get()));
        tellSnapshots();
        if (untold.containsKey("template")
                && untold.get("template").after().equals(Optional.of("1"))) {
            words.add("converted to a template");
            untold.values().removeIf(setting -> setting.after().orElse("").contains("base"));
            untold.remove("template");
        }
        tellDisks();
        untold.keySet().removeAll(BOOKKEEPING);
        untold.values().forEach(setting -> words.add(SettingWords.of(guest.kind(), setting)));
        tellPending();
        if (words.isEmpty() && sections.containsKey("special:cloudinit")) {
            words.add("cloud-init drive regenerated");
        }
        return words;
    }

    private String creation() {
        String task = head.by().apiRequest();
        return switch (head.taskType()) {
            case "qmclone", "vzclone" -> "cloned from " + task.substring(task.indexOf(' ') + 1);
            case "qmrestore", "vzrestore" -> "restored from a backup";
            default -> "created";
        };
    }

    private void tellSnapshots() {
        List<ObjectChange> snapshots =
                sections.values().stream().filter(change -> change.key().isSnapshot()).toList();
        for (ObjectChange snapshot : snapshots) {
            String name = snapshot.key().section();
            if (name.equals(OF_BACKUP)) {
                continue;
            }
            if (snapshot.effect() != Effect.CHANGED) {
                words.add(name + (snapshot.effect() == Effect.ADDED ? " taken" : " deleted"));
                continue;
            }
            snapshot.settings().stream()
                    .filter(setting -> !BOOKKEEPING.contains(setting.name()))
                    .forEach(
                            setting ->
                                    words.add(
                                            name + ": " + SettingWords.of(guest.kind(), setting)));
        }
        Optional<String> parent = newValue("parent");
        boolean isRolledBack =
                head.isRollback()
                        ? newValue("lock").isEmpty() // otherwise it has only begun
                        : parent.isPresent() && snapshots.isEmpty();
        if (isRolledBack) {
            words.add(rolledBack(parent.or(() -> rolledBackTo)));
            untold.remove("vmgenid"); // each rollback makes a new one
        }
    }

    private Optional<String> newValue(String name) {
        return Optional.ofNullable(untold.get(name)).flatMap(SettingChange::after);
    }

    /** A disk that is detached stays with its guest as {@code unusedN}. */
    private void tellDisks() {
        for (SettingChange unused : List.copyOf(untold.values())) {
            if (!unused.name().startsWith("unused")) {
                continue;
            }
            for (SettingChange disk : List.copyOf(untold.values())) {
                boolean isDetached =
                        disk.after().isEmpty() && isVolume(disk.before(), unused.after());
                boolean isAttached =
                        disk.before().isEmpty() && isVolume(disk.after(), unused.before());
                if (DISK.matcher(disk.name()).matches() && (isDetached || isAttached)) {
                    words.add(disk.name() + (isDetached ? " detached" : " attached"));
                    untold.remove(disk.name());
                    untold.remove(unused.name());
                }
            }
        }
    }

    private static boolean isVolume(Optional<String> disk, Optional<String> volume) {
        return volume.isPresent() && disk.map(value -> value.split(",", 2)[0]).equals(volume);
    }

    private void tellPending() {
        List<String> applied = settingsOf("").stream().map(SettingChange::name).toList();
        for (SettingChange setting : settingsOf(ObjectKey.PENDING)) {
            String name = setting.name();
            if (setting.after().isEmpty()) {
                boolean isApplied =
                        name.equals("delete") ? !applied.isEmpty() : applied.contains(name);
                if (!isApplied) {
                    words.add("pending " + name + " reverted");
                }
            } else if (name.equals("delete")) {
                words.add("removal of " + setting.after().get() + " pending");
            } else {
                words.add(SettingWords.of(guest.kind(), setting) + " (pending)");
            }
        }
    }

    private List<SettingChange> settingsOf(String section) {
        return sections.containsKey(section) ? sections.get(section).settings() : List.of();
    }
}
