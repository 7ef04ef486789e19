package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.GuestValues;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;

/**
 * Recognises the events of one guest. Each event takes the settings that it explains; the rest is
 * an edit.
 */
final class GuestEvents {
    /** The snapshot from which a container is backed up. */
    private static final String BACKUP_SNAPSHOT = "vzdump";

    /** The pending setting that lists removals; an exclamation mark forces one. */
    static final String PENDING_REMOVALS = "delete";

    private final Change change;
    private final ChangeHead head;
    private final ObjectKey guest;
    private final ChangedFile file;
    private final Map<String, ObjectChange> sections = new LinkedHashMap<>();
    private final Map<String, SettingChange> unexplained =
            new LinkedHashMap<>(); // of the guest itself
    private final List<Event> events = new ArrayList<>();

    GuestEvents(Change change, ObjectKey guest, ChangedFile file, List<ObjectChange> changes) {
        this.change = change;
        this.head = change.head();
        this.guest = guest;
        this.file = file;
        changes.forEach(section -> sections.put(section.key().section(), section));
        settingsOf("").forEach(setting -> unexplained.put(setting.name(), setting));
    }

    List<Event> events() {
        Effect effect = sections.containsKey("") ? sections.get("").effect() : Effect.CHANGED;
        Optional<SettingChange> node = settingsOf(GuestLife.LOCATION).stream().findFirst();
        if (effect == Effect.REMOVED) {
            return List.of(
                    file.paths().size() > 1
                            ? new Event.MovedAside(file.path())
                            : head.eventOf(new Event.Destroyed()));
        }
        if (effect == Effect.ADDED) {
            return List.of(creation(node.flatMap(SettingChange::after)));
        }
        if (newValue("lock").equals(Optional.of("destroyed"))) {
            return List.of(head.eventOf(new Event.DestructionBegun()));
        }
        node.filter(move -> move.before().isPresent() && move.after().isPresent())
                .ifPresent(move ->
                        events.add(
                                head.eventOf(
                                        new Event.Migrated(
                                                move.before().get(), move.after().get()))));
        addSnapshots();
        boolean hasOtherData = addRollbackOrRestore();
        addTemplate();
        events.addAll(
                new DiskEvents(
                                change,
                                guest,
                                unexplained,
                                settingsOf(ObjectKey.PENDING),
                                hasOtherData)
                        .take());
        List<Event> pending = takePending();
        addSettings(guest, List.copyOf(unexplained.values()));
        events.addAll(pending);
        addSpecialSections();
        file.guest().flatMap(ChangedFile.Owner::uid).ifPresent(events::add);
        return events.isEmpty() ? List.of(FileEvents.eventOf(file)) : events;
    }

    private Event creation(Optional<String> node) {
        if (head.hasTask(TaskKind.CLONE)) {
            return new Event.Cloned(head.taskId(), node);
        }
        return head.hasTask(TaskKind.RESTORE)
                ? new Event.Restored(false, node)
                : new Event.GuestCreated(node);
    }

    private List<ObjectChange> snapshots() {
        return sections.values().stream().filter(section -> section.key().isSnapshot()).toList();
    }

    private void addSnapshots() {
        for (ObjectChange snapshot : snapshots()) {
            String name = snapshot.key().section().substring(ObjectKey.SNAPSHOT.length());
            if (name.equals(BACKUP_SNAPSHOT)) {
                events.add(new Event.Bookkeeping(snapshot));
            } else if (snapshot.effect() == Effect.CHANGED) {
                addSettings(snapshot.key(), snapshot.settings());
            } else {
                events.add(
                        head.eventOf(
                                snapshot.effect() == Effect.ADDED
                                        ? new Event.SnapshotTaken(name)
                                        : new Event.SnapshotDeleted(name)));
            }
        }
    }

