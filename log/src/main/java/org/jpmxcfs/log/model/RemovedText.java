package org.jpmxcfs.log.model;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The mask that replaces the redacted end of a request or a log line. It has the form {@code
 * <****>} and is as long as the text that it replaces. It is printable, because members of all
 * versions pass log lines on to Proxmox.
 */
public final class RemovedText {
    /** The length of the shortest mask. */
    public static final int LENGTH_MIN = 4;

    private static final Pattern MARK = Pattern.compile("<\\*{2,}>");

    private RemovedText() {}

    /**
     * Masks everything after the first {@code keptLength} characters. The text is returned
     * unchanged if the rest is shorter than {@link #LENGTH_MIN}.
     */
    public static String keeping(int keptLength, String text) {
        int length = text.length() - keptLength;
        return length < LENGTH_MIN
                ? text
                : text.substring(0, keptLength) + '<' + "*".repeat(length - 2) + '>';
    }

    /** The number of characters before the mask; the whole length if there is no mask. */
    public static int keptLength(String text) {
        Matcher mark = MARK.matcher(text);
        return mark.find() ? mark.start() : text.length();
    }

    public static boolean isIn(String text) {
        return keptLength(text) < text.length();
    }

    /** Whether the request or the log line of an entry contains a mask. */
    public static boolean isIn(Entry entry) {
        return isIn(entry.by().apiRequest())
                || (entry.mutation() instanceof Mutation.LogMessage line && isIn(line.text()));
    }
}
