package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.GuestValues;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The settings that were chosen for a guest: the active ones, with its pending changes applied. A
 * restart, which only makes pending changes active, does not change them.
 */
public record GuestSettings(ObjectKey key, ObjectFile file) {
    public static final String LOCK = "lock";

    public static final String BOOT = "boot";
    static final String PARENT = "parent";
    static final String PROTECTION = "protection";

    /** Lists the settings whose removal is pending; a leading '!' forces it. */
    public static final String DELETE = "delete";

    /** Empty if there is no such file, or if it cannot be read as a guest. */
    public static Optional<GuestSettings> read(GuestPath guest, Optional<byte[]> content) {
        return content.flatMap(_ -> ObjectFile.read(guest.toString(), content))
                .map(file -> new GuestSettings(ObjectFile.keyOf(guest), file));
    }

    public static boolean isState(String setting) {
        return KnownSettings.ofGuest(setting).is(Trait.STATE);
    }

    /** Whether a key is that of a guest itself, or of its pending changes. */
    public static boolean isOwnSection(ObjectKey key) {
        return key.kind().isGuest() && List.of("", ObjectKey.PENDING).contains(key.section());
    }

    /** All chosen settings, without Proxmox's own state. */
    public Map<String, String> all() {
        Map<String, String> all = new LinkedHashMap<>(active());
        all.keySet().removeAll(pendingRemovals().stream().map(GuestSettings::unforced).toList());
        all.putAll(pending());
        all.keySet().removeIf(GuestSettings::isState);
        return all;
    }

    public Optional<String> get(String setting) {
        return Optional.ofNullable(all().get(setting));
    }

    /** The settings with which the guest runs. */
    public Map<String, String> active() {
        return file.find(key).map(ConfigObject::settings).orElse(Map.of());
    }

    Optional<String> active(String setting) {
        return Optional.ofNullable(active().get(setting));
    }

    /** The devices in a value of {@code boot}; none in its legacy form, such as {@code cdn}. */
    public static List<String> bootOrder(Optional<String> boot) {
        return SectionFile.items(PropertyString.options(boot.orElse("")).getOrDefault("order", ""));
    }

    /** Whether a change of this setting waits for a restart. */
    public boolean isPending(String setting) {
        return pending().containsKey(setting)
                || pendingRemovals().stream().anyMatch(name -> unforced(name).equals(setting));
    }

    /** The chosen settings that differ in a later version. */
    public List<SettingChange> changesTo(GuestSettings later) {
        return ObjectChange.between(asObject(), later.asObject()).stream()
                .flatMap(change -> change.settings().stream())
                .toList();
    }

    /** With another value: as a pending change if the setting has one, otherwise at once. */
    GuestSettings with(String setting, Optional<String> value) {
        return isPending(setting)
                ? withPending(setting, value)
                : new GuestSettings(key, file.with(key, setting, value));
    }

    /** With a value as a pending change; with none if it is the active value. */
    GuestSettings withPending(String setting, Optional<String> value) {
        boolean isActive = value.equals(active(setting));
        Stream<String> removals =
                Stream.concat(
                        pendingRemovals().stream().filter(name -> !unforced(name).equals(setting)),
                        value.isEmpty() && !isActive ? Stream.of(setting) : Stream.empty());
        ObjectFile next =
                file.with(pendingKey(), setting, isActive ? Optional.empty() : value)
                        .with(pendingKey(), DELETE, removals.reduce((a, b) -> a + "," + b));
        return new GuestSettings(key, next);
    }

    /** With one setting as another version has it: its active value, and its pending one. */
    public GuestSettings withSettingOf(GuestSettings other, String setting) {
        return new GuestSettings(key, file.with(key, setting, other.active(setting)))
                .withPending(setting, other.get(setting));
    }

    /** The settings that a changed line is about: its own, or those whose removal is pending. */
    public static Stream<String> namesIn(SettingChange line) {
        if (!line.name().equals(DELETE)) {
            return Stream.of(line.name()).filter(name -> !isState(name));
        }
        List<String> before = removals(line.before().orElse(""));
        List<String> after = removals(line.after().orElse(""));
        return Stream.concat(before.stream(), after.stream())
                .filter(name -> before.contains(name) != after.contains(name))
                .map(GuestSettings::unforced);
    }

    /** A changed line without the pending removals of other settings than these. */
    public static SettingChange narrowed(SettingChange line, Set<String> settings) {
        Function<String, Optional<String>> only =
                list ->
                        removals(list).stream()
                                .filter(name -> settings.contains(unforced(name)))
                                .reduce((a, b) -> a + "," + b);
        return line.name().equals(DELETE)
                ? new SettingChange(
                        DELETE,
                        line.form(),
                        line.before().flatMap(only),
                        line.after().flatMap(only))
                : line;
    }

