package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Takes a change back in the configuration of a guest.
 *
 * <p>The file only describes data that lie on a storage. So snapshots stay as they were taken,
 * Proxmox's own state, such as a lock, stays, and {@link GuestDisks} decides about disks. What
 * another program has only {@linkplain EditOrigins edited} comes back as it was, except a lock.
 */
public final class GuestReversal {
    private static final String TEMPLATE = "template";

    private static final String GENERATION = "vmgenid";

    private final GuestPath guest;
    private final ObjectKey key;
    private final VolumeFacts volumes;
    private final EditOrigins origins;
    private final boolean isUndo;
    private final List<String> notes = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();

    private GuestReversal(Versions file, VolumeFacts volumes, EditOrigins origins, boolean isUndo) {
        this.guest = GuestPath.parse(file.path());
        this.key = ObjectFile.keyOf(guest);
        this.volumes = volumes;
        this.origins = origins;
        this.isUndo = isUndo;
    }

    /**
     * The present configuration without a change. All versions must be of the same guest.
     *
     * @throws RefusedException if the change has moved, exchanged or freed data
     */
    public static Reversal of(Versions file, VolumeFacts volumes, EditOrigins origins)
            throws ConflictException, RefusedException {
        return new GuestReversal(file, volumes, origins, true).reversal(file);
    }

    /**
     * The present configuration with the settings of the version {@code before}. A disk that cannot
     * go back stays as it is, with a note and a finding.
     */
    public static Reversal restored(Versions file, VolumeFacts volumes, EditOrigins origins)
            throws ConflictException, RefusedException {
        return new GuestReversal(file, volumes, origins, false).reversal(file);
    }

    /** Whether a setting of a change is set back, and keeps its value only until a restart. */
    public static boolean isUndoPending(Versions file) {
        GuestPath guest = GuestPath.parse(file.path());
        Optional<GuestSettings> before = GuestSettings.read(guest, file.before());
        Optional<GuestSettings> after = GuestSettings.read(guest, file.after());
        Optional<GuestSettings> present = GuestSettings.read(guest, file.present());
        if (before.isEmpty() || after.isEmpty() || present.isEmpty()) {
            return false;
        }
        return before.get().withoutAppliedIn(after.get()).changesTo(after.get()).stream()
                .anyMatch(change -> isUndoPending(change, present.get()));
    }

    private static boolean isUndoPending(SettingChange change, GuestSettings present) {
        return present.get(change.name()).equals(change.before())
                && present.active(change.name()).equals(change.after());
    }

    private Reversal reversal(Versions file) throws ConflictException, RefusedException {
        Optional<byte[]> content = content(file).map(result -> withOwnIdentity(result, file));
        return new Reversal(content, List.copyOf(notes), List.copyOf(findings));
    }

    /** The present identity stays. The earlier one returns if the guest has lost it. */
    private byte[] withOwnIdentity(byte[] result, Versions file) {
        GuestIdentity before = file.before().map(GuestIdentity::in).orElse(GuestIdentity.NONE);
        GuestIdentity after = file.after().map(GuestIdentity::in).orElse(GuestIdentity.NONE);
        GuestIdentity present = file.present().map(GuestIdentity::in).orElse(before);
        // Proxmox gives a guest that has lost its uid a new one with its next save.
        boolean wasRemoved = file.after().isPresent() && after.uid().isEmpty();
        boolean wasOverwritten =
                isUndo
                        && (wasRemoved || present.uid().equals(after.uid()))
                        && !before.isProvisional();
        boolean isLost =
                before.uid().isPresent()
                        && !before.uid().equals(present.uid())
                        && (present.uid().isEmpty() || wasOverwritten);
        if (isLost && present.uid().isPresent()) {
            notes.add(
                    "the unique id (uid) of %s will be reset to %s; backups made since the change keep the uid %s"
                            .formatted(key, before.uid().get(), present.uid().get()));
        }
        return isLost
                ? before.uidWrittenInto(present.writtenInto(result))
                : present.writtenInto(result);
    }

