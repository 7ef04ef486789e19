package org.jpmxcfs.fuse.history;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.util.RefusedException;

/** Finds a name that was typed in another letter case. An exact match always wins. */
public final class LetterCase {
    private LetterCase() {}

    /** The word if it is one of the names; otherwise the names that differ from it only in case. */
    public static List<String> matches(String word, Collection<String> names) {
        return names.contains(word)
                ? List.of(word)
                : names.stream().filter(word::equalsIgnoreCase).distinct().sorted().toList();
    }

    /**
     * The only match, for a command that writes; empty if there is none.
     *
     * @throws RefusedException if there are several
     */
    public static Optional<String> only(String word, Collection<String> names)
            throws RefusedException {
        List<String> matches = matches(word, names);
        if (matches.size() > 1) {
            throw new RefusedException(
                    Printable.line("%s may mean %s".formatted(word, String.join(" or ", matches))),
                    "give one of these, in its exact letter case");
        }
        return matches.stream().findFirst();
    }
}
