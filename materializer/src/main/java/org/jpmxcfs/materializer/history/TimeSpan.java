package org.jpmxcfs.materializer.history;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;

/**
 * Summarizes the timestamps of consecutive entries, so that the entry at a given time can be found
 * without reading them all. It records the oldest and the newest time, whether the times are in
 * order, and marks at regular intervals from which a search can start to read.
 *
 * <p>Times are <em>in order</em> if each entry has one, and none is older than an earlier entry by
 * more than the tolerated skew between the nodes' clocks. A mark holds the newest time up to its
 * entry, so the times of the marks never decrease, even if those of the entries do.
 *
 * <p>This class is not thread-safe.
 */
final class TimeSpan {
    /** The distance between marks. Reading this many entries takes about a millisecond. */
    static final int MARK_EVERY_ENTRIES = 512;

    private final List<Mark> marks = new ArrayList<>();
    private long oldestMillis = Long.MAX_VALUE;
    private long newestMillis = Long.MIN_VALUE;
    private boolean isInOrder = true;

    /**
     * An entry and its position.
     *
     * @param newestMillis the latest time of the entries up to it
     */
    record Mark(long index, RecordPosition place, long newestMillis) {}

    /** Takes the next entry. Its position may be null. */
    void add(Entry entry, RecordPosition place) {
        isInOrder &= entry.hasTime() && follows(entry.timeMillis(), newestMillis);
        oldestMillis = Math.min(oldestMillis, entry.timeMillis());
        newestMillis = Math.max(newestMillis, entry.timeMillis());
        if (place != null && entry.index() % MARK_EVERY_ENTRIES == 0) {
            marks.add(new Mark(entry.index(), place, newestMillis));
        }
    }

    private static boolean follows(long timeMillis, long earlierMillis) {
        return timeMillis >= earlierMillis
                || timeMillis >= earlierMillis - TimeSearch.SKEW_MILLIS_MAX;
    }

    /** Whether all entries of these spans, one after the other, are in order and before a time. */
    static boolean areInOrder(List<TimeSpan> spans, long beforeMillis) {
        long newestMillis = Long.MIN_VALUE;
        for (TimeSpan span : spans) {
            if (!span.isInOrder || !follows(span.oldestMillis, newestMillis)) {
                return false;
            }
            newestMillis = Math.max(newestMillis, span.newestMillis);
        }
        return newestMillis < beforeMillis;
    }

    /** The oldest time; {@code Long.MAX_VALUE} if there is no entry. */
    long oldestMillis() {
        return oldestMillis;
    }

    /** The newest time; {@code Long.MIN_VALUE} if there is no entry. */
    long newestMillis() {
        return newestMillis;
    }

    /** The last mark up to which no entry is newer than a time. */
    Optional<Mark> markAt(long timeMillis) {
        return marks.stream()
                .filter(mark -> mark.newestMillis <= timeMillis)
                .reduce((_, later) -> later);
    }

    /** Writes everything except the oldest and the newest time, which the caller stores. */
    void write(ByteArrayOutputStream out) {
        out.write(isInOrder ? 1 : 0);
        PackedNumbers.put(out, marks.size());
        for (Mark mark : marks) {
            PackedNumbers.put(out, mark.index);
            PackedNumbers.put(out, mark.place.segment());
            PackedNumbers.put(out, mark.place.offset());
            PackedNumbers.put(out, newestMillis - mark.newestMillis);
        }
    }

    static TimeSpan read(ByteBuffer in, long oldestMillis, long newestMillis) {
        TimeSpan span = new TimeSpan();
        span.oldestMillis = oldestMillis;
        span.newestMillis = newestMillis;
        span.isInOrder = in.get() == 1;
        for (long left = PackedNumbers.get(in); left > 0; left--) {
            long index = PackedNumbers.get(in);
            RecordPosition place = new RecordPosition(PackedNumbers.get(in), PackedNumbers.get(in));
            span.marks.add(new Mark(index, place, newestMillis - PackedNumbers.get(in)));
        }
        return span;
    }
}
