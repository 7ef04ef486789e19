package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedText;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The cluster log of pmxcfs. Its mount shows only the newest 50 lines, so older ones are kept here.
 * The file is computed and cannot be replaced, so it changes nothing that it is open for a moment.
 */
final class PeerLog {
    /** pmxcfs escapes quotes but not backslashes, so the file need not be valid JSON. */
    private static final Pattern LINE =
            Pattern.compile(
                    "\\{\"uid\": [0-9]+, \"time\": ([0-9]{1,10}), \"pri\": ([0-7]), \"tag\": \"(.*?)\","
                            + " \"pid\": ([0-9]{1,9}), \"node\": \"(.*?)\", \"user\": \"(.*?)\","
                            + " \"msg\": \"(.*)\"\\},?",
                    Pattern.DOTALL);

    /** It writes no character of ASCII in the second form. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\"|u(?!00[0-7])([0-9a-f]{4}))");

    private final Path file;
    private final Set<Line> known = new LinkedHashSet<>(); // the oldest first
    private long readNanos = System.nanoTime();

    PeerLog(Path mountPoint) {
        file = mountPoint.resolve(".clusterlog");
    }

    /** One line, and when it was logged, in seconds since 1970. */
    record Line(long seconds, LogMessage message) {
        static Line of(LogLine line) {
            return new Line(
                    line.timeSeconds(),
                    new LogMessage(
                            line.priority(),
                            line.pid(),
                            line.node(),
                            line.user(),
                            line.tag(),
                            line.text()));
        }

        /**
         * Whether a stored line is this one after a redaction; pmxcfs goes on showing all of it.
         */
        boolean isRedactedAs(Line stored) {
            String left = stored.message.text();
            return seconds == stored.seconds
                    && message.pid() == stored.message.pid()
                    && message.node().equals(stored.message.node())
                    && left.equals(
                            RemovedText.keeping(RemovedText.keptLength(left), message.text()))
                    && RemovedText.isIn(left);
        }
    }

    /** The lines that were logged up to a time of {@link System#nanoTime}, the newest first. */
    synchronized List<Line> asOf(long nanos) {
        if (readNanos - nanos <= 0) {
            read();
        }
        List<Line> lines = new ArrayList<>(known);
        Collections.reverse(lines);
        return lines;
    }

    /** The lines that the mount shows now, the oldest first; none while pmxcfs is not running. */
    synchronized List<Line> read() {
        readNanos = System.nanoTime();
        List<Line> lines = new ArrayList<>();
        try {
            String all = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            all.lines()
                    .map(LINE::matcher)
                    .filter(Matcher::matches)
                    .forEach(line -> lines.add(of(line)));
        } catch (IOException notRunning) {
            return List.of();
        }
        Collections.reverse(lines);
        known.addAll(lines);
        while (known.size() > ClusterLog.LINES_MAX) {
            known.remove(known.iterator().next());
        }
        return lines;
    }

    private static Line of(Matcher line) {
        return new Line(
                Long.parseLong(line.group(1)),
                new LogMessage(
                        Integer.parseInt(line.group(2)),
                        Integer.parseInt(line.group(4)),
                        cut(line.group(5), Limits.LOG_NAME_BYTES_MAX),
                        cut(line.group(6), Limits.LOG_NAME_BYTES_MAX),
                        cut(line.group(3), Limits.LOG_NAME_BYTES_MAX),
                        cut(unescaped(line.group(7)), Limits.LOG_TEXT_BYTES_MAX)));
    }

    private static String unescaped(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(
                        escape ->
                                escape.group(1) == null
                                        ? "\""
                                        : Character.toString(
                                                Integer.parseInt(escape.group(1), 16)));
    }

    private static String cut(String text, int bytesMax) {
        String bytes = Names.ofText(text);
        return bytes.substring(0, Math.min(bytes.length(), bytesMax));
    }
}
