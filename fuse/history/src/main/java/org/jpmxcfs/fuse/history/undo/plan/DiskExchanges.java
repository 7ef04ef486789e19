package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Tells which volumes can give their slots back to the former ones without a loss of data.
 *
 * @param guest where it is now
 * @param editedAt when the volumes took their slots at the earliest; empty if Proxmox may have
 *     written to them even though the guest has not started
 */
public record DiskExchanges(
        RestorationTarget target, GuestPath guest, Optional<Instant> editedAt, Storages former) {
    /** Finds the earlier definition of a storage that is not defined now. */
    @FunctionalInterface
    public interface Storages {
        Optional<Section> find(String id) throws IOException;
    }

    /**
     * The sources that have taken the slots of others in a later version, and have no data of their
     * own: they do not exist, are the former ones on a renamed storage, or were never used.
     */
    public Set<String> dispensable(Optional<byte[]> earlier, Optional<byte[]> later)
            throws IOException {
        Optional<GuestSettings> before = GuestSettings.read(guest, earlier);
        Optional<GuestSettings> after = GuestSettings.read(guest, later);
        Set<String> dispensable = new HashSet<>();
        if (before.isEmpty() || after.isEmpty()) {
            return dispensable;
        }
        for (Map.Entry<String, String> exchange :
                before.get().exchangesTo(after.get()).entrySet()) {
            String next = exchange.getKey();
            String old = exchange.getValue();
            // Proxmox keeps the old volume as unused, and accepts only a storage that exists.
            if ((isOnNoStorage(next) && after.get().find(old).isEmpty())
                    || isRenamed(old, next)
                    || target.destroyedVolumes(guest).test(next)
                    || isUnused()) {
                dispensable.add(next);
            }
        }
        return dispensable;
    }

    private boolean isOnNoStorage(String source) throws IOException {
        return !source.startsWith("/")
                && !Disk.storageOf(source).equals(StorageTypes.BUILT_IN)
                && storage(source).isEmpty();
    }

    private boolean isRenamed(String old, String next) throws IOException {
        if (old.startsWith("/")
                || next.startsWith("/")
                || !old.substring(old.indexOf(':')).equals(next.substring(next.indexOf(':')))) {
            return false;
        }
        Optional<Map<String, String>> place = storage(next).map(StorageTypes::placeOf);
        return place.isPresent() && place.equals(storage(old).map(StorageTypes::placeOf));
    }

    private Optional<Section> storage(String volume) throws IOException {
        String id = Disk.storageOf(volume);
        Optional<Section> present =
                SectionFile.of(StorageTypes.PATH, target.files().readIfFile(StorageTypes.PATH))
                        .find(id);
        return present.isPresent() ? present : former.find(id);
    }

    /** A guest reads its configuration when it starts. */
    private boolean isUnused() {
        return editedAt.isPresent()
                && target.api()
                        .filter(api -> !api.mayHaveStarted(guest, editedAt.get()))
                        .isPresent();
    }
}
