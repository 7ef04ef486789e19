package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;

/**
 * The text of {@code /etc/default/jpmxcfs}, as the units read it: by the rules of systemd's {@code
 * EnvironmentFile}, after the launcher's {@code --copy-settings} has removed a byte order mark,
 * {@code export} and comments behind values.
 */
final class SettingsFile {
    private static final String BYTE_ORDER_MARK = Names.ofText("\uFEFF");

    /** Quotes and a backslash continue a value on the next line. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile(
                    "[ \\t]*(?:export[ \\t]+)?(?<name>\\w+)[ \\t]*=[ \\t]*"
                            + "(?:(?:\"(?<double>(?:[^\"\\\\]++|\\\\.)*+)\"|'(?<single>[^']*+)')"
                            + "[ \\t]*(?:#[^\\n]*)?"
                            + "|(?<bare>(?:(?![ \\t]#)[^\\n\\\\]|\\\\.)*+)(?:[ \\t]#[^\\n]*)?)(?:\\n|\\z)",
                    Pattern.DOTALL);

    private final List<Part> parts = new ArrayList<>();

    /** An assignment with all its lines, or another line, whose name is empty. */
    private record Part(String text, String name, String value) {}

    private SettingsFile(String text) {
        Matcher assignment = ASSIGNMENT.matcher(text);
        int at = 0;
        while (at < text.length()) {
            Part part =
                    assignment.region(at, text.length()).lookingAt()
                            ? new Part(
                                    assignment.group(), assignment.group("name"), value(assignment))
                            : new Part(text.substring(at, text.indexOf('\n', at) + 1), "", "");
            parts.add(part);
            at += part.text.length();
        }
    }

    private static String value(Matcher assignment) {
        if (assignment.group("single") != null) {
            return assignment.group("single");
        }
        String quoted = assignment.group("double");
        String bare = assignment.group("bare");
        boolean isComment = quoted == null && bare.startsWith("#");
        return isComment ? "" : (quoted == null ? bare : quoted).replace("\\\n", "");
    }

    /** Reads it byte by byte, as comments may be in any encoding. A missing file is empty. */
    static SettingsFile read(Path file) throws IOException {
        byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        String text = Names.ofBytes(bytes);
        if (text.indexOf('\0') >= 0) {
            throw new UserException(
                    file + " has zero bytes, as text in UTF-16 does: save it as UTF-8");
        }
        if (text.startsWith(BYTE_ORDER_MARK)) {
            text = text.substring(BYTE_ORDER_MARK.length());
        }
        text = text.replace("\r\n", "\n").replace('\r', '\n');
        return new SettingsFile(text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
    }

    /** The last value of a variable, without the quotes around it. */
    Optional<String> get(String name) {
        return parts.stream()
                .filter(part -> part.name.equals(name))
                .reduce((_, last) -> last)
                .map(part -> Names.toText(part.value).replace('\n', ' ').strip());
    }

    /** Returns whether it had the variable. */
    boolean remove(String name) {
        return parts.removeIf(part -> part.name.equals(name));
    }

    /** Sets a variable, at the end, to a value without quotes or line feeds. */
    void set(String name, String value) {
        remove(name);
        String bytes = Names.ofText(value);
        parts.add(new Part(name + "=\"" + bytes + "\"\n", name, bytes));
    }

    byte[] toBytes() {
        return Names.toBytes(String.join("", parts.stream().map(Part::text).toList()));
    }
}
