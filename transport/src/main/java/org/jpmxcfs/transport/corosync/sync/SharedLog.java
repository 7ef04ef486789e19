package org.jpmxcfs.transport.corosync.sync;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jpmxcfs.transport.corosync.wire.LogRing;
import org.jpmxcfs.transport.corosync.wire.WireLogLine;

/**
 * The cluster log of this node. Each line is added once: the time and number of a node's lines must
 * rise, or they are repetitions. Owned by one thread.
 */
final class SharedLog {
    private static final int KEPT_FREE_BYTES = 8 + WireLogLine.BYTES_MAX;

    private LogRing ring = new LogRing();
    private List<WireLogLine> decoded; // of the ring; null after a change
    private Map<Long, WireLogLine> newest = new HashMap<>(); // of each node, by its digest

    /** Adds a line, unless it or a later one of its node is known. */
    boolean add(WireLogLine line) {
        if (!recordIfNewest(line)) {
            return false;
        }
        ring.add(line);
        decoded = null;
        return true;
    }

    /** Records a line as its node's newest, and returns true, if it is newer than the known one. */
    private boolean recordIfNewest(WireLogLine line) {
        WireLogLine known = newest.get(line.nodeDigest());
        boolean isNews = known == null || isLater(line, known);
        if (isNews) {
            newest.put(line.nodeDigest(), line);
        }
        return isNews;
    }

    private static boolean isLater(WireLogLine line, WireLogLine known) {
        int byTime = Integer.compareUnsigned(line.seconds(), known.seconds());
        return byTime > 0 || (byTime == 0 && Integer.compareUnsigned(line.uid(), known.uid()) > 0);
    }

    List<WireLogLine> newestFirst() {
        if (decoded == null) {
            decoded = List.copyOf(ring.newestFirst());
        }
        return decoded;
    }

    /** Sorts the lines by time, as on all nodes, and returns the ring. */
    LogRing sort() {
        if (!ring.isEmpty()) {
            replace(sorted(List.of(ring)));
        }
        return ring;
    }

    /**
     * Merges the logs of other nodes: keeps the newest lines of all that fit.
     *
     * @param others their rings, null in the place of this node
     */
    void merge(List<LogRing> others) {
        TreeSet<WireLogLine> lines =
                sorted(others.stream().map(other -> other == null ? ring : other).toList());
        newest = new HashMap<>();
        ArrayDeque<WireLogLine> kept = new ArrayDeque<>();
        int room = LogRing.BYTES - KEPT_FREE_BYTES;
        while (room > 0 && !lines.isEmpty()) {
            WireLogLine line = lines.pollLast();
            kept.addFirst(line);
            recordIfNewest(line);
            room -= LogRing.roomOf(line);
        }
        replace(kept);
    }

    private static TreeSet<WireLogLine> sorted(List<LogRing> rings) {
        TreeSet<WireLogLine> lines = new TreeSet<>(SharedLog::compare);
        rings.forEach(each -> lines.addAll(each.newestFirst()));
        return lines;
    }

    private void replace(Collection<WireLogLine> lines) {
        ring = new LogRing();
        lines.forEach(ring::add);
        decoded = null;
    }

    /** By time, node and number; each as the original compares it, by the sign of a difference. */
    private static int compare(WireLogLine a, WireLogLine b) {
        if (a.seconds() != b.seconds()) {
            return a.seconds() - b.seconds();
        }
        if (a.nodeDigest() != b.nodeDigest()) {
            return (int) (a.nodeDigest() - b.nodeDigest());
        }
        return a.uid() - b.uid();
    }
}