    private Optional<byte[]> content(Versions file) throws ConflictException, RefusedException {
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
        // Applying a pending change alters only the active value. A snapshot or a backup that
        // has the pending value only looks like that.
        // Beside an edit, it is a side effect, and the value stays that of whoever chose it.
        boolean mayHaveApplied =
                isUndo
                        && origins.byHandSince().isEmpty()
                        && !volumes.hasReplacedData()
                        && !before.get().isEditedIn(after.get());
        GuestSettings earlier =
                mayHaveApplied ? before.get().withoutAppliedIn(after.get()) : before.get();
        ObjectFile result = edited(earlier, after.get(), present.get());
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
        notes.add(key + ": lines that Proxmox cannot read are not reverted");
        return planned.content();
    }

    private Optional<byte[]> revived(
            GuestSettings before, Optional<GuestSettings> present, Optional<byte[]> content)
            throws ConflictException, RefusedException {
        if (content.isPresent()) {
            if (present.isEmpty() || !before.changesTo(present.get()).isEmpty()) {
                throw ConflictException.ofExistence(key, "was created again");
            }
            return content;
        }
        for (Disk disk : Disk.in(before.all())) {
            requireOwn(disk);
        }
        List<String> gone =
                Disk.in(before.all()).stream()
                        .map(Disk::volume)
                        .filter(volumes.isMissing())
                        .toList();
        if (!gone.isEmpty()) {
            notes.add(
                    "%s: the data on %s was destroyed, including all snapshots; restore the data from a backup"
                            .formatted(key, String.join(", ", gone)));
        } else if (!Disk.in(before.all()).isEmpty()) {
            notes.add(key + ": only the configuration is restored; check that its disks exist");
        }
        return unlocked(before).content();
    }

    /** A guest must not come back onto the data of another one. */
    private void requireOwn(Disk disk) throws RefusedException {
        String volume = disk.volume();
        Optional<GuestPath> holder = volumes.holderOf(disk);
        if (holder.isPresent()) {
            throw new RefusedException(
                    "%s of %s belongs to guest %d now".formatted(volume, key, holder.get().id()),
                    "remove the volume from that guest first");
        } else if (volumes.createdLater().contains(volume) && !volumes.isMissing().test(volume)) {
            throw new RefusedException(
                    "%s holds the data of a later guest with the same id as %s"
                            .formatted(volume, key),
                    "restore the earlier guest from a backup");
        }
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
        List<String> own =
                Disk.in(present.all()).stream()
                        .map(Disk::volume)
                        .filter(volume -> !volumes.otherGuests().containsKey(volume))
                        .toList();
        if (!own.isEmpty()) {
            notes.add(
                    "%s: only the configuration is removed; %s can be deleted with 'pvesm free'"
                            .formatted(key, String.join(", ", own)));
        }
        return Optional.empty();
    }

    private static List<ObjectKey> snapshots(GuestSettings settings) {
        return settings.file().objects().keySet().stream().filter(ObjectKey::isSnapshot).toList();
    }

