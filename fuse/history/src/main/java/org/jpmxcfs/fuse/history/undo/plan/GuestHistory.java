package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Asks the view what has become of a guest. Ids are used again, and so are the names of disks: an
 * old configuration would name the new guest's data.
 */
@FunctionalInterface
public interface GuestHistory {

    /**
     * It is opened only if a guest, an SSH key or an object of SDN is to be restored. The caller
     * does not close it.
     */
    HistoryView view() throws IOException;

    /**
     * The changes of a guest's configuration after an entry, oldest first; empty if the guest that
     * has the id now did not have it then.
     */
    default Optional<List<Change>> changesAfter(long id, long index) throws IOException {
        Optional<GuestLife> life = view().guests().presentSince(id, index);
        if (life.isEmpty()) {
            return Optional.empty();
        }
        ChangeFilter since = ChangeFilter.after(index, path -> GuestPath.parse(path) != null);
        List<Change> changes = new ArrayList<>();
        view().forEach(
                        ChangeQuery.includingQuiet(new Subject.OfGuest(life.get()), since),
                        change ->
                                changes.add(
                                        change.narrowed(file ->
                                                Optional.of(file)
                                                        .filter(it ->
                                                                it.isOfGuest()
                                                                        && it.isOf(life.get())))));
        return Optional.of(changes);
    }

    /** Whether only programs other than Proxmox have changed a file after an entry. */
    default boolean hasOnlyEditsByHand(String path, long index) throws IOException {
        List<Change> changes = new ArrayList<>();
        view().forEach(
                        ChangeQuery.of(
                                new Subject.OfPath(path), ChangeFilter.after(index, _ -> true)),
                        changes::add);
        return !changes.isEmpty()
                && changes.stream().allMatch(it -> it.head().madeBy() == ChangeOrigin.OTHER);
    }

    /** The refusal to give the present guest what another one had after an entry. */
    static RefusedException anotherGuest(GuestPath past, GuestPath present, long index) {
        return new RefusedException(
                "%s is now a different guest with the same id".formatted(ObjectFile.keyOf(present)),
                "'jpmxcfs restore %s --at=%d --into=guest-%d' saves the old configuration elsewhere"
                        .formatted(ShellWord.ofTree(past.toString()), index, past.id()));
    }
}
