package org.jpmxcfs.fuse.mount.virtual;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * {@code .clusterlog}: the newest 50 lines of the cluster log, the newest first.
 *
 * @param log returns the newest lines first, at most the given number
 */
public record ClusterLogFile(IntFunction<List<LogLine>> log) implements VirtualFile {
    private static final int LINES_SHOWN = 50;
    private static final int ESCAPE_LENGTH = 6; // a backslash, u and four digits

    @Override
    public String name() {
        return ".clusterlog";
    }

    @Override
    public byte[] content() {
        return render(log.apply(LINES_SHOWN));
    }

    /** Renders lines in the format of {@code .clusterlog}, in the given order. */
    public static byte[] render(List<LogLine> lines) {
        return PmxcfsJson.bytes(
                lines.stream()
                        .map(ClusterLogFile::render)
                        .collect(Collectors.joining(",\n", "{\n\"data\": [\n", "\n]\n}\n")));
    }

    private static String render(LogLine line) {
        return "{\"uid\": %d, \"time\": %d, \"pri\": %d, \"tag\": %s, \"pid\": %d, \"node\": %s, \"user\": %s, \"msg\": %s}"
                .formatted(
                        line.uid(),
                        line.timeSeconds(),
                        line.priority(),
                        text(line.tag()),
                        line.pid(),
                        text(line.node()),
                        text(line.user()),
                        text(line.text()));
    }

    private static String text(String name) {
        return PmxcfsJson.quoted(decode(Names.toText(name)));
    }

    /**
     * Replaces every {@code backslash-u-XXXX} by its character. pmxcfs does not escape backslashes
     * in its JSON, and clients depend on that: they send a character outside ASCII in this form and
     * expect the character back. Any other backslash is kept and escaped, so that the JSON is
     * valid. CLIENTS.md, "Oddities of the original".
     */
    private static String decode(String text) {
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
}
