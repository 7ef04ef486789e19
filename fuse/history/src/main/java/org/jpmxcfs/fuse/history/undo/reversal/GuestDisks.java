package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Takes back what a change did to the disks of a guest, without misplacing any data.
 *
 * <p>The <em>source</em> of a disk is its volume, or the path of a passed-through device or bind
 * mount. A slot gets its former source back only if no data are lost, a volume returns only if it
 * is still the same one, and a detached volume stays listed as unused. A disk that cannot go back
 * stays as it is, and is reported as an obstacle.
 */
final class GuestDisks {
    private static final List<String> MEASURED = KnownSettings.measuredOptions();

    /** The volume with the memory of a snapshot. */
    private static final String SAVED_MEMORY = "vmstate";

    private final GuestPath guest;
    private final ObjectKey key;
    private final GuestSettings before;
    private final GuestSettings after;
    private final GuestSettings present;
    private final VolumeFacts volumes;
    private final EditOrigins origins;
    private final List<String> notes = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();
    private final List<RefusedException> obstacles = new ArrayList<>();

    GuestDisks(
            GuestPath guest,
            GuestSettings before,
            GuestSettings after,
            GuestSettings present,
            VolumeFacts volumes,
            EditOrigins origins) {
        this.guest = guest;
        this.key = present.key();
        this.before = before;
        this.after = after;
        this.present = present;
        this.volumes = volumes;
        this.origins = origins;
    }

    List<String> notes() {
        return List.copyOf(notes);
    }

    List<String> findings() {
        return List.copyOf(findings);
    }

    List<RefusedException> obstacles() {
        return List.copyOf(obstacles);
    }

    /** The volume or host path with the data of a setting; empty for CDs and other settings. */
    static Optional<String> sourceOf(String setting, Optional<String> value) {
        if (setting.equals(SAVED_MEMORY)) {
            return value.filter(text -> text.contains(":"));
        }
        return Disk.of(setting, value)
                .map(Disk::volume)
                .or(() ->
                        value.flatMap(text -> Disk.hostPath(setting, text))
                                .filter(_ -> !Disk.isCd(value.get())));
    }

    /** Whether a slot has one source before a change, and another one after it. */
    static boolean isExchange(SettingChange change) {
        Optional<String> old = sourceOf(change.name(), change.before());
        Optional<String> next = sourceOf(change.name(), change.after());
        return old.isPresent() && next.isPresent() && !old.equals(next);
    }

    /** The value of a disk's slot without a change. */
    Optional<String> reverted(SettingChange change) throws ConflictException {
        String slot = change.name();
        Optional<String> now = present.get(slot);
        Optional<String> old = sourceOf(slot, change.before());
        Optional<String> next = sourceOf(slot, change.after());
        Optional<String> current = sourceOf(slot, now);
        if (old.isPresent() && old.equals(next)) {
            return withOldOptions(change, old.get());
        }
        boolean isOnlyPending = old.equals(sourceOf(slot, present.active(slot)));
        if (isExchange(change)
                && next.equals(current)
                && !isOnlyPending
                && !canExchange(key, change)) {
            return now;
        }
        if (current.isPresent()
                && change.before().filter(it -> Disk.isRequest(slot, it)).isPresent()) {
            return now; // the request has been fulfilled, and would allocate another volume
        }
        Optional<String> value = SettingReversal.of(key, change, now);
        Optional<Disk> returning = Disk.of(slot, value);
        boolean isPossible =
                value.equals(now)
                        || (canLeave(slot, current)
                                && (returning.isEmpty() || canReturn(returning.get())));
        return isPossible ? value : now;
    }

    /** The options are those of the same data, also after a later move to another volume. */
    private Optional<String> withOldOptions(SettingChange change, String source)
            throws ConflictException {
        String slot = change.name();
        Optional<String> now = present.get(slot);
        Optional<String> current = sourceOf(slot, now);
        if (!current.equals(Optional.of(source))
                && !current.equals(Optional.of(volumes.copies().getOrDefault(source, source)))) {
            throw ConflictException.ofSetting(key, slot);
        }
        if (origins.isEdit(slot)
                && current.equals(Optional.of(source))
                && MEASURED.stream()
                        .allMatch(it -> hasSame(it, change.after().orElseThrow(), now.get()))) {
            return SettingReversal.of(key, change, now); // an editor resizes no volume
        }
        String old = change.before().orElseThrow();
        for (String option : MEASURED.stream().sorted().toList()) {
            if (!hasSame(option, old, change.after().orElseThrow())
                    && !hasSame(option, old, now.get())) {
                notes.add(
                        "%s: %s keeps its current %s, because that option describes the actual volume%s"
                                .formatted(
                                        key,
                                        slot,
                                        option,
                                        option.equals("size") ? "; a disk cannot shrink" : ""));
            }
        }
        Optional<String> from = Optional.of(onVolumeOf(slot, old, now.get()));
        Optional<String> to = change.after().map(value -> onVolumeOf(slot, value, now.get()));
        return from.equals(to)
                ? now
                : SettingReversal.of(key, new SettingChange(slot, change.form(), from, to), now);
    }