    /** Without the pending changes that have taken effect in a later version. */
    GuestSettings withoutAppliedIn(GuestSettings later) {
        GuestSettings result = this;
        for (String setting :
                Stream.concat(active().keySet().stream(), pending().keySet().stream()).toList()) {
            if (isPending(setting) && isApplied(setting, later)) {
                result = result.withPending(setting, active(setting));
            }
        }
        return result;
    }

    /** Whether a later version has a choice that is more than the effect of pending changes. */
    boolean isEditedIn(GuestSettings later) {
        return changesTo(later).stream()
                .map(SettingChange::name)
                .filter(setting -> !Disk.isUnused(setting) && !setting.equals("meta"))
                .anyMatch(setting -> !isPending(setting) || !isApplied(setting, later));
    }

    private boolean isApplied(String setting, GuestSettings later) {
        Optional<String> result = later.active(setting);
        return !result.equals(active(setting))
                && GuestValues.isApplied(setting, get(setting), result);
    }

    /** The disks of all settings, also of those with a pending change. */
    public Stream<Disk> disks() {
        return Stream.concat(Disk.in(all()).stream(), Disk.in(active()).stream());
    }

    public Optional<Disk> find(String volume) {
        return disks().filter(disk -> disk.volume().equals(volume)).findFirst();
    }

    public boolean names(Disk wanted) {
        return find(wanted.volume()).isPresent();
    }

    /** The volumes of the active disks and of the cloud-init drive. */
    public Stream<String> volumes() {
        return active().entrySet().stream()
                .flatMap(it ->
                        Disk.of(it.getKey(), Optional.of(it.getValue()))
                                .map(Disk::volume)
                                .or(() -> Disk.cloudInit(it.getKey(), it.getValue()))
                                .stream());
    }

    /** The storages of all volumes, also those of CDs and snapshots. */
    public Set<String> storages() {
        return GuestDefinition.of(file.content().orElseThrow()).storages();
    }

    public boolean isInSnapshot(String volume) {
        return file.objects().values().stream()
                .filter(section -> section.key().isSnapshot())
                .flatMap(snapshot -> Disk.in(snapshot.settings()).stream())
                .anyMatch(disk -> disk.volume().equals(volume));
    }

    public Optional<String> lock() {
        return active(LOCK);
    }

    /** The former source of each that has taken its slot in a later version, in any section. */
    public Map<String, String> exchangesTo(GuestSettings later) {
        Map<String, String> exchanges = new LinkedHashMap<>();
        Stream.concat(
                        changesTo(later).stream(),
                        file.changesTo(later.file).stream().flatMap(it -> it.settings().stream()))
                .filter(GuestDisks::isExchange)
                .forEach(it ->
                        exchanges.putIfAbsent(
                                GuestDisks.sourceOf(it.name(), it.after()).orElseThrow(),
                                GuestDisks.sourceOf(it.name(), it.before()).orElseThrow()));
        return exchanges;
    }

    /** With a volume as unused: in the place that it has in another version, if that is free. */
    GuestSettings withUnused(Disk disk, GuestSettings other) {
        Stream<String> former =
                Disk.in(other.all()).stream()
                        .filter(old -> !old.isAttached() && old.volume().equals(disk.volume()))
                        .map(Disk::setting);
        String free =
                Stream.concat(
                                former,
                                Stream.iterate(0, i -> i + 1).map(i -> Device.UNUSED.prefix() + i))
                        .filter(name -> get(name).isEmpty())
                        .findFirst()
                        .orElseThrow();
        return with(free, Optional.of(disk.volume()));
    }

    private Map<ObjectKey, ConfigObject> asObject() {
        return Map.of(key, new ConfigObject(key, all()));
    }

    private ObjectKey pendingKey() {
        return key.withSection(ObjectKey.PENDING);
    }

    private Map<String, String> pending() {
        return file.find(pendingKey()).map(ConfigObject::settings).orElse(Map.of());
    }

    private List<String> pendingRemovals() {
        return pending().containsKey(DELETE) ? removals(pending().get(DELETE)) : List.of();
    }

    private static List<String> removals(String list) {
        return Stream.of(list.split("[,;\\s]+", -1)).filter(name -> !name.isEmpty()).toList();
    }

    private static String unforced(String removal) {
        return removal.startsWith("!") ? removal.substring(1) : removal;
    }

    /** The values of the active and pending network devices. */
    public Stream<String> networkDevices() {
        return Stream.of(active(), all())
                .flatMap(settings -> settings.entrySet().stream())
                .filter(setting -> Device.NET.matches(setting.getKey()))
                .map(Map.Entry::getValue);
    }
}
