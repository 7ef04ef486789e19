package org.jpmxcfs.fuse.proxmox;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;

/** A kind of disk or other device of a guest, as its row in {@link KnownSettings} describes it. */
public record Device(SettingRow row) {
    public static final Device NET = of("net0").orElseThrow();

    /** A detached disk. Proxmox destroys the disk when the setting is removed. */
    public static final Device UNUSED = of("unused0").orElseThrow();

    /** The address of a network card. */
    public static final Pattern MAC =
            Pattern.compile("\\b((?:\\p{XDigit}{2}:){5}\\p{XDigit}{2})\\b");

    /** The kind of device that a setting such as {@code scsi0} is; empty for other settings. */
    public static Optional<Device> of(String setting) {
        SettingRow row = KnownSettings.ofGuest(setting);
        return row.is(Trait.DISK) || row.is(Trait.DEVICE)
                ? Optional.of(new Device(row))
                : Optional.empty();
    }

    /** The name of its settings without their number. */
    public String prefix() {
        return row.name().replace(SettingRow.NUMBER, "");
    }

    /** Whether its settings hold a volume, the image of a CD or a path of the host. */
    public boolean isDisk() {
        return row.is(Trait.DISK);
    }

    public boolean isAttachedDisk() {
        return isDisk() && !row.name().equals(UNUSED.row.name());
    }

    /** Whether a setting is a device of this kind. */
    public boolean matches(String setting) {
        return KnownSettings.ofGuest(setting).name().equals(row.name());
    }

    /** What stands behind a device with this value: a volume, a path or an address of the host. */
    public Optional<String> source(String value) {
        for (Field option : PropertyString.fields(value)) {
            if (row.isDefaultKey(option.name())) {
                return Optional.of(option.value());
            }
        }
        return Optional.empty();
    }
}
