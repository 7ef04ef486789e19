package org.jpmxcfs.fuse.history.legacy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;

/**
 * Lists the changes of files from the journal: each step, or the saves that {@link EditGrouping}
 * makes of them.
 *
 * @param isWanted selects changes beside the filter
 */
public record StepListing(
        LiveHistory history,
        String path,
        ChangeFilter filter,
        Predicate<PathChange> isWanted,
        boolean isBySteps) {

    /** The newest changes, oldest first. */
    public List<PathChange> newest(int count) throws IOException {
        return new EditSearch(history, path, isBySteps, Integer.MAX_VALUE)
                .newest(Long.MAX_VALUE, count, filter, isWanted);
    }

    /** Passes changes to a consumer, oldest first, until that returns false. */
    public void forEach(Predicate<PathChange> out) throws IOException {
        AtomicBoolean goesOn = new AtomicBoolean(true);
        Consumer<PathChange> match =
                change -> {
                    if (goesOn.get() && filter.matches(change) && isWanted.test(change)) {
                        goesOn.set(out.test(change));
                    }
                };
        EditGrouping grouping = new EditGrouping(match);
        Consumer<PathChange> steps = isBySteps ? match : grouping::add;
        history.forEach(
                path,
                filter.after(history),
                filter.last(history),
                filter.selection(),
                step -> {
                    steps.accept(step);
                    return goesOn.get();
                });
        grouping.finish();
    }
}
