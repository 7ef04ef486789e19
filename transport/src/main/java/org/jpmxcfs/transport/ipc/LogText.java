package org.jpmxcfs.transport.ipc;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Names;

/**
 * Text of cluster log messages: printable ASCII, so that it can go to syslog and into JSON. A
 * control character becomes {@code #} and three decimal digits, a character outside ASCII {@code
 * \}{@code uXXXX} (two of these beyond the 16-bit range), as in pmxcfs. Text that is not UTF-8
 * keeps its ASCII, and each other byte becomes a question mark.
 */
public final class LogText {
    private static final int DELETE = 127;
    private static final Pattern ESCAPE = Pattern.compile("\\\\u(\\p{XDigit}{4})");
    private static final Pattern NOT_ASCII = Pattern.compile("[^\\x00-\\x7e]"); // or DELETE

    private LogText() {}

    /** The text of a message, cut to {@link Limits#LOG_TEXT_BYTES_MAX} characters. */
    public static String message(String bytes) {
        return printable(bytes, Limits.LOG_TEXT_BYTES_MAX);
    }

    /** A user or tag, cut to {@link Limits#LOG_NAME_BYTES_MAX} characters. */
    public static String name(String bytes) {
        return printable(bytes, Limits.LOG_NAME_BYTES_MAX);
    }

    /**
     * Replaces every {@code backslash-u-XXXX} by its character. pmxcfs does not escape backslashes
     * in its JSON, and clients depend on that: they send a character outside ASCII in this form and
     * expect the character back. Any other backslash is kept.
     */
    public static String decode(String text) {
        if (!text.contains("\\u")) {
            return text; // as nearly all lines of each read of the log
        }
        return ESCAPE.matcher(text)
                .replaceAll(escape ->
                        Matcher.quoteReplacement(
                                Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
    }

    private static String printable(String bytes, int charactersMax) {
        StringBuilder printable = new StringBuilder();
        for (int character : utf8OrQuestionMarks(bytes).codePoints().toArray()) {
            String next = escaped(character);
            if (printable.length() + next.length() > charactersMax) {
                break; // a part of an escape sequence would decode to another character
            }
            printable.append(next);
        }
        return printable.toString();
    }

    private static String escaped(int character) {
        if (character < ' ' || character == DELETE) {
            return "#%03d".formatted(character);
        }
        return character < DELETE
                ? Character.toString(character)
                : Character.toString(character)
                        .chars()
                        .mapToObj("\\u%04x"::formatted)
                        .collect(Collectors.joining());
    }

    private static String utf8OrQuestionMarks(String bytes) {
        return Names.toExactText(bytes).orElseGet(() -> NOT_ASCII.matcher(bytes).replaceAll("?"));
    }
}
