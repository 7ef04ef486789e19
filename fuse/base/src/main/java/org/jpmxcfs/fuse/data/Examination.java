package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jpmxcfs.fuse.data.DatabaseFingerprint.Trace;
import org.jpmxcfs.fuse.data.DatabaseVerdict.Continuation;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.data.StartFacts.Stored;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalSummary;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin.Kind;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out what a locked data directory holds before a start. It changes no tree. */
public final class Examination {
    private static final Logger LOG = LoggerFactory.getLogger(Examination.class);

    /** Databases whose verdict does not depend on the journal. */
    private static final Set<Kind> WITHOUT_TREE =
            EnumSet.of(Kind.MISSING, Kind.UNREADABLE, Kind.FOREIGN, Kind.NEWER);

    private final DataDirectory data;
    private final DatabaseFingerprint fingerprint;
    private final JournalSurvey survey;
    private final Path scratch;
    private DatabaseOrigin found; // null if the database is untouched

    /** Uses the file {@code scratch} for a copy of the database. */
    Examination(
            DataDirectory data,
            DatabaseFingerprint fingerprint,
            JournalSurvey survey,
            Path scratch) {
        this.data = data;
        this.fingerprint = fingerprint;
        this.survey = survey;
        this.scratch = scratch;
    }

    /** Where the database comes from, as {@link #examine} has found; null if it is untouched. */
    DatabaseOrigin origin() {
        return found;
    }

    /** Finds out what {@link StartDecision} needs, see {@link StartFacts}. */
    public StartFacts find(String nodeName, Engine engine, Conf host, Optional<String> ownCluster)
            throws IOException {
        Stored stored = examine();
        // Reading the journal takes long; a node that joins does not need it.
        boolean isTreeNeeded =
                stored.database() == DatabaseVerdict.MISSING
                        && (ownCluster.isPresent() || !host.namesOthers(nodeName));
        return new StartFacts(
                nodeName,
                engine,
                stored,
                isTreeNeeded ? storedConf(stored) : Conf.UNREAD,
                host,
                ownCluster);
    }

    /** Determines what the data directory holds, and deletes an orphaned write-ahead log. */
    public Stored examine() throws IOException {
        boolean hasJournal = ReadOnlyJournal.isIn(data.journal());
        fingerprint.discardOrphanedWal();
        DatabaseVerdict database = judge();
        // A first start that was killed may have left a journal without an entry.
        if (!hasJournal || (database == DatabaseVerdict.MISSING && isJournalEmpty())) {
            return new Stored(
                    database, StartFacts.Journal.MISSING, data.journal() + " holds no journal");
        }
        boolean isNeeded =
                database == DatabaseVerdict.MISSING || database == DatabaseVerdict.DAMAGED;
        String fault = isNeeded ? survey.faultOfRebuild() : "";
        return new Stored(
                database,
                fault.isEmpty() ? StartFacts.Journal.WHOLE : StartFacts.Journal.DAMAGED,
                fault);
    }

    private boolean isJournalEmpty() throws IOException {
        // As if a database held all entries, so that only the newest segment is read.
        JournalSummary journal = ChronicleJournal.summarize(survey.config(Long.MAX_VALUE - 1));
        return journal.damage().isEmpty() && journal.lastIndex() == 0;
    }

    private DatabaseVerdict judge() throws IOException {
        Trace trace = fingerprint.trace();
        if (trace == Trace.UNTOUCHED) {
            return DatabaseVerdict.USABLE;
        }
        found = DatabaseOrigin.of(data.database());
        // Reading the journal takes long, and it may be unreadable, too.
        boolean isJournalNeeded = !WITHOUT_TREE.contains(found.kind());
        Continuation journal = isJournalNeeded ? continuation() : Continuation.NO_JOURNAL;
        if (trace == Trace.UNKNOWN
                && found.kind() == Kind.EDITED
                && journal == Continuation.NEXT
                && hasBadRowsOnly()) {
            found = new DatabaseOrigin(Kind.BAD_ROWS, found.position());
        }
        return DatabaseVerdict.of(trace, found.kind(), journal);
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
                    && treeAt(data.base(), index, then -> hasBadRowsOnly(then, present));
        } catch (IOException | RuntimeException e) {
            LOG.debug("{}: its rows cannot be compared with the journal", data.database(), e);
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
        if (!ReadOnlyJournal.isIn(data.journal())) {
            return Continuation.NO_JOURNAL;
        }
        DatabasePosition reached = found.position();
        JournalSummary journal = ChronicleJournal.summarize(survey.config(reached.appliedIndex()));
        if (journal.journal().isEmpty()) {
            return Continuation.NO_JOURNAL;
        }
        UUID id = journal.journal().get();
        if (!reached.follows(id)) {
            // A member of a cluster of this program's own gets such files by snapshots.
            return reached.journalId().isPresent() && !NodeState.isMember(data)
                    ? Continuation.OF_ANOTHER_NODE
                    : Continuation.UNRELATED;
        }
        if (reached.appliedIndex() > journal.lastIndex()) {
            return Continuation.UNRELATED;
        }
        return reached.appliedIndex() < fingerprint.appliedIndex(id)
                ? Continuation.OLDER_COPY
                : Continuation.NEXT;
    }

    /** The {@code corosync.conf} of the tree that a start would begin with. */
    public Conf storedConf(Stored stored) throws IOException {
        boolean hasJournal = stored.journal() == StartFacts.Journal.WHOLE;
        if (stored.database() == DatabaseVerdict.USABLE && hasJournal) {
            try {
                Backups.copyWhole(data.database(), scratch);
                return treeAt(scratch, Long.MAX_VALUE, Conf::in);
            } catch (UserException | JournalException damaged) {
                // The database has all entries, or the start is refused.
            } finally {
                Backups.discard(scratch);
            }
        }
        if (stored.database() == DatabaseVerdict.USABLE
                || stored.database() == DatabaseVerdict.CHANGED) {
            try (DatabaseReader tree = DatabaseReader.openEdited(data.database())) {
                return Conf.in(tree.loadEdited(new ArrayList<>()));
            }
        }
        return hasJournal ? treeAt(data.base(), Long.MAX_VALUE, Conf::in) : Conf.NONE;
    }

    /** Reads the tree as of an entry of the journal, or of its last one. */
    private <T> T treeAt(Path base, long index, Function<Tree, T> read) throws IOException {
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal());
                Timeline past =
                        Timeline.open(
                                journal.snapshot(),
                                journal.id(),
                                base,
                                HistoryIndex.in(data.journal()));
                Replayer then = past.at(Math.min(index, past.lastIndex()), ProgressListener.NONE)) {
            return read.apply(then.tree());
        }
    }
}