    private static boolean hasSame(String option, String value, String other) {
        return PropertyString.options(value)
                .getOrDefault(option, "")
                .equals(PropertyString.options(other).getOrDefault(option, ""));
    }

    /** A value with the source and the measured options of another one. */
    private static String onVolumeOf(String slot, String value, String other) {
        Device device = Device.of(slot).orElseThrow();
        if (device.source(value).equals(device.source(other))
                && MEASURED.stream().allMatch(option -> hasSame(option, value, other))) {
            return value;
        }
        Stream<Field> chosen =
                PropertyString.fields(value).stream()
                        .filter(it -> !MEASURED.contains(it.name()))
                        .filter(it -> !device.row().isDefaultKey(it.name()));
        Stream<Field> measured =
                PropertyString.fields(other).stream().filter(it -> MEASURED.contains(it.name()));
        return device.source(other).orElseThrow()
                + Stream.concat(chosen, measured)
                        .map(option -> "," + option.name() + "=" + option.value())
                        .sorted()
                        .collect(Collectors.joining());
    }

    /** Whether a slot of a section may get its former source back. An editor moves no data. */
    boolean canExchange(ObjectKey section, SettingChange change) {
        String old = sourceOf(change.name(), change.before()).orElseThrow();
        String next = sourceOf(change.name(), change.after()).orElseThrow();
        if (volumes.dispensable().contains(next)) {
            return true;
        }
        String risk =
                "%s of %s now uses the volume %s; the old volume %s lacks the data written since the change"
                        .formatted(change.name(), section, next, old);
        if (volumes.isEdit()) {
            findings.add(risk);
        } else {
            obstacles.add(
                    new RefusedException(
                            risk,
                            "if you do not need the newer data, attach the old volume by hand"));
        }
        return volumes.isEdit();
    }

    private boolean canLeave(String slot, Optional<String> source) {
        // What a move has left behind is a stale copy, and no longer that disk.
        if (source.filter(volumes.createdLater()::contains).isPresent()
                || source.filter(volumes.copies()::containsKey).isPresent()) {
            obstacles.add(
                    new RefusedException(
                            "%s of %s now uses a different volume with the same name %s"
                                    .formatted(slot, key, source.orElseThrow()),
                            "if you mean the new volume, detach it in Proxmox"));
            return false;
        }
        Optional<GuestPath> former = source.map(volumes.formerGuests()::get);
        former.ifPresent(other ->
                obstacles.add(
                        new RefusedException(
                                "%s of %s appears to have been reassigned from guest %d"
                                        .formatted(slot, key, other.id()),
                                "reassign it to that guest in Proxmox")));
        return former.isEmpty();
    }

    private boolean canReturn(Disk disk) throws ConflictException {
        String volume = disk.volume();
        Optional<Disk> kept = after.find(volume);
        if (kept.isPresent() && !present.names(disk)) {
            throw ConflictException.ofSetting(key, kept.get().setting());
        }
        Optional<RefusedException> obstacle = ofOtherData(disk, kept.isPresent());
        if (obstacle.isEmpty() && !present.names(disk)) {
            obstacle = ofUnlisted(disk);
        }
        obstacle.ifPresent(obstacles::add);
        if (obstacle.isEmpty()
                && !present.names(disk)
                && !isReplacedByDispensable(disk)
                && !origins.isEdit(disk.setting())) {
            notes.add(
                    "%s: check that %s still exists on the storage, because the reverted configuration uses that volume"
                            .formatted(key, volume));
        }
        return obstacle.isEmpty();
    }

    private boolean isReplacedByDispensable(Disk disk) {
        return sourceOf(disk.setting(), after.get(disk.setting()))
                .filter(volumes.dispensable()::contains)
                .isPresent();
    }

    /** Why a volume may not have the data that the guest left on it. */
    private Optional<RefusedException> ofOtherData(Disk disk, boolean wasKept) {
        String volume = disk.volume();
        if (volumes.copies().containsKey(volume)) {
            return obstacle(
                    disk,
                    "was moved to %s later, and lacks the data written since"
                            .formatted(volumes.copies().get(volume)),
                    "if you do not need the newer data, attach the old volume in Proxmox");
        }
        boolean isListedAgain = !wasKept && volumes.mayHaveFreed() && present.names(disk);
        return isListedAgain || volumes.createdLater().contains(volume)
                ? obstacle(
                        disk,
                        "may now be a different volume with the same name",
                        "if it is the same volume, attach it in Proxmox")
                : Optional.empty();
    }

    /** Why a volume that the guest does not list may be out of its reach. */
    private Optional<RefusedException> ofUnlisted(Disk disk) {
        Optional<GuestPath> holder = volumes.holderOf(disk);
        if (holder.isPresent()) {
            return obstacle(
                    disk,
                    "belongs to guest %d now".formatted(holder.get().id()),
                    "detach the volume from that guest first");
        } else if (volumes.isMissing().test(disk.volume())) {
            return obstacle(
                    disk,
                    "is not on its storage",
                    "reassign the disk from the guest that has its data, or restore a backup");
        } else if (volumes.mayHaveFreed() && !volumes.canAskStorages()) {
            return obstacle(
                    disk,
                    "may have been destroyed or given to another guest",
                    "if 'pvesm list %s' on %s lists the volume, attach it in Proxmox"
                            .formatted(ShellWord.of(disk.storage()), guest.node()));
        }
        return Optional.empty();
    }

