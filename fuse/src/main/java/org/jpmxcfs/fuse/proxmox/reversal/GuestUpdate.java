package org.jpmxcfs.fuse.proxmox.reversal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;

/**
 * The way from a guest's present settings to the wanted ones, as a request to Proxmox's API and a
 * rest that only a write of the file can do.
 */
public record GuestUpdate(GuestSettings present, GuestSettings wanted) {
    public List<SettingChange> changes() {
        return present.changesTo(wanted);
    }

    /**
     * Whether a change may be sent to the API. It takes no raw settings of LXC, others could read a
     * secret among the arguments of its tool, and removing an unused disk there destroys the disk.
     */
    public static boolean isForApi(SettingChange change) {
        String name = change.name();
        return !Disk.isUnused(name)
                && !name.startsWith("lxc.")
                && !name.equals("meta")
                && Stream.concat(change.before().stream(), change.after().stream())
                        .noneMatch(value -> SecretSettings.isSecret(name, value));
    }

    /** The parameters for the guest's route {@code config}, without the digest; maybe none. */
    public Map<String, String> parameters() {
        Map<String, String> parameters = new TreeMap<>();
        for (SettingChange change : changes()) {
            if (!isForApi(change)) {
                continue;
            }
            String name = change.name();
            if (change.after().equals(Optional.ofNullable(present.active().get(name)))) {
                parameters.merge("revert", name, GuestUpdate::listed); // it is only pending
            } else if (change.after().isEmpty()) {
                parameters.merge(GuestSettings.DELETE, name, GuestUpdate::listed);
            } else {
                parameters.put(name, change.after().get());
            }
        }
        return parameters;
    }

    private static String listed(String names, String name) {
        return names + "," + name;
    }

    /** The file as the API has left it, with the changes that were not for the API. */
    public ObjectFile withRest(GuestSettings updated) {
        GuestSettings result = updated;
        for (SettingChange change : changes()) {
            if (!isForApi(change) && !Disk.isUnused(change.name())) {
                result = result.with(change.name(), change.after());
            }
        }
        for (Disk disk : Disk.in(wanted.all())) {
            if (!disk.isAttached() && !result.names(disk)) {
                result = result.withUnused(disk, wanted);
            }
        }
        ObjectFile file = result.file();
        for (ObjectChange change : present.file().changesTo(wanted.file())) {
            Optional<ConfigObject> snapshot = wanted.file().find(change.key());
            if (change.key().isSnapshot() && snapshot.isPresent()) {
                file = file.with(snapshot.get());
            }
        }
        return file;
    }

    /** The changed settings that are not as wanted in a version that was read back. */
    public List<String> missedIn(GuestSettings read) {
        return names().filter(name -> !parts(read, name).equals(parts(wanted, name))).toList();
    }

    /** The changed settings that wait for a restart in a version that was read back. */
    public List<String> pendingIn(GuestSettings read) {
        return names().filter(read::isPending).toList();
    }

    // Proxmox chooses the numbers of unused disks.
    private Stream<String> names() {
        return changes().stream().map(SettingChange::name).filter(name -> !Disk.isUnused(name));
    }

    /** The parts of a value. Proxmox sorts them, and it measures a disk that it attaches. */
    private static Optional<Set<String>> parts(GuestSettings settings, String name) {
        return settings.get(name)
                .map(
                        value ->
                                Stream.of(value.strip().split("[,;]", -1))
                                        .filter(part -> !isSize(name, value, part))
                                        .collect(Collectors.toSet()));
    }

    private static boolean isSize(String name, String value, String part) {
        return part.startsWith("size=") && Disk.of(name, Optional.of(value)).isPresent();
    }
}