    private ObjectFile edited(GuestSettings before, GuestSettings after, GuestSettings present)
            throws ConflictException, RefusedException {
        if (isTemplate(after) && !isTemplate(before) && !origins.isEdit(TEMPLATE)) {
            throw new RefusedException(
                    key + " was converted to a template, and its disks to base images", "");
        }
        GuestDisks disks = new GuestDisks(guest, before, after, present, volumes, origins);
        GuestSettings result = new GuestSettings(key, present.file().spelledLike(before.file()));
        for (SettingChange change : before.changesTo(after)) {
            String name = change.name();
            if (!Disk.isUnused(name)) {
                Optional<String> value = reverted(change, present, disks);
                boolean wasPending =
                        before.isPending(name) && before.active(name).equals(present.active(name));
                result = wasPending ? result.withPending(name, value) : result.with(name, value);
            }
        }
        result = withBootableDevices(before, after, present, disks.withUnused(result));
        ObjectFile file = result.file();
        for (ObjectChange change : before.file().changesTo(after.file())) {
            ObjectKey section = change.key();
            if (section.isSnapshot()) {
                file = revertedSnapshot(change, before, after, file, disks);
            } else if (!GuestSettings.isOwnSection(section)
                    && origins.isEdit(section)
                    && file.find(section).equals(after.file().find(section))) {
                file = FileReversal.reverted(change, before.file(), after.file(), file);
            } else if (section.isUnknownSection()) {
                notes.add(
                        section + " is not reverted: this unknown section may hold runtime state");
            }
        }
        file = withEditedLines(before, after, present, new GuestSettings(key, file)).file();
        notes.addAll(disks.notes());
        findings.addAll(disks.findings());
        for (RefusedException obstacle : disks.obstacles()) {
            report(obstacle);
        }
        return file;
    }

    /** Sets back what the chosen values do not show: state, and which values were pending. */
    private GuestSettings withEditedLines(
            GuestSettings before,
            GuestSettings after,
            GuestSettings present,
            GuestSettings planned) {
        Set<String> names = new TreeSet<>(before.active().keySet());
        names.addAll(before.all().keySet());
        names.addAll(after.active().keySet());
        names.remove(GuestSettings.LOCK);
        names.removeIf(
                name -> !origins.isEdit(name) || !present.active(name).equals(after.active(name)));
        GuestSettings result = planned;
        for (String name : names) {
            Optional<String> old = before.active(name);
            if (GuestSettings.isState(name)) {
                boolean isDangling =
                        name.equals(GuestSettings.PARENT) && isLost(old, before, result);
                result =
                        isDangling
                                ? result
                                : new GuestSettings(key, result.file().with(key, name, old));
            } else if (present.get(name).equals(after.get(name))
                    && result.get(name).equals(before.get(name))) {
                result = result.withSettingOf(before, name);
            }
        }
        return result;
    }

    /** Whether a snapshot that the guest had does not come back. */
    private boolean isLost(Optional<String> snapshot, GuestSettings before, GuestSettings planned) {
        return snapshot.map(name -> key.withSection(ObjectKey.SNAPSHOT + name))
                .filter(it ->
                        before.file().find(it).isPresent() && planned.file().find(it).isEmpty())
                .isPresent();
    }

    /** An undo takes a change back as a whole or not at all. */
    private void report(RefusedException obstacle) throws RefusedException {
        if (isUndo) {
            throw obstacle;
        }
        notes.add(obstacle.getMessage());
        findings.add(obstacle.getMessage());
    }

    private static boolean isTemplate(GuestSettings settings) {
        return settings.get(TEMPLATE).equals(Optional.of("1"));
    }

    private Optional<String> reverted(SettingChange change, GuestSettings present, GuestDisks disks)
            throws ConflictException {
        String name = change.name();
        Optional<String> now = present.get(name);
        if (isUndoPending(change, present)) {
            notes.add(
                    "%s: %s is already reverted, but the value is pending until the guest restarts"
                            .formatted(key, name));
        }
        if (name.equals(GENERATION)
                && !origins.isEdit(name)
                && Stream.of(change.before(), change.after()).allMatch(GuestReversal::isUuid)) {
            notes.add(
                    "%s: %s is not reverted, because the guest needs the new value to detect that its disks were rolled back or restored"
                            .formatted(key, name));
            return now;
        }
        return Device.of(name).filter(Device::isDisk).isPresent()
                ? disks.reverted(change)
                : SettingReversal.of(key, change, now);
    }

    private static boolean isUuid(Optional<String> value) {
        return value.filter(text -> text.contains("-")).isPresent();
    }

