package org.jpmxcfs.fuse.proxmox.reversal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A setting of a guest that names a volume with the guest's data. Images of CDs and paths of the
 * host are none.
 *
 * @param volume such as {@code local-lvm:vm-100-disk-0}
 */
public record Disk(String setting, String value, String volume) {
    static final String UNUSED = "unused";

    private static final Pattern SETTING =
            Pattern.compile("(ide|sata|scsi|virtio|efidisk|tpmstate|mp|unused)\\d+|rootfs");
    private static final Pattern VOLUME =
            Pattern.compile(
                    "(?:^|,)(?:file=|volume=)?([A-Za-z][\\w.-]*:[^,]*?\\b(?:vm|base|subvol|basevol)-\\d+-[^,]+)");
    private static final Pattern SIZE = Pattern.compile(",size=[^,]*");

    public static Optional<Disk> of(String setting, Optional<String> value) {
        if (value.isEmpty() || !SETTING.matcher(setting).matches()) {
            return Optional.empty();
        }
        Matcher volume = VOLUME.matcher(value.get());
        return volume.find() && !value.get().contains("media=cdrom")
                ? Optional.of(new Disk(setting, value.get(), volume.group(1)))
                : Optional.empty();
    }

    static List<Disk> in(Map<String, String> settings) {
        return settings.entrySet().stream()
                .flatMap(entry -> of(entry.getKey(), Optional.of(entry.getValue())).stream())
                .toList();
    }

    /** Whether a setting holds a detached disk. Proxmox destroys the disk when it is removed. */
    public static boolean isUnused(String setting) {
        return setting.startsWith(UNUSED);
    }

    boolean isAttached() {
        return !isUnused(setting);
    }

    /** The value with the size that another setting of the same volume has. */
    String valueWithSizeOf(Disk other) {
        Matcher size = SIZE.matcher(other.value);
        return size.find()
                ? SIZE.matcher(value).replaceFirst(Matcher.quoteReplacement(size.group()))
                : value;
    }
}
