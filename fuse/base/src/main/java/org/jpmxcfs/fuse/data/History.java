package org.jpmxcfs.fuse.data;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;

/**
 * Limits how much of the past the journal and its archive keep together.
 *
 * @param age entries younger than this are kept, at least a minute
 * @param bytes the most that the journal may take on the disk, at least 1 MiB
 * @param scarceBytes the most that it may take unless a tenth of the disk stays free
 * @param segmentBytesMax size at which a segment ends at the latest
 * @param isAgeExpected false if the user has named only a size, and so expects no certain age
 */
public record History(
        Duration age, long bytes, long scarceBytes, long segmentBytesMax, boolean isAgeExpected) {
    private static final long SEGMENT_BYTES_MAX = 64 << 20;

    /** A year or 4 GiB; above 1 GiB a tenth of the disk stays free. */
    public static final History DEFAULT =
            new History(Duration.ofDays(365), 4L << 30, 1L << 30, SEGMENT_BYTES_MAX, true);

    private static final long BYTES_MIN = 1 << 20;

    /** One part in this many of the age is kept longer, and of the size is left free. */
    private static final int SLACK = 16;

    private static final int FREE_AFTER_DROP = 3;

    /** Months and years are no whole days; their text is rounded up. */
    private static final int DAYS_ROUNDED_MIN = 30;

    private static final Duration CLOCK_STEADY_MAX = Duration.ofHours(1);

    /** Segments of twelve hours in a year. Each start lists them and reads their beginnings. */
    private static final int SEGMENTS_MAX = 730;

    /** A history that may take its whole size however large the disk is. */
    public History(Duration age, long bytes) {
        this(age, bytes, bytes, SEGMENT_BYTES_MAX, true);
    }

    public History {
        if (age.compareTo(Duration.ofMinutes(1)) < 0) {
            throw new IllegalArgumentException(
                    "the age limit of the history, " + age + ", must be at least one minute");
        }
        if (bytes < BYTES_MIN) {
            throw new IllegalArgumentException(
                    "the size limit of the history, " + bytes + " bytes, must be at least 1MiB");
        }
    }

    public History withAge(Duration other) {
        return new History(other, bytes, scarceBytes, segmentBytesMax, true);
    }

    /** These limits, of which the user has named only the size. */
    public History withOnlySizeNamed() {
        return new History(age, bytes, scarceBytes, segmentBytesMax, false);
    }

    /** These limits, each raised to that of the others. */
    public History atLeast(History others) {
        return new History(
                age.compareTo(others.age) < 0 ? others.age : age,
                Math.max(bytes, others.bytes),
                Math.max(scarceBytes, others.scarceBytes),
                segmentBytesMax,
                isAgeExpected);
    }

    /** Whether the age or the size is lower than that of other limits. */
    public boolean isBelow(History others) {
        return age.compareTo(others.age) < 0 || bytes < others.bytes;
    }

    /** Age and size as {@code --history} takes them, such as {@code 365d,4GiB}. */
    public String text() {
        String length = age.toMinutes() + "min";
        if (age.toDays() >= DAYS_ROUNDED_MIN || age.equals(Duration.ofDays(age.toDays()))) {
            length = age.plusDays(1).minusNanos(1).toDays() + "d";
        } else if (age.toMinutesPart() == 0) {
            length = age.toHours() + "h";
        }
        return length
                + ","
                + (bytes % (1L << 30) == 0 ? (bytes >> 30) + "GiB" : (bytes >> 20) + "MiB");
    }

    public long segmentBytes() {
        return Math.min(segmentBytesMax, bytes / SLACK);
    }

    /** The same with segments that are small beside the free space of a disk. */
    public History on(DataDirectory data) {
        if (!Files.exists(data.path())) {
            return this;
        }
        DiskLimits disk = DiskLimits.of(data, data.path());
        long part = (disk.freeBytes() - disk.foreignBytes()) / SLACK;
        return new History(
                age,
                bytes,
                scarceBytes,
                Math.min(SEGMENT_BYTES_MAX, Math.max(BYTES_MIN, part)),
                isAgeExpected);
    }

    /** Time after which a segment ends: a minute to an hour, or more in a long history. */
    long segmentMillis() {
        long part = Math.max(Duration.ofMinutes(1).toMillis(), age.toMillis() / SLACK);
        long longest = Math.max(Duration.ofHours(1).toMillis(), age.toMillis() / SEGMENTS_MAX);
        return Math.min(longest, part);
    }

    /** How long a clock has to run without being set before it decides what is too old. */
    public Duration steadyTime() {
        Duration part = age.dividedBy(SLACK);
        return part.compareTo(CLOCK_STEADY_MAX) < 0 ? part : CLOCK_STEADY_MAX;
    }

    /** Index of the first entry to keep; a time of 0 keeps old entries. */
    public long firstIndexToKeep(JournalStat journal, long nowMillis, long spaceBytes) {
        return Math.max(firstYoung(journal, nowMillis), firstInSize(journal, bytesMax(spaceBytes)));
    }

    /**
     * How much a journal may take so that the reserve of its disk stays free. Above {@link
     * #scarceBytes} a whole tenth of the disk does.
     */
    public long spaceBytes(JournalStat journal, DiskLimits disk) {
        long availableBytes = journal.diskBytes() + disk.freeBytes();
        long most = Math.max(0, availableBytes - disk.reserveBytes());
        return Math.min(most, Math.max(scarceBytes, availableBytes - disk.tenthBytes()));
    }

    /** The most that the journal may take. A disk without space still leaves it two segments. */
    public long bytesMax(long spaceBytes) {
        return Math.min(bytes, Math.max(2 * segmentBytes(), spaceBytes));
    }

    /** How much of the space the archive may take. The journal keeps an eighth, or all the rest. */
    public long archiveBytesMax(long spaceBytes) {
        long allBytes = Math.min(bytes, spaceBytes);
        return allBytes - 2 * allBytes / SLACK;
    }

    /** A segment is as old as its newest entry, just before the next segment. */
    public long firstYoung(JournalStat journal, long nowMillis) {
        List<SegmentStat> segments = journal.segments();
        long[] started = startedMillis(segments, nowMillis);
        long limitMillis = nowMillis - age.toMillis();
        long slackMillis = age.toMillis() / SLACK;
        int first = 0;
        while (first + 1 < segments.size() && started[first + 1] <= limitMillis) {
            first++;
        }
        boolean isWorthIt = started[0] <= limitMillis - slackMillis;
        return isWorthIt ? segments.get(first).firstIndex() : journal.firstIndex();
    }

    /**
     * When each segment was begun, at the latest: a time in the future, or before that of an
     * earlier segment, is wrong and makes nothing older.
     */
    private static long[] startedMillis(List<SegmentStat> segments, long nowMillis) {
        long[] started = new long[segments.size()];
        long next = nowMillis;
        for (int i = started.length - 1; i >= 0; i--) {
            long noted = segments.get(i).startedMillis();
            next = noted > nowMillis ? next : noted;
            started[i] = next;
        }
        for (int i = 1; i < started.length; i++) {
            started[i] = Math.max(started[i - 1], started[i]);
        }
        return started;
    }

    /** Whether so many bytes make a size limit delete segments. */
    public static boolean isNearlyFilled(long usedBytes, long bytesMax) {
        return usedBytes > bytesMax - bytesMax / SLACK;
    }

    /** The size limit whose deletions leave about so many bytes. */
    public static long limitThatKeeps(long keptBytes) {
        return keptBytes * SLACK / (SLACK - FREE_AFTER_DROP);
    }

    private long firstInSize(JournalStat journal, long bytesMax) {
        List<SegmentStat> segments = journal.segments();
        long left = journal.diskBytes();
        if (!isNearlyFilled(left, bytesMax)) {
            return journal.firstIndex();
        }
        int first = 0;
        while (first + 1 < segments.size()
                && left > bytesMax - FREE_AFTER_DROP * bytesMax / SLACK) {
            left -= segments.get(first).diskBytes();
            first++;
        }
        return segments.get(first).firstIndex();
    }
}
