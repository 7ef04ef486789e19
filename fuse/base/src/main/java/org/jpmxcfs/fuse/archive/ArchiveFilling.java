package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.Archiver;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the journal's entries into the {@link Archive}, which it also creates. Any thread. */
public final class ArchiveFilling {
    private static final Logger LOG = LoggerFactory.getLogger(Archive.class);

    /**
     * New entries that are worth loading a tree for. With HA, that is 4 hours of 3 nodes, or 11
     * minutes of 64.
     */
    private static final int DUE_ENTRIES = 64 << 10;

    /** One call of {@link #copy} reads this many times the entries that make it due. */
    private static final int STEP_SIZE = 4;

    private static final long CATCH_UP_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final Archive archive;
    private final ArchiveFiles files;
    private final TreeKeeper trees;
    private final HistoryIndexer indexer;
    private final ChronicleJournal journal;
    private final Path journalBase;
    private final Predicate<Mutation.LogMessage> isRoutine;
    private final Archive.RedactionIds redactionIds;
    private volatile long dueEntries = DUE_ENTRIES;

    ArchiveFilling(
            Archive archive,
            ArchiveFiles files,
            TreeKeeper trees,
            HistoryIndexer indexer,
            ChronicleJournal journal,
            Path journalBase,
            Predicate<Mutation.LogMessage> isRoutine,
            Archive.RedactionIds redactionIds) {
        this.archive = archive;
        this.files = files;
        this.trees = trees;
        this.indexer = indexer;
        this.journal = journal;
        this.journalBase = journalBase;
        this.isRoutine = isRoutine;
        this.redactionIds = redactionIds;
    }

    /** Whether the archive has failed, or does not lead into the journal. That should not wait. */
    public boolean isUrgent() {
        return archive.hasFailed()
                || archive.state()
                        .filter(known ->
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
        return archive.lastFinalIndex() - Math.max(archive.lastIndex(), journal.firstIndex() - 1);
    }

    /** Archives what the journal is about to lose to a snapshot, as far as a few seconds allow. */
    public void catchUp() {
        long startNanos = System.nanoTime();
        BooleanSupplier isLate = () -> System.nanoTime() - startNanos > CATCH_UP_NANOS_MAX;
        boolean isAdvancing = true;
        while (isAdvancing && waitingCount() > 0 && !isLate.getAsBoolean()) {
            isAdvancing = archive.advance(isLate);
        }
        archive.invalidateState(); // the new journal may not match
    }

    /** Does the work of {@link Archive#advance}, under the lock. */
    boolean copy(BooleanSupplier shouldStop) throws IOException {
        try (Timeline source = archive.openJournal()) {
            archive.readState();
            if (archive.state().filter(known -> !known.isMatching()).isPresent()) {
                cutBefore(source.baseIndex());
            }
            if (archive.state().isEmpty()) {
                create(source);
            }
            archive.openRecords();
            if (Files.notExists(files.base())) {
                renewBase(source);
            }
            long before = archive.lastIndex();
            Archiver archiver = new Archiver(new Target(), before, isRoutine);
            if (before < source.baseIndex()) {
                bridge(archiver, source);
            }
            long from = archiver.lastIndex();
            if (from < source.lastIndex()) {
                // Without stored states, each call replays the journal from its base.
                dueEntries = Math.max(DUE_ENTRIES, from - source.checkpointUpTo(from));
                source.endAt(Math.min(source.lastIndex(), from + STEP_SIZE * dueEntries));
                int segmentCount = archive.records().stat().segments().size();
                archiver.copy(
                        source,
                        () ->
                                shouldStop.getAsBoolean()
                                        || archive.records().stat().segments().size()
                                                > segmentCount);
            }
            finishCopy(shouldStop);
            return archive.lastIndex() > before;
        }
    }

    private void bridge(Archiver archiver, Timeline source) throws IOException {
        LOG.warn(
                "the history has a gap: entries {} to {} left the journal before they were archived",
                archiver.lastIndex() + 1,
                source.baseIndex());
        files.noteGap(source.baseIndex());
        try (OpenArchive open = archive.openBefore(source)) {
            archiver.bridge(open.timeline(), source);
        }
        files.noteGap(source.baseIndex()); // readers open the history again
    }

    /** A full disk has taken the base, or somebody has deleted it. */
    private void renewBase(Timeline source) throws IOException {
        try (OpenArchive open = archive.openBefore(source)) {
            if (!open.advanceBase(0, ProgressListener.NONE)) {
                Backups.copyWhole(journalBase, files.base()); // the journal has all changes
            }
        }
        archive.reportRenewedBase();
        archive.readState();
    }

    private void finishCopy(BooleanSupplier shouldStop) throws IOException {
        ChronicleJournal records = archive.records();
        records.sync(records.lastIndex());
        archive.chain().advance(records, records.lastIndex(), _ -> true);
        boolean isMore = true;
        while (isMore) {
            isMore = records.compressNext(_ -> !shouldStop.getAsBoolean());
        }
        archive.index(shouldStop);
        archive.readState();
    }

    /** Discards the archived entries from an index on. */
    private void cutBefore(long index) throws IOException {
        LOG.warn(
                "{} does not match the journal; it is written again from entry {}",
                files.directory(),
                index);
        try (OpenArchive open = archive.open()) {
            if (open.timeline().baseIndex() >= index) {
                archive.closeRecords();
                LOG.warn(
                        "it is backed up as {}",
                        DatedCopy.put(files.directory(), Instant.now()).orElseThrow());
                archive.readState();
                return;
            }
        }
        archive.openRecords();
        try (OpenArchive open = archive.open()) {
            indexer.dropAfter(index - 1);
            trees.delete(tree -> tree.index() >= index);
            archive.records().truncateFrom(open.entries().firstRecordFrom(index));
        }
        archive.closeRecords(); // the chain records the loss when it is opened
        archive.readState();
    }

    /** If the journal has deleted entries, the numbers of the records begin above 1. */
    private void create(Timeline source) throws IOException {
        FileTree.delete(files.directory());
        Files.createDirectory(files.directory(), FileTree.OWNER_ONLY);
        Backups.copyWhole(journalBase, files.base());
        files.storeRedacted(redactionIds.read());
        new CheckNote(files).store(List.of(), Instant.now());
        trees.reset();
        DurableFiles.sync(files.journalDirectory());
        archive.createRecords(
                journal.hasDroppedEntries() || source.isBaseAdvanced() ? source.baseIndex() : 0);
        archive.readState();
    }

    private final class Target implements Archiver.Target {
        private final List<SegmentStat> segments = journal.stat().segments();

        @Override
        public long lastRecord() {
            return archive.records().lastIndex();
        }

        @Override
        public void append(Entry record, long index) throws IOException {
            archive.noteTime(segments, index, record.timeMillis());
            archive.records().append(record);
        }
    }
}
