package org.jpmxcfs.materializer.views;

import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;

/**
 * The newest lines of the cluster log, in the order of the journal, which is the same on every
 * node. The writer adds lines; any thread reads.
 */
public final class ClusterLog {
    public static final int LINES_MAX = 1024;

    private final NavigableMap<Long, LogLine> lines = new ConcurrentSkipListMap<>(); // by number
    private volatile long lastUid;

    /** Number of the newest line; 0 if there is none. */
    public long lastUid() {
        return lastUid;
    }

    /** At most {@code count} lines, the newest first. */
    public List<LogLine> newest(int count) {
        return lines.descendingMap().values().stream().limit(count).toList();
    }

    /** As {@link #newest}, without the {@link Bookkeeping} that an older version has stored. */
    public List<LogLine> newestForReaders(int count) {
        return lines.descendingMap().values().stream()
                .filter(line -> !line.isBookkeeping())
                .limit(count)
                .toList();
    }

    /** Lines up to this number were dropped. */
    public long droppedThrough() {
        return Math.max(0, lastUid - LINES_MAX);
    }

    public LogLine append(Entry entry, Mutation.LogMessage message) {
        LogLine line = LogLine.of(lastUid + 1, entry, message);
        restore(line);
        return line;
    }

    /** Replaces each line by its edited form, and returns all lines, the oldest first. */
    public List<LogLine> edit(UnaryOperator<LogLine> edit) {
        lines.replaceAll((uid, line) -> edit.apply(line));
        return List.copyOf(lines.values());
    }

    /** Adds a stored line, whose number must be higher than all before. */
    public void restore(LogLine line) {
        lines.put(line.uid(), line);
        lastUid = line.uid();
        lines.headMap(droppedThrough(), true).clear();
    }
}
