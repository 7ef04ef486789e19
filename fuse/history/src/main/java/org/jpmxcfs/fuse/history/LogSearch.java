package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.sqlite.StoredLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * One search of all lines of the cluster log that a node has kept. It needs no tree.
 *
 * <p>The lines are in {@link Part}s. From the newest to the oldest these are: the entries that the
 * database lacks, its table of the newest lines, each segment of the journal before those, and the
 * table of the base. A search for the newest lines reads no more parts than it needs. Lines are in
 * the order in which they were recorded; those read from the journal have the uid 0. One thread.
 */
public final class LogSearch implements AutoCloseable {
    /** A line can be in a segment that ended before its time, if its node's clock is ahead. */
    private static final Duration CLOCK_AHEAD_MAX = Duration.ofHours(1);

    private final DataDirectory data;
    private final LogFilter filter;
    private final ProgressListener progress;
    private final List<String> failures = new ArrayList<>();
    private ReadOnlyJournal journal; // null until it is needed
    private List<LogLine> table = List.of();
    private long storedIndex; // the last entry that the database has
    private LogLine newest; // of all that were read; null before the first
    private LogLine oldest; // likewise, by its time
    private boolean hasSkippedOlder; // lines that were not needed
    private int hiddenGapCount;

    /** Consecutive lines, which are read together. */
    @FunctionalInterface
    private interface Part {
        /** Returns them, oldest first. */
        List<LogLine> read() throws IOException;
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
            return segmentsOf(1, lastFinalIndex()); // as while the database is rebuilt
        }
        List<Part> parts = new ArrayList<>(List.of(() -> table));
        if (!isFlushed && hasJournal()) {
            parts.addAll(segmentsOf(storedIndex + 1, lastFinalIndex()));
        }
        return parts;
    }

    /** The parts before the table. Call {@link #recentParts} first. */
    private List<Part> olderParts() throws IOException {
        boolean isTableComplete = table.isEmpty() ? storedIndex > 0 : table.get(0).uid() == 1;
        if (isTableComplete || !hasJournal()) {
            return List.of();
        }
        long tableStart = table.isEmpty() ? 1 : table.get(0).index();
        if (!table.isEmpty() && sinceIndex() >= tableStart) {
            hasSkippedOlder = true;
            return List.of();
        }
        List<Part> parts = new ArrayList<>(segmentsOf(1, tableStart - 1));
        long journalStart = journal().firstIndex();
        long end = table.isEmpty() ? journalStart : Math.min(journalStart, tableStart);
        if (!hasSkippedOlder && journalStart > 1 && Files.exists(data.base())) {
            parts.add(0, () -> baseLinesBefore(end));
        }
        return parts;
    }

    private List<LogLine> baseLinesBefore(long index) throws StoreException {
        return StoredLog.after(-1, data.base()).stream()
                .filter(line -> line.index() < index)
                .toList();
    }

    /** One part for each segment with entries of this range that can have lines of the period. */
    private List<Part> segmentsOf(long first, long last) throws IOException {
        long sinceMillis =
                filter.since()
                        .flatMap(Moment::asTime)
                        .map(time -> time.minus(CLOCK_AHEAD_MAX).toEpochMilli())
                        .orElse(Long.MIN_VALUE);
        long start = Math.max(sinceIndex() + 1, journal().firstIndexSince(sinceMillis));
        hasSkippedOlder |= start > journal().firstIndex();
        List<Part> parts = new ArrayList<>();
        for (EntryRange range : journal().segmentsOf(Math.max(first, start), last)) {
            parts.add(() -> linesOf(range));
        }
        return parts;
    }

    private List<LogLine> linesOf(EntryRange range) throws JournalException {
        record Request(int origin, long id, LogMessage message) {}
        Set<Request> requests = new HashSet<>(); // a Raft member can repeat one; it counts once
        List<LogLine> lines = new ArrayList<>();
        try (JournalReader reader = journal.reader(range.first())) {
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
        return journal != null || ReadOnlyJournal.isIn(data.journal());
    }

    private ReadOnlyJournal journal() throws JournalException {
        if (journal == null) {
            journal = ReadOnlyJournal.open(data.journal());
            journal.unlock(); // retention must not wait for the reader of the output
        }
        return journal;
    }

    private long lastFinalIndex() throws IOException {
        return OpenPast.finalEntries(journal(), data).lastIndex();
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

    /** The gaps in the searched period that the filter has left out. They may hide matches. */
    public int hiddenGapCount() {
        return hiddenGapCount;
    }

    /** The reason for each part that could not be read. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        if (journal != null) {
            journal.close();
        }
    }
}
