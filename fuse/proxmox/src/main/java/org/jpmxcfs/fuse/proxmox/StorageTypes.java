package org.jpmxcfs.fuse.proxmox;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;

/** What follows from the type of a storage in {@code storage.cfg}. */
public final class StorageTypes {
    public static final String PATH = "storage.cfg";

    /** The storage that exists without a definition. */
    public static final String BUILT_IN = "local";

    /** Of one machine unless they say otherwise; others may be shared. */
    private static final Set<String> LOCAL = Set.of("dir", "btrfs", "lvm", "lvmthin", "zfspool");

    /** They have no disks of guests that run. */
    private static final Set<String> WITHOUT_DISKS = Set.of("pbs", "esxi");

    /** The content types that include others. */
    private static final Map<String, String> GENERIC =
            Map.of("vm-vol", "images", "vm-state", "images", "ct-vol", "rootdir");

    private static final List<String> CONTENTS =
            SectionFile.items(
                    "images vm-vol vm-state rootdir ct-vol backup import iso none snippets vztmpl");

    private StorageTypes() {}

    /** Whether several machines see the same volumes of guests on a storage. */
    public static boolean isShared(Section storage) {
        return !WITHOUT_DISKS.contains(storage.type())
                && (!LOCAL.contains(storage.type()) || isSet(storage, "shared"))
                && GENERIC.keySet().stream().anyMatch(type -> mayHold(storage, type));
    }

    /**
     * Whether a storage is for a content type, such as {@code vm-vol}. A new type may include it.
     */
    public static boolean mayHold(Section storage, String type) {
        return storage.allows("content", type)
                || storage.allows("content", GENERIC.getOrDefault(type, type))
                || SectionFile.items(storage.property("content").orElseThrow()).stream()
                        .anyMatch(listed -> Typos.isNew(listed, CONTENTS));
    }

    /** Whether a switch is there and not off. */
    public static boolean isSet(Section storage, String key) {
        return storage.property(key).filter(value -> !value.equals("0")).isPresent();
    }
}
