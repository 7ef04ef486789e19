package org.jpmxcfs.fuse.cluster.ordering;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.audit.RedactedEntries;
import org.jpmxcfs.fuse.audit.TextRemoval;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Copies each line of the ring buffer that Corosync's members share into the journal, once.
 *
 * <p>A line is identified by its node, time, process and uid. There is no cursor, because a merge
 * inserts older lines and clocks can go back. The journal has no uids, so lines from before this
 * process are recognized by their content, in the tree's newest lines. No further state is stored,
 * and a crash at any point repeats no line.
 *
 * <p>Each daemon numbers its lines from 1, so a jump in the uids of a node is a gap of known size.
 * A ring without any recorded line is a possible gap. So is a line with unknown predecessors, until
 * a ring has reached back to the lines of the previous process: the ring of a rebooted node gets
 * those only with its first merge. Gaps are recorded as lines. One thread.
 */
public final class LogRecorder {
    /** More than a ring holds. A restarted daemon gets recorded lines back from other nodes. */
    private static final int KNOWN_MAX = 4096;

    private static final String POSSIBLE_GAP =
            "lines may be missing here: the cluster log in memory no longer reaches back to the"
                    + " last recorded line";

    /** From here on, a stored text can differ from the ring: by a redaction, or by its escapes. */
    private static final Pattern UNCERTAIN = Pattern.compile("<\\*{2,}>|\\\\|[^ -~]");

    private final DataDirectory data;
    private final Predicate<LogLine> isCopied;
    private final Sink sink;
    private final Set<Id> known = new LinkedHashSet<>(); // the oldest first
    private final Map<String, Long> lastUids = new HashMap<>(); // by node
    private final Map<Id, List<String>> unmatched = new HashMap<>(); // stored before the start
    private final long forgottenSeconds; // the tree has dropped lines up to this time; or -1
    private final boolean hasEarlierLines;
    private boolean isDetached; // neither a line nor a gap connects this process with the previous

    /** Appends a line to the journal. */
    @FunctionalInterface
    public interface Sink {
        /** Returns false if the journal takes no line now. */
        boolean append(long timeSeconds, LogMessage line) throws IOException;
    }

    private record Id(String node, long timeSeconds, int pid, long uid) {
        static Id of(LogLine line) {
            return new Id(line.node(), line.timeSeconds(), line.pid(), line.uid());
        }

        static Id withoutUid(LogLine line) {
            return new Id(line.node(), line.timeSeconds(), line.pid(), 0);
        }
    }

    /**
     * A line that is not recorded yet.
     *
     * @param missingCount the lines of its node that are missing before it; -1 if unknown
     */
    private record Fresh(LogLine line, long missingCount) {
        boolean hasUnknownPredecessors() {
            return missingCount < 0 && line.uid() > 1;
        }
    }

    /**
     * Continues after the stored lines.
     *
     * @param isCopied whether a line is wanted
     */
    public LogRecorder(
            DataDirectory data, ClusterLog stored, Predicate<LogLine> isCopied, Sink sink) {
        this.data = data;
        this.isCopied = isCopied;
        this.sink = sink;
        List<LogLine> lines = stored.newest(ClusterLog.LINES_MAX);
        for (LogLine line : lines) {
            if (isCopied.test(line)) {
                unmatched
                        .computeIfAbsent(Id.withoutUid(line), _ -> new ArrayList<>(1))
                        .add(line.text());
            }
        }
        hasEarlierLines = !unmatched.isEmpty();
        isDetached = hasEarlierLines;
        boolean hasDropped = stored.droppedThrough() > 0 && !lines.isEmpty();
        forgottenSeconds = hasDropped ? lines.getLast().timeSeconds() : -1;
    }

    /**
     * The lines to copy for a node that records its own ones when they are logged. Those between
     * its last stored line and its start are copied, too: pmxcfs has logged them.
     */
    public static Predicate<LogLine> notLoggedBy(
            String node, ClusterLog stored, long startSeconds) {
        long lastSeconds =
                stored.newest(ClusterLog.LINES_MAX).stream()
                        .filter(line -> line.node().equals(node))
                        .mapToLong(LogLine::timeSeconds)
                        .max()
                        .orElse(-1);
        return line ->
                !line.node().equals(node)
                        || (lastSeconds < line.timeSeconds() && line.timeSeconds() < startSeconds);
    }

    /** Whether the ring has only the first line of a restarted daemon, which would follow a gap. */
    public boolean isBareRestart(List<LogLine> ring) {
        return ring.size() == 1
                && ring.getFirst().uid() == 1
                && (hasEarlierLines || !known.isEmpty());
    }

    /** Whether the newest lines of the ring, oldest first, follow the recorded ones directly. */
    public boolean isContinuedBy(List<LogLine> newest) {
        if (newest.isEmpty() || !known.contains(Id.of(newest.getFirst()))) {
            return false;
        }
        List<Fresh> fresh = freshLinesOf(newest);
        return fresh.stream().allMatch(line -> line.missingCount <= 0) && !mayFollowStop(fresh);
    }

    /**
     * Records what is new in the ring, oldest first.
     *
     * @return false if the sink has declined a line; the next call continues there
     */
    public boolean record(List<LogLine> ring) throws IOException {
        return record(ring, false);
    }

