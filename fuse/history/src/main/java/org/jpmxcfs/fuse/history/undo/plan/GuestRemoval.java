package org.jpmxcfs.fuse.history.undo.plan;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Keeps the way back to a moment from dropping the configuration of a guest that has disks. Nothing
 * would name these disks any more, and the next guest with that id would get them.
 */
public final class GuestRemoval {
    private GuestRemoval() {}

    /** The volumes and the paths of the host that a guest or one of its snapshots has as disks. */
    public static Set<String> disksIn(byte[] content) {
        return GuestDefinition.of(content).options().stream()
                .map(option -> option.field())
                .flatMap(setting ->
                        Disk.of(setting.name(), Optional.of(setting.value()))
                                .map(Disk::volume)
                                .or(() -> Disk.hostPath(setting.name(), setting.value()))
                                .stream())
                .collect(Collectors.toSet());
    }

    /**
     * Why the configuration of a new guest stays; empty if it has no disk of its own.
     *
     * @param heldByOthers the disks of the guests that stay or come back. A configuration that was
     *     only copied or renamed has no others.
     */
    public static Optional<RefusedException> obstacle(
            GuestPath guest, byte[] content, Set<String> heldByOthers) {
        return heldByOthers.containsAll(disksIn(content))
                ? Optional.empty()
                : Optional.of(
                        new RefusedException(
                                ObjectFile.keyOf(guest) + " is new, and has disks", advice(guest)));
    }

    static String advice(GuestPath guest) {
        return "'%s destroy %d' on %s removes the stopped guest with its disks"
                .formatted(guest.type().command(), guest.id(), Printable.name(guest.node()));
    }

    /** Whether Proxmox would refuse to remove a guest. */
    public static boolean isProtected(byte[] content) {
        String flag = GuestDefinition.of(content).active().getOrDefault("protection", "0");
        return PropertyString.booleanOf(flag).orElse(false);
    }
}
