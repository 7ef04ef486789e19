package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.audit.ChainHead;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.Archiver;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the archive of a running node: a second journal with the entries that an {@link Archiver}
 * keeps, with a base, an index and a hash chain of its own. Neither the mount nor a recovery reads
 * it, and a failure only becomes its {@link #trouble}.
 *
 * <p>Any thread may call. All work is done under {@link Materializer#baseLock}, so the journal's
 * base stays as it is meanwhile.
 */
public final class Archive implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Archive.class);

    /**
     * New entries that are worth loading a tree for: 40 minutes to 8 hours of a cluster with HA.
     */
    private static final int DUE_ENTRIES = 64 << 10;

    /** One call of {@link #advance} reads this many times the entries that make it due. */
    private static final int STEP_SIZE = 4;

    private static final long CATCH_UP_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** The IDs of the redactions that the journal has been through. */
    @FunctionalInterface
    public interface RedactionIds {
        Collection<String> read() throws IOException;
    }

    /** Reads or rewrites the records of an archive, of which none is in the newest segment. */
    @FunctionalInterface
    public interface Edit {
        /** Returns false if it was interrupted. */
        boolean apply(ChronicleJournal records, AuditChain chain) throws IOException;
    }

    /**
     * What is known of an archive that exists.
     *
     * @param lastIndex the last entry of the journal that it covers
     * @param isMatching see {@link OpenArchive#matches}
     * @param hasDeletedHistory see {@link OpenArchive#hasDeletedHistory}
     */
    public record State(
            JournalStat records,
            long lastIndex,
            boolean isMatching,
            boolean hasDeletedHistory,
            Optional<ChainHead> head) {}

    @FunctionalInterface
    private interface Work {
        boolean run() throws IOException;
    }

    private final Path journalDirectory;
    private final Path journalBase;
    private final Path directory;
    private final Path base;
    private final JournalConfig config;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final Predicate<Mutation.LogMessage> isRoutine;
    private final RedactionIds redactionIds;
    private final HistoryIndexer indexer;
    private volatile Optional<State> state = Optional.empty();
    private volatile String trouble = "";
    private volatile boolean isLoaded; // the state was read
    private volatile long dueEntries = DUE_ENTRIES;

    // Guarded by the base's lock.
    private boolean isClosed;
    private ChronicleJournal records; // null until something is written, and after a failure
    private AuditChain chain; // null with the records
    private volatile long recordedMillis; // when the journal got the entry that is being archived

    /**
     * Opens nothing yet.
     *
     * @param isRoutine the log lines that are not archived
     */
    public Archive(
            Path journalBase,
            ChronicleJournal journal,
            Materializer materializer,
            Predicate<Mutation.LogMessage> isRoutine,
            RedactionIds redactionIds) {
        JournalConfig ofJournal = journal.config();
        this.journalDirectory = ofJournal.directory();
        this.journalBase = journalBase;
        this.directory = OpenArchive.directoryIn(journalDirectory);
        this.base = OpenArchive.baseIn(journalDirectory);
        this.config =
                JournalConfig.of(OpenArchive.recordsIn(journalDirectory), ofJournal.bootId())
                        .withSegments(ofJournal.segmentMillis(), ofJournal.segmentBytes())
                        .withBatchMillis(ofJournal.delayMillis());
        this.journal = journal;
        this.materializer = materializer;
        this.isRoutine = isRoutine;
        this.redactionIds = redactionIds;
        this.indexer = new HistoryIndexer(config.directory(), base);
    }

    /** Empty if there is no archive, and before the first {@link #load}. */
    public Optional<State> state() {
        return state;
    }

    /** The last entry of the journal that the archive covers; 0 if there is no archive. */
    public long lastIndex() {
        return state.map(State::lastIndex).orElse(0L);
    }

    public long diskBytes() {
        return state.map(known -> known.records().diskBytes()).orElse(0L);
    }

    /** Why the last work on the archive failed; empty if it did not. */
    public String trouble() {
        return trouble;
    }

    /** Reads the {@link #state} unless it is known, and notices files that were deleted. */
    public void load() {
        if (!isLoaded || (state.isPresent() && Files.notExists(base))) {
            attempt(
                    () -> {
                        readState();
                        return true;
                    });
        }
    }

    private void readState() throws IOException {
        if (OpenArchive.isIn(journalDirectory)) {
            try (OpenArchive open = open()) {
                state =
                        Optional.of(
                                new State(
                                        open.records().stat(),
                                        open.entries().lastIndex(),
                                        open.matches(journal),
                                        open.hasDeletedHistory(),
                                        AuditChain.headIn(config.directory())));
            }
        } else {
            closeRecords();
            state = Optional.empty();
        }
        isLoaded = true;
    }

    private OpenArchive open() throws IOException {
        return OpenArchive.of(journalDirectory, journal.id());
    }

    /** Runs work under the lock. Returns its result, or false if it failed. */
    private boolean attempt(Work work) {
        ReentrantLock lock = materializer.baseLock();
        lock.lock();
        try {
            boolean result = !isClosed && work.run();
            trouble = "";
            return result;
        } catch (IOException | RuntimeException e) {
            String reason = FailureText.of(e);
            if (!reason.equals(trouble)) {
                LOG.warn("{} cannot be continued: {}", directory, reason);
                LOG.debug("the archive has failed", e);
            }
            trouble = reason;
            closeRecords();
            return false;
        } finally {
            lock.unlock();
        }
    }

    // --- filling --------------------------------------------------------------------------------

    /** The last entry that is final and synced. */
    private long lastFinalIndex() {
        return Math.min(materializer.tree().appliedIndex(), journal.syncedIndex());
    }

    /** Whether the archive has failed, or does not lead into the journal. That should not wait. */
    public boolean isUrgent() {
        return !trouble.isEmpty()
                || state.filter(
                                known ->
                                        !known.isMatching()
                                                || known.lastIndex() + 1 < journal.firstIndex())
                        .isPresent();
    }

    /** Whether enough entries wait to be archived. */
    public boolean isDue() {
        return waitingCount() >= dueEntries;
    }

    private long waitingCount() {
        return lastFinalIndex() - Math.max(lastIndex(), journal.firstIndex() - 1);
    }

    /** Archives what the journal is about to lose to a snapshot, as far as a few seconds allow. */
    public void catchUp() {
        long startNanos = System.nanoTime();
        BooleanSupplier isLate = () -> System.nanoTime() - startNanos > CATCH_UP_NANOS_MAX;
        boolean isAdvancing = true;
        while (isAdvancing && waitingCount() > 0 && !isLate.getAsBoolean()) {
            isAdvancing = advance(isLate);
        }
        isLoaded = false; // the new journal may not match
    }

    /**
     * Archives some of the next entries. Begins an archive if there is none.
     *
     * @param shouldStop is asked after each few milliseconds of work, and may rest
     * @return whether it has archived anything
     */
    public boolean advance(BooleanSupplier shouldStop) {
        return attempt(() -> copy(shouldStop));
    }

    private boolean copy(BooleanSupplier shouldStop) throws IOException {
        Path index = HistoryIndex.in(journalDirectory);
        // It fails while a snapshot replaces the journal, which must not count as a mismatch.
        try (Timeline source =
                Timeline.open(
                        journal.snapshot(lastFinalIndex()), journal.id(), journalBase, index)) {
            readState();
            if (state.filter(known -> !known.isMatching()).isPresent()) {
                cutBefore(source.baseIndex());
            }
            if (state.isEmpty()) {
                create(source);
            }
            openRecords();
            long before = lastIndex();
            Archiver archiver = new Archiver(new Target(), before, isRoutine);
            if (before < source.baseIndex()) {
                bridge(archiver, source);
            }
            long from = archiver.lastIndex();
            if (from < source.lastIndex()) {
                // Without stored states, each call replays the journal from its base.
                dueEntries = Math.max(DUE_ENTRIES, from - source.checkpointUpTo(from));
                source.endAt(Math.min(source.lastIndex(), from + STEP_SIZE * dueEntries));
                int segmentCount = records.stat().segments().size();
                archiver.copy(
                        source,
                        () ->
                                shouldStop.getAsBoolean()
                                        || records.stat().segments().size() > segmentCount);
            }
            finishCopy(shouldStop);
            return lastIndex() > before;
        }
    }

    private void bridge(Archiver archiver, Timeline source) throws IOException {
        LOG.warn(
                "the history has a gap: entries {} to {} left the journal before they were archived",
                archiver.lastIndex() + 1,
                source.baseIndex());
        Path file = OpenArchive.gapFileIn(journalDirectory);
        byte[] end = (source.baseIndex() + "\n").getBytes(StandardCharsets.US_ASCII);
        DurableFiles.replace(file, end, FileTree.OWNER_FILE);
        try (OpenArchive open = open()) {
            archiver.bridge(open.timeline(), source);
        }
        DurableFiles.replace(file, end, FileTree.OWNER_FILE); // readers open the history again
    }

    private void finishCopy(BooleanSupplier shouldStop) throws IOException {
        records.sync(records.lastIndex());
        chain.advance(records, records.lastIndex(), nanos -> true);
        boolean isMore = true;
        while (isMore) {
            isMore = records.compressNext(nanos -> !shouldStop.getAsBoolean());
        }
        try (OpenArchive open = open()) {
            isMore = true;
            while (isMore && !shouldStop.getAsBoolean()) {
                isMore = indexer.advance(open.entries(), journal.id());
            }
        }
        readState();
    }

    /** Discards the archived entries from an index on. */
    private void cutBefore(long index) throws IOException {
        LOG.warn(
                "{} does not match the journal; it is written again from entry {}",
                directory,
                index);
        if (DatabasePosition.indexOf(base) >= index) {
            discardFiles();
            return;
        }
        openRecords();
        try (OpenArchive open = open()) {
            indexer.dropAfter(index - 1);
            records.truncateFrom(open.entries().firstRecordFrom(index));
        }
        closeRecords(); // the chain records the loss when it is opened
        readState();
    }

    /** If the journal has deleted entries, the numbers of the records begin above 1. */
    private void create(Timeline source) throws IOException {
        FileTree.delete(directory);
        Files.createDirectory(directory, FileTree.OWNER_ONLY);
        Backups.copyWhole(journalBase, base);
        storeRedacted(redactionIds.read());
        DurableFiles.sync(journalDirectory);
        recordedMillis = journal.stat().segments().get(0).startedMillis();
        open(journal.hasDroppedEntries() || source.isBaseAdvanced() ? source.baseIndex() : 0);
        readState();
    }

    private void openRecords() throws IOException {
        if (records != null && !records.isWhole()) {
            closeRecords();
        }
        if (records == null) {
            try (OpenArchive open = open()) {
                Entry last = open.entries().entry(lastIndex(), null);
                noteTime(
                        journal.stat().segments(),
                        lastIndex(),
                        last == null ? 0 : last.timeMillis());
                // What the chain covers was synced, and need not be checked again.
                long synced = AuditChain.lastIndexIn(config.directory(), open.records().id());
                open(Math.min(synced, open.records().lastIndex()));
            }
        }
    }

    private void open(long coveredRecord) throws IOException {
        records =
                ChronicleJournal.open(
                        config.withCoveredIndex(coveredRecord),
                        () -> Instant.ofEpochMilli(recordedMillis));
        chain = AuditChain.openWithSaltedTexts(config.directory(), records);
    }

    /**
     * Segments are dated by their entries, so that archiving does not extend the age limit. The
     * clock of an entry's node counts only within the period of the journal's segment.
     */
    private void noteTime(List<SegmentStat> segments, long index, long timeMillis) {
        int next = segments.size();
        while (next > 1 && segments.get(next - 1).firstIndex() > index) {
            next--;
        }
        long startMillis = segments.get(next - 1).startedMillis();
        long endMillis =
                next < segments.size()
                        ? segments.get(next).startedMillis()
                        : System.currentTimeMillis();
        recordedMillis = Math.max(startMillis, Math.min(endMillis, timeMillis));
    }

    private final class Target implements Archiver.Target {
        private final List<SegmentStat> segments = journal.stat().segments();

        @Override
        public long lastRecord() {
            return records.lastIndex();
        }

        @Override
        public void append(Entry record, long index) throws IOException {
            noteTime(segments, index, record.timeMillis());
            records.append(record);
        }
    }

    // --- deleting -------------------------------------------------------------------------------

    /** The first entry of the journal in a record or after it; 0 if that cannot be read. */
    public long firstIndexFrom(long record) {
        try (OpenArchive open = open()) {
            return open.entries().firstIndexFrom(record);
        } catch (IOException e) {
            LOG.debug("the archive cannot be read", e);
            return 0;
        }
    }

    /**
     * Advances the base, and deletes the segments before a record, unless a process reads them.
     *
     * @param shouldStop is asked after each entry, and may rest
     * @return whether it has deleted any
     */
    public boolean dropBefore(long record, BooleanSupplier shouldStop) {
        return attempt(
                () -> {
                    openRecords();
                    long before = records.firstIndex();
                    if (records.firstIndexAfterDrop(record) <= before) {
                        return false;
                    }
                    long needed;
                    try (OpenArchive open = open()) {
                        // Up to that entry itself, since its skip may begin in an earlier segment.
                        long index = Math.min(lastIndex(), open.entries().firstIndexFrom(record));
                        if (index > open.timeline().baseIndex()
                                && !advanceBase(open, index, shouldStop)) {
                            return false;
                        }
                        needed = open.entries().firstRecordFrom(DatabasePosition.indexOf(base) + 1);
                    }
                    records.dropBefore(Math.min(record, needed));
                    indexer.drop(DatabasePosition.indexOf(base));
                    chain.dropBefore(records.firstIndex());
                    readState();
                    return records.firstIndex() > before;
                });
    }

    private static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Returns false if it was stopped. */
    private boolean advanceBase(OpenArchive open, long index, BooleanSupplier shouldStop)
            throws IOException {
        ProgressListener progress =
                (done, all) -> {
                    if (shouldStop.getAsBoolean()) {
                        throw new StoppedException();
                    }
                };
        try {
            DatabaseRebuild.run(base, base, open.entries(), journal.id(), index, progress);
            return true;
        } catch (StoppedException stopped) {
            return false;
        }
    }

    /** Deletes the whole archive, and frees its space even if other processes have it open. */
    public void discard() {
        attempt(
                () -> {
                    discardFiles();
                    return true;
                });
    }

    private void discardFiles() throws IOException {
        closeRecords();
        // The newest segment first, so that a crash leaves a shorter archive, or none.
        if (Files.exists(config.directory())) {
            try (Stream<Path> files = Files.list(config.directory())) {
                for (Path file :
                        files.filter(Files::isRegularFile)
                                .sorted(Comparator.reverseOrder())
                                .toList()) {
                    DiskSpace.reclaim(file);
                }
            }
        }
        FileTree.delete(directory);
        state = Optional.empty();
    }

    // --- redactions -----------------------------------------------------------------------------

    /** Whether there is an archive that a redaction has not been carried out in. */
    public boolean lacksRedaction(String id) throws IOException {
        return OpenArchive.isIn(journalDirectory) && !redacted().contains(id);
    }

    /**
     * Gives a redaction access to the records, if there is an archive.
     *
     * @return false if it was interrupted
     */
    public boolean edit(Edit edit) throws IOException {
        materializer.baseLock().lock();
        try {
            readState();
            if (state.isEmpty()) {
                return true;
            }
            List<SegmentStat> segments = state.get().records().segments();
            if (segments.get(segments.size() - 1).firstIndex()
                    <= state.get().records().lastIndex()) {
                closeRecords(); // opening begins a new segment
            }
            openRecords();
            chain.advance(records, records.lastIndex(), nanos -> true);
            return edit.apply(records, chain);
        } finally {
            materializer.baseLock().unlock();
        }
    }

    /** Notes that a redaction has been carried out in the archive, if there is one. */
    public void noteRedacted(String id) throws IOException {
        materializer.baseLock().lock();
        try {
            if (lacksRedaction(id)) {
                Set<String> ids = redacted();
                ids.add(id);
                storeRedacted(ids);
            }
        } finally {
            materializer.baseLock().unlock();
        }
    }

    private Set<String> redacted() throws IOException {
        Path file = OpenArchive.redactedIn(journalDirectory);
        return new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    }

    private void storeRedacted(Collection<String> ids) throws IOException {
        DurableFiles.replace(
                OpenArchive.redactedIn(journalDirectory),
                String.join("\n", ids).getBytes(StandardCharsets.UTF_8),
                FileTree.OWNER_FILE);
    }

    // --- closing --------------------------------------------------------------------------------

    private void closeRecords() {
        ChronicleJournal open = records;
        records = null;
        chain = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            LOG.debug("the archive was not closed cleanly; the next opening checks its end", e);
        }
    }

    @Override
    public void close() {
        materializer.baseLock().lock();
        try {
            isClosed = true;
            closeRecords();
        } finally {
            materializer.baseLock().unlock();
        }
    }
}
