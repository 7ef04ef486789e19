package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.Archiver;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archive of a running node: a second journal with the entries that an {@link Archiver} keeps,
 * with a base, an index and a hash chain of its own. Neither the mount nor a recovery reads it, and
 * a failure or damage only becomes its {@link #trouble}.
 *
 * <p>This class owns the state and the open records. The work on them is that of {@link #filling},
 * {@link #protection}, {@link #trimming} and {@link #editing}.
 *
 * <p>Any thread may call. All work is done under {@link Materializer#baseLock}, so the journal's
 * base stays as it is meanwhile.
 */
public final class Archive implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Archive.class);

    /** A filling syncs when it ends, so the background sync is in no hurry. */
    private static final int SYNC_BATCH_MILLIS = 5_000;

    /** The IDs of the redactions that the journal has been through. */
    @FunctionalInterface
    public interface RedactionIds {
        Collection<String> read() throws IOException;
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
    interface Work {
        boolean run() throws IOException;
    }

    @FunctionalInterface
    interface Condition {
        boolean holds(State known) throws IOException;
    }

    private final ArchiveFiles files;
    private final Path journalBase;
    private final JournalConfig config;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final HistoryIndexer indexer;
    private final TreeKeeper trees;
    private final CheckNote checkNote;
    private final ArchiveFilling filling;
    private final ArchiveProtection protection;
    private final ArchiveTrimming trimming;
    private final ArchiveEditing editing;
    private volatile Consumer<String> losses = LOG::warn;
    private volatile Optional<State> state = Optional.empty();
    private volatile String failure = "";
    private volatile List<Path> damagedFiles = List.of();
    private volatile boolean isLoaded; // the state was read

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
                        .withWriteMethod(ofJournal.writeMethod())
                        .withBatchMillis(SYNC_BATCH_MILLIS);
        this.journal = journal;
        this.materializer = materializer;
        this.indexer = files.indexer();
        this.trees = new TreeKeeper(files);
        this.checkNote = new CheckNote(files);
        this.filling =
                new ArchiveFilling(
                        this, files, trees, indexer, journal, journalBase, isRoutine, redactionIds);
        this.protection = new ArchiveProtection(this, files, trees, checkNote, journal);
        this.trimming = new ArchiveTrimming(this, files, trees, indexer, journal);
        this.editing = new ArchiveEditing(this, files, trees, materializer.baseLock());
    }

    /** Passes on a sentence about each file that was lost or set aside, instead of logging it. */
    public Archive reportingTo(Consumer<String> receiver) {
        losses = receiver;
        return this;
    }

    public ArchiveFilling filling() {
        return filling;
    }

    public ArchiveProtection protection() {
        return protection;
    }

    public ArchiveTrimming trimming() {
        return trimming;
    }

    public ArchiveEditing editing() {
        return editing;
    }

    // --- state ----------------------------------------------------------------------------------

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

    boolean hasFailed() {
        return !failure.isEmpty();
    }

    /** Reads the {@link #state} unless it is known, and notices files that were deleted. */
    public void load() {
        if (!isLoaded || (state.isPresent() && Files.notExists(files.base()))) {
            attempt(() -> {
                readState();
                return true;
            });
        }
    }

    /** Makes the next {@link #load} read the state again. */
    void invalidateState() {
        isLoaded = false;
    }

    void readState() throws IOException {
        if (files.exists()) {
            if (records == null) {
                AuditChain.setAsideIfUnreadable(config.directory(), Instant.now())
                        .ifPresent(chain ->
                                losses.accept(chain + " was damaged, so a new hash chain begins"));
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

    void noteBaseGivenUp() {
        isBaseGivenUp = true;
    }

    void reportRenewedBase() throws IOException {
        String loss =
                "%s was missing, so the history begins after entry %d"
                        .formatted(files.base(), DatabasePosition.indexOf(files.base()));
        if (isBaseGivenUp) {
            LOG.warn(loss); // the full disk has its own warning
        } else {
            losses.accept(loss);
        }
        isBaseGivenUp = false;
    }

    // --- work under the lock --------------------------------------------------------------------

    /**
     * Archives some of the next entries. Begins an archive if there is none.
     *
     * @param shouldStop is asked after each few milliseconds of work, and may rest
     * @return whether it has archived anything
     */
    public boolean advance(BooleanSupplier shouldStop) {
        return attempt(() -> filling.copy(shouldStop));
    }

    /** Runs work under the lock. Returns its result, or false if it failed. */
    boolean attempt(Work work) {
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

    /** Work that is not due must not clear the failure of other work. */
    void attemptIf(Condition isDue, Work work) {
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

    OpenArchive open() throws IOException {
        return OpenArchive.of(files, journal.id());
    }

    OpenArchive openBefore(Timeline source) throws IOException {
        return OpenArchive.toReplay(files, journal.id(), Optional.of(source));
    }

    /** Ends the work while a snapshot replaces the journal, which must not count as a mismatch. */
    Timeline openJournal() throws IOException {
        if (journal.lastIndex() < materializer.tree().appliedIndex()) {
            throw new StoppedException();
        }
        Path index = HistoryIndex.in(files.journalDirectory());
        return Timeline.open(journal.snapshot(lastFinalIndex()), journal.id(), journalBase, index);
    }

    /** The last entry that is final and synced. */
    long lastFinalIndex() {
        return Math.min(materializer.tree().appliedIndex(), journal.syncedIndex());
    }

    ArchiveCheck checkBefore(Timeline source) {
        return new ArchiveCheck(files, config.bootId(), journal.id(), Optional.of(source));
    }

    /** Without a base, readers do without an index. */
    void index(BooleanSupplier shouldStop) throws IOException {
        try (OpenArchive open = open()) {
            boolean isMore = open.hasBase() && !damagedFiles.contains(files.base());
            while (isMore && !shouldStop.getAsBoolean()) {
                isMore = indexer.advance(open.entries(), journal.id());
            }
        }
    }

    // --- the writer of the records --------------------------------------------------------------

    /** Null unless the records are {@linkplain #openRecords open}. */
    ChronicleJournal records() {
        return records;
    }

    /** Null unless the records are {@linkplain #openRecords open}. */
    AuditChain chain() {
        return chain;
    }

    /** Opens the records of a new archive, whose numbers begin after this one. */
    void createRecords(long coveredRecord) throws IOException {
        recordedMillis = journal.stat().segments().getFirst().startedMillis();
        open(coveredRecord);
    }

    void openRecords() throws IOException {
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
    void noteTime(List<SegmentStat> segments, long index, long timeMillis) {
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

    void closeRecords() {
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