    /** Proxmox accepts no boot order with a device that the guest lacks. */
    private GuestSettings withBootableDevices(
            GuestSettings before, GuestSettings after, GuestSettings present, GuestSettings planned)
            throws ConflictException {
        Optional<String> boot = planned.get(GuestSettings.BOOT);
        boolean isSetBack = !boot.equals(present.get(GuestSettings.BOOT));
        List<String> order = new ArrayList<>(GuestSettings.bootOrder(boot));
        GuestSettings result = planned;
        for (String device : List.copyOf(order)) {
            boolean goes = present.get(device).isPresent();
            if (planned.get(device).isPresent()
                    || !(goes || (isSetBack && before.get(device).isPresent()))) {
                continue;
            }
            if (goes && !GuestSettings.bootOrder(after.get(GuestSettings.BOOT)).contains(device)) {
                throw ConflictException.ofSetting(key, GuestSettings.BOOT);
            }
            order.remove(device);
            notes.add(
                    "%s: %s is removed from the boot order, because the device no longer exists"
                            .formatted(key, device));
            result =
                    result.with(
                            GuestSettings.BOOT,
                            order.stream().reduce((a, b) -> a + ";" + b).map("order="::concat));
        }
        return result;
    }

    private ObjectFile revertedSnapshot(
            ObjectChange change,
            GuestSettings before,
            GuestSettings after,
            ObjectFile present,
            GuestDisks disks)
            throws ConflictException {
        String name = change.key().section().substring(ObjectKey.SNAPSHOT.length());
        Optional<ConfigObject> now = present.find(change.key());
        boolean isEdit = origins.isEdit(change.key());
        if (isEdit
                && change.effect() != ObjectChange.Effect.CHANGED
                && !hasLostData(change, before)) {
            String note =
                    key
                            + ": only the configuration of the snapshots is restored; check that the disks still have these snapshots";
            if (change.effect() == ObjectChange.Effect.REMOVED
                    && now.isEmpty()
                    && !notes.contains(note)) {
                notes.add(note);
            }
            return FileReversal.reverted(change, before.file(), after.file(), present);
        } else if (change.effect() == ObjectChange.Effect.REMOVED
                && origins.isUnknown(change.key())) {
            String doubt =
                    "%s: the snapshot %s is not restored, as it is unknown whether Proxmox has deleted it"
                            .formatted(key, name);
            notes.add(doubt);
            findings.add(doubt);
        } else if (change.effect() == ObjectChange.Effect.REMOVED) {
            notes.add(
                    "%s: the snapshot %s is not restored, because its disk contents are gone from the storage"
                            .formatted(key, name));
        } else if (change.effect() == ObjectChange.Effect.ADDED && now.isPresent()) {
            notes.add(
                    "%s: the snapshot %s is kept, because reverting a configuration does not delete snapshots"
                            .formatted(key, name));
        } else if (now.isPresent() && (isEdit || change.setting("snaptime").isEmpty())) {
            // The same snapshot was edited. With another time it is another one of that name.
            List<SettingChange> edits = new ArrayList<>();
            for (SettingChange setting : change.settings()) {
                boolean goesBack =
                        GuestDisks.isExchange(setting)
                                ? disks.canExchange(change.key(), setting)
                                : isEdit || !GuestSettings.isState(setting.name());
                if (goesBack) {
                    edits.add(setting);
                }
            }
            ObjectChange edit = new ObjectChange(change.key(), change.effect(), edits);
            return FileReversal.reverted(edit, before.file(), after.file(), present);
        }
        return present;
    }

    /** Whether a volume of a snapshot that an edit has removed was freed since. */
    private boolean hasLostData(ObjectChange snapshot, GuestSettings before) {
        return before.file().find(snapshot.key()).stream()
                .flatMap(section -> Disk.in(section.settings()).stream())
                .map(Disk::volume)
                .anyMatch(volumes.isMissing().or(volumes.createdLater()::contains));
    }
}
