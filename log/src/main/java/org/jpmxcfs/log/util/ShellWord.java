package org.jpmxcfs.log.util;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/** Quotes a word of a command that a message advises. The result is safe for a terminal. */
public final class ShellWord {
    private static final Pattern SPECIAL = Pattern.compile("[^\\p{L}\\p{N}_/.,:=+@%-]");
    private static final Pattern SPECIAL_BYTES = Pattern.compile("[^\\w/.,:=+@%-]+");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private ShellWord() {}

    /** Uses backslashes, because messages put the whole command in single quotes. */
    public static String of(String word) {
        return SPECIAL.matcher(word)
                .replaceAll(found -> Matcher.quoteReplacement(quoted(found.group())));
    }

    public static String of(Path path) {
        return of(path.toString());
    }

    /** A name or a path of the tree; the root is a slash. */
    public static String ofTree(String path) {
        return path.isEmpty()
                ? "/"
                : Names.toExactText(path).map(ShellWord::of).orElseGet(() -> ofBytes(path));
    }

    private static String ofBytes(String bytes) {
        return SPECIAL_BYTES
                .matcher(bytes)
                .replaceAll(found -> Matcher.quoteReplacement(inQuotesOfBash(found.group())));
    }

    /** An invisible character is written as its bytes, in the quotes of Bash that allow that. */
    private static String quoted(String character) {
        return INVISIBLE.matcher(character).matches()
                ? inQuotesOfBash(Names.ofText(character))
                : "\\" + character;
    }

    private static String inQuotesOfBash(String bytes) {
        StringBuilder quoted = new StringBuilder("$'");
        bytes.chars().forEach(code -> quoted.append("\\x%02x".formatted(code)));
        return quoted.append('\'').toString();
    }
}
