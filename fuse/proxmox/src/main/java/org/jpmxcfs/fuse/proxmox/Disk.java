package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;

/**
 * A setting of a guest that names a volume with the guest's data, whatever the name of the volume.
 * Images of CDs and paths of the host are none.
 *
 * @param volume such as {@code local-lvm:vm-100-disk-0}
 */
public record Disk(String setting, String value, String volume) {
    /** A volume id, which begins with the name of its storage. */
    private static final Pattern VOLUME = Pattern.compile("[A-Za-z][\\w.-]*+:(\\S.*)");

    /** The image of a CD, or a size: a pending {@code local:8} asks for a new volume. */
    private static final Pattern WITHOUT_DATA = Pattern.compile("iso/.*|\\d+(\\.\\d+)?");

    private static final Pattern CLOUD_INIT =
            Pattern.compile("[A-Za-z][\\w.-]*+:(.*/)?(vm-\\d+-)?cloudinit(\\.\\w+)?");

    public static Optional<Disk> of(String setting, Optional<String> value) {
        return value.flatMap(text -> sourceOf(setting, text))
                .map(VOLUME::matcher)
                .filter(id -> id.matches() && !WITHOUT_DATA.matcher(id.group(1)).matches())
                .filter(id -> !isCd(value.get()) && !isCloudInit(id.group()))
                .map(id -> new Disk(setting, value.get(), id.group()));
    }

    public static List<Disk> in(Map<String, String> settings) {
        List<Disk> disks = new ArrayList<>();
        settings.forEach((setting, value) -> of(setting, Optional.of(value)).ifPresent(disks::add));
        return disks;
    }

    /** The ids of all volumes in a setting of a guest, also those of CDs and snippets. */
    public static Stream<Field> volumesIn(Field setting) {
        SettingRow row = KnownSettings.ofGuest(setting.name());
        if (row.referent().filter(named -> named.place().equals("volumes")).isEmpty()) {
            return Stream.empty();
        }
        return setting.options().stream()
                .filter(option -> !row.is(Trait.DISK) || row.isDefaultKey(option.name()))
                .filter(option -> VOLUME.matcher(option.value()).matches());
    }

    /** The storage that the id of a volume begins with. */
    public static String storageOf(String volume) {
        return volume.substring(0, volume.indexOf(':'));
    }

    /** The path of the host that a disk's setting has in the place of a volume. */
    public static Optional<String> hostPath(String setting, String value) {
        return sourceOf(setting, value).filter(source -> source.startsWith("/"));
    }

    /** Whether a value asks Proxmox for a new volume of a size, as {@code local:8} does. */
    public static boolean isRequest(String setting, String value) {
        return sourceOf(setting, value)
                .filter(it -> it.matches("[^:]+:\\d+(\\.\\d+)?"))
                .isPresent();
    }

    /** The volume of a cloud-init drive. It has no data: Proxmox makes it from the settings. */
    public static Optional<String> cloudInit(String setting, String value) {
        return sourceOf(setting, value).filter(Disk::isCloudInit);
    }

    private static boolean isCloudInit(String source) {
        return source.contains("cloudinit") && CLOUD_INIT.matcher(source).matches();
    }

    private static Optional<String> sourceOf(String setting, String value) {
        return Device.of(setting).filter(Device::isDisk).flatMap(device -> device.source(value));
    }

    /** Whether the value of a disk's setting is a CD drive, as that of cloud-init is. */
    public static boolean isCd(String value) {
        return value.contains("cdrom")
                && "cdrom".equals(PropertyString.options(value).get("media"));
    }

    /** Whether a setting holds a detached disk. */
    public static boolean isUnused(String setting) {
        return Device.UNUSED.matches(setting);
    }

    public boolean isAttached() {
        return !isUnused(setting);
    }

    public String storage() {
        return storageOf(volume);
    }
}
