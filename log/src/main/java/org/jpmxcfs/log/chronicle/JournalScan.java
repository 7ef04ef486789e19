package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.model.MalformedException;

/**
 * Finds the segments of a journal, its newest ballot and commit mark, and the first damage. It
 * changes nothing.
 *
 * <p>A segment whose entries a durable view already holds is only read at its beginning, except the
 * newest one.
 */
final class JournalScan {
    private final long coveredIndex;
    private final String bootId;

    final List<Path> files;

    /** Segments up to the damage, the damaged one included if its start can be read. */
    final List<Segment> segments = new ArrayList<>();

    final Records records;

    /** A newest file in which no record was ever finished, or null. */
    Path unfinished;

    Damage damage;

    /** How the segment ends that was scanned last: the damaged one, or the newest. */
    SegmentScan.Found newest;

    /** Whether the last writer has left the mark {@link JournalDirectory#FAILED}. */
    final boolean hasWriterFailed;

    private final boolean repaired;
    final SegmentStarts starts;

    private JournalScan(Path directory, long coveredIndex, String bootId) throws JournalException {
        this.coveredIndex = coveredIndex;
        this.records = new Records(coveredIndex);
        this.bootId = bootId;
        this.files = JournalDirectory.list(directory);
        this.starts = SegmentStarts.in(directory);
        this.repaired = Files.exists(directory.resolve(JournalDirectory.REPAIRED));
        this.hasWriterFailed = Files.exists(directory.resolve(JournalDirectory.FAILED));
    }

    static JournalScan of(JournalConfig config) throws JournalException {
        Path directory = config.directory();
        JournalScan scan = new JournalScan(directory, config.coveredIndex(), config.bootId());
        try {
            scan.run();
        } catch (IOException e) {
            throw IoErrors.failed("cannot read the journal " + directory, e);
        }
        return scan;
    }

    SegmentStart.Boot nextBoot() {
        Doubt doubt = repaired ? Doubt.ANYTHING : Doubt.NONE;
        if (segments.isEmpty()) {
            return new SegmentStart.Boot(bootId, doubt);
        }
        SegmentStart.Boot last = newestSegment().start().boot();
        boolean isCleanStop = records.isStopped() && damage == null;
        boolean lostPower = !isCleanStop && !last.id().equals(bootId);
        return new SegmentStart.Boot(
                bootId, doubt.or(last.doubt()).or(lostPower ? Doubt.UNSYNCED : Doubt.NONE));
    }

    /**
     * Whether the newest segment is as a running writer of this version and this boot would have
     * it. The kernel then still has all that was written, and a sync puts it on the disk.
     */
    boolean isResumable() {
        return newest != null
                && !hasWriterFailed
                && newest.end() != SegmentScan.End.CLOSED
                && unfinished == null
                && !JournalDirectory.isCompressed(newestSegment().file())
                && !records.isStopped()
                && records.startFormat == RecordCodec.START_FORMAT
                && nextBoot().equals(newestSegment().start().boot());
    }

    private void run() throws IOException {
        SegmentScan.First first = files.isEmpty() ? null : starts.first(files.get(0));
        for (int i = 0; i < files.size() && damage == null && unfinished == null; i++) {
            SegmentScan.First next = i + 1 < files.size() ? starts.first(files.get(i + 1)) : null;
            if (!isCoveredDamage(i, first) && accept(files.get(i), first, next == null)) {
                check(files.get(i), first.start(), next);
            }
            first = next;
        }
    }

    /** A segment that has lost its first record counts as missing. */
    private boolean isCoveredDamage(int place, SegmentScan.First first) throws IOException {
        if (first.start() != null || first.isNewer() || coveredIndex == 0) {
            return false;
        }
        for (Path later : files.subList(place + 1, files.size())) {
            SegmentStart start = starts.first(later).start();
            if (start != null) {
                return start.firstIndex() <= coveredIndex + 1;
            }
        }
        return false;
    }

    /** Whether the file begins as the next segment must; otherwise records the reason. */
    private boolean accept(Path file, SegmentScan.First first, boolean isNewest)
            throws IOException {
        requireKnownFormat(file, first);
        if (first.start() != null) {
            UUID journal = first.start().journal();
            if (!segments.isEmpty() && !journal.equals(segments.get(0).start().journal())) {
                throw foreign(file, "belongs to another journal; move it out of the directory");
            }
            if (!segments.isEmpty() && !canFollow(first.start())) {
                recordDamage(Damage.Kind.MISSING, file, first.start().firstIndex() - 1);
                return false;
            }
            return true;
        }
        if (first.isUnfinished() && isNewest) {
            unfinished = file;
        } else if (first.isForeign() && segments.isEmpty()) {
            throw holdsNothing(file);
        } else {
            recordDamage(first.damage(), file, first.found().newestIndexAfter());
        }
        return false;
    }

    /** A missing segment whose entries are covered is not noticed, like other damage there. */
    private boolean canFollow(SegmentStart start) {
        long next = newestSegment().start().number() + 1;
        return start.number() == next
                || (start.number() > next && start.firstIndex() <= coveredIndex + 1);
    }

    static SegmentScan.First requireKnownFormat(Path file, SegmentScan.First first)
            throws JournalException {
        if (first.isNewer()) {
            throw foreign(file, "was written by a newer version; use that version or a later one");
        }
        return first;
    }

    static JournalException holdsNothing(Path file) {
        return foreign(file, "contains no journal records; move it out of the directory");
    }

    private static JournalException foreign(Path file, String what) {
        return new JournalException(Reason.FOREIGN, file + " " + what);
    }

