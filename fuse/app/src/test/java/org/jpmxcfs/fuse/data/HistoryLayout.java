package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.RandomDamage.Target;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * Where the entries and checkpoints of an undamaged data directory are.
 *
 * @param bridgeEndMax the last entry that a bridge may replace; for a member, that of its outline
 * @param segments by their paths in the data directory
 */
record HistoryLayout(
        long baseIndex,
        long lastIndex,
        long bridgeEndMax,
        Map<String, Span> segments,
        NavigableSet<Long> checkpoints) {
    /** The entries of a segment; {@code last} is below {@code first} if it has none. */
    record Span(long first, long last) {
        @Override
        public String toString() {
            return first + "-" + last;
        }
    }

    static HistoryLayout of(NodeLife life) throws IOException {
        DataDirectory data = life.data();
        List<String> paths = Target.SEGMENT.in(data.path());
        Map<String, Span> segments = new TreeMap<>();
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal())) {
            List<JournalStat.SegmentStat> stats = journal.stat().segments();
            assertEquals(paths.size(), stats.size(), paths::toString);
            long last = life.lastIndex();
            for (int i = paths.size() - 1; i >= 0; i--) {
                segments.put(paths.get(i), new Span(stats.get(i).firstIndex(), last));
                last = stats.get(i).firstIndex() - 1;
            }
        }
        NavigableSet<Long> checkpoints = new TreeSet<>();
        for (String path : Target.INDEX.in(data.path())) {
            if (path.endsWith(".state")) {
                checkpoints.add(Long.parseLong(path.replaceAll("\\D", "")));
            }
        }
        long bridgeEndMax =
                life.role() == NodeLife.Role.MEMBER
                        ? MarkFile.open(data.mark()).outlinedIndex()
                        : life.lastIndex();
        return new HistoryLayout(
                DatabasePosition.indexOf(data.base()),
                life.lastIndex(),
                bridgeEndMax,
                segments,
                checkpoints);
    }

    /** The past trees to compare: the base, the checkpoints, and both ends of each segment. */
    NavigableSet<Long> samples() {
        NavigableSet<Long> indexes = new TreeSet<>(checkpoints);
        indexes.add(baseIndex);
        segments.values().forEach(span -> indexes.addAll(List.of(span.first(), span.last())));
        return indexes.subSet(baseIndex, true, lastIndex, true);
    }

    /**
     * Up to this entry, a tree that can be read lies before the first damaged entry. A checkpoint
     * in a harmed segment may lie after it.
     */
    long lastBefore(RandomDamage damage) {
        return harmed(damage)
                .mapToLong(span -> {
                    Long checkpoint = checkpoints.ceiling(span.first());
                    return checkpoint == null ? span.last() : Math.min(span.last(), checkpoint - 1);
                })
                .min()
                .orElse(lastIndex);
    }

    /** The first checkpoint after the harmed segments; empty if there is none of either. */
    Optional<Long> checkpointAfter(RandomDamage damage) {
        return harmed(damage).map(Span::last).max(Long::compare).map(checkpoints::higher);
    }

    /** Whether a harmed segment can hold entries after those of the database. */
    boolean mayHaveNewest(RandomDamage.Harm harm, long databaseIndex) {
        long last = segments.get(harm.path()).last();
        return last > databaseIndex || last == lastIndex;
    }

    private Stream<Span> harmed(RandomDamage damage) {
        return damage.harms().stream()
                .filter(harm -> harm.target() == Target.SEGMENT)
                .map(harm -> segments.get(harm.path()));
    }
}
