package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;

/**
 * Reads the intact records of consecutive segments, including those that follow damage, and reports
 * the gaps between them.
 *
 * <p>The caller passes the segments in order, because the last index, the ballot and the committed
 * index carry over from one segment to the next. The receiver gets a record only if it is intact
 * and can follow the records before it, directly or after a reported gap.
 *
 * <p>This class is not thread-safe.
 */
final class SegmentWalk {
    @FunctionalInterface
    interface Receiver {
        void accept(ByteBuffer record) throws IOException;
    }

    private final JournalScan.Records records;
    private final List<Gap> gaps = new ArrayList<>(); // of the present segment

    /** The first damage since the last accepted record; empty if there was none. */
    private Optional<Damage.Kind> damage = Optional.empty();

    /**
     * The offset after the last accepted record of the present segment, where a gap would begin.
     */
    private long goodBytes;

    private boolean isClosed;

    /** Entries up to {@code coveredIndex} are not decoded. */
    SegmentWalk(long coveredIndex) {
        records = new JournalScan.Records(coveredIndex);
    }

    /**
     * Passes on the records of a segment that are intact and in order, and returns its gaps.
     *
     * @param end the index that the segment must reach; {@code Long.MAX_VALUE} for the newest
     *     segment
     */
    List<Gap> read(Segment segment, long end, Receiver receiver) throws IOException {
        gaps.clear();
        goodBytes = 0;
        damage = Optional.empty();
        records.beginSegment(segment.start());
        long seen = readRecords(segment, receiver);
        boolean isNewest = end == Long.MAX_VALUE;
        if (damage.isPresent() || (!isNewest && lastIndex() < end)) {
            long last = Math.max(lastIndex(), isNewest ? seen : end);
            addGap(segment, lastIndex() + 1, last, isNewest);
        }
        return List.copyOf(gaps);
    }

    /** Returns the highest index that any intact record has. */
    private long readRecords(Segment segment, Receiver receiver) throws IOException {
        long seen = 0;
        try (SegmentScan scan = SegmentScan.open(segment.file(), 0)) {
            SegmentScan.Found found;
            do {
                for (ByteBuffer record = scan.next(); record != null; record = scan.next()) {
                    seen = Math.max(seen, RecordCodec.index(record));
                    if (accept(segment, record)) {
                        goodBytes = scan.offset();
                        receiver.accept(record);
                    }
                }
                found = scan.end();
                seen = Math.max(seen, found.newestIndexAfter());
                damage = damage.or(found::damage);
            } while (found.damage().isPresent() && scan.skipDamage());
            isClosed = found.end() == SegmentScan.End.CLOSED;
        }
        return seen;
    }

    private boolean accept(Segment segment, ByteBuffer record) {
        if (damage.isEmpty() && records.record(0, record)) {
            return true;
        }
        damage = damage.or(() -> Optional.of(Damage.Kind.ORDER));
        long good = lastIndex();
        records.lastIndex = Math.max(good, RecordCodec.indexBefore(record));
        if (!records.record(0, record)) {
            records.lastIndex = good;
            return false;
        }
        addGap(segment, good + 1, RecordCodec.indexBefore(record), false);
        damage = Optional.empty();
        return true;
    }

    private void addGap(Segment segment, long first, long last, boolean isOpenEnded) {
        Damage.Kind kind = damage.orElse(Damage.Kind.HOLE);
        Path file = JournalDirectory.storedFile(segment.file());
        gaps.add(
                new Gap(
                        kind,
                        file,
                        segment.start().number(),
                        goodBytes,
                        first,
                        last,
                        isOpenEnded,
                        false));
    }

    /** The last entry so far; -1 before the first segment. */
    long lastIndex() {
        return records.lastIndex;
    }

    Ballot ballot() {
        return records.ballot;
    }

    long committedIndex() {
        return records.committedIndex;
    }

    /** Whether the last intact record marks a clean stop. */
    boolean isStopped() {
        return records.isStopped();
    }

    /** Whether the last segment has the mark that a writer sets before it begins the next one. */
    boolean isClosed() {
        return isClosed;
    }
}
