package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.StepListing;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;

/**
 * Lists the changes of the view together with those of the files that it does not {@linkplain
 * HistoryView#covers cover}, which are read from the journal.
 */
public final class CompleteListing {
    private static final int PAGE_CHANGES = 1 << 10;

    private final HistoryView view;
    private final ChangeQuery query;
    private final StepListing others;
    private final NodeNames nodes;
    private final Deque<Change> page = new ArrayDeque<>(); // of the view, not yet passed on
    private long pagedTo; // the number of the last change that was read from the view
    private boolean isViewRead;
    private boolean goesOn = true;

    public CompleteListing(HistoryView view, LiveHistory history, ChangeQuery query) {
        this.view = view;
        this.query = query;
        this.nodes = history.nodes();
        Predicate<String> isOther = query.filter().path().and(path -> !HistoryView.covers(path));
        this.others =
                new StepListing(
                        history,
                        query.subject().path(),
                        query.filter().of(isOther),
                        change ->
                                change.takeover() == null
                                        && !HistoryView.covers(change.path())
                                        && !HistoryView.covers(change.place()),
                        false);
    }

    /** The newest changes, oldest first. */
    public List<Change> newest(int count) throws IOException {
        List<Change> all = new ArrayList<>(view.newest(query, count));
        others.newest(count).forEach(edit -> all.add(changeOf(edit)));
        all.sort(Comparator.comparingLong(change -> change.head().number()));
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    /** Passes changes to a consumer, oldest first, until that returns false. Call it once. */
    public void forEach(Predicate<Change> out) throws IOException {
        try {
            others.forEach(
                    edit -> {
                        passViewUpTo(edit.index(), out);
                        goesOn = goesOn && out.test(changeOf(edit));
                        return goesOn;
                    });
            passViewUpTo(Long.MAX_VALUE, out);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void passViewUpTo(long number, Predicate<Change> out) {
        while (goesOn && hasNext() && page.getFirst().head().number() <= number) {
            goesOn = out.test(page.removeFirst());
        }
    }

    private boolean hasNext() {
        if (page.isEmpty() && !isViewRead) {
            try {
                new ChangeSearch(view.database(), query)
                        .after(pagedTo)
                        .forEach(false, change -> page.add(change) && page.size() < PAGE_CHANGES);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            isViewRead = page.size() < PAGE_CHANGES;
            pagedTo = page.isEmpty() ? pagedTo : page.getLast().head().number();
        }
        return !page.isEmpty();
    }

    private Change changeOf(PathChange edit) {
        boolean wasThere = edit.sizeBefore() != PathChange.ABSENT;
        boolean isThere = edit.sizeAfter() != PathChange.ABSENT;
        ChangedFile file =
                new ChangedFile(
                        Optional.of(edit.path()).filter(path -> wasThere),
                        Optional.of(edit.place()).filter(path -> isThere),
                        edit.firstIndex() - 1,
                        edit.index(),
                        edit.kind() == PathChange.Kind.MAKE_DIRECTORY,
                        Optional.empty(),
                        List.of(),
                        edit.kind() != PathChange.Kind.SET_MTIME);
        ChangeHead head =
                new ChangeHead(
                        edit.index(),
                        edit.firstIndex(),
                        edit.timeMillis(),
                        edit.origin(),
                        nodes.of(edit.origin()),
                        edit.by(),
                        Optional.empty());
        return new Change(head, List.of(file));
    }
}
