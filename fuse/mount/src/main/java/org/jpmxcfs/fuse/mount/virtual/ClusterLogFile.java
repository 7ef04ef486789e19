package org.jpmxcfs.fuse.mount.virtual;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.ipc.LogText;

/**
 * {@code .clusterlog}: the newest 50 lines of the cluster log, the newest first.
 *
 * @param log returns the newest lines first, at most the given number
 */
public record ClusterLogFile(IntFunction<List<LogLine>> log) implements VirtualFile {
    private static final int LINES_SHOWN = 50;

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
        return PmxcfsJson.quoted(LogText.decode(Names.toText(name)));
    }
}
