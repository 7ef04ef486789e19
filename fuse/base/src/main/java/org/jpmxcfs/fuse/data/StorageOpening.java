package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalSummary;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.MaterializerConfig;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a database together with the journal that continues it. A damaged journal is repaired as
 * {@link JournalVerdict} allows.
 *
 * @param marks of a member of a cluster; empty to serve alone
 */
record StorageOpening(
        DataDirectory data,
        StorageSettings settings,
        InstantSource clock,
        Consumer<String> notices,
        DatabaseFingerprint fingerprint,
        JournalSurvey survey,
        Optional<MarkFile> marks) {
    private static final Logger LOG = LoggerFactory.getLogger(StorageOpening.class);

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
            checkedIndex = Math.max(checkedIndex, repairJournal(store));
        } else {
            startWithoutJournal(store);
        }
        survey.forget();
        ChronicleJournal journal = ChronicleJournal.open(survey.config(checkedIndex), clock);
        try {
            long finalIndex = settle(journal, store.position().appliedIndex());
            MaterializerConfig config =
                    MaterializerConfig.withFlushDelay((int) settings.flushDelay().toMillis());
            Materializer materializer =
                    Materializer.open(
                            store, journal, journal.id(), finalIndex, config, System::nanoTime);
            JournalBase.renew(data, journal, materializer, clock).ifPresent(notices);
            materializer.enableRepair(data.base(), clock);
            journal.setSyncRule(materializer.syncRule());
            // Until another tree is in place, the record describes the file that it replaces.
            if (store.file().equals(data.database())) {
                fingerprint.recordReached(journal.id(), store.position().appliedIndex());
                materializer.onCheckpoint(index -> fingerprint.recordReached(journal.id(), index));
            }
            return new Recovery.Opened(journal, materializer, fingerprint::recordClosed);
        } catch (IOException | RuntimeException e) {
            closeAfter(journal, e);
            throw e;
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

    // --- the journal ----------------------------------------------------------------------------

    /** Returns the last entry that is known to be good. */
    private long repairJournal(SqliteStore store) throws IOException {
        JournalConfig journal = survey.config(store.position().appliedIndex());
        JournalSummary summary = survey.summary(journal);
        if (summary.damage().isEmpty()) {
            requireMatch(store, summary);
            return summary.lastIndex();
        }
        Damage damage = summary.damage().get();
        switch (JournalVerdict.of(damage, store.position().appliedIndex())) {
            case UNSYNCED_END -> cutUnsyncedEnd(journal, damage);
            case COVERED -> {
                store.clearJournal();
                String kept = putAside(data.journal(), data.base());
                notices.accept(
                        "The journal was damaged: %s. The database holds every entry up to %d, so nothing is lost; a new journal continues from there. The old one is kept as %s."
                                .formatted(
                                        damage.sentence(), store.position().appliedIndex(), kept));
            }
            case LOSS -> throw lossOf(damage, store);
        }
        return damage.lastGoodIndex();
    }

    /** Cuts off entries that were not synced when the power failed. */
    private void cutUnsyncedEnd(JournalConfig config, Damage damage) throws JournalException {
        List<Path> kept = ChronicleJournal.repair(config, clock);
        LOG.info(
                "{}: the power had failed; the journal continues after entry {}, without {} that no sync had covered; the files as they were are kept as {}",
                config.directory(),
                damage.lastGoodIndex(),
                Plural.of(damage.lostIndex() - damage.lastGoodIndex(), "change"),
                kept);
    }

    /** Must be called before the journal is opened, which adds a segment to it. */
    private void requireMatch(SqliteStore store, JournalSummary journal) throws StoreException {
        // An installed snapshot or a state that was given up may be ahead of the journal. Opening
        // the journal settles that.
        long index = store.position().appliedIndex();
        boolean isReplaced =
                marks.filter(m -> m.installing().isPresent() || m.isGivenUp(index)).isPresent();
        if (journal.journal().isPresent() && !isReplaced) {
            store.requireContinuation(
                    journal.journal().get(), journal.firstIndex(), journal.lastIndex());
        }
    }

    private JournalException lossOf(Damage damage, SqliteStore store) {
        boolean isGap = damage.lastGoodIndex() < store.position().appliedIndex();
        String remedy =
                !isGap
                        ? "continue without them by 'jpmxcfs journal repair --data-dir "
                                + data
                                + "'"
                        : marks.isPresent()
                                ? remedyOfMember()
                                : "continue without them by "
                                        + Backups.importCommand(store.file(), store.file());
        return new JournalException(
                JournalException.Reason.DAMAGED,
                "%s; the database holds entries up to %d, so others may be lost: put the file back from a backup, or %s"
                        .formatted(damage.sentence(), store.position().appliedIndex(), remedy));
    }

    /** A database alone, as copied to a new machine, is a valid state to start from. */
    private void startWithoutJournal(SqliteStore store) throws IOException {
        if (store.position().journalId().isPresent()) {
            forgetLostJournal(store);
        }
        if (store.position().treeVersion() > SqliteStore.UNTOUCHED_VERSION) {
            Instant changed =
                    Instant.ofEpochSecond(DatabasePosition.changedAtSeconds(store.file()));
            notices.accept(
                    "There is no journal beside %s. It is taken as it is, with the tree as of %tF %<tT (version %d); what may have happened later is not in it."
                            .formatted(
                                    store.file(),
                                    changed.atZone(ZoneId.systemDefault()),
                                    store.position().treeVersion()));
        }
    }

    private void forgetLostJournal(SqliteStore store) throws IOException {
        if (DatabasePosition.of(data.base()).isPresent()) {
            throw new StoreException(
                    StoreException.Reason.MISMATCH,
                    "%s holds no journal, but %s continues one up to entry %d"
                            .formatted(
                                    data.journal(), store.file(), store.position().appliedIndex()),
                    "put it back, or continue from the database alone by "
                            + Backups.importCommand(store.file(), store.file()),
                    null);
        }
        store.clearJournal();
    }

    String remedyOfMember() {
        return "remove this node from the cluster, rename %s, and let it join again with --replace"
                .formatted(data.cluster());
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
