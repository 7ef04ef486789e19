package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.util.BinarySearch;

/** Which segment holds which entries. A value, so that readers keep theirs. */
final class SegmentTable {
    // Ordered by number; a gap means that a file is missing.
    private final List<Segment> all;
    // Segments with valid entries: firstIndex rises, and each ends where the next begins.
    private final List<Segment> live;

    SegmentTable(List<Segment> all) {
        this.all = List.copyOf(all);
        List<Segment> live = new ArrayList<>();
        for (Segment segment : all) {
            if (segment.start().restart()) {
                live.clear();
            }
            while (!live.isEmpty()
                    && live.get(live.size() - 1).start().firstIndex()
                            >= segment.start().firstIndex()) {
                live.remove(live.size() - 1);
            }
            live.add(segment);
        }
        this.live = List.copyOf(live);
    }

    /** Reads the first records of segments that are not known yet. */
    static SegmentTable read(Path directory, SegmentTable known) throws JournalException {
        Map<Path, Segment> old =
                known.all.stream().collect(Collectors.toMap(Segment::file, s -> s));
        List<Segment> segments = new ArrayList<>();
        SegmentStarts starts = null; // read for the first segment that is not known
        for (Path file : JournalDirectory.list(directory)) {
            if (old.containsKey(file)) {
                segments.add(old.get(file));
                continue;
            }
            try {
                starts = starts == null ? SegmentStarts.in(directory) : starts;
                SegmentScan.First first = starts.first(file);
                if (first.isNewer()) {
                    throw new JournalException(
                            Reason.FOREIGN,
                            file + " was written by a newer version; use that version");
                }
                if (first.start() != null) {
                    segments.add(new Segment(file, JournalDirectory.cycleOf(file), first.start()));
                }
            } catch (NoSuchFileException droppedMeanwhile) {
                continue;
            } catch (IOException e) {
                throw IoErrors.failed("cannot read " + file, e);
            }
        }
        if (!segments.isEmpty()) {
            // An unpacked backup may have brought segments of another journal.
            UUID journal = segments.get(segments.size() - 1).start().journal();
            segments.removeIf(segment -> !segment.start().journal().equals(journal));
        }
        return new SegmentTable(segments);
    }

    SegmentTable with(Segment next) {
        List<Segment> more = new ArrayList<>(all);
        more.add(next);
        return new SegmentTable(more);
    }

    List<Segment> all() {
        return all;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    Segment newest() {
        return all.get(all.size() - 1);
    }

    /** Index of the first entry that the journal holds or will hold. */
    long firstIndex() {
        return live.get(0).start().firstIndex();
    }

    /** The segment in which to look for an entry. */
    Segment holding(long index) {
        int next =
                BinarySearch.firstFrom(live.size(), i -> live.get(i).start().firstIndex() <= index);
        return live.get(Math.max(next - 1, 0));
    }

    /** Whether an entry was not truncated or dropped. Its segment may be missing. */
    boolean holds(long index, RecordPosition position) {
        if (all.isEmpty() || index < firstIndex()) {
            return false;
        }
        long number = holding(index).start().number();
        int next = BinarySearch.firstFrom(all.size(), i -> all.get(i).start().number() <= number);
        long nextNumber = next < all.size() ? all.get(next).start().number() : number + 1;
        return number <= position.segment() && position.segment() < nextNumber;
    }

    /** Index after the last valid entry of {@code segment}; the largest long for the newest. */
    long endOf(Segment segment) {
        int next = live.indexOf(segment) + 1;
        if (next == 0) {
            return segment.start().firstIndex();
        }
        return next == live.size() ? Long.MAX_VALUE : live.get(next).start().firstIndex();
    }

    /** Whether the segment after this one is missing, or its first record cannot be read. */
    boolean lacksSegmentAfter(Segment segment) {
        int next = all.indexOf(segment) + 1;
        return next > 0
                && next < all.size()
                && all.get(next).start().number() > segment.start().number() + 1;
    }

    /** As {@link #endOf} the segment that holds an entry. */
    long endAfter(long index) {
        int next =
                BinarySearch.firstFrom(live.size(), i -> live.get(i).start().firstIndex() <= index);
        return next == live.size() ? Long.MAX_VALUE : live.get(next).start().firstIndex();
    }

    /**
     * Where a reader must continue that would read {@code index} next and knows the segments up to
     * {@code number}: newer segments may have truncated entries.
     */
    long rewound(long index, long number) {
        long lowest = index;
        for (int i = all.size() - 1; i >= 0 && all.get(i).start().number() > number; i--) {
            lowest = Math.min(lowest, all.get(i).start().firstIndex());
        }
        return lowest;
    }

    /**
     * How many of the oldest segments surely ended before a time. Where a segment began earlier
     * than the one before it, the clock was wrong: from there on, the times prove nothing.
     */
    int endedBefore(long timeMillis) {
        int count = 0;
        while (count + 1 < all.size()
                && startedMillis(count) <= startedMillis(count + 1)
                && startedMillis(count + 1) < timeMillis) {
            count++;
        }
        return count;
    }

    private long startedMillis(int segment) {
        return all.get(segment).start().timeMillis();
    }

    long firstIndexSince(long timeMillis) {
        return all.stream()
                .skip(endedBefore(timeMillis))
                .mapToLong(segment -> Math.max(segment.start().firstIndex(), firstIndex()))
                .min()
                .orElseThrow();
    }

    /** Number of the newest segment that has discarded all earlier entries; 0 for none. */
    long restartNumber() {
        return all.stream()
                .filter(segment -> segment.start().restart())
                .mapToLong(segment -> segment.start().number())
                .max()
                .orElse(0);
    }

    /** Whether the oldest segment continues one that was deleted. */
    boolean hasDroppedEntries() {
        return !isEmpty()
                && firstIndex() > 1
                && all.get(0).start().number() > 1
                && restartNumber() == 0;
    }

    /** How many segments below {@code number} hold only entries before {@code index}. */
    int droppableCount(long index, long number) {
        int count = 0;
        while (count < all.size() - 1
                && all.get(count).start().number() < number
                && (!live.contains(all.get(count)) || endOf(all.get(count)) <= index)) {
            count++;
        }
        return count;
    }

    SegmentTable withoutOldest(int count) {
        return new SegmentTable(all.subList(count, all.size()));
    }
}
