package org.jpmxcfs.fuse.proxmox;

import java.util.Set;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;

/** What follows from the type of a storage in {@code storage.cfg}. */
public final class StorageTypes {
    /** Of one machine unless they say otherwise; others may be shared. */
    private static final Set<String> LOCAL = Set.of("dir", "btrfs", "lvm", "lvmthin", "zfspool");

    /** They have no disks of guests that run. */
    private static final Set<String> WITHOUT_DISKS = Set.of("pbs", "esxi");

    private StorageTypes() {}

    /** Whether several machines see the same disks of guests on a storage. */
    public static boolean isShared(Section storage) {
        return !WITHOUT_DISKS.contains(storage.type())
                && (!LOCAL.contains(storage.type()) || isSet(storage, "shared"))
                && (storage.allows("content", "images") || storage.allows("content", "rootdir"));
    }

    /** Whether a switch is there and not off. */
    public static boolean isSet(Section storage, String key) {
        return storage.property(key).filter(value -> !value.equals("0")).isPresent();
    }
}