    /**
     * Returns whether the guest's data were replaced. Without its task, a new parent shows a
     * rollback.
     */
    private boolean addRollbackOrRestore() {
        Optional<String> parent = newValue("parent");
        boolean hasEnded = newValue("lock").isEmpty();
        boolean isRollback =
                head.hasTask(TaskKind.ROLLBACK)
                        ? hasEnded
                        : parent.isPresent()
                                && snapshots().isEmpty()
                                && head.undo().isEmpty()
                                && head.madeBy() != ChangeOrigin.OTHER;
        if (isRollback) {
            events.add(
                    head.eventOf(
                            new Event.RolledBack(
                                    parent.or(() ->
                                            file.guest().flatMap(ChangedFile.Owner::parent)))));
        } else if (head.hasTask(TaskKind.RESTORE) && hasEnded) {
            events.add(0, new Event.Restored(true, Optional.empty()));
        } else {
            return false;
        }
        if (head.madeBy() == ChangeOrigin.PROXMOX) {
            unexplained.remove("vmgenid"); // each of both makes a new one
        }
        return true;
    }

    private void addTemplate() {
        if (newValue("template").equals(Optional.of("1"))) {
            events.add(head.eventOf(new Event.MadeTemplate()));
            unexplained.remove("template");
            if (head.madeBy() == ChangeOrigin.PROXMOX) {
                unexplained.values().removeIf(GuestEvents::becomesBaseImage);
            }
        }
    }

    private static boolean becomesBaseImage(SettingChange setting) {
        return Disk.of(setting.name(), setting.after())
                .filter(disk -> disk.volume().contains("base"))
                .isPresent();
    }

    private List<Event> takePending() {
        List<Event> pending = new ArrayList<>();
        List<String> applied = new ArrayList<>();
        for (SettingChange setting : settingsOf(ObjectKey.PENDING)) {
            List<String> names = appliedBy(setting);
            applied.addAll(names);
            if (setting.after().isPresent()) {
                pending.add(new Event.PendingSet(setting));
            } else if (names.isEmpty()) {
                pending.add(new Event.PendingReverted(setting));
            }
        }
        // A disk that was pending has its own event.
        List<SettingChange> settings =
                applied.stream().map(unexplained::remove).filter(Objects::nonNull).toList();
        if (!settings.isEmpty()) {
            pending.add(new Event.PendingApplied(settings));
        }
        return pending;
    }

    /** The settings of the guest that have got what a pending setting held before. */
    private List<String> appliedBy(SettingChange pending) {
        List<String> removals = List.of(pending.before().orElse("").split("[,;\\s!]+", -1));
        return settingsOf("").stream()
                .filter(own ->
                        pending.name().equals(PENDING_REMOVALS)
                                ? own.after().isEmpty() && removals.contains(own.name())
                                : own.name().equals(pending.name())
                                        && pending.after().isEmpty()
                                        && GuestValues.isApplied(
                                                own.name(), pending.before(), own.after()))
                .map(SettingChange::name)
                .toList();
    }

    private void addSettings(ObjectKey section, List<SettingChange> settings) {
        Map<Boolean, List<SettingChange>> byBookkeeping =
                settings.stream()
                        .collect(
                                Collectors.partitioningBy(setting ->
                                        KnownSettings.ofGuest(setting.name()).is(Trait.ROUTINE)));
        if (!byBookkeeping.get(false).isEmpty()) {
            events.add(
                    new Event.Edited(
                            new ObjectChange(section, Effect.CHANGED, byBookkeeping.get(false))));
        }
        if (!byBookkeeping.get(true).isEmpty()) {
            events.add(
                    new Event.Bookkeeping(
                            new ObjectChange(section, Effect.CHANGED, byBookkeeping.get(true))));
        }
    }

    /** The section of cloud-init also changes with each edit of its settings. */
    private void addSpecialSections() {
        boolean isAlone = events.stream().allMatch(Event.Bookkeeping.class::isInstance);
        sections.forEach((name, section) -> {
            if (name.equals("special:cloudinit") && isAlone) {
                events.add(head.eventOf(new Event.CloudInitRegenerated()));
            } else if (section.key().isUnknownSection()) {
                events.add(ChangeEvents.ofSection(section));
            } else if (name.startsWith("special:")) {
                events.add(new Event.Bookkeeping(section));
            }
        });
    }

    private Optional<String> newValue(String name) {
        return Optional.ofNullable(unexplained.get(name)).flatMap(SettingChange::after);
    }

    private List<SettingChange> settingsOf(String section) {
        return sections.containsKey(section) ? sections.get(section).settings() : List.of();
    }
}
