package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The cluster log of pmxcfs. Its mount shows only the newest 50 lines, so older ones are kept here.
 * The file is computed and cannot be replaced, so it changes nothing that it is open for a moment.
 */
final class PeerLog {
    /** The mount shows this many lines. */
    static final int SHOWN_MAX = 50;

    /** pmxcfs escapes quotes but not backslashes, so the file need not be valid JSON. */
    private static final Pattern LINE =
            Pattern.compile(
                    "\\{\"uid\": ([0-9]{1,10}), \"time\": ([0-9]{1,10}), \"pri\": ([0-7]),"
                            + " \"tag\": \"(.*?)\", \"pid\": ([0-9]{1,9}), \"node\": \"(.*?)\","
                            + " \"user\": \"(.*?)\", \"msg\": \"(.*)\"\\},?",
                    Pattern.DOTALL);

    /** It writes no character of ASCII in the second form. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\"|u(?!00[0-7])([0-9a-f]{4}))");

    private final PmxcfsCalls pmxcfs;
    private final Path file;
    private final Set<LogLine> known = new LinkedHashSet<>(); // the oldest first
    private long readNanos = System.nanoTime();
    private byte[] content = {}; // of the file, when it was last read
    private List<LogLine> shown = List.of(); // its lines

    PeerLog(PmxcfsCalls pmxcfs) {
        this.pmxcfs = pmxcfs;
        file = pmxcfs.mountPoint().resolve(".clusterlog");
    }

    /** The lines that were logged up to a time of {@link System#nanoTime}, the newest first. */
    synchronized List<LogLine> asOf(long nanos) {
        if (readNanos - nanos <= 0) {
            refresh();
        }
        List<LogLine> lines = new ArrayList<>(known);
        Collections.reverse(lines);
        return lines;
    }

    /** Adds the newest lines to those that {@link #asOf} knows. */
    void refresh() {
        try {
            read();
        } catch (PmxcfsCalls.NoAnswerException hung) {
            // The last changes before a hang must be recorded, even without their users.
        }
    }

    /** The lines that the mount shows now, the oldest first; none while pmxcfs is not running. */
    synchronized List<LogLine> read() throws PmxcfsCalls.NoAnswerException {
        readNanos = System.nanoTime();
        byte[] now;
        try {
            now = pmxcfs.brief(() -> Files.readAllBytes(file));
        } catch (PmxcfsCalls.NoAnswerException hung) {
            throw hung; // its lines are unknown, and not gone
        } catch (IOException notRunning) {
            return List.of();
        }
        if (!Arrays.equals(now, content)) {
            content = now;
            shown = parse(now);
            known.addAll(shown);
            while (known.size() > ClusterLog.LINES_MAX) {
                known.remove(known.iterator().next());
            }
        }
        return shown;
    }

    /** The lines of a dump in the form of {@code .clusterlog}, the oldest first. */
    static List<LogLine> parse(byte[] dump) {
        List<LogLine> lines = new ArrayList<>();
        new String(dump, StandardCharsets.UTF_8)
                .lines()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .forEach(line -> lines.add(of(line)));
        Collections.reverse(lines);
        return List.copyOf(lines);
    }

    private static LogLine of(Matcher line) {
        return new LogLine(
                Long.parseLong(line.group(1)),
                0,
                Long.parseLong(line.group(2)),
                Integer.parseInt(line.group(3)),
                Integer.parseInt(line.group(5)),
                name(line.group(6)),
                name(line.group(7)),
                name(line.group(4)),
                cut(unescaped(line.group(8)), Limits.LOG_TEXT_BYTES_MAX));
    }

    /** Interned, since thousands of lines are kept and have few names. */
    private static String name(String text) {
        return cut(text, Limits.LOG_NAME_BYTES_MAX).intern();
    }

    private static String unescaped(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(escape ->
                        escape.group(1) == null
                                ? "\""
                                : Character.toString(Integer.parseInt(escape.group(1), 16)));
    }

    private static String cut(String text, int bytesMax) {
        String bytes = Names.ofText(text);
        return bytes.substring(0, Math.min(bytes.length(), bytesMax));
    }
}
