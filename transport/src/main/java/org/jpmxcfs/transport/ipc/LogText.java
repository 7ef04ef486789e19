package org.jpmxcfs.transport.ipc;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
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
    private static final int ESCAPE_LENGTH = 6; // a backslash, u and four digits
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
        int escape = text.indexOf("\\u");
        if (escape < 0) {
            return text;
        }
        StringBuilder decoded = new StringBuilder(text.length());
        int from = 0;
        while (escape >= 0) {
            int code = code(text, escape);
            decoded.append(text, from, escape);
            if (code >= 0) {
                decoded.append((char) code);
                from = escape + ESCAPE_LENGTH;
            } else {
                decoded.append('\\');
                from = escape + 1;
            }
            escape = text.indexOf("\\u", from);
        }
        return decoded.append(text, from, text.length()).toString();
    }

    private static int code(String text, int escape) {
        if (escape + ESCAPE_LENGTH > text.length()) {
            return -1;
        }
        int code = 0;
        for (int i = escape + 2; i < escape + ESCAPE_LENGTH; i++) {
            int digit = Character.digit(text.charAt(i), 16);
            if (digit < 0) {
                return -1;
            }
            code = code << 4 | digit;
        }
        return code;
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
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(Names.toBytes(bytes)))
                    .toString();
        } catch (CharacterCodingException notUtf8) {
            return NOT_ASCII.matcher(bytes).replaceAll("?");
        }
    }
}
