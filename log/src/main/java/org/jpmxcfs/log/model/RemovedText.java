package org.jpmxcfs.log.model;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stands for the removed end of a request or a log line: {@code <****>}, of the same length. It is
 * printable, because members of all versions pass log lines on to Proxmox.
 */
public final class RemovedText {
    /** The length of the shortest mark. */
    public static final int LENGTH_MIN = 4;

    private static final Pattern MARK = Pattern.compile("<\\*{2,}>");

    private RemovedText() {}

    /** Replaces all but the first characters; the same text if too few follow them. */
    public static String keeping(int keptLength, String text) {
        int length = text.length() - keptLength;
        return length < LENGTH_MIN
                ? text
                : text.substring(0, keptLength) + '<' + "*".repeat(length - 2) + '>';
    }

    /** The number of characters before the mark; all of them if there is none. */
    public static int keptLength(String text) {
        Matcher mark = MARK.matcher(text);
        return mark.find() ? mark.start() : text.length();
    }

    public static boolean isIn(String text) {
        return keptLength(text) < text.length();
    }

    /** Whether the request or the log line of an entry has lost its end. */
    public static boolean isIn(Entry entry) {
        return isIn(entry.by().apiRequest())
                || (entry.mutation() instanceof Mutation.LogMessage line && isIn(line.text()));
    }
}
