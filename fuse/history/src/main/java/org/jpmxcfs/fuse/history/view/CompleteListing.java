package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.legacy.StepListing;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;

/**
 * Lists the changes of the view together with those of the files that it does not {@linkplain
 * ChangeFilter#isInView cover}, which are read from the journal.
 *
 * <p>A change shows only its result, so it lacks a file that it has created and deleted again. The
 * steps of such a <em>short-lived</em> file are listed if the query names it, or names a directory
 * that never had a lasting file.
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

    /** The entries from the creation of a short-lived file to its deletion. */
    private record Lifetime(String path, long first, long last) {
        boolean has(PathChange step) {
            return first <= step.index()
                    && step.index() <= last
                    && (path.equals(step.path()) || path.equals(step.place()));
        }
    }

    public CompleteListing(HistoryView view, LiveHistory history, ChangeQuery query)
            throws IOException {
        this.view = view;
        this.query = query;
        this.nodes = history.nodes();
        List<Lifetime> lifetimes = shortLived(view, query);
        Set<String> paths = lifetimes.stream().map(Lifetime::path).collect(Collectors.toSet());
        boolean withUncovered = !query.isAnsweredByView();
        Predicate<String> isOther =
                path -> paths.contains(path) || (withUncovered && !ChangeFilter.isInView(path));
        this.others =
                new StepListing(
                        history,
                        query.subject().path(),
                        query.filter().of(query.filter().path().and(isOther)),
                        step ->
                                (withUncovered && isOutsideView(step) && !isListedRequest(step))
                                        || lifetimes.stream().anyMatch(it -> it.has(step)),
                        /* isBySteps= */ !lifetimes.isEmpty());
    }

    /** Whether a step is a request to HA that the view lists already. */
    private boolean isListedRequest(PathChange step) {
        try {
            return query.withRequests()
                    && step.place().equals(HaQueue.PATH)
                    && step.sizeAfter() > 0
                    && view.head(step.index()).isPresent();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the view alone lacks something that a query asks for. */
    public static boolean isNeeded(HistoryView view, ChangeQuery query) throws IOException {
        return !query.isAnsweredByView() || !shortLived(view, query).isEmpty();
    }

    private static List<Lifetime> shortLived(HistoryView view, ChangeQuery query)
            throws IOException {
        if (!query.isOfFiles() || query.subject().path().isEmpty()) {
            return List.of();
        }
        return view.database()
                .list(
                        """
                        WITH below AS (SELECT id FROM paths WHERE path > ?1 || '/' AND path < ?1 || '0')
                        SELECT p.path, f.first, f.last FROM paths p CROSS JOIN files f ON f.path = p.id
                        WHERE p.id IN (
                            SELECT id FROM paths WHERE path = ?1 UNION ALL SELECT id FROM below
                            WHERE NOT EXISTS (SELECT 1 FROM files WHERE path IN below AND ?2 IN (was, now)))
                        AND f.was NOT IN (?2, ?3) AND f.now NOT IN (?2, ?3) AND f.guest = 0\
                        """,
                        row -> new Lifetime(row.text(1), row.number(2), row.number(3)),
                        query.subject().path(),
                        PathState.FILE.code(),
                        PathState.DIRECTORY.code());
    }

    /** The newest changes, oldest first. */
    public List<Change> newest(int count) throws IOException {
        List<Change> all = new ArrayList<>(view.newest(query, count));
        others.newest(count).forEach(edit -> all.add(changeOf(edit, nodes)));
        all.sort(Comparator.comparingLong(change -> change.head().number()));
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    /** Passes changes to a consumer, oldest first, until that returns false. Call it once. */
    public void forEach(Predicate<Change> out) throws IOException {
        try {
            others.forEach(edit -> {
                passViewUpTo(edit.index(), out);
                goesOn = goesOn && out.test(changeOf(edit, nodes));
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

    /** A save of a file that the view does not cover, as a change. */
    public static Change changeOf(PathChange edit, NodeNames nodes) {
        boolean wasThere = edit.sizeBefore() != PathChange.ABSENT || edit.target() != null;
        boolean isThere = edit.sizeAfter() != PathChange.ABSENT;
        ChangedFile file =
                new ChangedFile(
                        Optional.of(edit.path()).filter(_ -> wasThere),
                        Optional.of(edit.place()).filter(_ -> isThere),
                        edit.firstIndex() - 1,
                        edit.index(),
                        edit.kind() == PathChange.Kind.MAKE_DIRECTORY,
                        Optional.empty(),
                        List.of(),
                        edit.kind() != PathChange.Kind.SET_MTIME);
        ChangeHead head =
                new ChangeHead(
                        edit.index(),
                        Optional.empty(),
                        edit.firstIndex(),
                        edit.timeMillis(),
                        edit.origin(),
                        nodes.of(edit.origin()),
                        edit.by(),
                        ChangeOrigin.ofProgram(edit.by()),
                        Optional.empty(),
                        Optional.empty(),
                        "");
        return new Change(head, List.of(file));
    }

    /** Whether a step is of files that the view does not cover. */
    public static boolean isOutsideView(PathChange step) {
        return step.takeover() == null
                && !ChangeFilter.isInView(step.path())
                && !ChangeFilter.isInView(step.place());
    }
}
