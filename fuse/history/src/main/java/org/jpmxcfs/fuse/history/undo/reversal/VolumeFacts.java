package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * What is known about the volumes in a change of a guest, beyond the guest's own file.
 *
 * @param isMissing whether the storage is known to lack a volume
 * @param canAskStorages whether {@code isMissing} has a source
 * @param mayHaveFreed whether the change may have freed or renamed the volumes that it dropped, as
 *     Proxmox does and an editor does not
 * @param isEdit whether it is known to have only edited the file
 * @param hasReplacedData whether the change is a rollback, or the restoration of a backup
 * @param createdLater volumes that later changes created; Proxmox reuses the names of freed ones
 * @param copies the volumes to which later changes moved the data of others, by those others
 * @param otherGuests another guest that has a volume now, by volume
 * @param formerGuests the guest from which the change seems to have taken a volume, by volume
 * @param dispensable sources that took the slots of others, and have no data of their own
 */
public record VolumeFacts(
        Predicate<String> isMissing,
        boolean canAskStorages,
        boolean mayHaveFreed,
        boolean isEdit,
        boolean hasReplacedData,
        Set<String> createdLater,
        Map<String, String> copies,
        Map<String, GuestPath> otherGuests,
        Map<String, GuestPath> formerGuests,
        Set<String> dispensable) {

    /** Only what the storages say. */
    public static VolumeFacts of(Predicate<String> isMissing, Set<String> dispensable) {
        return new VolumeFacts(
                isMissing,
                true,
                false,
                false,
                false,
                Set.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                dispensable);
    }

    /** Another guest that has the volume of a disk which is not meant to be shared. */
    Optional<GuestPath> holderOf(Disk disk) {
        return Optional.ofNullable(otherGuests.get(disk.volume()))
                .filter(_ -> !PropertyString.has(disk.value(), "shared", true));
    }
}
