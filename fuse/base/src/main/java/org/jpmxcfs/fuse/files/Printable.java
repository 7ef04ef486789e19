package org.jpmxcfs.fuse.files;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/** Text from elsewhere, without characters that could change how other text is shown. */
public final class Printable {
    /**
     * The characters that control a terminal, end a line, or change the direction or the format of
     * the text around them. Ordinary text needs other invisible characters, which are not among
     * them: the joiners of Persian and of emoji, soft hyphens, and the spaces of zero width.
     */
    public static final Pattern CONTROL =
            Pattern.compile(
                    "[\\x00-\\x1f\\x7f-\\x9f\\u061c\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u206f"
                            + "\\ufeff\\ufff9-\\ufffb]");

    private Printable() {}

    /** A name of the tree, as text on one line. */
    public static String name(String name) {
        return line(Names.toText(name));
    }

    /** A path of the tree, as text on one line; the root is a slash. */
    public static String path(String path) {
        return path.isEmpty() ? "/" : name(path);
    }

    /** The same text with control characters as escapes, such as {@code \n} or {@code \x1b}. */
    public static String line(String text) {
        return CONTROL.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(escape(found.group().charAt(0))));
    }

    private static String escape(char control) {
        return switch (control) {
            case '\n' -> "\\n";
            case '\t' -> "\\t";
            default -> (control <= 0xff ? "\\x%02x" : "\\u%04x").formatted((int) control);
        };
    }
}
