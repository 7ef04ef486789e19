package org.jpmxcfs.fuse.proxmox;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;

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

    /** The types that come with Proxmox. A plugin may give any setting another meaning. */
    private static final List<String> OF_PROXMOX =
            SectionFile.items(
                    "btrfs cephfs cifs dir esxi glusterfs iscsi iscsidirect lvm lvmthin nfs pbs rbd zfs zfspool");

    /** Their {@code path} is only a mount point, which has the name of the storage. */
    private static final Set<String> MOUNTED = Set.of("cephfs", "cifs", "glusterfs", "nfs");

    private StorageTypes() {}

    /**
     * The settings that may say where a storage's data are. Two storages with equal ones have the
     * same volumes. What is not known to be irrelevant counts.
     */
    public static Map<String, String> placeOf(Section storage) {
        Map<String, String> place = new HashMap<>(storage.properties());
        place.put("type", storage.type());
        place.keySet().removeIf(setting -> !mayBePlace(storage.type(), setting));
        return place;
    }

    private static boolean mayBePlace(String type, String setting) {
        Optional<SettingRow> row = KnownSettings.find(ObjectKind.STORAGE, setting);
        if (row.isEmpty()) {
            return true;
        }
        if (!OF_PROXMOX.contains(type)) {
            return !row.get().is(Trait.AVAILABILITY);
        }
        return row.get().is(Trait.PLACE) && !(setting.equals("path") && MOUNTED.contains(type));
    }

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
