package org.jpmxcfs.fuse.history.legacy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.PathChange;

/**
 * Live changes on their way from the journal to a reader. Steps are grouped into whole changes,
 * which can be taken after the pause that completes them, or passed on at once.
 */
public final class EditQueue {
    private static final long PAUSE_NANOS =
            TimeUnit.MILLISECONDS.toNanos(EditGrouping.PAUSE_MILLIS_MAX);

    /** The user of a worker of Proxmox's API follows after about two seconds, or never. */
    private static final long USER_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    /** Another node reports the author of its step within half a second, or never. */
    private static final long REPORT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final int COMPLETE_MAX = 1_000;

    /** Taken steps to keep, because the rename of a temporary file may follow. */
    private static final int KEPT_MAX = 100;

    private final Predicate<PathChange> isWanted;
    private final boolean isBySteps;
    private final List<PathChange> complete = new ArrayList<>();
    private final EditGrouping grouping = new EditGrouping(this::pass);
    private final Deque<Look> looks = new ArrayDeque<>(); // those less than a pause ago
    private final List<PathChange> kept = new ArrayList<>();
    private final List<Held> held = new ArrayList<>(); // from the first that waits for its user
    private long lastIndex;

    private record Held(long nanos, PathChange step) {}

    /** How far the steps had come when the reader asked. */
    private record Look(long nanos, long lastIndex) {}

    public EditQueue(Predicate<PathChange> isWanted, boolean isBySteps) {
        this.isWanted = isWanted;
        this.isBySteps = isBySteps;
    }

    private void pass(PathChange change) {
        if (isWanted.test(change)) {
            complete.add(change);
        }
    }

    public void add(PathChange step) {
        if (isBySteps) {
            complete.add(step); // a temporary file may become a wanted one
        } else {
            held.add(new Held(System.nanoTime(), step));
            release();
        }
    }

    /** Gives the steps that wait for their user that of a later entry. */
    public void name(LateAuthor late) {
        held.replaceAll(one -> new Held(one.nanos(), late.applyTo(one.step())));
    }

    /** Groups the steps up to the first one that has not waited long enough for its user. */
    private void release() {
        int count = 0;
        for (Held next : held) {
            PathChange step = next.step();
            boolean isWaiting =
                    System.nanoTime() - next.nanos() < waitNanos(step)
                            && !BackgroundPaths.isAny(step.path());
            if (isWaiting && held.size() - count < COMPLETE_MAX) {
                break;
            }
            count++;
            if (isWanted.test(step)) {
                grouping.add(step);
                lastIndex = step.index();
            }
        }
        held.subList(0, count).clear();
    }

    private static long waitNanos(PathChange step) {
        if (step.by().awaitsUser()) {
            return USER_NANOS_MAX;
        }
        return step.by().isKnown() || step.origin() == 0 ? 0 : REPORT_NANOS_MAX;
    }

    /** Whether changes must be taken before more are added. */
    public boolean isFull() {
        return complete.size() >= COMPLETE_MAX;
    }

    /** Removes the changes that can be shown now, and returns them, oldest first. */
    public List<PathChange> take() {
        if (isBySteps) {
            return takeSteps();
        }
        release();
        long now = System.nanoTime();
        if (looks.isEmpty() || looks.getLast().lastIndex() != lastIndex) {
            looks.add(new Look(now, lastIndex));
        }
        while (!looks.isEmpty() && now - looks.getFirst().nanos() > PAUSE_NANOS) {
            grouping.passUntil(looks.removeFirst().lastIndex());
        }
        return taken();
    }

    private List<PathChange> takeSteps() {
        long takenIndex = kept.isEmpty() ? 0 : kept.get(kept.size() - 1).index();
        kept.subList(0, Math.max(0, kept.size() - KEPT_MAX)).clear();
        kept.addAll(taken());
        return AtomicWrites.combine(kept).stream()
                .filter(change -> change.index() > takenIndex && !ChangeFilter.isUnfinished(change))
                .filter(isWanted)
                .toList();
    }

    private List<PathChange> taken() {
        List<PathChange> taken = List.copyOf(complete);
        complete.clear();
        return taken;
    }
}
