package org.jpmxcfs.fuse.proxmox.reversal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Takes a change back in the configuration of a guest.
 *
 * <p>The file only describes data that lie on a storage. So snapshots stay as they were taken, a
 * disk keeps its size, no disk is forgotten, and Proxmox's own state, such as a lock, stays.
 */
public final class GuestReversal {
    private static final String TEMPLATE = "template";

    private final GuestPath guest;
    private final ObjectKey key;
    private final Predicate<String> isDestroyed;
    private final List<String> notes = new ArrayList<>();

    private GuestReversal(GuestPath guest, Predicate<String> isDestroyed) {
        this.guest = guest;
        this.key = ObjectFile.keyOf(guest);
        this.isDestroyed = isDestroyed;
    }

    /**
     * The present configuration without a change. All versions must be of the same guest.
     *
     * @param isDestroyed whether a volume is known to be gone from its storage
     */
    public static Reversal of(Versions file, Predicate<String> isDestroyed)
            throws ConflictException {
        GuestReversal reversal = new GuestReversal(GuestPath.parse(file.path()), isDestroyed);
        Optional<byte[]> content = reversal.content(file);
        return new Reversal(content, List.copyOf(reversal.notes));
    }

    private Optional<byte[]> content(Versions file) throws ConflictException {
        Optional<GuestSettings> before = GuestSettings.read(guest, file.before());
        Optional<GuestSettings> after = GuestSettings.read(guest, file.after());
        Optional<GuestSettings> present = GuestSettings.read(guest, file.present());
        if (before.isPresent() && file.after().isEmpty()) {
            return revived(before.get(), present, file.present());
        } else if (file.before().isEmpty() && after.isPresent() && present.isPresent()) {
            return removed(after.get(), present.get());
        } else if (before.isEmpty() || after.isEmpty() || present.isEmpty()) {
            // One version is damaged or missing, and so has no settings to go by.
            Optional<byte[]> merged = FileReversal.byLines(file).content();
            return GuestSettings.read(guest, merged)
                    .map(settings -> unlocked(settings).content())
                    .orElse(merged);
        }
        ObjectFile result = edited(before.get(), after.get(), present.get());
        ObjectFile old = before.get().file();
        if (!old.otherLines().equals(after.get().file().otherLines())) {
            return withOtherLines(file, result);
        }
        boolean isAsBefore =
                result.objects().equals(old.objects())
                        && result.otherLines().equals(old.otherLines());
        boolean isChanged = !result.objects().equals(present.get().file().objects());
        return isAsBefore && isChanged ? file.before() : result.content();
    }

    /** Lines that are no settings come back if a merge by lines gives the planned settings. */
    private Optional<byte[]> withOtherLines(Versions file, ObjectFile planned)
            throws ConflictException {
        Optional<byte[]> merged = FileReversal.byLines(file).content();
        Optional<ObjectFile> read = GuestSettings.read(guest, merged).map(this::unlocked);
        if (read.isPresent() && read.get().objects().equals(planned.objects())) {
            return read.get().content();
        }
        notes.add(key + ": lines that Proxmox cannot read stay as they are now");
        return planned.content();
    }

    private Optional<byte[]> revived(
            GuestSettings before, Optional<GuestSettings> present, Optional<byte[]> content)
            throws ConflictException {
        if (content.isPresent()) {
            if (present.isEmpty() || !before.changesTo(present.get()).isEmpty()) {
                throw new ConflictException(key, "exists again");
            }
            return content;
        }
        List<String> gone =
                Disk.in(before.all()).stream().map(Disk::volume).filter(isDestroyed).toList();
        if (!gone.isEmpty()) {
            notes.add(
                    "%s: the data of %s were destroyed, with their snapshots; restore them from a backup"
                            .formatted(key, String.join(", ", gone)));
        } else if (!Disk.in(before.all()).isEmpty()) {
            notes.add(key + ": only the configuration comes back; check that its disks exist");
        }
        return unlocked(before).content();
    }

    private ObjectFile unlocked(GuestSettings settings) {
        return settings.file().with(key, GuestSettings.LOCK, Optional.empty());
    }

    private Optional<byte[]> removed(GuestSettings created, GuestSettings present)
            throws ConflictException {
        boolean isChanged =
                created.changesTo(present).stream()
                        .anyMatch(change -> !Disk.isUnused(change.name()));
        if (isChanged || !snapshots(created).equals(snapshots(present))) {
            throw new ConflictException(key, "was changed since it was created");
        }
        List<String> volumes = Disk.in(present.all()).stream().map(Disk::volume).toList();
        if (!volumes.isEmpty()) {
            notes.add(
                    "%s: only the configuration is removed; %s can be deleted with 'pvesm free'"
                            .formatted(key, String.join(", ", volumes)));
        }
        return Optional.empty();
    }

    private static List<ObjectKey> snapshots(GuestSettings settings) {
        return settings.file().objects().keySet().stream().filter(ObjectKey::isSnapshot).toList();
    }