    private Optional<RefusedException> obstacle(Disk disk, String why, String remedy) {
        return Optional.of(
                new RefusedException(
                        "%s of %s cannot be restored: %s %s"
                                .formatted(disk.setting(), key, disk.volume(), why),
                        remedy));
    }

    /** Names each volume once: an attached one is not unused, and a detached one becomes so. */
    GuestSettings withUnused(GuestSettings planned) throws ConflictException {
        requireAttachedOnce(planned);
        GuestSettings result = planned;
        for (Disk disk : Disk.in(planned.all())) {
            if (!disk.isAttached() && slotsOf(planned.all(), disk.volume()).findAny().isPresent()) {
                result = result.with(disk.setting(), Optional.empty());
            }
        }
        for (Disk disk : Disk.in(present.all())) {
            boolean isDispensable =
                    !before.names(disk)
                            && (volumes.dispensable().contains(disk.volume())
                                    || isAddedByEdit(disk));
            boolean isBorrowed =
                    !before.names(disk) && volumes.otherGuests().containsKey(disk.volume());
            if (isDispensable && !disk.isAttached()) {
                result = result.with(disk.setting(), Optional.empty());
            } else if (!result.names(disk) && !isBorrowed && !isDispensable) {
                result = result.withUnused(disk, before);
            } else if (!result.names(disk) && !isBorrowed && isAddedByEdit(disk)) {
                notes.add(
                        "%s: only the configuration line for %s is removed; no data is deleted"
                                .formatted(key, disk.volume()));
            } else if (!disk.isAttached() && isNewUnused(disk)) {
                notes.add(
                        "%s: %s is kept as an unused disk, because Proxmox would destroy its data if that entry were removed"
                                .formatted(key, disk.volume()));
            }
        }
        for (Disk disk : Disk.in(before.all())) {
            if (!disk.isAttached()
                    && !after.names(disk)
                    && !before.get(disk.setting()).equals(present.get(disk.setting()))
                    && canReturn(disk)
                    && !result.names(disk)) {
                result = result.withUnused(disk, before);
            }
        }
        noteSwap(result);
        return result;
    }

    /** An editor allocates nothing, so its line can go. A volume in another's place has data. */
    private boolean isAddedByEdit(Disk disk) {
        return origins.isEdit(disk.setting())
                && after.find(disk.volume())
                        .filter(it -> it.setting().equals(disk.setting()))
                        .isPresent()
                && (!disk.isAttached()
                        || sourceOf(disk.setting(), before.get(disk.setting())).isEmpty());
    }

    /** A disk that was moved, and then put on another bus, looks like two unrelated ones. */
    private void noteSwap(GuestSettings planned) {
        List<String> detached = attachedOnlyIn(present, planned);
        List<String> attached = attachedOnlyIn(planned, present);
        if (!volumes.dispensable().containsAll(detached) && !attached.isEmpty()) {
            notes.add(
                    "%s: reverting will attach %s in place of %s; the guest will no longer see the data written to the detached volume"
                            .formatted(
                                    key, String.join(", ", attached), String.join(", ", detached)));
        }
    }

    private static List<String> attachedOnlyIn(GuestSettings settings, GuestSettings other) {
        return Disk.in(settings.active()).stream()
                .filter(disk -> disk.isAttached() && count(other, disk.volume()) == 0)
                .map(Disk::volume)
                .toList();
    }

    private boolean isNewUnused(Disk disk) {
        return !before.names(disk)
                && !volumes.createdLater().contains(disk.volume())
                && after.find(disk.volume()).filter(then -> !then.isAttached()).isPresent();
    }

    /** A slot whose removal is pending still has its disk. */
    private void requireAttachedOnce(GuestSettings planned) throws ConflictException {
        for (Map.Entry<String, String> setting : planned.all().entrySet()) {
            String slot = setting.getKey();
            Optional<String> source = sourceOf(slot, Optional.of(setting.getValue()));
            long count = source.map(it -> count(planned, it)).orElse(0L);
            if (count > 1
                    && count > count(present, source.get())
                    && count > count(before, source.get())) {
                String other = slotsOf(present, source.get()).findFirst().orElse(slot);
                throw new ConflictException(
                        key, other, "has attached " + source.get() + " in another slot");
            }
        }
    }

    private static long count(GuestSettings settings, String source) {
        return slotsOf(settings, source).distinct().count();
    }

    private static Stream<String> slotsOf(GuestSettings settings, String source) {
        return Stream.concat(slotsOf(settings.all(), source), slotsOf(settings.active(), source));
    }

    private static Stream<String> slotsOf(Map<String, String> settings, String source) {
        return settings.keySet().stream()
                .filter(slot -> !Disk.isUnused(slot))
                .filter(slot ->
                        sourceOf(slot, Optional.of(settings.get(slot)))
                                .equals(Optional.of(source)));
    }
}
