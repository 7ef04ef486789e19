package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.archive.ArchivedLog;
import org.jpmxcfs.fuse.archive.OpenArchive;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.sqlite.StoredLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * One search of all lines of the cluster log that a node has kept. It needs no tree.
 *
 * <p>The lines are in {@link Part}s. From the newest to the oldest these are: the entries that the
 * database lacks, its table of the newest lines, the journal before those, the table of the base,
 * the archive, and the table of the archive's base. Journal and archive are read through a {@link
 * CheckpointLog} as far as it reaches, and otherwise by segments. A search for the newest lines
 * reads no more parts than it needs. Lines are in the order in which they were recorded; those
 * older than the table have the uid 0. One thread.
 */
public final class LogSearch implements AutoCloseable {
    /** A line can be in a segment that ended before its time, if its node's clock is ahead. */
    private static final Duration CLOCK_AHEAD_MAX = Duration.ofHours(1);

    private final DataDirectory data;
    private final LogFilter filter;
    private final ProgressListener progress;
    private final List<String> failures = new ArrayList<>();
    private StoredHistory stored; // null until it is needed
    private List<LogLine> table = List.of();
    private long storedIndex; // the last entry that the database has
    private LogLine newest; // of all that were read; null before the first
    private LogLine oldest; // likewise, by its time
    private boolean hasSkippedOlder; // lines that were not needed
    private int hiddenGapCount;
    private long searchedIndex; // the last entry of the journal that was searched
    private Optional<Instant> firstLoginTime = Optional.empty();

    /** Consecutive lines, which are read together. */
    @FunctionalInterface
    private interface Part {
        /** Returns them, oldest first. */
        List<LogLine> read() throws IOException;
    }

    /** Splits entries of the journal or of the archive into one part for each segment. */
    @FunctionalInterface
    private interface Segments {
        List<Part> of(long first, long last) throws IOException;
    }

    /** A search that has read nothing yet. */
    public LogSearch(DataDirectory data, LogFilter filter, ProgressListener progress) {
        this.data = data;
        this.filter = filter;
        this.progress = progress;
    }

    /**
     * Returns the newest matching lines, oldest first.
     *
     * @param isFlushed whether a daemon has just written all entries to the database
     */
    public List<LogLine> newest(int count, boolean isFlushed) throws IOException {
        Deque<LogLine> found = new ArrayDeque<>();
        collect(recentParts(isFlushed), count, found);
        if (found.size() < count) {
            collect(olderParts(), count, found);
        }
        hasSkippedOlder |= found.size() >= count;
        return List.copyOf(found);
    }

    private void collect(List<Part> parts, int count, Deque<LogLine> found) throws IOException {
        for (int i = parts.size() - 1; i >= 0 && found.size() < count; i--) {
            progress.advance(parts.size() - 1L - i, parts.size());
            List<LogLine> lines = read(parts.get(i));
            for (int j = lines.size() - 1; j >= 0 && found.size() < count; j--) {
                if (select(lines.get(j))) {
                    found.addFirst(lines.get(j));
                }
            }
        }
    }

    /**
     * Passes on all matching lines in batches, oldest first, until the receiver returns false.
     *
     * @param isFlushed as for {@link #newest}
     */
    public void forEach(boolean isFlushed, Predicate<List<LogLine>> receiver) throws IOException {
        List<Part> recent = recentParts(isFlushed);
        List<Part> parts = new ArrayList<>(olderParts());
        parts.addAll(recent);
        for (int i = 0; i < parts.size(); i++) {
            progress.advance(i, parts.size());
            List<LogLine> selected = new ArrayList<>();
            for (LogLine line : read(parts.get(i))) {
                if (select(line)) {
                    selected.add(line);
                }
            }
            if (!selected.isEmpty() && !receiver.test(selected)) {
                return;
            }
        }
    }

    /** A damaged part must not hide the others. */
    private List<LogLine> read(Part part) throws IOException {
        try {
            List<LogLine> lines = part.read();
            for (LogLine line : lines) {
                oldest =
                        oldest == null || line.timeSeconds() < oldest.timeSeconds() ? line : oldest;
                noteNewest(line);
            }
            return lines;
        } catch (JournalException | StoreException e) {
            failures.add(FailureText.of(e));
            return List.of();
        }
    }

    private List<LogLine> readAll(List<Part> parts) throws IOException {
        List<LogLine> lines = new ArrayList<>();
        for (Part part : parts) {
            lines.addAll(read(part));
        }
        return lines;
    }

    private void noteNewest(LogLine line) {
        newest = newest == null || line.index() > newest.index() ? line : newest;
    }

    private boolean select(LogLine line) {
        if (line.isBookkeeping() || !filter.isInPeriod(line)) {
            return false;
        }
        boolean matches = filter.content().test(line);
        hiddenGapCount += !matches && line.isGap() ? 1 : 0;
        return matches;
    }

    // --- the parts, oldest first ----------------------------------------------------------------

