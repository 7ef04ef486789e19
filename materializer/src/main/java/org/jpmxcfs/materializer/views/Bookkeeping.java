package org.jpmxcfs.materializer.views;

import java.util.regex.Pattern;

/**
 * Recognizes the entries that have the form of a log line only so that all versions can store them.
 * They stay in the journal, and are no part of the cluster log.
 */
public final class Bookkeeping {
    /** Names the author of earlier entries, from the access log. pveproxy itself logs no lines. */
    public static final String ACCESS_LOG_TAG = "pveproxy";

    /** Names the author of earlier entries, from the report of their node. */
    public static final String REPORT_TAG = "jpmxcfs-author";

    /** Restarts the checksum of the tree. */
    public static final String CHECKSUM_TAG = "jpmxcfs-checksum";

    /** The text of a line that names an author; its groups are the first and the last entry. */
    public static final Pattern AUTHOR_TEXT =
            Pattern.compile(".*\\(entries ([0-9]{1,18}) to ([0-9]{1,18})\\)", Pattern.DOTALL);

    private Bookkeeping() {}

    /** Whether a line with this tag and text is such an entry. */
    public static boolean includes(String tag, String text) {
        return switch (tag) {
            case REPORT_TAG, CHECKSUM_TAG -> true;
            case ACCESS_LOG_TAG -> AUTHOR_TEXT.matcher(text).matches();
            default -> false;
        };
    }
}
