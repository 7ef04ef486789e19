package org.jpmxcfs.fuse.files;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/** Text from elsewhere, without control characters that could change a terminal. */
public final class Printable {
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x1f\\x7f-\\x9f]");

    private Printable() {}

    /** A name of the tree, as text on one line. */
    public static String name(String name) {
        return line(Names.toText(name));
    }

    /** A path of the tree, as text on one line; the root is a slash. */
    public static String path(String path) {
        return path.isEmpty() ? "/" : name(path);
    }

    /** The same text with control characters as {@code \n}, {@code \t} or {@code \x1b}. */
    public static String line(String text) {
        return CONTROL.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(escape(found.group().charAt(0))));
    }

    private static String escape(char control) {
        return switch (control) {
            case '\n' -> "\\n";
            case '\t' -> "\\t";
            default -> "\\x%02x".formatted((int) control);
        };
    }
}