    private Segment newestSegment() {
        return segments.get(segments.size() - 1);
    }

    private void check(Path file, SegmentStart start, SegmentScan.First next) throws IOException {
        segments.add(new Segment(file, JournalDirectory.cycleOf(file), start));
        boolean isFollowed = next != null && next.start() != null;
        if (isFollowed && next.start().firstIndex() <= coveredIndex + 1) {
            records.started(start);
        } else {
            scan(file);
        }
        boolean isShort =
                isFollowed
                        && next.start().number() == start.number() + 1
                        && !next.start().restart()
                        && next.start().firstIndex() > records.lastIndex + 1;
        if (damage == null && isShort && next.start().firstIndex() > coveredIndex + 1) {
            recordDamage(Damage.Kind.HOLE, file, next.start().firstIndex() - 1);
        }
    }

    private void scan(Path file) throws IOException {
        records.hasBegun = false;
        SegmentScan.Found found = SegmentScan.walk(file, records);
        newest = found;
        switch (found.end()) {
            case STOPPED -> recordDamage(Damage.Kind.ORDER, file, records.refusedIndex);
            case BROKEN -> recordDamage(Damage.Kind.CHECKSUM, file, found.newestIndexAfter());
            case HOLE -> recordDamage(Damage.Kind.HOLE, file, found.newestIndexAfter());
            case BAD_BLOCK -> recordDamage(Damage.Kind.BAD_BLOCK, file, found.newestIndexAfter());
            case CLOSED, OPEN, TORN -> {}
        }
    }

    private void recordDamage(Damage.Kind kind, Path file, long newestIndexAfter)
            throws IOException {
        long good = Math.max(records.lastIndex, 0);
        boolean isTail = file.equals(files.get(files.size() - 1));
        boolean otherBoot =
                !segments.isEmpty() && !bootId.equals(newestSegment().start().boot().id());
        boolean afterPowerCut =
                isTail && otherBoot && !records.isStopped() && kind != Damage.Kind.BAD_BLOCK;
        long lost = Math.max(Math.max(newestIndexAfter, newestAfter(file)), good);
        damage = new Damage(kind, JournalDirectory.storedFile(file), good, lost, afterPowerCut);
    }

    private long newestAfter(Path damaged) throws IOException {
        long[] newest = {Long.MIN_VALUE};
        for (Path file : files.subList(files.indexOf(damaged) + 1, files.size())) {
            SegmentScan.Found found =
                    SegmentScan.walk(
                            file,
                            (offset, bytes) -> {
                                newest[0] = Math.max(newest[0], RecordCodec.index(bytes));
                                return true;
                            });
            newest[0] = Math.max(newest[0], found.newestIndexAfter());
        }
        return newest[0];
    }

    /** Checks that records follow each other, and keeps the state that they lead to. */
    static final class Records implements SegmentScan.Visitor {
        private final long coveredIndex; // entries up to this one are not decoded
        private boolean hasBegun; // the present segment
        private long refusedIndex;
        private byte lastKind = RecordCodec.STOPPED; // of the last record
        private byte startFormat; // of the segment that was read last

        /** Index of the last entry in order; -1 before the first segment. */
        long lastIndex = -1;

        Ballot ballot = Ballot.NONE;
        long committedIndex;

        Records(long coveredIndex) {
            this.coveredIndex = coveredIndex;
        }

        /** Expects the first record of a segment next. */
        void beginSegment(SegmentStart start) {
            hasBegun = false;
            started(start);
        }

        /** Whether the last record marks a clean stop. */
        boolean isStopped() {
            return lastKind == RecordCodec.STOPPED;
        }

        /** Whether the last record is a ballot. Any record after one follows its sync. */
        boolean endsWithBallot() {
            return lastKind == RecordCodec.VOTED;
        }

        @Override
        public boolean record(long offset, ByteBuffer bytes) {
            long index = RecordCodec.index(bytes);
            if (RecordCodec.isNewer(bytes) || !add(bytes, RecordCodec.kind(bytes), index)) {
                refusedIndex = index;
                return false;
            }
            hasBegun = true;
            return true;
        }

        private boolean add(ByteBuffer bytes, byte kind, long index) {
            if (kind == RecordCodec.STARTED) {
                startFormat = bytes.get(RecordCodec.FORMAT_AT);
                SegmentStart start = hasBegun ? null : RecordCodec.decodeStart(bytes);
                return start != null && started(start) == index;
            }
            if (index != lastIndex + (kind == RecordCodec.APPENDED ? 1 : 0)) {
                return false;
            }
            try {
                switch (kind) {
                    case RecordCodec.APPENDED -> {
                        if (index > coveredIndex
                                && RecordCodec.decodeEntry(bytes).index() != index) {
                            return false;
                        }
                    }
                    case RecordCodec.VOTED -> ballot = RecordCodec.decodeBallot(bytes);
                    case RecordCodec.COMMITTED ->
                            committedIndex = RecordCodec.committedIndex(bytes);
                    case RecordCodec.STOPPED -> {}
                    default -> {
                        return false;
                    }
                }
            } catch (MalformedException | BufferUnderflowException | IllegalArgumentException e) {
                return false;
            }
            lastIndex = index;
            lastKind = kind;
            return true;
        }

        /** Takes the state from a first record; the others may be skipped. */
        private long started(SegmentStart start) {
            lastKind = RecordCodec.STARTED;
            lastIndex = start.firstIndex() - 1;
            ballot = start.ballot();
            // Released versions kept the index when they restarted the journal at an earlier entry.
            committedIndex = Math.min(start.committedIndex(), lastIndex);
            return lastIndex;
        }
    }
}
