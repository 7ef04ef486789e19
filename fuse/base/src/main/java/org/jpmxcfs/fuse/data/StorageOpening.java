package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.machine.ReportPosition;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.MaterializerConfig;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * Opens a database together with the journal that continues it, after any {@link JournalRepair}.
 *
 * @param marks of a member of a cluster; empty to serve alone
 */
record StorageOpening(
        DataDirectory data,
        StorageSettings settings,
        InstantSource clock,
        Consumer<String> notices,
        ProgressListener progress,
        DatabaseFingerprint fingerprint,
        Examination examination,
        Optional<MarkFile> marks) {

    /** Opens a database, which gets what the journal has after it. */
    Recovery.Opened openAt(Path database) throws IOException {
        SqliteStore store = SqliteStore.open(database);
        try {
            return openJournal(store);
        } catch (IOException | RuntimeException e) {
            closeAfter(store, e);
            throw e;
        }
    }

    private Recovery.Opened openJournal(SqliteStore store) throws IOException {
        long checkedIndex = store.position().appliedIndex();
        if (ReadOnlyJournal.isIn(data.journal())) {
            checkedIndex = Math.max(checkedIndex, examination.verdict().journalEnd());
        } else {
            startWithoutJournal(store);
        }
        JournalConfig settled = examination.journalConfig().withCoveredIndex(checkedIndex);
        ChronicleJournal journal =
                isAsLeft(store)
                        ? ChronicleJournal.resume(settled, clock)
                        : ChronicleJournal.open(settled, clock);
        try {
            // What is recorded of a lost entry must not apply to the next entry with its index.
            new HistoryIndexer(data.journal(), data.base()).dropAfter(journal.lastIndex());
            for (Path position : data.reportPositions()) {
                ReportPosition.rewind(position, journal.lastIndex());
            }
            long finalIndex = settle(journal, store.position().appliedIndex());
            MaterializerConfig config =
                    MaterializerConfig.withFlushDelay((int) settings.flushDelay().toMillis());
            Materializer materializer =
                    Materializer.open(
                            store,
                            journal,
                            journal.id(),
                            finalIndex,
                            config,
                            System::nanoTime,
                            progress);
            // If the oldest segments are missing, a repair needs the present base.
            if (examination.report().openGap().isEmpty()
                    || !JournalBase.positionOf(data.base()).follows(journal.id())) {
                JournalBase.renew(data, journal, materializer, clock).ifPresent(notices);
            }
            JournalBase.noteIfEmpty(data, journal);
            materializer.enableRepair(data.base(), HistoryIndex.in(data.journal()), clock);
            HiddenFiles.settle(data, materializer);
            journal.setSyncRule(materializer.syncRule());
            // Until another tree is in place, the record describes the file that it replaces.
            if (store.file().equals(data.database())) {
                recordOpened(journal.id(), store);
                materializer.onCheckpoint(index -> fingerprint.recordReached(journal.id(), index));
            }
            return new Recovery.Opened(journal, materializer, fingerprint::recordClosed);
        } catch (IOException | RuntimeException e) {
            closeAfter(journal, e);
            throw e;
        }
    }

    /**
     * Whether the last daemon has left these files, so that no lost entry's place is used again.
     */
    private boolean isAsLeft(SqliteStore store) {
        return store.file().equals(data.database())
                && examination.verdict().action() == DataVerdict.Action.CONTINUE
                && examination.verdict().missing().isEmpty();
    }

    /**
     * After a kill, the last commit may not be synced. If it were recorded, a power failure would
     * make the database look like an older copy. The record of the killed daemon still holds.
     */
    private void recordOpened(UUID journal, SqliteStore store) throws IOException {
        try {
            if (!fingerprint.isOpenWith(journal, store.position().appliedIndex())) {
                fingerprint.recordReached(journal, store.sync());
            }
        } catch (IOException e) {
            if (!StoreException.mayPass(e)) { // otherwise the next checkpoint records it
                throw e;
            }
        }
    }

    /** Returns the last entry to apply. A journal whose state was given up restarts empty. */
    private long settle(ChronicleJournal journal, long stateIndex) throws IOException {
        if (marks.isEmpty()) {
            return journal.lastIndex();
        }
        if (marks.get().isGivenUp(stateIndex)) {
            journal.restartAt(stateIndex + 1);
            return stateIndex;
        }
        return marks.get().settle(journal, stateIndex);
    }

    /** A database alone, as copied to a new machine, is a valid state to start from. */
    private void startWithoutJournal(SqliteStore store) throws IOException {
        if (store.position().journalId().isPresent()) {
            store.clearJournal();
        }
        if (store.position().treeVersion() > SqliteStore.UNTOUCHED_VERSION) {
            Instant changed =
                    Instant.ofEpochSecond(DatabasePosition.changedAtSeconds(store.file()));
            notices.accept(
                    "There is no journal beside %s. The database is used unchanged, with the tree as of %tF %<tT (version %d); any later changes are missing."
                            .formatted(
                                    store.file(),
                                    changed.atZone(ZoneId.systemDefault()),
                                    store.position().treeVersion()));
        }
    }

    /** Gives files dated names, and returns these. */
    String putAside(Path... files) throws IOException {
        List<String> kept = new ArrayList<>();
        for (Path file : files) {
            DatedCopy.put(file, clock.instant()).ifPresent(copy -> kept.add(copy.toString()));
        }
        return String.join(" and ", kept);
    }

    private static void closeAfter(AutoCloseable part, Exception cause) {
        try {
            part.close();
        } catch (Exception e) {
            cause.addSuppressed(e);
        }
    }
}
