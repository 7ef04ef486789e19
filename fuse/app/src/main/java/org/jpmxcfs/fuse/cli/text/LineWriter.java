package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;

/**
 * The output of a command, as lines that are safe for a terminal. They have names from files,
 * archives and other nodes, in which control characters could hide other lines or change the order
 * of the text. All but tabs and the colours of {@link Terminal} are escaped, also line ends within
 * a line or a value of a format. Only {@code print} leaves text as it is.
 */
public final class LineWriter extends PrintWriter {
    private static final Pattern CONTROL_BUT_TABS =
            Pattern.compile("(?!\t)" + Printable.CONTROL.pattern());
    private static final Pattern CONTROL_BUT_COLOURS =
            Pattern.compile("(?!\033\\[(?:0|3[1236])m)" + CONTROL_BUT_TABS.pattern());

    public LineWriter(Writer out) {
        super(out);
    }

    @Override
    public void println(String line) {
        super.println(safe(line));
    }

    @Override
    public void println(Object value) {
        println(String.valueOf(value));
    }

    @Override
    public PrintWriter format(String format, Object... values) {
        print(
                format.formatted(
                        Stream.of(values)
                                .map(value -> value instanceof Number ? value : safe(value))
                                .toArray()));
        return this;
    }

    /** Escapes colours, too. Text from a file needs this before the program colours it. */
    public static String escaped(String line) {
        return escaped(line, CONTROL_BUT_TABS);
    }

    private static String safe(Object text) {
        return escaped(String.valueOf(text), CONTROL_BUT_COLOURS);
    }

    // JSON stays valid: it escapes what is below a space itself.
    private static String escaped(String text, Pattern unsafe) {
        return unsafe.matcher(text)
                .replaceAll(found -> {
                    char c = found.group().charAt(0);
                    return c == '\n'
                            ? "\\\\n"
                            : (c < ' ' ? "\\\\x%02x" : "\\\\u%04x").formatted((int) c);
                });
    }
}
