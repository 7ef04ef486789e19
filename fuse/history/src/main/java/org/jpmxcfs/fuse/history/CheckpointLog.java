package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Reads the cluster log of a journal or an archive from the checkpoints of its index. Each holds
 * the newest {@link ClusterLog#LINES_MAX} lines of its time, so a search takes time by lines, and
 * not by HA's entries. Entries are read only where no checkpoint has their lines. One thread.
 */
final class CheckpointLog {
    /** The lines between this many checkpoints are in memory together. */
    private static final int RANGE_CHECKPOINTS = 32;

    /** Reads lines from the entries themselves. */
    @FunctionalInterface
    interface Scan {
        /** Returns them, oldest first. */
        List<LogLine> linesOf(long firstIndex, long lastIndex) throws IOException;
    }

    private final Timeline timeline;
    private final Scan scan;
    private final NavigableSet<Long> checkpoints;

    CheckpointLog(Timeline timeline, Scan scan) {
        this.timeline = timeline;
        this.scan = scan;
        this.checkpoints = timeline.checkpoints();
    }

    /** Splits entries for {@link #linesOf}. The ranges end at the last checkpoint at the latest. */
    List<EntryRange> split(long firstIndex, long lastIndex) {
        List<Long> ends = List.copyOf(checkpoints.tailSet(firstIndex, true));
        List<EntryRange> ranges = new ArrayList<>();
        long first = firstIndex;
        for (int i = 0; i < ends.size() && first <= lastIndex; i += RANGE_CHECKPOINTS) {
            long end = ends.get(Math.min(i + RANGE_CHECKPOINTS, ends.size()) - 1);
            ranges.add(new EntryRange(first, Math.min(end, lastIndex)));
            first = end + 1;
        }
        return ranges;
    }

    /** The lines of a range, oldest first, with the uid 0. */
    List<LogLine> linesOf(EntryRange range) throws IOException {
        Deque<List<LogLine>> found = new ArrayDeque<>();
        long last = range.last();
        while (last >= range.first()) {
            Optional<List<LogLine>> stored = timeline.logAt(checkpoints.ceiling(last));
            long first =
                    Math.max(
                            range.first(),
                            stored.map(CheckpointLog::firstCovered).orElse(Long.MAX_VALUE));
            if (first <= last) {
                found.addFirst(within(stored.orElseThrow(), first, last));
            } else {
                long previous = Objects.requireNonNullElse(checkpoints.lower(last), 0L);
                first = Math.max(range.first(), previous + 1);
                found.addFirst(scan.linesOf(first, last));
            }
            last = first - 1;
        }
        return found.stream().flatMap(List::stream).toList();
    }

    /** The entry from which on a checkpoint has all lines. */
    private static long firstCovered(List<LogLine> stored) {
        return stored.size() < ClusterLog.LINES_MAX ? 0 : stored.getFirst().index();
    }

    /** Removes the uids, because an archive numbers its lines itself. */
    private static List<LogLine> within(List<LogLine> lines, long firstIndex, long lastIndex) {
        return lines.stream()
                .filter(line -> line.index() >= firstIndex && line.index() <= lastIndex)
                .map(LogLine::withoutUid)
                .toList();
    }
}
