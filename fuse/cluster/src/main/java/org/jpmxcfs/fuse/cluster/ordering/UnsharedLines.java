package org.jpmxcfs.fuse.cluster.ordering;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Tells Corosync's members about lines of this node that a restart has kept from them.
 *
 * <p>A daemon that restarts while it is cut off loses its ring. Other nodes cannot tell that from
 * an ordinary restart. This node can: the merged ring reaches back before its last recorded line,
 * and lacks that line. It then adds a gap to the ring, once for each start. One thread.
 */
public final class UnsharedLines {
    /** The ring and the journal each read the clock for a line of this node. */
    private static final long TOLERANCE_SECONDS = 1;

    private final String node;
    private final Supplier<ClusterLog> stored;
    private final Sender sender;
    private long startSeconds = -1; // of the daemon that was examined last
    private long recordedSeconds; // of the last line before that start; 0 if none needs a gap

    /** Adds a line to the ring of all nodes. */
    @FunctionalInterface
    public interface Sender {
        void send(LogMessage line) throws IOException;
    }

    /** For the node of this name, whose journal has the stored lines. */
    public UnsharedLines(String node, Supplier<ClusterLog> stored, Sender sender) {
        this.node = node;
        this.stored = stored;
        this.sender = sender;
    }

    /**
     * Sends a gap if the ring shows a loss.
     *
     * @param ring all lines or the newest ones, oldest first
     */
    public void check(List<LogLine> ring) throws IOException {
        List<LogLine> own = ring.stream().filter(line -> line.node().equals(node)).toList();
        own.stream()
                .filter(line -> line.uid() == 1)
                .reduce((_, later) -> later)
                .filter(start -> start.timeSeconds() != startSeconds)
                .ifPresent(this::noteStart);
        if (own.stream().anyMatch(line -> line.isGap() && line.timeSeconds() >= startSeconds)) {
            recordedSeconds = 0; // an earlier observer has sent it
        }
        if (ring.isEmpty() || recordedSeconds == 0) {
            return;
        }
        long sharedSeconds = Math.max(ring.getFirst().timeSeconds(), lastBeforeStart(own));
        if (recordedSeconds > sharedSeconds + TOLERANCE_SECONDS) {
            String text =
                    "missing on other nodes: the last lines of %s before its restart; see 'jpmxcfs log' there"
                            .formatted(node);
            sender.send(LogLine.gap(node, text));
            recordedSeconds = 0;
        } else if (lastBeforeStart(own) + TOLERANCE_SECONDS >= recordedSeconds) {
            recordedSeconds = 0; // the line has come back
        }
    }

    private void noteStart(LogLine start) {
        startSeconds = start.timeSeconds();
        // Recorded gaps and an observer's own lines were never in the ring.
        recordedSeconds =
                lastBeforeStart(
                        stored.get().newestForReaders(ClusterLog.LINES_MAX).stream()
                                .filter(line -> line.node().equals(node) && !line.isGap())
                                .filter(line -> !line.tag().equals(LogLine.DAEMON_TAG))
                                .toList());
    }

    /** The time of the newest line before the start; 0 if there is none. */
    private long lastBeforeStart(List<LogLine> lines) {
        return lines.stream()
                .mapToLong(LogLine::timeSeconds)
                .filter(seconds -> seconds < startSeconds)
                .max()
                .orElse(0);
    }
}