    /**
     * The same. A new ring follows no gap if the former one was read up to its end.
     *
     * @param isWatched whether the caller has polled without a pause since it last recorded a ring
     */
    public boolean record(List<LogLine> ring, boolean isWatched) throws IOException {
        recognizeStored(ring);
        List<Fresh> fresh = freshLinesOf(ring);
        boolean isSeamless = isWatched && !ring.isEmpty() && ring.getFirst().uid() == 1;
        if (!fresh.isEmpty()) {
            boolean isDoubtful =
                    mayFollowStop(fresh) || (!isSeamless && mayFollowGap(ring, fresh.getFirst()));
            if (!append(fresh, isDoubtful)) {
                return false;
            }
        }
        ring.stream().filter(isCopied).forEach(line -> lastUids.put(line.node(), line.uid()));
        return true;
    }

    /** Whether lines may have been dropped from the ring while no process recorded it. */
    private boolean mayFollowStop(List<Fresh> lines) {
        return isDetached && lines.stream().anyMatch(Fresh::hasUnknownPredecessors);
    }

    private boolean mayFollowGap(List<LogLine> ring, Fresh first) {
        boolean isNumberedOn = first.missingCount >= 0 && first.line.uid() > 1;
        if (isNumberedOn) {
            return false;
        }
        if (known.isEmpty()) {
            return hasEarlierLines;
        }
        // Lines that are not copied were recorded directly, and can fill the ring, too.
        return ring.stream().allMatch(line -> isCopied.test(line) && !known.contains(Id.of(line)));
    }

    private boolean append(List<Fresh> lines, boolean mayFollowGap) throws IOException {
        if (mayFollowGap && !appendGap(lines.getFirst().line, POSSIBLE_GAP)) {
            return false;
        }
        isDetached &= !mayFollowGap;
        TextRemoval redactions = RedactedEntries.of(data).texts(); // the ring keeps all texts
        for (Fresh fresh : lines) {
            LogLine line = fresh.line;
            if (fresh.missingCount > 0 && !appendGap(line, describeGap(fresh))) {
                return false;
            }
            if (!line.isBookkeeping()
                    && !sink.append(line.timeSeconds(), redactions.from(line).message())) {
                return false;
            }
            remember(line);
        }
        return true;
    }

    private static String describeGap(Fresh next) {
        return "missing here: %s of %s, which the cluster log in memory did not hold"
                .formatted(Plural.of(next.missingCount, "line"), next.line.node());
    }

    private boolean appendGap(LogLine next, String text) throws IOException {
        return sink.append(next.timeSeconds(), LogLine.gap(next.node(), text));
    }

    private List<Fresh> freshLinesOf(List<LogLine> ring) {
        Map<String, Long> previousUids = new HashMap<>(lastUids);
        // Where the ring has a recorded line of a node, it may reach further back than before.
        ring.stream()
                .filter(line -> known.contains(Id.of(line)))
                .forEach(line -> previousUids.remove(line.node()));
        List<Fresh> fresh = new ArrayList<>();
        for (LogLine line : ring) {
            Long previous = previousUids.put(line.node(), line.uid());
            if (isCopied.test(line) && !known.contains(Id.of(line))) {
                fresh.add(new Fresh(line, previous == null ? -1 : countBetween(previous, line)));
            }
        }
        return fresh;
    }

    /** A uid that does not rise is that of a restarted daemon. */
    private static long countBetween(long previousUid, LogLine line) {
        return line.uid() - 1 - (line.uid() > previousUid ? previousUid : 0);
    }

    /** Remembers the lines of the ring that an earlier process has recorded. */
    private void recognizeStored(List<LogLine> ring) {
        int lastStored = 0;
        for (int i = 0; i < ring.size(); i++) {
            LogLine line = ring.get(i);
            if (!isCopied.test(line) || known.contains(Id.of(line))) {
                lastStored = i;
            } else if (takeMatch(line)) {
                lastStored = i;
                isDetached = false;
                remember(line);
            }
        }
        // A ring of short lines reaches further back than the tree does.
        ring.subList(0, lastStored).stream()
                .filter(isCopied)
                .filter(line -> line.timeSeconds() <= forgottenSeconds)
                .forEach(this::remember);
    }

    /** Each stored line stands for one line of the ring: equal lines in one second are distinct. */
    private boolean takeMatch(LogLine line) {
        List<String> texts = unmatched.getOrDefault(Id.withoutUid(line), List.of());
        for (int i = texts.size() - 1; i >= 0; i--) { // the oldest first
            if (isStoredForm(texts.get(i), line.text())) {
                texts.remove(i);
                return true;
            }
        }
        return false;
    }

    private static boolean isStoredForm(String stored, String text) {
        Matcher uncertain = UNCERTAIN.matcher(stored);
        return uncertain.find()
                ? text.regionMatches(0, stored, 0, uncertain.start())
                : text.equals(stored);
    }

    private void remember(LogLine line) {
        known.add(Id.of(line));
        if (known.size() > KNOWN_MAX) {
            known.remove(known.iterator().next());
        }
    }
}
