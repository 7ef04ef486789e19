package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.reversal.GuestSettings;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Selection;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Tells whether the guest that has an id now is the one that had it after some entry. Ids are used
 * again, and so are the names of disks: the old configuration would name the new guest's data.
 *
 * <p>A destroyed guest that came back, by an undo or from a backup, is the same guest.
 */
public final class GuestIdentity {
    private final Timeline timeline;
    private final long index;
    private List<PathChange> later; // creations and deletions of guests; null until needed

    public GuestIdentity(Timeline timeline, long index) {
        this.timeline = timeline;
        this.index = index;
    }

    /** Refuses unless a past configuration and the present one are of the same guest. */
    public void requireSame(GuestPath past, byte[] pastContent, GuestPath present, byte[] content)
            throws IOException {
        if (past.type() != present.type()
                || !isSame(present, GuestDefinition.of(pastContent), GuestDefinition.of(content))) {
            throw new RefusedException(
                    "%s is another guest now, which was given the same id"
                            .formatted(ObjectFile.keyOf(present)),
                    "'jpmxcfs restore %s --at=%d --into=DIR' saves the old configuration elsewhere"
                            .formatted(past, index));
        }
    }

    private boolean isSame(GuestPath guest, GuestDefinition past, GuestDefinition present)
            throws IOException {
        if (past.hasSameIdentity(present)) {
            return true;
        }
        List<PathChange> changes =
                later().stream()
                        .filter(change -> change.takeover() != null || isOf(guest, change.place()))
                        .toList();
        Optional<PathChange> deletion =
                changes.stream().filter(GuestIdentity::isDeletion).findFirst();
        if (deletion.isEmpty()) {
            // An editor creates the file again, too, and a takeover hides what happened meanwhile.
            return changes.isEmpty() || !past.isAnotherThan(present);
        }
        PathChange last = changes.get(changes.size() - 1);
        if (isDeletion(last)) {
            return true; // the present content is only planned: the guest is being brought back
        }
        Optional<GuestSettings> destroyed = lastSettings(deletion.get());
        Optional<GuestSettings> created = read(last, last.index());
        return destroyed.isPresent()
                && created.isPresent()
                && destroyed.get().all().equals(created.get().all());
    }

    /** What a guest had before its destruction began. Proxmox first replaces all by a lock. */
    private Optional<GuestSettings> lastSettings(PathChange deletion) throws IOException {
        Optional<GuestSettings> last = read(deletion, deletion.index() - 1);
        if (last.filter(settings -> settings.all().isEmpty()).isEmpty()) {
            return last;
        }
        List<PathChange> saves =
                find(deletion.path()::equals, change -> change.index() < deletion.index());
        return saves.isEmpty()
                ? last
                : read(deletion, saves.get(saves.size() - 1).firstIndex() - 1);
    }

    private Optional<GuestSettings> read(PathChange change, long entry) throws IOException {
        if (change.takeover() != null) {
            return Optional.empty();
        }
        Optional<PathVersion> file =
                new PastFiles(timeline, ProgressListener.NONE).at(change.place(), entry);
        return GuestSettings.read(
                GuestPath.parse(change.place()), file.flatMap(PathVersion::content));
    }

    private List<PathChange> later() throws IOException {
        if (later == null) {
            later =
                    find(
                            path -> GuestPath.parse(path) != null,
                            change -> isDeletion(change) || mayCreate(change));
        }
        return later;
    }

    /** The wanted changes of some files of nodes since the entry, oldest first. */
    private List<PathChange> find(Predicate<String> isFile, Predicate<PathChange> isWanted)
            throws IOException {
        List<PathChange> found = new ArrayList<>();
        long last = timeline.lastIndex();
        // A save is one change only together with the steps of its temporary file.
        Selection files =
                new Selection(by -> true, path -> isFile.test(AtomicWrites.targetOf(path)));
        LiveHistory history = timeline.history(ProgressListener.NONE);
        history.forEach(
                "nodes",
                index,
                last,
                files,
                change -> {
                    if (change.index() > index
                            && (change.takeover() != null || isFile.test(change.place()))
                            && isWanted.test(change)) {
                        found.add(change);
                    }
                    return true;
                });
        return found;
    }

    private static boolean isDeletion(PathChange change) {
        return change.kind() == PathChange.Kind.DELETE;
    }

    private static boolean mayCreate(PathChange change) {
        boolean isMigration = change.target() != null && GuestPath.parse(change.path()) != null;
        return change.takeover() != null
                || (change.sizeBefore() == PathChange.ABSENT && !isMigration);
    }

    private static boolean isOf(GuestPath guest, String path) {
        GuestPath other = GuestPath.parse(path);
        return other != null && other.id() == guest.id();
    }
}
