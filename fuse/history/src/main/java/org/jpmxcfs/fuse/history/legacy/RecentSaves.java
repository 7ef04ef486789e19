package org.jpmxcfs.fuse.history.legacy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.TaskKind;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.TransferSummary;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Describes the saves of single files as object changes, for the subjects of git's commits, which
 * must stay as they were released. It applies their entries, and keeps the newest versions of files
 * with objects. One thread.
 */
public final class RecentSaves {
    private static final long KEPT_BYTES_MAX = 8 << 20;
    private static final int KEPT_MAX = 8 << 10;

    /** What an entry did to a file; a content is empty if the file was not there. */
    private record Step(long index, String path, Optional<byte[]> before, Optional<byte[]> after) {
        long bytes() {
            return before.map(one -> one.length).orElse(0)
                    + (long) after.map(one -> one.length).orElse(0);
        }
    }

    private final Replayer replayer;
    private final Deque<Step> steps = new ArrayDeque<>();
    private long keptBytes;
    private long unknownIndex; // steps up to this entry may be missing

    public RecentSaves(Replayer replayer) {
        this.replayer = replayer;
        this.unknownIndex = replayer.tree().appliedIndex();
    }

    /** Applies the next entry, as {@link Replayer#change} does. */
    public PathChange apply(Entry entry) throws IOException {
        List<String> paths =
                Replayer.pathsOf(entry, replayer.tree()).stream()
                        .filter(ObjectFile::hasObjects)
                        .toList();
        List<Optional<byte[]>> before = paths.stream().map(this::content).toList();
        PathChange change = replayer.change(entry);
        for (int i = 0; change != null && i < paths.size(); i++) {
            keep(new Step(change.index(), paths.get(i), before.get(i), content(paths.get(i))));
        }
        return change;
    }

    /** Applies all entries up to one that the journal has. */
    public void applyUpTo(long index) throws IOException {
        while (replayer.tree().appliedIndex() < index) {
            apply(replayer.next(index));
        }
    }

    private Optional<byte[]> content(String path) {
        Tree tree = replayer.tree();
        Attributes file = tree.find(path);
        return file == null || file.isDirectory()
                ? Optional.empty()
                : Optional.of(tree.content(file.inode()).toBytes());
    }

    private void keep(Step step) {
        steps.add(step);
        keptBytes += step.bytes();
        while (keptBytes > KEPT_BYTES_MAX || steps.size() > KEPT_MAX) {
            Step oldest = steps.remove();
            keptBytes -= oldest.bytes();
            unknownIndex = oldest.index();
        }
    }

    /**
     * A save whose entries were applied here, for {@link ChangeWords}; to be asked for once. It has
     * only files if it is a takeover, or if its versions are no longer kept.
     */
    public Change take(PathChange save, NodeNames nodes) {
        ChangeHead head =
                new ChangeHead(
                        save.index(),
                        Optional.empty(),
                        save.firstIndex(),
                        save.timeMillis(),
                        save.origin(),
                        nodes.of(save.origin()),
                        withoutRestore(save.by()),
                        ChangeOrigin.ofProgram(save.by()),
                        Optional.ofNullable(save.takeover()).map(summary -> summary.text(nodes)),
                        Optional.empty(),
                        "");
        if (save.takeover() != null) {
            return new Change(
                    head,
                    save.takeover().configurationPaths().stream()
                            .map(path -> takenOver(save, path))
                            .toList());
        }
        boolean isMoved = save.target() != null && ChangeFilter.isInView(save.path());
        String from = isMoved ? save.path() : save.place();
        List<Step> ofSource = removeSteps(save, from);
        List<Step> ofPlace = isMoved ? removeSteps(save, save.place()) : ofSource;
        if (save.firstIndex() <= unknownIndex || ofSource.isEmpty() || ofPlace.isEmpty()) {
            boolean wasThere = isMoved || save.sizeBefore() != PathChange.ABSENT;
            boolean isThere = save.sizeAfter() != PathChange.ABSENT;
            return new Change(
                    head, List.of(withoutObjects(save, from, save.place(), wasThere, isThere)));
        }
        Step whole =
                new Step(
                        save.index(),
                        save.place(),
                        ofSource.getFirst().before(),
                        ofPlace.getLast().after());
        return new Change(head, List.of(withObjects(head, save, from, whole)));
    }

