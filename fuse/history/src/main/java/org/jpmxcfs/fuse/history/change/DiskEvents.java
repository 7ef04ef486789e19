package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;

/**
 * Recognises what happened to the disks of one guest, by following volumes between its settings.
 */
final class DiskEvents {
    private static final String SIZE = "size";

    private final Change change;
    private final ObjectKey guest;
    private final Map<String, SettingChange> unexplained;
    private final boolean isByProxmox; // and no side effect of a rollback or a restore
    private final boolean mayBeByProxmox;

    // The disks in the changed settings; an event removes those that it explains.
    private final List<Disk> before;
    private final List<Disk> after;
    private final List<Event> events = new ArrayList<>();

    /**
     * Prepares to take the settings of disks out of a map.
     *
     * @param pending the changed settings of the guest's pending section
     * @param hasOtherData whether the change is a rollback or a restore
     */
    DiskEvents(
            Change change,
            ObjectKey guest,
            Map<String, SettingChange> unexplained,
            List<SettingChange> pending,
            boolean hasOtherData) {
        this.change = change;
        this.guest = guest;
        this.unexplained = unexplained;
        this.isByProxmox = change.head().isByProxmox() && !hasOtherData;
        this.mayBeByProxmox =
                change.head().madeBy() != ChangeOrigin.OTHER
                        && change.head().undo().isEmpty()
                        && !hasOtherData;
        this.before = disks(unexplained.values(), SettingChange::before);
        this.after = disks(unexplained.values(), SettingChange::after);
        // Proxmox drops the setting of an unused volume as soon as its attachment is pending.
        for (Disk waiting : disks(pending, SettingChange::after)) {
            before.removeIf(disk -> isUnused(disk) && disk.volume().equals(waiting.volume()));
        }
    }

    /**
     * Proxmox takes a disk from one guest and gives it to another in one task, with nothing else.
     */
    static Optional<Event.DiskReassigned> reassignment(ChangeHead head, List<ChangedFile> files) {
        if (files.size() != 2 || !head.isByProxmox()) {
            return Optional.empty();
        }
        List<SettingChange> source = edits(files.get(0));
        List<SettingChange> target = edits(files.get(1));
        List<Disk> from = disks(source, SettingChange::before);
        List<Disk> to = disks(target, SettingChange::after);
        boolean isMoved =
                from.size() == 1
                        && to.size() == 1
                        && disks(source, SettingChange::after).isEmpty()
                        && disks(target, SettingChange::before).isEmpty();
        return isMoved
                ? Optional.of(
                        new Event.DiskReassigned(
                                keyOf(files.get(0)),
                                from.getFirst(),
                                keyOf(files.get(1)),
                                to.getFirst()))
                : Optional.empty();
    }

    /** The edited settings of a guest; a running one may get a disk as a pending change. */
    private static List<SettingChange> edits(ChangedFile file) {
        return file.objects().stream()
                .filter(section -> section.key().kind().isGuest() && !section.key().isSnapshot())
                .filter(section -> section.effect() == Effect.CHANGED)
                .flatMap(section -> section.settings().stream())
                .toList();
    }

    private static ObjectKey keyOf(ChangedFile file) {
        return file.objects().getFirst().key().withSection("");
    }

    private static List<Disk> disks(
            Collection<SettingChange> settings, Function<SettingChange, Optional<String>> value) {
        return settings.stream()
                .flatMap(setting -> Disk.of(setting.name(), value.apply(setting)).stream())
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns the events, and removes the settings that they explain. */
    List<Event> take() {
        change.reassignment().ifPresent(this::addReassignment);
        for (Disk old : List.copyOf(before)) {
            find(after, disk -> disk.setting().equals(old.setting()))
                    .filter(next -> !isUnused(old) || !(has(after, old) || has(before, next)))
                    .ifPresent(next -> addInSlot(old, next));
        }
        for (Disk old : List.copyOf(before)) {
            Optional<Disk> next = find(after, disk -> disk.volume().equals(old.volume()));
            if (next.isEmpty()) {
                boolean isDestroyed =
                        isByProxmox && !change.head().hasTask(TaskKind.MOVE_DISK) && isOwn(old);
                add(isDestroyed ? new Event.DiskDestroyed(old) : new Event.DiskRemoved(old), old);
            } else if (isUnused(old) != isUnused(next.get())) {
                add(
                        isUnused(old)
                                ? new Event.DiskAttached(next.get())
                                : new Event.DiskDetached(old),
                        old);
                explain(next.get());
            }
            next.ifPresent(after::remove);
        }
        for (Disk added : after) {
            if (!isUnused(added)) {
                add(new Event.DiskAdded(added), added);
            }
        }
        return events;
    }

    private void addReassignment(Event.DiskReassigned event) {
        if (guest.equals(event.source()) && before.remove(event.from())) {
            add(event, event.from());
        } else if (guest.equals(event.target())) {
            after.remove(event.to());
            add(event, event.to());
        }
    }

    /**
     * A setting that has a disk before and after. A migration may give unused ones new volumes,
     * too.
     */
    private void addInSlot(Disk old, Disk next) {
        before.remove(old);
        after.remove(next);
        if (old.volume().equals(next.volume())) {
            addResize(old, next);
            return;
        }
        Optional<Disk> kept =
                find(after, disk -> isUnused(disk) && disk.volume().equals(old.volume()));
        Optional<Disk> source =
                find(before, disk -> isUnused(disk) && disk.volume().equals(next.volume()));
        kept.ifPresent(after::remove);
        source.ifPresent(before::remove);
        if (change.head().hasTask(TaskKind.MOVE_DISK)) {
            add(new Event.DiskMoved(old, next, kept.isPresent()), old);
            kept.ifPresent(this::explain);
        } else {
            add(new Event.DiskReplaced(old, next), old);
        }
    }

    private void addResize(Disk old, Disk next) {
        Map<String, String> from = PropertyString.options(old.value());
        Map<String, String> to = PropertyString.options(next.value());
        if (mayBeByProxmox
                && from.containsKey(SIZE)
                && to.containsKey(SIZE)
                && !from.remove(SIZE).equals(to.remove(SIZE))) {
            events.add(change.head().eventOf(new Event.DiskResized(old, next)));
            if (from.equals(to)) {
                explain(old);
            }
        }
    }

    private void add(Event event, Disk explained) {
        events.add(event);
        explain(explained);
    }

    /** A setting that also has a value of another kind, such as a CD, stays an edit. */
    private void explain(Disk disk) {
        SettingChange setting = unexplained.get(disk.setting());
        if (setting != null
                && Stream.of(setting.before(), setting.after())
                        .allMatch(value ->
                                value.isEmpty() || Disk.of(setting.name(), value).isPresent())) {
            unexplained.remove(disk.setting());
        }
    }

    /** Proxmox frees only the volumes that carry the id of their guest. */
    private boolean isOwn(Disk disk) {
        String name =
                disk.volume()
                        .substring(
                                Math.max(
                                        disk.volume().lastIndexOf('/'),
                                        disk.volume().indexOf(':')));
        return name.contains("-" + guest.name() + "-");
    }

    private static boolean has(List<Disk> disks, Disk other) {
        return disks.stream().anyMatch(disk -> disk.volume().equals(other.volume()));
    }

    private static boolean isUnused(Disk disk) {
        return Disk.isUnused(disk.setting());
    }

    private static Optional<Disk> find(List<Disk> disks, Predicate<Disk> isWanted) {
        return disks.stream().filter(isWanted).findFirst();
    }
}