    private ObjectFile edited(GuestSettings before, GuestSettings after, GuestSettings present)
            throws ConflictException {
        GuestSettings result = present;
        for (SettingChange change : before.changesTo(after)) {
            if (!Disk.isUnused(change.name())) {
                result = reverted(change, result);
            }
        }
        result = withUnusedDisks(before, after, present, result);
        ObjectFile file = result.file();
        for (ObjectChange change : before.file().changesTo(after.file())) {
            if (change.key().isSnapshot()) {
                file = revertedSnapshot(change, before, after, file);
            }
        }
        return file;
    }

    private GuestSettings reverted(SettingChange change, GuestSettings present)
            throws ConflictException {
        String name = change.name();
        if (name.equals(TEMPLATE)) {
            throw new ConflictException(key, "has become a template, and its disks with it");
        }
        Optional<String> now = present.get(name);
        Optional<Disk> disk = Disk.of(name, change.before());
        if (disk.isEmpty()) {
            return present.with(name, SettingReversal.of(key, change, now));
        }
        return present.with(name, revertedDisk(change, disk.get(), present));
    }

    private Optional<String> revertedDisk(SettingChange change, Disk old, GuestSettings present)
            throws ConflictException {
        Optional<String> now = present.get(change.name());
        Optional<Disk> same =
                Disk.in(present.all()).stream()
                        .filter(disk -> disk.volume().equals(old.volume()))
                        .findFirst();
        if (same.isPresent() && same.get().setting().equals(old.setting())) {
            String sized = old.valueWithSizeOf(same.get());
            if (now.get().equals(sized) && !now.equals(change.before())) {
                notes.add(
                        "%s: %s keeps its size; a disk cannot shrink"
                                .formatted(key, old.setting()));
                return now;
            }
            SettingReversal.of(key, change, now);
            return Optional.of(sized);
        }
        Optional<String> value = SettingReversal.of(key, change, now);
        if (same.isEmpty() && isDestroyed.test(old.volume())) {
            notes.add(destroyed(old));
            return now;
        } else if (same.isEmpty()) {
            notes.add("%s: check that %s still exists".formatted(key, old.volume()));
        }
        return value;
    }

    private String destroyed(Disk disk) {
        return "%s: %s does not come back, because %s was destroyed; restore it from a backup"
                .formatted(key, disk.setting(), disk.volume());
    }

    /** Names each volume once: an attached one is not unused, and a detached one becomes so. */
    private GuestSettings withUnusedDisks(
            GuestSettings before, GuestSettings after, GuestSettings present, GuestSettings planned)
            throws ConflictException {
        GuestSettings result = planned;
        List<Disk> disks = Disk.in(planned.all());
        for (Disk disk : disks) {
            List<Disk> attached = attached(disks, disk.volume());
            if (attached.size()
                    > Math.max(1, attached(Disk.in(present.all()), disk.volume()).size())) {
                throw new ConflictException(key, "has attached " + disk.volume() + " elsewhere");
            } else if (!disk.isAttached() && !attached.isEmpty()) {
                result = result.with(disk.setting(), Optional.empty());
            }
        }
        for (Disk disk : Disk.in(present.all())) {
            result = result.names(disk) ? result : result.withUnused(disk, before);
        }
        for (Disk disk : Disk.in(before.all())) {
            if (!disk.isAttached() && !after.names(disk) && !result.names(disk)) {
                if (isDestroyed.test(disk.volume())) {
                    notes.add(destroyed(disk));
                } else {
                    notes.add("%s: check that %s still exists".formatted(key, disk.volume()));
                    result = result.withUnused(disk, before);
                }
            }
        }
        return result;
    }

    private static List<Disk> attached(List<Disk> disks, String volume) {
        return disks.stream()
                .filter(disk -> disk.isAttached() && disk.volume().equals(volume))
                .toList();
    }

    private ObjectFile revertedSnapshot(
            ObjectChange change, GuestSettings before, GuestSettings after, ObjectFile present)
            throws ConflictException {
        String name = change.key().section().substring(ObjectKey.SNAPSHOT.length());
        Optional<ConfigObject> now = present.find(change.key());
        if (change.effect() == ObjectChange.Effect.REMOVED) {
            notes.add(
                    "%s: the snapshot %s does not come back; its data are gone"
                            .formatted(key, name));
        } else if (change.effect() == ObjectChange.Effect.ADDED && now.isPresent()) {
            notes.add(
                    "%s: the snapshot %s stays; '%s delsnapshot %d %2$s' removes it"
                            .formatted(key, name, guest.type().command(), guest.id()));
        } else if (now.isPresent() && change.setting("snaptime").isEmpty()) {
            // The same snapshot was edited. With another time it is another one of that name.
            List<SettingChange> edits =
                    change.settings().stream()
                            .filter(setting -> !GuestSettings.isState(setting.name()))
                            .toList();
            ObjectChange edit = new ObjectChange(change.key(), change.effect(), edits);
            return FileReversal.reverted(edit, before.file(), after.file(), present);
        }
        return present;
    }
}
