package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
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
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin.Kind;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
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
                        .map(
                                id ->
                                        fingerprint.appliedIndex(id) < 0
                                                ? fingerprint.reachedIndex(id)
                                                : fingerprint.appliedIndex(id))
                        .orElse(-1L);
        return recorded == position.appliedIndex()
                ? new DatabaseOrigin(Kind.OURS, position)
                : new DatabaseOrigin(Kind.UNREADABLE, DatabasePosition.NONE);
    }

    DatabaseVerdict judge(Examination.Depth depth) throws IOException {
        Trace trace = fingerprint.trace();
        checkRows(trace);
        DatabaseVerdict verdict = DatabaseVerdict.of(trace, found.kind(), continuation);
        if (verdict != DatabaseVerdict.USABLE) {
            return verdict;
        }
        try {
            requireJournalOfDatabase();
            tryOpening(depth);
        } catch (StoreException e) {
            if (e.reason() == StoreException.Reason.DAMAGED) {
                return DatabaseVerdict.DAMAGED;
            }
            obstacle =
                    (member.isPresent() ? e.withoutImport(DataReport.remedyOfMember(data)) : e)
                            .getMessage();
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

    /** An import or a replay builds on the rows, so damage by the disk must be found first. */
    private void checkRows(Trace trace) throws IOException {
        boolean areRowsNeeded =
                continuation != Continuation.NO_JOURNAL
                        && (continuation != Continuation.NEXT
                                || found.position().appliedIndex()
                                        != DataVerdict.finalIndex(survey.inventory(), member));
        if (trace == Trace.UNTOUCHED && areRowsNeeded) {
            found = DatabaseOrigin.of(data.database());
        } else if (trace == Trace.UNKNOWN
                && found.kind() == Kind.EDITED
                && continuation == Continuation.NEXT
                && hasBadRowsOnly()) {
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
                store.load(new TreeLoader());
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

    /**
     * Whether the rows differ from what the journal says only as a failing disk leaves them. It
     * keeps the length of a content and fills it with other bytes, or brings back a page as it was
     * before. An administrator writes text, adds rows and deletes them.
     */
    private boolean hasBadRowsOnly() {
        try (DatabaseReader reader = DatabaseReader.openEdited(data.database())) {
            List<String> leftOut = new ArrayList<>();
            Tree present = reader.loadEdited(leftOut);
            long index = found.position().appliedIndex();
            return leftOut.isEmpty()
                    && survey.readTree(data.base(), index, then -> hasBadRowsOnly(then, present));
        } catch (IOException | RuntimeException e) {
            LOG.debug(
                    "{}: cannot check the rows of this database against the journal",
                    data.database(),
                    e);
            return false;
        }
    }

    private static boolean hasBadRowsOnly(Tree written, Tree present) {
        return written.nodeCount() == present.nodeCount()
                && written.version() == present.version()
                && written.entries().stream().allMatch(row -> isSameOrBad(row, written, present));
    }

    private static boolean isSameOrBad(Attributes row, Tree written, Tree present) {
        Attributes found = present.get(row.inode());
        if (found == null) {
            return false;
        }
        if (found.version() < row.version()) {
            return true;
        }
        if (!found.equals(row) || row.isDirectory()) {
            return found.equals(row);
        }
        byte[] before = written.content(row.inode()).toBytes();
        byte[] after = present.content(row.inode()).toBytes();
        return Arrays.equals(before, after) || (Names.isText(before) && !Names.isText(after));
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
