package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jpmxcfs.fuse.data.DataFacts.RaftMember;
import org.jpmxcfs.fuse.data.DatabaseFingerprint.Trace;
import org.jpmxcfs.fuse.data.DatabaseVerdict.Continuation;
import org.jpmxcfs.log.chronicle.JournalInventory;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.materializer.TornCheckpoint;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin.Kind;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.OrphanedWal;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out what {@code config.db} is, and how it relates to the journal beside it. */
final class DatabaseSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseSurvey.class);

    /** Databases whose verdict does not depend on the journal. */
    private static final Set<Kind> WITHOUT_TREE =
            EnumSet.of(Kind.MISSING, Kind.UNREADABLE, Kind.FOREIGN, Kind.NEWER);

    private final DataDirectory data;
    private final DatabaseFingerprint fingerprint;
    private final JournalSurvey survey;
    private final Optional<RaftMember> member;
    private final Continuation continuation;
    private DatabaseOrigin found;
    private String obstacle = "";
    private List<String> doubtfulPaths = List.of();

    /** Begins with the result of {@link #readOrigin}. */
    DatabaseSurvey(
            DataDirectory data,
            DatabaseOrigin found,
            JournalSurvey survey,
            Optional<RaftMember> member)
            throws IOException {
        this.data = data;
        this.fingerprint = new DatabaseFingerprint(data);
        this.found = found;
        this.survey = survey;
        this.member = member;
        this.continuation =
                WITHOUT_TREE.contains(found.kind()) ? Continuation.NO_JOURNAL : continuation();
    }

    /** The origin, with what {@link #judge} has learned about the rows. */
    DatabaseOrigin origin() {
        return found;
    }

    /** Why a database that is not damaged cannot be opened, with the remedy; empty if it can. */
    String obstacle() {
        return obstacle;
    }

    /** See {@link TornCheckpoint#doubtfulPaths}; empty unless a crash has left the database. */
    List<String> doubtfulPaths() {
        return doubtfulPaths;
    }

    /** The rows of an untouched database are checked when they are read, not in advance. */
    static DatabaseOrigin readOrigin(DataDirectory data) throws IOException {
        DatabaseFingerprint fingerprint = new DatabaseFingerprint(data);
        if (fingerprint.trace() != Trace.UNTOUCHED) {
            return DatabaseOrigin.of(data.database());
        }
        DatabasePosition position = JournalBase.positionOf(data.database());
        // The position has no checksum. Without a record in .written, the other one decides.
        long recorded =
                position.journalId()
                        .map(id ->
                                fingerprint.appliedIndex(id) < 0
                                        ? fingerprint.reachedIndex(id)
                                        : fingerprint.appliedIndex(id))
                        .orElse(-1L);
        return recorded == position.appliedIndex()
                ? new DatabaseOrigin(Kind.OURS, position)
                : new DatabaseOrigin(Kind.UNREADABLE, DatabasePosition.NONE);
    }

    /** Decides about the database. {@code hasFailed} says that it could not be opened just now. */
    DatabaseVerdict judge(Examination.Depth depth, boolean hasFailed) throws IOException {
        Trace trace = fingerprint.trace();
        checkRows(trace);
        DatabaseVerdict verdict = DatabaseVerdict.of(trace, found.kind(), continuation);
        if (verdict != DatabaseVerdict.USABLE) {
            return verdict;
        }
        boolean isSuspect = hasFailed || SqliteStore.hasFailed(data.database());
        try {
            requireJournalOfDatabase();
            tryOpening(depth);
        } catch (StoreException e) {
            if (e.reason() == StoreException.Reason.DAMAGED) {
                return DatabaseVerdict.DAMAGED;
            }
            isSuspect = e.mayBeOfFile();
            obstacle =
                    (member.isPresent() ? e.withoutImport(DataReport.remedyOfMember(data)) : e)
                            .getMessage();
        }
        if (isSuspect && isReplaceable()) {
            obstacle = "";
            return DatabaseVerdict.DAMAGED;
        }
        // The entries that it lacks are gone, and a newer base or checkpoint stands for them.
        long index = found.position().appliedIndex();
        boolean isOvertaken =
                continuation == Continuation.NEXT
                        && member.isEmpty()
                        && (index + 1 < survey.inventory().firstIndex()
                                || survey.rebuildsPastGapAfter(index));
        return isOvertaken ? DatabaseVerdict.DAMAGED : verdict;
    }

    /** Whether the database is this journal's, and a new file with all its entries was written. */
    private boolean isReplaceable() throws IOException {
        long index = found.position().appliedIndex();
        if (found.kind() != Kind.OURS
                || continuation != Continuation.NEXT
                || index > survey.inventory().lastIndex()) {
            return false;
        }
        long finalIndex = DataVerdict.finalIndex(survey.inventory(), member);
        try {
            return survey.rebuild(finalIndex).orElse(-1) >= Math.min(index, finalIndex);
        } catch (IOException e) {
            if (!StoreException.mayPass(e)) {
                throw e;
            }
            LOG.warn("{} has failed, and so has a new file: {}", data.database(), e.getMessage());
            return false;
        }
    }

    /** An import or a replay builds on the rows, so damage by the disk must be found first. */
    private void checkRows(Trace trace) throws IOException {
        boolean areRowsNeeded =
                continuation != Continuation.NO_JOURNAL
                        && (continuation != Continuation.NEXT
                                || found.position().appliedIndex()
                                        != DataVerdict.finalIndex(survey.inventory(), member));
        if (trace == Trace.UNTOUCHED && areRowsNeeded) {
            found = DatabaseOrigin.of(data.database());
        } else if (trace == Trace.UNKNOWN && continuation == Continuation.NEXT && isTorn()) {
            found = new DatabaseOrigin(Kind.BAD_ROWS, found.position());
        }
    }

    /** A usual start skips this: it learns the same when it opens the database. */
    private void tryOpening(Examination.Depth depth) throws IOException {
        boolean isUsual =
                depth == Examination.Depth.START
                        && found.kind() == Kind.OURS
                        && survey.checkAfter(found.position().appliedIndex()).gaps().isEmpty();
        if (!isUsual && found.kind() != Kind.PMXCFS) {
            try (SqliteStore store = SqliteStore.open(data.database())) {
                TreeLoader loader = new TreeLoader();
                store.load(loader);
                loader.load(store, new LockTable(() -> 0), 0);
            } catch (RuntimeException e) {
                throw new StoreException(
                        StoreException.Reason.FAILED,
                        "%s cannot be loaded (%s); see 'jpmxcfs db check'"
                                .formatted(data.database(), e),
                        e);
            }
        }
    }

    /** A database alone is a valid state. With a base, the journal may be on a missing disk. */
    private void requireJournalOfDatabase() throws IOException {
        if (survey.inventory().isAbsent()
                && found.position().journalId().isPresent()
                && (Files.exists(data.base()) || ReadOnlyJournal.isIn(data.journal()))) {
            throw new StoreException(
                    StoreException.Reason.MISMATCH,
                    "%s holds no journal, but %s was written from a journal, up to entry %d"
                            .formatted(
                                    data.journal(),
                                    data.database(),
                                    found.position().appliedIndex()),
                    "restore the journal, or continue from the database alone with "
                            + Backups.importCommand(data.database(), data.database()),
                    null);
        }
    }

    /** See {@link DataFacts#databaseIndex}. */
    OptionalLong index(DatabaseVerdict database) throws IOException {
        boolean isRelated =
                continuation != Continuation.UNRELATED || member.orElseThrow().isReplacing();
        if (database == DatabaseVerdict.USABLE && obstacle.isEmpty() && isRelated) {
            return OptionalLong.of(found.position().appliedIndex());
        }
        boolean isBackup =
                database == DatabaseVerdict.CHANGED
                        && continuation == Continuation.OLDER_COPY
                        && found.kind() == Kind.OURS
                        && member.isEmpty();
        return isBackup ? OptionalLong.of(endOfBackup()) : OptionalLong.empty();
    }

    /** Whether a crash or the disk has left rows that are not those of the stored position. */
    private boolean isTorn() throws IOException {
        Path database = data.database();
        long index = found.position().appliedIndex();
        long reached = found.position().journalId().map(fingerprint::reachedIndex).orElse(-1L);
        boolean isInDoubt =
                found.kind() == Kind.EDITED
                        || found.kind() == Kind.BAD_ROWS
                        || (found.kind() == Kind.OURS
                                && reached >= 0
                                && OrphanedWal.mayHaveLostFrames(database));
        if (!isInDoubt) {
            return false;
        }
        try (DatabaseReader reader = DatabaseReader.openEdited(database)) {
            long oldest = JournalBase.positionOf(data.base()).appliedIndex();
            long complete =
                    reached < 0
                            ? index
                            : Math.max(oldest, Math.max(reached, reader.checkpointedIndex()));
            long last = survey.inventory().lastIndex();
            boolean hasLostLog = OrphanedWal.hasIgnoredFrames(database);
            return survey.readTree(
                    data.base(),
                    Math.min(index, complete),
                    then -> {
                        TornCheckpoint comparison = new TornCheckpoint(reader, then);
                        boolean isDamage = comparison.isDamage(found, last, hasLostLog);
                        doubtfulPaths = comparison.doubtfulPaths();
                        return isDamage;
                    });
        } catch (IOException | RuntimeException e) {
            LOG.debug(
                    "{}: cannot check the rows of this database against the journal", database, e);
            return false;
        }
    }

    private Continuation continuation() throws IOException {
        JournalInventory journal = survey.inventory();
        if (journal.journal().isEmpty()) {
            return Continuation.NO_JOURNAL;
        }
        UUID id = journal.journal().get();
        DatabasePosition position = found.position();
        long index = position.appliedIndex();
        if (!position.follows(id)) {
            if (isFirstStart(position, journal)) {
                return Continuation.NEXT;
            }
            return member.isPresent() ? Continuation.UNRELATED : Continuation.OF_ANOTHER_NODE;
        }
        // A database that merely lags has all entries that it was ever recorded to hold.
        long reached = member.isPresent() ? index : fingerprint.reachedIndex(id);
        boolean isOlder =
                index < fingerprint.appliedIndex(id)
                        || (index < reached && endOfBackup() < reached);
        return isOlder ? Continuation.OLDER_COPY : Continuation.NEXT;
    }

    /** Whether a start has begun the journal, and was killed before the database recorded that. */
    private static boolean isFirstStart(DatabasePosition position, JournalInventory journal) {
        boolean isUntouched =
                position.appliedIndex() == 0
                        && position.treeVersion() == SqliteStore.UNTOUCHED_VERSION;
        return position.journalId().isEmpty()
                && journal.firstIndex() == position.appliedIndex() + 1
                && (isUntouched || journal.lastIndex() < journal.firstIndex());
    }

    /** The last entry of the backup that the database is part of; its own if it came back alone. */
    long endOfBackup() throws IOException {
        long index = found.position().appliedIndex();
        boolean isAlone =
                found.position().journalId().map(fingerprint::appliedIndex).orElse(-1L) > index;
        return isAlone || index + 1 < survey.inventory().firstIndex()
                ? index
                : survey.files().endOfBackup(index);
    }
}
