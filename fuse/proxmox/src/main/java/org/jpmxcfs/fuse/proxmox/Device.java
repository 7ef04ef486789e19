package org.jpmxcfs.fuse.proxmox;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The only table of the settings of a guest that are disks or other devices. */
public enum Device {
    IDE(true, "file"),
    SATA(true, "file"),
    SCSI(true, "file"),
    VIRTIO(true, "file"),
    EFIDISK(true, "file"),
    TPMSTATE(true, "file"),
    /** The only device without a number. */
    ROOTFS(true, "volume"),
    MP(true, "volume"),
    /** A detached disk. Proxmox destroys the disk when the setting is removed. */
    UNUSED(true, "file"),
    NET(false, "model"),
    HOSTPCI(false, "host"),
    USB(false, "host"),
    VIRTIOFS(false, "dirid"),
    DEV(false, "path"),
    RNG(false, "source"),
    AUDIO(false, "device"),
    SERIAL(false, ""),
    PARALLEL(false, "");

    private static final Map<String, Device> BY_PREFIX =
            Stream.of(values()).collect(Collectors.toMap(Device::prefix, device -> device));

    private final boolean isDisk;
    private final String defaultKey; // of the option that may be written without its key

    Device(boolean isDisk, String defaultKey) {
        this.isDisk = isDisk;
        this.defaultKey = defaultKey;
    }

    /** The kind of device that a setting such as {@code scsi0} is; empty for other settings. */
    public static Optional<Device> of(String setting) {
        int end = setting.length();
        while (end > 0 && Character.isDigit(setting.charAt(end - 1))) {
            end--;
        }
        Device device = BY_PREFIX.get(setting.substring(0, end));
        boolean hasNumber = end < setting.length();
        return hasNumber == (device == ROOTFS) ? Optional.empty() : Optional.ofNullable(device);
    }

    /** The name of its settings without their number. */
    public String prefix() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether its settings hold a volume, the image of a CD or a path of the host. */
    public boolean isDisk() {
        return isDisk;
    }

    public boolean isAttachedDisk() {
        return isDisk && this != UNUSED;
    }

    /** Whether a setting is a device of this kind. */
    public boolean matches(String setting) {
        return of(setting).equals(Optional.of(this));
    }

    /** Whether a key names the default option. Disks take both of Proxmox's words for it. */
    public boolean isDefaultKey(String key) {
        return key.isEmpty()
                || key.equals(defaultKey)
                || (isDisk && (key.equals("file") || key.equals("volume")));
    }

    /** What stands behind a device with this value: a volume, a path or an address of the host. */
    public Optional<String> source(String value) {
        return PropertyString.fields(value).stream()
                .filter(option -> isDefaultKey(option.name()))
                .map(Field::value)
                .findFirst();
    }
}
