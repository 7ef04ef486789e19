package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The way from a file's present content to a wanted one through Proxmox's API.
 *
 * <p>A writer sends the requests, writes what they leave to do, and reads the file back. A content
 * is empty where the file does not exist. Implementations are pure.
 */
public interface ApiUpdate {

    /** Stands for a rejection if the requests were accepted, and have left the file as it was. */
    String IGNORED = "Proxmox accepted the API request, but left the file unchanged";

    /** The update of a file; empty if the API has no way, so that the file is written directly. */
    static Optional<ApiUpdate> of(String path, Optional<byte[]> present, Optional<byte[]> wanted) {
        GuestPath guest = GuestPath.parse(path);
        if (guest == null) {
            return ClusterUpdate.of(path, present, wanted);
        }
        return GuestUpdate.of(guest, present, wanted)
                .filter(GuestUpdate::needsApi)
                .map(ApiUpdate.class::cast);
    }

    /** At least one, in the order to send them. */
    List<ProxmoxRequest> requests();

    /** The parameter {@code digest} for the first request, if its route checks one. */
    Optional<String> digest();

    /** The files that must be written first, because they define what the requests name. */
    default Set<String> prerequisites() {
        return Set.of();
    }

    /** The file as the requests have left it, with the changes that the API does not take. */
    Optional<byte[]> completed(Optional<byte[]> left);

    /** The names of the settings or objects that are not as wanted in a content. */
    List<String> missedIn(Optional<byte[]> read);

    /** Sentences about a result that is as wanted, such as that a change is pending. */
    default List<String> remarksOn(Optional<byte[]> read) {
        return List.of();
    }

    /**
     * The file without what the requests have done, and with the edits of others.
     *
     * @param left the file as the last accepted request has left it; the wanted one if there is
     *     none
     */
    Optional<byte[]> takenBack(Optional<byte[]> left, Optional<byte[]> now);

    /** Whether the requests change nothing but the file, so that a write can replace them. */
    default boolean changesOnlyFile() {
        return false;
    }

    /** Whether a rejection only means that the API cannot create what an earlier content had. */
    default boolean isBeyondApi(String rejection, Optional<byte[]> earlier) {
        return false;
    }

    /** The requests that discard what a refused request has left behind. */
    default List<ProxmoxRequest> cleanUp(Optional<byte[]> left) {
        return List.of();
    }
}
