package org.jpmxcfs.materializer.history;

import java.util.List;
import java.util.function.Predicate;
import org.jpmxcfs.log.model.Author;

/**
 * Selects changes by what an index knows even of those that it omits. So a query for few of them
 * reads few entries.
 *
 * @param by selects authors, whose process and request may be missing
 * @param path selects the files below a directory; the history of one file has all of its changes
 */
public record Selection(Predicate<Author> by, Predicate<String> path) {
    public static final Selection ALL = new Selection(by -> true, path -> true);

    /** Whether a change is selected; a move is if one of its two paths is. */
    public boolean includes(PathChange change) {
        return by.test(change.by())
                && (change.takeover() != null
                        ? includes(change.takeover())
                        : path.test(change.path())
                                || (change.target() != null && path.test(change.target())));
    }

    /** A transfer is left out if it has changed files, and none of them is selected. */
    private boolean includes(TransferSummary transfer) {
        List<String> paths =
                transfer.sizes().keySet().stream().filter(name -> !name.isEmpty()).toList();
        return paths.isEmpty() || paths.stream().anyMatch(path);
    }
}