    private List<Part> recentParts(boolean isFlushed) throws IOException {
        try {
            // The position first: the table can only become newer.
            long position = isFlushed ? 0 : DatabasePosition.indexOf(data.database());
            table = StoredLog.after(-1, data.database());
            table.forEach(this::noteNewest);
            storedIndex = Math.max(position, newest == null ? 0 : newest.index());
        } catch (StoreException unusable) {
            if (!hasJournal()) {
                throw unusable;
            }
            searchedIndex = lastFinalIndex();
            return segmentsOf(1, searchedIndex); // as while the database is rebuilt
        }
        List<Part> parts = new ArrayList<>(List.of(() -> table));
        if (!isFlushed && hasJournal()) {
            searchedIndex = lastFinalIndex();
            parts.add(this::unstoredLines);
        }
        return parts;
    }

    /** The lines that the database lacks, with the uids that they will have there. */
    private List<LogLine> unstoredLines() throws IOException {
        List<LogLine> lines = new ArrayList<>();
        long uid = table.isEmpty() ? 0 : table.getLast().uid();
        for (EntryRange range : journal().segmentsOf(storedIndex + 1, searchedIndex)) {
            for (LogLine line : read(() -> linesOf(range))) {
                if (!line.isBookkeeping()) {
                    lines.add(line.withUid(++uid));
                }
            }
        }
        return lines;
    }

    /** The parts before the table. Call {@link #recentParts} first. */
    private List<Part> olderParts() throws IOException {
        boolean isTableComplete = table.isEmpty() ? storedIndex > 0 : table.getFirst().uid() == 1;
        if (isTableComplete || !hasJournal()) {
            return List.of();
        }
        long tableStart = table.isEmpty() ? 1 : table.getFirst().index();
        if (!table.isEmpty() && sinceIndex() >= tableStart) {
            hasSkippedOlder = true;
            return List.of();
        }
        long journalStart = journal().firstIndex();
        long first = firstOfPeriod();
        List<Part> parts = new ArrayList<>();
        if (first <= journalStart && journalStart > 1 && Files.exists(data.base())) {
            parts.addAll(
                    partsBefore(
                            table.isEmpty() ? journalStart : Math.min(journalStart, tableStart)));
        }
        if (!filter.mayMatchLogins()) {
            // The archive has the other lines, too, among far fewer entries.
            long last = Math.min(tableStart - 1, stored.lastReplaceableIndex(journal()));
            if (first <= last && archive().orElseThrow().entries().firstIndex() <= first) {
                parts.addAll(archivedParts(first, last));
                first = last + 1;
            }
        }
        parts.addAll(journalParts(first, tableStart - 1));
        return List.copyOf(parts);
    }

    private List<Part> journalParts(long first, long last) throws IOException {
        if (first > last) {
            return List.of();
        }
        Timeline timeline;
        try {
            timeline = stored.journalTimeline(journal().snapshot());
        } catch (IOException unusable) {
            return segmentsOf(first, last); // they need no base
        }
        return partsOf(timeline, this::segmentsOf, first, last);
    }

    /** Uses the checkpoints of a timeline, and the segments for the lines that those lack. */
    private List<Part> partsOf(Timeline indexed, Segments segments, long first, long last)
            throws IOException {
        CheckpointLog log =
                new CheckpointLog(indexed, (from, to) -> readAll(segments.of(from, to)));
        List<Part> parts = new ArrayList<>();
        long next = first;
        for (EntryRange range : log.split(first, last)) {
            parts.add(() -> log.linesOf(range));
            next = range.last() + 1;
        }
        parts.addAll(segments.of(next, last));
        return parts;
    }

    /** The lines before an entry that is not after the journal's first. */
    private List<Part> partsBefore(long index) throws IOException {
        List<LogLine> ofBase = read(() -> linesBefore(index, data.base()));
        long end = ofBase.isEmpty() ? index : ofBase.getFirst().index();
        Optional<LogLine> next =
                Stream.concat(ofBase.stream(), table.stream())
                        .findFirst()
                        .filter(line -> line.index() == end);
        List<Part> parts = new ArrayList<>();
        if (archive().isPresent()) {
            OpenArchive archive = archive().orElseThrow();
            long archiveStart = Math.min(end, archive.entries().firstIndex());
            if (archive.hasBase()) {
                parts.add(() -> linesBefore(archiveStart, data.archive().base()));
            }
            parts.addAll(archivedParts(Math.max(archiveStart, sinceIndex() + 1), end - 1));
            hasSkippedOlder |=
                    sinceIndex() >= archiveStart
                            || archive.records().firstIndexSince(sinceMillis())
                                    > archive.records().firstIndex();
            if (filter.mayMatchLogins() && archiveStart < end) {
                parts.add(() -> noteDeletedLogins(end, next));
            }
            // After a snapshot, the archive gets its own gap only some time later.
            if (Math.max(sinceIndex(), archive.entries().lastIndex()) + 1 < end) {
                next.filter(line -> line.uid() > 1)
                        .map(line -> ArchivedLog.gapAt(end - 1, line.timeSeconds() * 1_000))
                        .ifPresent(gap -> parts.add(() -> List.of(gap)));
            }
        }
        parts.add(() -> ofBase);
        return parts;
    }

