package org.jpmxcfs.fuse.files;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/** Text from elsewhere, without characters that could change how other text is shown. */
public final class Printable {
    private static final int LISTED_MAX = 20;

    /**
     * The characters that control a terminal, end a line, or change the direction or the format of
     * the text around them. Ordinary text needs other invisible characters, which are not among
     * them: the joiners of Persian and of emoji, soft hyphens, and the spaces of zero width.
     */
    public static final Pattern CONTROL =
            Pattern.compile(
                    "[\\x00-\\x1f\\x7f-\\x9f\\u061c\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u206f"
                            + "\\ufeff\\ufff9-\\ufffb]");

    private static final Pattern NOT_PRINTABLE_ASCII = Pattern.compile("[^ -~]");

    /** What a byte that is not UTF-8 becomes in {@link #name}, in JSON and in Java's arguments. */
    private static final Pattern FOR_OTHER_BYTE = Pattern.compile("\\\\x[89a-f][0-9a-f]|\\uFFFD");

    private Printable() {}

    /**
     * A name of the tree, as text on one line. If it is not UTF-8, its bytes beyond ASCII are
     * escapes, so that it differs from every other name.
     */
    public static String name(String name) {
        return Names.toExactText(name)
                .map(Printable::line)
                .orElseGet(() -> escaped(NOT_PRINTABLE_ASCII, name));
    }

    /** Names or paths of the tree in one line of a limited length. */
    public static String names(List<String> names) {
        String listed =
                String.join(", ", names.stream().limit(LISTED_MAX).map(Printable::name).toList());
        int restCount = names.size() - LISTED_MAX;
        return restCount > 0 ? "%s and %d more".formatted(listed, restCount) : listed;
    }

    /** A path of the tree, as text on one line; the root is a slash. */
    public static String path(String path) {
        return path.isEmpty() ? "/" : name(path);
    }

    /** Why a path that a user has typed or copied does not identify a file; empty if it does. */
    public static Optional<String> whyAmbiguous(String typed) {
        return FOR_OTHER_BYTE.matcher(typed).find()
                ? Optional.of(
                        "%s: a name that is not UTF-8 cannot be given as text; name its directory, of which 'jpmxcfs restore DIR --into=COPY' writes all files"
                                .formatted(line(typed)))
                : Optional.empty();
    }

    /** The same text with control characters as escapes, such as {@code \n} or {@code \x1b}. */
    public static String line(String text) {
        return escaped(CONTROL, text);
    }

    private static String escaped(Pattern characters, String text) {
        return characters
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(escape(found.group().charAt(0))));
    }

    private static String escape(char character) {
        return switch (character) {
            case '\n' -> "\\n";
            case '\t' -> "\\t";
            default -> (character <= 0xff ? "\\x%02x" : "\\u%04x").formatted((int) character);
        };
    }
}
