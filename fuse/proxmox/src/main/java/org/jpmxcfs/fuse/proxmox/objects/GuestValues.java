package org.jpmxcfs.fuse.proxmox.objects;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/** Compares values of a guest's settings, which Proxmox normalizes when it sets them. */
public final class GuestValues {
    private GuestValues() {}

    /** Whether an active value is the result of a pending one, which may request a new volume. */
    public static boolean isApplied(
            String name, Optional<String> pending, Optional<String> active) {
        return isSame(name, pending, active)
                || pending.filter(value -> Disk.isRequest(name, value)).isPresent();
    }

    /** Whether two values mean the same to Proxmox. A blank one is the same as none. */
    public static boolean isSame(String name, Optional<String> one, Optional<String> other) {
        return meaning(name, one.orElse("")).equals(meaning(name, other.orElse("")));
    }

    /**
     * A value without what Proxmox decides when it sets it: the order of a device's options, the
     * size of a disk, the name of a cloud-init volume, and the case of tags.
     */
    private static Set<String> meaning(String name, String text) {
        String value = text.strip();
        if (KnownSettings.ofGuest(name).form() == ValueForm.TAGS) {
            return Set.copyOf(ValueForm.TAGS.items(value.toLowerCase(Locale.ROOT)));
        }
        Optional<Device> device = Device.of(name);
        if (device.isEmpty()) {
            return Set.of(value);
        }
        Optional<String> cloudInit = Disk.cloudInit(name, value);
        if (cloudInit.isPresent()) {
            return Set.of(Disk.storageOf(cloudInit.get()) + ":cloudinit");
        }
        return PropertyString.fields(value).stream()
                .filter(option -> !(device.get().isDisk() && option.name().equals("size")))
                .map(it ->
                        (device.get().row().isDefaultKey(it.name()) ? "" : it.name())
                                + "="
                                + it.value())
                .collect(Collectors.toSet());
    }
}
