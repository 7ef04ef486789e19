package org.jpmxcfs.fuse.history.legacy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.log.util.BinarySearch;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;

/** Finds the newest changes of a path, as {@link EditGrouping} makes them, or their steps. */
public final class EditSearch {
    /** Steps to read at first, and how many times as many each next time. */
    private static final int STEPS_MIN = 1 << 10;

    private static final int STEPS_FACTOR = 8;

    /** Entries after a change in which its other steps may be. */
    private static final long REACH_ENTRIES = 4 << 10;

    private final LiveHistory history;
    private final String path;
    private final boolean isBySteps;
    private final int stepsMax;
    private long reached; // all changes after this entry were searched

    public EditSearch(LiveHistory history, String path) {
        this(history, path, false, Integer.MAX_VALUE);
    }

    /** Searches only some of the newest steps; {@link #reached} says how far they go. */
    public EditSearch(LiveHistory history, String path, boolean isBySteps, int stepsMax) {
        this.history = history;
        this.path = path;
        this.isBySteps = isBySteps;
        this.stepsMax = stepsMax;
    }

    /** An entry up to which the last search found nothing because of its limit; 0 for none. */
    public long reached() {
        return reached;
    }

    /**
     * The newest changes that match, oldest first: as many as are wanted, or all if there are
     * fewer. A change must also meet the condition {@code isWanted}.
     */
    public List<PathChange> newest(
            long before, int count, ChangeFilter filter, Predicate<PathChange> isWanted)
            throws IOException {
        return newest(before, count, filter, filter.after(history), isWanted.and(filter::matches));
    }

    /** The change with this number; otherwise the one that an entry is part of. */
    public Optional<PathChange> with(long index) throws IOException {
        Predicate<PathChange> has = one -> one.firstIndex() <= index && index <= one.index();
        List<PathChange> found =
                newest(index + REACH_ENTRIES, Integer.MAX_VALUE, ChangeFilter.ALL, index, has);
        return found.stream()
                .filter(change -> change.index() == index)
                .findFirst()
                .or(() -> found.stream().findFirst());
    }

    private List<PathChange> newest(
            long before, int count, ChangeFilter filter, long after, Predicate<PathChange> isWanted)
            throws IOException {
        long end = Math.min(before - 1, filter.last(history));
        long further = isBySteps ? 1 : REACH_ENTRIES;
        long reach = end >= Long.MAX_VALUE - further ? Long.MAX_VALUE : end + further;
        int max = isBySteps ? Math.max(1, count) : STEPS_MIN;
        while (true) {
            List<PathChange> steps = history.changesOf(path, reach, max, filter.selection());
            List<PathChange> changes = isBySteps ? steps : EditGrouping.of(steps);
            List<PathChange> all =
                    changes.stream().filter(isWanted.and(c -> c.index() < before)).toList();
            List<PathChange> found = all.subList(Math.max(0, all.size() - count), all.size());
            boolean isEnough =
                    steps.size() < max
                            || (found.size() == count || steps.get(0).index() <= after)
                                    && (isBySteps
                                            || found.stream().allMatch(c -> isWhole(c, steps)));
            if (isEnough || max >= stepsMax) {
                reached = isEnough ? 0 : steps.get(0).index();
                return found;
            }
            max = (int) Math.min(stepsMax, (long) STEPS_FACTOR * max);
        }
    }

    /** Whether no step of a change is missing: there was a pause before the first one. */
    private static boolean isWhole(PathChange change, List<PathChange> steps) {
        int first =
                BinarySearch.firstFrom(
                        steps.size(), i -> steps.get(i).index() < change.firstIndex());
        return !EditGrouping.isTogether(steps.get(0).timeMillis(), steps.get(first).timeMillis());
    }
}
