package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;

/**
 * Reads the entries that tell which one was the last at a time. Where their times are in order, it
 * is the one before the first newer one, which a mark is near to. Otherwise {@link TimeSearch}
 * judges whole parts of the index, and the entries after it. One thread.
 */
final class TimeLookup {
    /** Parts of the index to read behind a time, for nodes whose clocks were behind. */
    private static final int PARTS_BEHIND_TIME = 4;

    private final EntrySource entries;
    private final HistoryIndex index;
    private final long baseIndex;
    private final long firstUnindexed;
    private final TimeSpan unindexed = new TimeSpan(); // up to readIndex
    private long readIndex;
    private RecordPosition readAt; // of that entry; null if unknown

    TimeLookup(EntrySource entries, HistoryIndex index, long baseIndex) {
        this.entries = entries;
        this.index = index;
        this.baseIndex = baseIndex;
        readIndex = Math.max(baseIndex, index.through());
        firstUnindexed = readIndex + 1;
    }

    /**
     * The last entry at a time; the base or less if all are newer.
     *
     * @param futureMillis from when on an entry is dated by a wrong clock
     * @param lastIndex the last entry that counts; never less than in an earlier call
     */
    EntryAtTime find(long timeMillis, long futureMillis, long lastIndex) throws IOException {
        OptionalLong inOrder = findInOrder(timeMillis, futureMillis, lastIndex);
        return inOrder.isPresent()
                ? new EntryAtTime(inOrder.getAsLong(), false)
                : search(timeMillis, futureMillis, lastIndex);
    }

    /** Empty unless all entries that {@link #search} would read are in order. */
    private OptionalLong findInOrder(long timeMillis, long futureMillis, long lastIndex)
            throws IOException {
        List<IndexPart> parts = index.parts();
        int newer = 0; // the first part with a newer entry
        while (newer < parts.size() && parts.get(newer).newestMillis() <= timeMillis) {
            newer++;
        }
        List<TimeSpan> spans = new ArrayList<>();
        for (int i = Math.max(0, newer - 1); i < parts.size(); i++) {
            IndexPart part = parts.get(i);
            if (i <= newer || part.oldestMillis() <= timeMillis) {
                Optional<TimeSpan> times = part.isIntact() ? part.times() : Optional.empty();
                if (times.isEmpty()) {
                    return OptionalLong.empty();
                }
                spans.add(times.get());
            }
        }
        readUnindexed(lastIndex);
        spans.add(unindexed);
        if (!TimeSpan.areInOrder(spans, futureMillis)) {
            return OptionalLong.empty();
        }
        if (newer < parts.size()) {
            IndexPart part = parts.get(newer);
            return beforeNewer(
                    timeMillis, part.times().orElseThrow(), part.firstIndex(), part.lastIndex());
        }
        return unindexed.newestMillis() <= timeMillis
                ? OptionalLong.of(lastIndex)
                : beforeNewer(timeMillis, unindexed, firstUnindexed, lastIndex);
    }

    private void readUnindexed(long lastIndex) throws IOException {
        if (readIndex >= lastIndex) {
            return;
        }
        RecordPosition near = readAt == null ? index.placeBehind(readIndex) : readAt;
        read(
                readIndex + 1,
                near,
                lastIndex,
                (entry, place) -> {
                    unindexed.add(entry, place);
                    readIndex = entry.index();
                    readAt = place;
                    return true;
                });
    }

    /** The entry before the first newer one of a span; empty if the base has passed all such. */
    private OptionalLong beforeNewer(long timeMillis, TimeSpan span, long first, long last)
            throws IOException {
        Optional<TimeSpan.Mark> mark = span.markAt(timeMillis);
        OptionalLong newer =
                read(
                        mark.map(TimeSpan.Mark::index).orElse(first),
                        mark.map(TimeSpan.Mark::place).orElse(index.placeBehind(first - 1)),
                        last,
                        (entry, _) -> entry.timeMillis() <= timeMillis);
        return newer.isPresent() ? OptionalLong.of(newer.getAsLong() - 1) : newer;
    }

    /** As {@link #find}, whatever the clocks did. */
    EntryAtTime search(long timeMillis, long futureMillis, long lastIndex) throws IOException {
        TimeSearch search = new TimeSearch(timeMillis, futureMillis);
        IndexPart older = null; // the last one that ends before the time
        int left = PARTS_BEHIND_TIME;
        for (IndexPart part : index.parts()) {
            if (part.newestMillis() <= timeMillis) {
                older = part;
            } else if (!search.isPassed() || (part.oldestMillis() <= timeMillis && left-- > 0)) {
                add(search, older);
                add(search, part);
                older = null;
            }
        }
        add(search, older);
        if (!search.isPassed() || left > 0) {
            add(search, firstUnindexed, lastIndex);
        }
        return search.result();
    }

    private void add(TimeSearch search, IndexPart part) throws IOException {
        if (part != null) {
            add(search, part.firstIndex(), part.lastIndex());
        }
    }

    private void add(TimeSearch search, long first, long last) throws IOException {
        read(
                first,
                index.placeBehind(first - 1),
                last,
                (entry, place) -> {
                    long segment = place == null ? 0 : place.segment();
                    if (entry.hasTime() && !isCopiedLine(entry)) {
                        search.add(entry.index(), entry.origin(), entry.timeMillis(), segment);
                    }
                    return true;
                });
    }

    /** A line that was copied from the cluster's log keeps its time, which can be days ago. */
    private static boolean isCopiedLine(Entry entry) {
        return entry.mutation() instanceof Mutation.LogMessage && !entry.by().isKnown();
    }

    @FunctionalInterface
    private interface Visitor {
        /** Whether it wants the next entry, too. The position may be null. */
        boolean visit(Entry entry, RecordPosition place);
    }

    /** Reads entries after the base. Returns the one at which the visitor stopped, if it did. */
    private OptionalLong read(long from, RecordPosition near, long last, Visitor visitor)
            throws IOException {
        long first = Math.max(from, baseIndex + 1);
        if (first > last) {
            return OptionalLong.empty();
        }
        try (JournalReader reader = entries.reader(first, near)) {
            Entry entry = reader.next();
            while (entry != null && entry.index() <= last) {
                if (!visitor.visit(entry, reader.position())) {
                    return OptionalLong.of(entry.index());
                }
                entry = reader.next();
            }
        }
        return OptionalLong.empty();
    }
}
