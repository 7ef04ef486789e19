package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.reversal.GuestUpdate;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.materializer.views.GuestPath;

/** Lets a restoration rename a storage in {@code storage.cfg} and in its guests, or in neither. */
final class RenamedStorages {
    private RenamedStorages() {}

    /** Refuses the actions that would leave a restored guest without the storage of a disk. */
    static void keepWithGuests(List<Action> actions, SharedFiles now) throws IOException {
        Optional<byte[]> present = now.readIfFile(StorageTypes.PATH);
        Optional<byte[]> result = present;
        for (int i = 0; i < actions.size(); i++) {
            Action action = actions.get(i);
            if (action.path().equals(StorageTypes.PATH)) {
                Optional<String> refusal = stillUsed(actions, action);
                if (refusal.isPresent()) {
                    actions.set(i, action.refused(refusal.get()));
                } else {
                    result = action.wanted();
                }
            }
        }
        SectionFile storages = SectionFile.of(StorageTypes.PATH, result);
        actions.replaceAll(action -> requireStorages(action, storages));
    }

    /** Why the storages cannot go back: a disk stays on one that would be removed. */
    private static Optional<String> stillUsed(List<Action> actions, Action storages) {
        SectionFile present = SectionFile.of(StorageTypes.PATH, storages.present());
        SectionFile wanted = SectionFile.of(StorageTypes.PATH, storages.wanted());
        for (Action action : actions) {
            Optional<String> removed =
                    exchange(action).filter(_ -> action.refusal().isPresent()).stream()
                            .flatMap(update -> update.present().storages().stream())
                            .filter(id -> has(present, id) && !has(wanted, id))
                            .findFirst();
            if (removed.isPresent()) {
                return Optional.of(
                        "%s still uses storage %s, which this version of storage.cfg lacks; to restore storage.cfg anyway, restore that file alone"
                                .formatted(
                                        ObjectFile.keyOf(GuestPath.parse(action.path())),
                                        removed.get()));
            }
        }
        return Optional.empty();
    }

    private static Action requireStorages(Action action, SectionFile storages) {
        return exchange(action).filter(_ -> action.refusal().isEmpty()).stream()
                .flatMap(GuestUpdate::gainedStorages)
                .filter(id -> !has(storages, id))
                .findFirst()
                .map("storage %s is not defined; restore storage.cfg too"::formatted)
                .map(action::refused)
                .orElse(action);
    }

    private static Optional<GuestUpdate> exchange(Action action) {
        return action.guestUpdate().filter(GuestUpdate::exchangesDisk);
    }

    private static boolean has(SectionFile storages, String id) {
        return id.equals(StorageTypes.BUILT_IN) || storages.find(id).isPresent();
    }
}
