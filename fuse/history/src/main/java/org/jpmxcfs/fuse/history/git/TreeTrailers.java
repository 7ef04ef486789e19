package org.jpmxcfs.fuse.history.git;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the message of each of the tree's commits says about its place. Any clone can continue the
 * line from it.
 *
 * @param index the last entry that the commit has
 * @param applied the number of the newest {@link AppliedCommit} before it; 0 if there is none
 * @param excluded the patterns of {@code pull --exclude}
 */
record TreeTrailers(long index, long applied, List<String> excluded) {
    /** An option of git-log(1) that finds such commits. */
    static final String GREP = "--grep=^Entries: ";

    private static final Pattern ENTRIES =
            Pattern.compile("\nEntries: (?:\\d+-)?(\\d{1,18})\\s*\\z");
    private static final Pattern APPLIED = Pattern.compile("\nApplied: (\\d{1,18})(?=\n)");
    private static final Pattern EXCLUDED = Pattern.compile("\nExcluded: ([^\n]+)");

    /** Reads a message; empty if it is not of the tree. */
    static Optional<TreeTrailers> of(String message) {
        Matcher entries = ENTRIES.matcher(message);
        if (!entries.find()) {
            return Optional.empty();
        }
        Matcher applied = APPLIED.matcher(message);
        return Optional.of(
                new TreeTrailers(
                        Long.parseLong(entries.group(1)),
                        applied.find() ? Long.parseLong(applied.group(1)) : 0,
                        EXCLUDED.matcher(message).results().map(line -> line.group(1)).toList()));
    }

    /** The last lines of the message of a state. */
    String text() {
        return text(Long.toString(index));
    }

    /** The last lines of the message of a change that began with an entry. */
    String textFrom(long firstIndex) {
        return text(firstIndex + "-" + index);
    }

    private String text(String entries) {
        StringBuilder text = new StringBuilder();
        excluded.forEach(pattern -> text.append("\nExcluded: ").append(pattern));
        if (applied > 0) {
            text.append("\nApplied: ").append(applied);
        }
        return text.append("\nEntries: ").append(entries).toString();
    }
}
