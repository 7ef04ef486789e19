package org.jpmxcfs.fuse.history.change;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.util.Sha256;

/**
 * Prints the values of settings, so that two different values never give the same text. Secrets
 * must be masked before, because the checksum of a cut value would confirm a guess.
 *
 * @param charsMax a longer value is cut
 */
public record ValueText(int charsMax) {
    /** For the rows of the history. A firewall rule with two networks and a comment fits. */
    public static final ValueText ROW = new ValueText(160);

    /** For previews and blame. */
    public static final ValueText WHOLE = new ValueText(Integer.MAX_VALUE);

    private static final String CUT = "...";
    private static final int CONTEXT_CHARS = 24;
    private static final int CHECKSUM_BYTES = 4;

    /** These look like a space, or like nothing. */
    private static final Pattern ODD_SPACE =
            Pattern.compile("[\\u00a0\\u2000-\\u200b\\u202f\\u205f]");

    /** Two values, of which the same beginning and end may have been left out. */
    public record Pair(String before, String after) {}

    /** A value on one line. It is in quotes, with escapes, if a part of it would not be visible. */
    public String of(String value) {
        return cut(visible(value));
    }

    /** Such as {@code 4096 -> 512}. Of long values, the part that differs is kept. */
    public String ofChange(String before, String after) {
        Pair shown = cut(visible(before), visible(after));
        return shown.before + " -> " + shown.after;
    }

    private static String visible(String value) {
        if (!value.isEmpty()
                && value.equals(value.strip())
                && !value.startsWith("\"")
                && !Printable.CONTROL.matcher(value).find()
                && !ODD_SPACE.matcher(value).find()) {
            return value;
        }
        String escaped = Printable.line(value.replace("\\", "\\\\").replace("\"", "\\\""));
        return '"'
                + ODD_SPACE
                        .matcher(escaped)
                        .replaceAll(space -> Matcher.quoteReplacement(escape(space.group())))
                + '"';
    }

    private static String escape(String space) {
        return "\\u%04x".formatted(space.codePointAt(0));
    }

    /** A text, or its beginning and a checksum that stands for the rest. */
    public String cut(String text) {
        if (fits(text)) {
            return text;
        }
        byte[] digest = Sha256.of(text.getBytes(StandardCharsets.UTF_8));
        return "%s%s [%s]"
                .formatted(
                        text.substring(0, text.offsetByCodePoints(0, charsMax)),
                        CUT,
                        HexFormat.of().formatHex(digest, 0, CHECKSUM_BYTES));
    }

    /** Two texts; if one is too long, both lose most of their common beginning and end. */
    public Pair cut(String before, String after) {
        if ((fits(before) && fits(after)) || before.equals(after)) {
            return new Pair(cut(before), cut(after));
        }
        int[] one = before.codePoints().toArray();
        int[] other = after.codePoints().toArray();
        int start = Arrays.mismatch(one, other);
        int end = 0;
        while (end < Math.min(one.length, other.length) - start
                && one[one.length - 1 - end] == other[other.length - 1 - end]) {
            end++;
        }
        return new Pair(cut(without(one, start, end)), cut(without(other, start, end)));
    }

    private static String without(int[] text, int commonAtStart, int commonAtEnd) {
        int from = Math.max(0, commonAtStart - CONTEXT_CHARS);
        int to = text.length - Math.max(0, commonAtEnd - CONTEXT_CHARS);
        return (from > 0 ? CUT : "")
                + new String(text, from, to - from)
                + (to < text.length ? CUT : "");
    }

    private boolean fits(String text) {
        return text.codePointCount(0, text.length()) <= charsMax;
    }
}