    /**
     * A part without lines, which a search passes on its way into the archive.
     *
     * @param next the line at the index from which on all lines are kept, if that precedes the
     *     journal
     */
    private List<LogLine> noteDeletedLogins(long index, Optional<LogLine> next) throws IOException {
        long journalMillis = journal().stat().segments().getFirst().startedMillis();
        Instant start =
                Instant.ofEpochMilli(
                        next.map(line -> line.timeSeconds() * 1_000).orElse(journalMillis));
        if (next.filter(line -> line.uid() == 1).isEmpty() && filter.beginsBefore(index, start)) {
            firstLoginTime = Optional.of(start);
        }
        return List.of();
    }

    private static List<LogLine> linesBefore(long index, Path database) throws StoreException {
        return StoredLog.after(-1, database).stream().filter(line -> line.index() < index).toList();
    }

    /** A checkpoint does not show the archive's gaps, so those up to the last gap are not used. */
    private List<Part> archivedParts(long first, long last) throws IOException {
        OpenArchive open = archive().orElseThrow();
        long gapEnd = Math.min(last, data.archive().lastGapIndex());
        long periodStart =
                open.entries().firstIndexFrom(open.records().firstIndexSince(sinceMillis()));
        long indexed = Math.max(Math.max(first, periodStart), gapEnd + 1);
        List<Part> parts = new ArrayList<>(archivedSegmentsOf(first, gapEnd));
        parts.addAll(partsOf(open.timeline(), this::archivedSegmentsOf, indexed, last));
        return parts;
    }

    private List<Part> archivedSegmentsOf(long first, long last) throws IOException {
        ArchivedLog log = new ArchivedLog(archive().orElseThrow(), first, last);
        return log.segmentsSince(sinceMillis()).stream()
                .<Part>map(records -> () -> log.linesOf(records))
                .toList();
    }

    /** One part for each segment with entries of this range that can have lines of the period. */
    private List<Part> segmentsOf(long first, long last) throws IOException {
        List<Part> parts = new ArrayList<>();
        for (EntryRange range : journal().segmentsOf(Math.max(first, firstOfPeriod()), last)) {
            parts.add(() -> linesOf(range));
        }
        return parts;
    }

    /** The first entry of the journal that can be a line of the period. */
    private long firstOfPeriod() throws IOException {
        long first = Math.max(sinceIndex() + 1, journal().firstIndexSince(sinceMillis()));
        hasSkippedOlder |= first > journal().firstIndex();
        return first;
    }

    private long sinceMillis() {
        return filter.since()
                .flatMap(Moment::asTime)
                .map(time -> time.minus(CLOCK_AHEAD_MAX).toEpochMilli())
                .orElse(Long.MIN_VALUE);
    }

    private List<LogLine> linesOf(EntryRange range) throws JournalException {
        record Request(int origin, long id, LogMessage message) {}
        Set<Request> requests = new HashSet<>(); // a Raft member can repeat one; it counts once
        List<LogLine> lines = new ArrayList<>();
        try (JournalReader reader = journal().reader(range.first())) {
            for (long index = range.first(); index <= range.last(); index++) {
                Entry entry = reader.next();
                if (entry == null) {
                    break; // it was truncated meanwhile
                }
                if (entry.mutation() instanceof LogMessage message
                        && (entry.requestId() == 0
                                || requests.add(
                                        new Request(entry.origin(), entry.requestId(), message)))) {
                    lines.add(LogLine.of(0, entry, message));
                }
            }
        }
        return lines;
    }

    private long sinceIndex() {
        return filter.since().map(moment -> moment.asIndex().orElse(0)).orElse(0L);
    }

    private boolean hasJournal() throws JournalException {
        return stored != null || StoredHistory.isIn(data);
    }

    private StoredHistory stored() throws JournalException {
        if (stored == null) {
            // Retention must not wait for the reader of the output.
            stored = StoredHistory.open(data).guidedByIndex().unlock();
        }
        return stored;
    }

    private ReadOnlyJournal journal() throws JournalException {
        return stored().journal();
    }

    private Optional<OpenArchive> archive() throws IOException {
        return stored().archive();
    }

    private long lastFinalIndex() throws IOException {
        return stored().finalEntries().lastIndex();
    }

    // --- after the search -----------------------------------------------------------------------

    /** The line that was recorded last, whether it matches or not. */
    public Optional<LogLine> lastLine() {
        return Optional.ofNullable(newest);
    }

    /** The oldest line that the node has kept, if the search went back so far. */
    public Optional<LogLine> firstLine() {
        return Optional.ofNullable(hasSkippedOlder ? null : oldest);
    }

    /** From when on the node has all logins, if the search went back further and could find one. */
    public Optional<Instant> firstLoginTime() {
        return firstLoginTime;
    }

    /** The last entry that was searched in the journal; 0 if the database sufficed. */
    public long searchedIndex() {
        return searchedIndex;
    }

    /** The gaps in the searched period that the filter has left out. They may hide matches. */
    public int hiddenGapCount() {
        return hiddenGapCount;
    }

    /** The reason for each part that could not be read. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() throws IOException {
        if (stored != null) {
            stored.close();
        }
    }
}
