package org.jpmxcfs.fuse.history.legacy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jpmxcfs.materializer.history.PathChange;

/**
 * Groups the steps by which a program saves a file into one change, as people think of it. A step
 * continues a change if the same person made it on the same node within two seconds.
 *
 * <p>What counts is the file before the first step and after the last one. So a file that a program
 * moves away and writes again has changed, and one that it creates and deletes again is not
 * mentioned. The result has the index of the last step, and the first index of the first one.
 *
 * <p>It keeps only the newest changes, which later steps may continue. One thread.
 */
public final class EditGrouping {
    /** The longest pause between two steps. */
    public static final long PAUSE_MILLIS_MAX = 2_000;

    /** Far more than can be made without a pause. */
    private static final int OPEN_MAX = 32 << 10;

    private final Consumer<PathChange> out;
    private final Set<Draft> open = new LinkedHashSet<>(); // in the order of their last steps
    private final Map<String, Draft> newest = new HashMap<>(); // by path

    /** Consecutive changes of one author to the file at a path. */
    private static final class Draft {
        private final String path;
        private final int sizeBefore; // or ABSENT
        private long firstIndex;
        private PathChange last;
        private boolean isPresent; // after the last step
        private boolean isTouch = true; // nothing but its time was set
        private boolean isDirectory;
        private Draft source; // where its file was before, or null
        private Draft successor; // where its file went, or null

        Draft(String path, PathChange first, int sizeBefore) {
            this.path = path;
            this.sizeBefore = sizeBefore;
            this.firstIndex = first.firstIndex();
            this.last = first;
        }

        boolean goesOnWith(PathChange step) {
            return step.origin() == last.origin()
                    && step.by().person() == last.by().person()
                    && step.by().apiUser().equals(last.by().apiUser())
                    && step.takeover() == null
                    && last.takeover() == null
                    && isTogether(last.timeMillis(), step.timeMillis());
        }

        boolean wasPresent() {
            return sizeBefore != PathChange.ABSENT;
        }

        void add(PathChange step, boolean isPresentNow) {
            firstIndex = Math.min(firstIndex, step.firstIndex());
            last = step;
            isPresent = isPresentNow;
            isTouch &= step.kind() == PathChange.Kind.SET_MTIME;
            isDirectory |= step.kind() == PathChange.Kind.MAKE_DIRECTORY;
        }

        private boolean isMove() {
            return source != null && !source.isPresent;
        }

        /** The change; null if there is none to mention. */
        PathChange result() {
            if (last.takeover() != null) {
                return last;
            }
            boolean isMovedOn = successor != null && successor.isPresent && successor.isMove();
            if (!isPresent && (!wasPresent() || isMovedOn)) {
                return null;
            }
            PathChange.Kind kind = kind();
            boolean isRename = kind == PathChange.Kind.RENAME;
            return new PathChange(
                    last.index(),
                    firstIndex,
                    last.origin(),
                    last.timeMillis(),
                    last.by(),
                    kind,
                    isRename ? source.path : path,
                    isRename ? path : null,
                    isRename && wasPresent(),
                    isRename && !wasPresent() ? source.sizeBefore : sizeBefore,
                    isPresent ? last.sizeAfter() : PathChange.ABSENT,
                    null);
        }

        private PathChange.Kind kind() {
            if (!isPresent) {
                return PathChange.Kind.DELETE;
            }
            if (isMove()) {
                return PathChange.Kind.RENAME;
            }
            if (wasPresent()) {
                return isTouch ? PathChange.Kind.SET_MTIME : PathChange.Kind.WRITE;
            }
            return isDirectory ? PathChange.Kind.MAKE_DIRECTORY : PathChange.Kind.CREATE;
        }
    }

    /** Passes each change to {@code out} once it is complete, in the order of their last steps. */
    public EditGrouping(Consumer<PathChange> out) {
        this.out = out;
    }

    public static List<PathChange> of(List<PathChange> steps) {
        List<PathChange> changes = new ArrayList<>();
        EditGrouping grouping = new EditGrouping(changes::add);
        steps.forEach(grouping::add);
        grouping.finish();
        return changes;
    }

    /** Whether there is no pause between two steps. A clock may have been set back meanwhile. */
    public static boolean isTogether(long oneMillis, long otherMillis) {
        return Math.abs(otherMillis - oneMillis) <= PAUSE_MILLIS_MAX;
    }

    public void add(PathChange step) {
        if (step.target() == null || step.target().equals(step.path())) {
            draft(step.path(), step, step.sizeBefore())
                    .add(step, step.sizeAfter() != PathChange.ABSENT);
        } else {
            Draft from = draft(step.path(), step, step.sizeAfter());
            Draft to =
                    draft(
                            step.target(),
                            step,
                            step.replaces() ? step.sizeBefore() : PathChange.ABSENT);
            from.add(step, false);
            to.add(step, true);
            to.firstIndex = Math.min(to.firstIndex, from.firstIndex);
            to.source = from.wasPresent() ? from : from.source;
            if (to.source != null) {
                to.source.successor = to;
            }
        }
        if (open.size() > OPEN_MAX) {
            passUntilLeft(OPEN_MAX / 2);
        }
    }

    /** The change that a step is part of, which from now on is the newest one. */
    private Draft draft(String path, PathChange step, int sizeBefore) {
        Draft draft = newest.get(path);
        if (draft != null && draft.goesOnWith(step)) {
            open.remove(draft);
        } else {
            draft = new Draft(path, step, sizeBefore);
            newest.put(path, draft);
        }
        open.add(draft);
        return draft;
    }

    /** Passes on the changes whose last step is not after an entry; no step may continue them. */
    public void passUntil(long index) {
        while (!open.isEmpty() && open.iterator().next().last.index() <= index) {
            passUntilLeft(open.size() - 1);
        }
    }

    public void finish() {
        passUntilLeft(0);
    }

    private void passUntilLeft(int count) {
        Iterator<Draft> oldestFirst = open.iterator();
        while (open.size() > count) {
            Draft draft = oldestFirst.next();
            oldestFirst.remove();
            newest.remove(draft.path, draft);
            PathChange change = draft.result();
            if (change != null) {
                out.accept(change);
            }
        }
    }
}
