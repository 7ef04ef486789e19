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
 * @param segmentBytesMax size at which a segment ends at the latest
 * @param named the limits that the user has given; {@link #on} fills in the others
 */
public record History(Duration age, long bytes, long segmentBytesMax, Named named) {
    private static final long SEGMENT_BYTES_MAX = 64 << 20;

    /** A year or 4 GiB, for a data directory whose limits were never set. */
    public static final History DEFAULT =
            new History(Duration.ofDays(365), 4L << 30, SEGMENT_BYTES_MAX, Named.NONE);

    /** The limits that {@code --history} names. */
    public enum Named {
        NONE,
        AGE,
        SIZE,
        BOTH
    }

    /** A period of the wall clock in which the node has run, and the clock was not set. */
    public record Run(long sinceMillis, long nowMillis) {
        /** While the clock may be wrong, nothing is too old. */
        public static final Run NONE = new Run(0, 0);
    }

    private static final long BYTES_MIN = 1 << 20;

    /** One part in this many of the age is kept longer, and of the size is left free. */
    private static final int SLACK = 16;

    private static final int FREE_AFTER_DROP = 3;

    /** Months and years are no whole days; their text is rounded up. */
    private static final int DAYS_ROUNDED_MIN = 30;

    private static final Duration CLOCK_STEADY_MAX = Duration.ofHours(1);

    /** Proxmox writes each day, so a node that begins no segment for longer was not running. */
    private static final Duration PAUSE_MIN = Duration.ofDays(3);

    /** Segments of twelve hours in a year. Each start lists them and reads their beginnings. */
    private static final int SEGMENTS_MAX = 730;

    /** Limits that the user has both named. */
    public History(Duration age, long bytes) {
        this(age, bytes, SEGMENT_BYTES_MAX, Named.BOTH);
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

    /** These limits, and an age that the user has named. */
    public History withAge(Duration other) {
        return new History(other, bytes, segmentBytesMax, hasNamedSize() ? Named.BOTH : Named.AGE);
    }

    /** These limits, and a size that the user has named. */
    public History withBytes(long other) {
        return new History(age, other, segmentBytesMax, hasNamedAge() ? Named.BOTH : Named.SIZE);
    }

    private boolean hasNamedAge() {
        return named == Named.AGE || named == Named.BOTH;
    }

    private boolean hasNamedSize() {
        return named == Named.SIZE || named == Named.BOTH;
    }

    /** False if the user has set only a size, and so expects no certain age. */
    public boolean isAgeExpected() {
        boolean hasOwnSize = hasNamedSize() || bytes != DEFAULT.bytes;
        return hasNamedAge() || !age.equals(DEFAULT.age) || !hasOwnSize;
    }

    /** These limits as far as they are named, and otherwise the former ones. */
    public History after(History former) {
        return new History(
                hasNamedAge() ? age : former.age,
                hasNamedSize() ? bytes : former.bytes,
                segmentBytesMax,
                named);
    }

    /** These limits, each raised to that of the others. */
    public History atLeast(History others) {
        return new History(
                age.compareTo(others.age) < 0 ? others.age : age,
                Math.max(bytes, others.bytes),
                segmentBytesMax,
                named);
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

    /**
     * The limits for a data directory: the named ones, and otherwise its {@link StoredLimits}. The
     * segments are small beside the free space of its disk.
     */
    public History on(DataDirectory data) {
        if (!Files.exists(data.path())) {
            return this;
        }
        History limits = after(StoredLimits.of(data));
        DiskLimits disk = DiskLimits.of(data, data.path());
        long part = (disk.freeBytes() - disk.foreignBytes()) / SLACK;
        return new History(
                limits.age,
                limits.bytes,
                Math.min(SEGMENT_BYTES_MAX, Math.max(BYTES_MIN, part)),
                named);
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

    /** Index of the first entry to keep of a journal that may take so many bytes. */
    public long firstIndexToKeep(JournalStat journal, Run run, long spaceBytes) {
        return Math.max(firstYoung(journal, run), firstInSize(journal, bytesMax(spaceBytes)));
    }

    /** The most that the journal may take. A large archive still leaves it two segments. */
    public long bytesMax(long spaceBytes) {
        return Math.min(bytes, Math.max(2 * segmentBytes(), spaceBytes));
    }

    /** How much the archive may take. The journal keeps an eighth, or all the rest. */
    public long archiveBytesMax() {
        return bytes - 2 * bytes / SLACK;
    }

    /** A segment is as old as its newest entry, just before the next segment. */
    public long firstYoung(JournalStat journal, Run run) {
        List<SegmentStat> segments = journal.segments();
        long[] ages = ageMillis(segments, run);
        int first = 0;
        while (first + 1 < segments.size() && ages[first + 1] >= age.toMillis()) {
            first++;
        }
        boolean isWorthIt = ages[0] >= age.toMillis() + age.toMillis() / SLACK;
        return isWorthIt ? segments.get(first).firstIndex() : journal.firstIndex();
    }

    /**
     * For how long the node has run since each segment began. A long step from one segment to the
     * next may be a wrong clock or a node that was off, so only its part within the run counts.
     */
    private long[] ageMillis(List<SegmentStat> segments, Run run) {
        long stepMillisMax =
                Math.max(
                        2 * segmentMillis(),
                        Math.min(PAUSE_MIN.toMillis(), age.toMillis() / SLACK));
        long[] started = startedMillis(segments, run.nowMillis());
        long[] ages = new long[started.length];
        long endMillis = run.nowMillis();
        long sumMillis = 0;
        for (int i = started.length - 1; i >= 0; i--) {
            long stepMillis = endMillis - started[i];
            sumMillis +=
                    stepMillis <= stepMillisMax
                            ? stepMillis
                            : Math.max(0, Math.min(stepMillis, endMillis - run.sinceMillis()));
            ages[i] = sumMillis;
            endMillis = started[i];
        }
        return ages;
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

    private long firstInSize(JournalStat journal, long bytesMax) {
        List<SegmentStat> segments = journal.segments();
        long left = journal.diskBytes();
        if (left <= bytesMax - bytesMax / SLACK) {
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
