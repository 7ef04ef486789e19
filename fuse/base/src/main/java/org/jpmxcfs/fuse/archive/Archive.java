package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.audit.ChainHead;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.Archiver;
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
 * it, and a failure or damage only becomes its {@link #trouble}.
 *
 * <p>Any thread may call. All work is done under {@link Materializer#baseLock}, so the journal's
 * base stays as it is meanwhile.
 */
public final class Archive implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Archive.class);

    /**
     * New entries that are worth loading a tree for. With HA, that is 4 hours of 3 nodes, or 11
     * minutes of 64.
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

    private final ArchiveFiles files;
    private final Path journalBase;
    private final JournalConfig config;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final Predicate<Mutation.LogMessage> isRoutine;
    private final RedactionIds redactionIds;
    private final HistoryIndexer indexer;
    private final TreeKeeper trees;
    private final CheckNote checkNote;
    private volatile Consumer<String> losses = LOG::warn;
    private volatile Optional<State> state = Optional.empty();
    private volatile String failure = "";
    private volatile List<Path> damagedFiles = List.of();
    private volatile boolean isLoaded; // the state was read
    private volatile long dueEntries = DUE_ENTRIES;

    // Guarded by the base's lock.
    private boolean isClosed;
    private boolean isBaseGivenUp; // on a full disk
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
        this.files = new ArchiveFiles(ofJournal.directory());
        this.journalBase = journalBase;
        this.config =
                JournalConfig.of(files.records(), ofJournal.bootId())
                        .withSegments(ofJournal.segmentMillis(), ofJournal.segmentBytes())
                        .withBatchMillis(ofJournal.delayMillis());
        this.journal = journal;
        this.materializer = materializer;
        this.isRoutine = isRoutine;
        this.redactionIds = redactionIds;
        this.indexer = files.indexer();
        this.trees = new TreeKeeper(files);
        this.checkNote = new CheckNote(files);
    }

    /** Passes on a sentence about each file that was lost or set aside, instead of logging it. */
    public Archive reportingTo(Consumer<String> receiver) {
        losses = receiver;
        return this;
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

    /** Why the last work on the archive failed, or which file is damaged; otherwise empty. */
    public String trouble() {
        List<Path> damaged = damagedFiles;
        if (!failure.isEmpty() || damaged.isEmpty()) {
            return failure;
        }
        return "there is damage at %s, which redactions cannot reach: put the file back from a backup, or stop the daemon and run 'jpmxcfs journal repair'"
                .formatted(damaged.stream().map(Path::toString).collect(Collectors.joining(", ")));
    }

    /** Reads the {@link #state} unless it is known, and notices files that were deleted. */
    public void load() {
        if (!isLoaded || (state.isPresent() && Files.notExists(files.base()))) {
            attempt(
                    () -> {
                        readState();
                        return true;
                    });
        }
    }

    private void readState() throws IOException {
        if (files.exists()) {
            if (records == null) {
                AuditChain.setAsideIfUnreadable(config.directory(), Instant.now())
                        .ifPresent(
                                chain ->
                                        losses.accept(
                                                chain
                                                        + " was damaged, so a new hash chain begins"));
            }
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
        damagedFiles = checkNote.damagedFiles();
        isLoaded = true;
    }

    private OpenArchive open() throws IOException {
        return OpenArchive.of(files, journal.id());
    }

    private OpenArchive openBefore(Timeline source) throws IOException {
        return OpenArchive.toReplay(files, journal.id(), Optional.of(source));
    }

    /** Ends the work while a snapshot replaces the journal, which must not count as a mismatch. */
    private Timeline openJournal() throws IOException {
        if (journal.lastIndex() < materializer.tree().appliedIndex()) {
            throw new StoppedException();
        }
        Path index = HistoryIndex.in(files.journalDirectory());
        return Timeline.open(journal.snapshot(lastFinalIndex()), journal.id(), journalBase, index);
    }

    /** Runs work under the lock. Returns its result, or false if it failed. */
    private boolean attempt(Work work) {
        ReentrantLock lock = materializer.baseLock();
        lock.lock();
        try {
            boolean result = !isClosed && work.run();
            failure = "";
            return result;
        } catch (StoppedException stopped) {
            return false;
        } catch (IOException | RuntimeException e) {
            String reason = FailureText.of(e);
            if (!reason.equals(failure)) {
                LOG.warn("{} cannot be continued: {}", files.directory(), reason);
                LOG.debug("the archive has failed", e);
            }
            failure = reason;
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
        return !failure.isEmpty()
                || state.filter(
                                known ->
                                        !known.isMatching()
                                                || known.lastIndex() < journalBaseIndex()
                                                || Files.notExists(files.base()))
                        .isPresent();
    }

    private long journalBaseIndex() {
        try {
            return DatabasePosition.indexOf(journalBase);
        } catch (IOException unreadable) {
            return journal.firstIndex() - 1;
        }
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
        try (Timeline source = openJournal()) {
            readState();
            if (state.filter(known -> !known.isMatching()).isPresent()) {
                cutBefore(source.baseIndex());
            }
            if (state.isEmpty()) {
                create(source);
            }
            openRecords();
            if (Files.notExists(files.base())) {
                renewBase(source);
            }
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
        files.noteGap(source.baseIndex());
        try (OpenArchive open = openBefore(source)) {
            archiver.bridge(open.timeline(), source);
        }
        files.noteGap(source.baseIndex()); // readers open the history again
    }

    /** A full disk has taken the base, or somebody has deleted it. */
    private void renewBase(Timeline source) throws IOException {
        try (OpenArchive open = openBefore(source)) {
            if (!open.advanceBase(0, ProgressListener.NONE)) {
                Backups.copyWhole(journalBase, files.base()); // the journal has all changes
            }
        }
        String loss =
                "%s was missing, so the history begins after entry %d"
                        .formatted(files.base(), DatabasePosition.indexOf(files.base()));
        if (isBaseGivenUp) {
            LOG.warn(loss); // the full disk has its own warning
        } else {
            losses.accept(loss);
        }
        isBaseGivenUp = false;
        readState();
    }

    private void finishCopy(BooleanSupplier shouldStop) throws IOException {
        records.sync(records.lastIndex());
        chain.advance(records, records.lastIndex(), nanos -> true);
        boolean isMore = true;
        while (isMore) {
            isMore = records.compressNext(nanos -> !shouldStop.getAsBoolean());
        }
        index(shouldStop);
        readState();
    }

    /** Without a base, readers do without an index. */
    private void index(BooleanSupplier shouldStop) throws IOException {
        try (OpenArchive open = open()) {
            boolean isMore = open.hasBase() && !damagedFiles.contains(files.base());
            while (isMore && !shouldStop.getAsBoolean()) {
                isMore = indexer.advance(open.entries(), journal.id());
            }
        }
    }

    /** Discards the archived entries from an index on. */
    private void cutBefore(long index) throws IOException {
        LOG.warn(
                "{} does not match the journal; it is written again from entry {}",
                files.directory(),
                index);
        try (OpenArchive open = open()) {
            if (open.timeline().baseIndex() >= index) {
                closeRecords();
                LOG.warn(
                        "it is backed up as {}",
                        DatedCopy.put(files.directory(), Instant.now()).orElseThrow());
                readState();
                return;
            }
        }
        openRecords();
        try (OpenArchive open = open()) {
            indexer.dropAfter(index - 1);
            trees.delete(tree -> tree.index() >= index);
            records.truncateFrom(open.entries().firstRecordFrom(index));
        }
        closeRecords(); // the chain records the loss when it is opened
        readState();
    }

    /** If the journal has deleted entries, the numbers of the records begin above 1. */
    private void create(Timeline source) throws IOException {
        FileTree.delete(files.directory());
        Files.createDirectory(files.directory(), FileTree.OWNER_ONLY);
        Backups.copyWhole(journalBase, files.base());
        files.storeRedacted(redactionIds.read());
        checkNote.store(List.of(), Instant.now());
        trees.reset();
        DurableFiles.sync(files.journalDirectory());
        recordedMillis = journal.stat().segments().get(0).startedMillis();
        open(journal.hasDroppedEntries() || source.isBaseAdvanced() ? source.baseIndex() : 0);
        readState();
    }

    private void openRecords() throws IOException {
        if (records != null && !records.isWhole()) {
            closeRecords();
        }
        if (records == null) {
            try {
                openAtEnd();
            } catch (JournalException e) {
                if (e.reason() != JournalException.Reason.DAMAGED) {
                    throw e;
                }
                repairEnd();
                openAtEnd();
            }
        }
    }

    private void repairEnd() throws IOException {
        try (Timeline source = openJournal()) {
            for (Path kept : checkBefore(source).repairEnd(Instant.now())) {
                losses.accept(
                        "a file of the history's archive was damaged, and is backed up as " + kept);
            }
        }
        trees.reset();
        readState();
    }

    private ArchiveCheck checkBefore(Timeline source) {
        return new ArchiveCheck(files, config.bootId(), journal.id(), Optional.of(source));
    }

    private void openAtEnd() throws IOException {
        try (OpenArchive open = open()) {
            Entry last = open.entries().entry(lastIndex(), null);
            noteTime(journal.stat().segments(), lastIndex(), last == null ? 0 : last.timeMillis());
            open(open.records().lastIndex()); // damage in older segments must not prevent it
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

    // --- protecting -----------------------------------------------------------------------------

    /**
     * Stores the whole trees that are due.
     *
     * @param shouldStop is asked after each entry, and may rest
     */
    public void storeTrees(BooleanSupplier shouldStop) {
        attemptIf(
                known ->
                        trees.firstDue(known.records().segments(), known.records().lastIndex())
                                .isPresent(),
                () -> {
                    try (Timeline source = openJournal();
                            OpenArchive open = openBefore(source)) {
                        if (open.matches(journal)) {
                            trees.storeDue(open, source, StoppedException.when(shouldStop));
                        }
                    }
                    return true;
                });
    }

    /**
     * Reads all files of the archive if that is due, and notes the damaged ones.
     *
     * @param shouldStop is asked after each record, and may rest
     */
    public void check(Instant now, BooleanSupplier shouldStop) {
        attemptIf(known -> checkNote.isDue(now), () -> runCheck(now, shouldStop));
    }

    private boolean runCheck(Instant now, BooleanSupplier shouldStop) throws IOException {
        trees.deleteDamaged();
        List<ArchiveCheck.Fault> faults;
        try (Timeline source = openJournal()) {
            ProgressListener progress = StoppedException.when(shouldStop);
            faults = checkBefore(source).faults(record -> progress.advance(record, record));
        }
        List<Path> damaged = faults.stream().map(ArchiveCheck.Fault::file).distinct().toList();
        // A reader that has asked for the check may have seen a gap that is gone.
        if (checkNote.isRequested() || !damaged.equals(checkNote.damagedFiles())) {
            faults.forEach(fault -> LOG.warn(fault.sentence()));
            files.noteOtherRecords(
                    faults.stream().mapToLong(ArchiveCheck.Fault::lastIndex).max().orElse(0));
            closeRecords();
            trees.reset();
        }
        checkNote.store(damaged, now);
        readState();
        index(shouldStop);
        return true;
    }

    @FunctionalInterface
    private interface Condition {
        boolean holds(State known) throws IOException;
    }

    /** Work that is not due must not clear the failure of other work. */
    private void attemptIf(Condition isDue, Work work) {
        materializer.baseLock().lock();
        try {
            if (state.isPresent() && isDue.holds(state.get())) {
                attempt(work);
            }
        } catch (IOException e) {
            LOG.debug("the archive cannot be read", e);
        } finally {
            materializer.baseLock().unlock();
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
                    try (Timeline source = openJournal();
                            OpenArchive open = openBefore(source)) {
                        // Up to that entry itself, since its skip may begin in an earlier segment.
                        long index = Math.min(lastIndex(), open.entries().firstIndexFrom(record));
                        if (index > open.timeline().baseIndex()
                                && !open.advanceBase(index, StoppedException.when(shouldStop))) {
                            return false;
                        }
                    }
                    long baseIndex = DatabasePosition.indexOf(files.base());
                    long needed;
                    try (OpenArchive open = open()) {
                        needed = open.entries().firstRecordFrom(baseIndex + 1);
                    }
                    records.dropBefore(Math.min(record, needed));
                    indexer.drop(baseIndex);
                    trees.delete(tree -> tree.index() < baseIndex);
                    chain.dropBefore(records.firstIndex());
                    readState();
                    return records.firstIndex() > before;
                });
    }

    /**
     * Frees space on a full disk, without needing any: first the index, then the history before a
     * whole tree, and all of it only if no tree leaves enough.
     *
     * @return the first entry that is left, if history was deleted
     */
    public OptionalLong giveUpOldest(long bytes) {
        long[] firstIndex = {0};
        attempt(
                () -> {
                    long lacking = bytes - files.indexBytes();
                    indexer.dropAll();
                    if (lacking > 0) {
                        closeRecords();
                        readState();
                        isBaseGivenUp = true;
                        firstIndex[0] =
                                files.reclaimOldest(
                                                state.orElseThrow().records().segments(), lacking)
                                        .orElse(journal.firstIndex());
                        trees.reset();
                    }
                    readState();
                    return true;
                });
        return firstIndex[0] == 0 ? OptionalLong.empty() : OptionalLong.of(firstIndex[0]);
    }

    // --- redactions -----------------------------------------------------------------------------

    /** Whether there is an archive that a redaction has not been carried out in. */
    public boolean lacksRedaction(String id) throws IOException {
        return files.exists() && !files.redacted().contains(id);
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
        } catch (StoppedException stopped) {
            return false;
        } finally {
            materializer.baseLock().unlock();
        }
    }

    /** Replaces rows in the whole trees. Call it within {@link #edit}. */
    public void editTrees(UnaryOperator<Entry> edit) throws IOException {
        trees.deleteDamaged();
        for (WholeTree tree : WholeTree.listIn(files.trees())) {
            tree.edit(edit);
        }
    }

    /** Notes that a redaction has been carried out in the archive, if there is one. */
    public void noteRedacted(String id) throws IOException {
        materializer.baseLock().lock();
        try {
            if (lacksRedaction(id)) {
                Set<String> ids = files.redacted();
                ids.add(id);
                files.storeRedacted(ids);
            }
        } finally {
            materializer.baseLock().unlock();
        }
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
