package org.jpmxcfs.fuse.history.service;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.util.UserException;

/** The history does not have a path, but it has longer ones that end with it. */
public final class LongerPathsException extends UserException {
    private static final long serialVersionUID = 1L;

    private final String path;
    private final transient List<String> longer;

    LongerPathsException(String path, List<String> longer) {
        super(suggestion(path, longer));
        this.path = path;
        this.longer = List.copyOf(longer);
    }

    /** The message for a user who may not learn all names; empty if none of the paths is left. */
    public Optional<String> messageFor(Predicate<String> maySee) {
        List<String> seen = longer.stream().filter(maySee).toList();
        return seen.isEmpty() ? Optional.empty() : Optional.of(suggestion(path, seen));
    }

    private static String suggestion(String path, List<String> longer) {
        return "%s is not at the top of the tree; give the whole path: %s"
                .formatted(
                        Printable.path(path),
                        longer.stream().map(Printable::path).collect(Collectors.joining(", ")));
    }
}