    private List<Step> removeSteps(PathChange save, String path) {
        List<Step> own =
                steps.stream()
                        .filter(step -> step.index() >= save.firstIndex())
                        .filter(step -> step.index() <= save.index() && step.path().equals(path))
                        .toList();
        steps.removeAll(own);
        keptBytes -= own.stream().mapToLong(Step::bytes).sum();
        return own;
    }

    private static ChangedFile takenOver(PathChange save, String path) {
        TransferSummary.Sizes sizes = save.takeover().sizes().get(path);
        return withoutObjects(
                save,
                path,
                path,
                sizes.before() != PathChange.ABSENT,
                sizes.after() != PathChange.ABSENT);
    }

    private static ChangedFile withoutObjects(
            PathChange save, String from, String to, boolean wasThere, boolean isThere) {
        return new ChangedFile(
                wasThere || !isThere ? Optional.of(from) : Optional.empty(),
                isThere ? Optional.of(to) : Optional.empty(),
                save.firstIndex() - 1,
                save.index(),
                save.kind() == PathChange.Kind.MAKE_DIRECTORY,
                Optional.empty(),
                List.of(),
                save.kind() != PathChange.Kind.SET_MTIME);
    }

    private static ChangedFile withObjects(
            ChangeHead head, PathChange save, String from, Step whole) {
        String to = whole.path();
        ChangedFile plain =
                withoutObjects(
                        save, from, to, whole.before().isPresent(), whole.after().isPresent());
        Optional<ObjectFile> before = ObjectFile.read(from, whole.before());
        Optional<ObjectFile> after = ObjectFile.read(to, whole.after());
        Optional<ObjectKey> guest = guestAt(to);
        boolean isOneThing = from.equals(to) || (guest.isPresent() && guest.equals(guestAt(from)));
        if (before.isEmpty() || after.isEmpty() || !isOneThing) {
            return plain;
        }
        List<ObjectChange> objects = new ArrayList<>();
        before.get()
                .changesTo(after.get())
                .forEach(change -> objects.add(Disclosure.WITHOUT_SECRETS.of(change)));
        guest.ifPresent(key -> objects.addAll(location(key, plain)));
        return new ChangedFile(
                plain.pathBefore(),
                plain.pathAfter(),
                plain.indexBefore(),
                plain.indexAfter(),
                plain.isDirectory(),
                guest.map(key -> owner(head, before.get().find(key), after.get().find(key))),
                objects,
                !before.get().otherLines().equals(after.get().otherLines()));
    }

    private static Optional<ObjectKey> guestAt(String path) {
        return Optional.ofNullable(GuestPath.parse(path)).map(ObjectFile::keyOf);
    }

    /** A guest keeps its name while its file has none: Proxmox empties it before it deletes it. */
    private static ChangedFile.Owner owner(
            ChangeHead head, Optional<ConfigObject> before, Optional<ConfigObject> after) {
        return new ChangedFile.Owner(
                0,
                after.flatMap(ConfigObject::guestName)
                        .or(() -> before.flatMap(ConfigObject::guestName))
                        .orElse(""),
                after.filter(_ -> head.hasTask(TaskKind.ROLLBACK))
                        .flatMap(guest -> guest.setting("parent")));
    }

    /** The change of a guest's node, if there is one. */
    private static List<ObjectChange> location(ObjectKey guest, ChangedFile file) {
        Optional<String> before = file.pathBefore().map(path -> GuestPath.parse(path).node());
        Optional<String> after = file.pathAfter().map(path -> GuestPath.parse(path).node());
        SettingChange node = new SettingChange(GuestLife.NODE, ValueForm.TEXT, before, after);
        ObjectKey key = guest.withSection(GuestLife.LOCATION);
        return before.equals(after)
                ? List.of()
                : List.of(new ObjectChange(key, ObjectChange.Effect.CHANGED, List.of(node)));
    }

    /** The label of a restore has a local time, and a commit must be the same in every zone. */
    private static Author withoutRestore(Author by) {
        return UndoRange.of(by).flatMap(UndoRange::restoredTo).isPresent()
                ? by.workingFor(by.apiUser(), "")
                : by;
    }
}
