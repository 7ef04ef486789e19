package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jpmxcfs.fuse.data.DataFacts.RaftMember;
import org.jpmxcfs.fuse.data.DataVerdict.Action;
import org.jpmxcfs.fuse.data.DatabaseFingerprint.Trace;
import org.jpmxcfs.fuse.data.DatabaseVerdict.Continuation;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.data.StartFacts.Stored;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalInventory;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.ProgressListener;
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
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the {@link DataFacts} of a locked data directory. It changes no tree. */
public final class Examination {
    private static final Logger LOG = LoggerFactory.getLogger(Examination.class);

    /** A start leaves older gaps to a repair: bridging one replays all entries after it. */
    private static final long BRIDGED_AT_START = 500_000;

    /** Databases whose verdict does not depend on the journal. */
    private static final Set<Kind> WITHOUT_TREE =
            EnumSet.of(Kind.MISSING, Kind.UNREADABLE, Kind.FOREIGN, Kind.NEWER);

    /** How much is read. */
    public enum Depth {
        /** What a start must know before it opens the database. */
        START,
        /** Also what a start would find after that. */
        PREDICTION,
        /** Also every entry of the journal. */
        WHOLE
    }

    private final DataDirectory data;
    private final DatabaseFingerprint fingerprint;
    private final JournalConfig journalConfig;
    private final ProgressListener progress;

    // What the caller knows about the database, in place of what its files show.
    private Optional<DatabaseVerdict> imposed = Optional.empty();

    // As the last examination has found them.
    private Optional<RaftMember> member;
    private DatabaseOrigin found;
    private JournalSurvey survey; // null if the journal's directory cannot be read
    private String obstacle;
    private List<Bridge> bridges;
    private DataVerdict verdict;

    Examination(
            DataDirectory data,
            DatabaseFingerprint fingerprint,
            JournalConfig journalConfig,
            ProgressListener progress) {
        this.data = data;
        this.fingerprint = fingerprint;
        this.journalConfig = journalConfig;
        this.progress = progress;
    }

    JournalConfig journalConfig() {
        return journalConfig;
    }

    DatabaseOrigin origin() {
        return found;
    }

    JournalSurvey survey() {
        return survey;
    }

    DataVerdict verdict() {
        return verdict;
    }

    List<Bridge> bridges() {
        return bridges;
    }

    /** The verdict in words. Use it before the journal changes. */
    public DataReport report() {
        List<EntryRange> replaced =
                bridges.stream().filter(Bridge::isLoss).map(Bridge::entries).toList();
        return new DataReport(verdict, data, obstacle, replaced, index -> survey.timeOf(index));
    }

    /** Finds out what {@link StartDecision} needs, see {@link StartFacts}. */
    public StartFacts find(String nodeName, Engine engine, Conf host, Optional<String> ownCluster)
            throws IOException {
        Optional<MarkFile> marks =
                ownCluster.isPresent() ? Optional.of(MarkFile.open(data.mark())) : Optional.empty();
        Stored stored = examine(marks, Depth.START);
        Conf tree = stored.database() == DatabaseVerdict.MISSING ? storedConf() : Conf.UNREAD;
        return new StartFacts(nodeName, engine, stored, tree, host, ownCluster);
    }

    /**
     * Determines what the data directory holds, and deletes an orphaned write-ahead log. If the
     * database cannot be used, this leaves the journal's tree in {@link DataDirectory#rebuilt}.
     *
     * @param marks of a member of a Raft cluster; empty to serve alone
     */
    public Stored examine(Optional<MarkFile> marks, Depth depth) throws IOException {
        Backups.discard(data.rebuilt()); // a start that was killed may have left it
        fingerprint.discardOrphanedWal();
        imposed = Optional.empty();
        judge(marks, depth);
        return stored();
    }

    /**
     * Examines the directory, and takes the rows of its database for intended, whoever wrote them.
     */
    void examineAsEdited() throws IOException {
        DatabaseReader.openEdited(data.database()).close(); // refuses a file without a tree
        Backups.discard(data.rebuilt());
        imposed = Optional.of(DatabaseVerdict.CHANGED);
        judge(Optional.empty(), Depth.START);
    }

    /** Examines the directory again after a repair of the journal. */
    void repeat(Optional<MarkFile> marks) throws IOException {
        judge(marks, Depth.START);
    }

    /** Examines the directory again after its database has turned out to be damaged. */
    void repeatWithoutDatabase(Optional<MarkFile> marks) throws IOException {
        Backups.discard(data.rebuilt());
        imposed = Optional.of(DatabaseVerdict.DAMAGED);
        judge(marks, Depth.START);
    }

    private Stored stored() {
        DatabaseVerdict database = verdict.facts().database();
        JournalInventory journal = verdict.facts().journal();
        // A first start that was killed may have left a journal without an entry.
        boolean isEmpty =
                survey != null
                        && journal.gaps().isEmpty()
                        && journal.lastIndex() == 0
                        && verdict.facts().evidence().syncedIndex() == 0;
        if (isEmpty
                && database == DatabaseVerdict.MISSING
                && member.map(RaftMember::markIndex).orElse(0L) == 0) {
            return new Stored(database, StartFacts.Journal.MISSING, "");
        }
        boolean isWhole = verdict.keepsJournal() && verdict.action() != Action.AWAIT_REPAIR;
        return new Stored(
                database,
                isWhole ? StartFacts.Journal.WHOLE : StartFacts.Journal.DAMAGED,
                report().refusal().orElse(""));
    }

    private void judge(Optional<MarkFile> marks, Depth depth) throws IOException {
        found = readOrigin();
        member = marks.map(file -> RaftMember.of(file, found.position().appliedIndex()));
        obstacle = "";
        bridges = List.of();
        try {
            survey = new JournalSurvey(data, journalConfig, found.position(), member, progress);
            survey.checkAfter(JournalSurvey.NEWEST_ONLY);
        } catch (JournalException e) {
            judgeWithoutJournal(e);
            return;
        }
        DataFacts facts = collect(depth);
        verdict = DataVerdict.of(facts);
        if (!verdict.openGaps().isEmpty()
                && facts.coveredIndex().isPresent()
                && !verdict.isDatabaseAhead()) {
            verdict = DataVerdict.of(facts.withFilled(bridge(depth)));
        }
    }

    /** A node that has no tree may still get one from its cluster. */
    private void judgeWithoutJournal(JournalException cause) throws JournalException {
        DatabaseVerdict database =
                DatabaseVerdict.of(fingerprint.trace(), found.kind(), Continuation.NO_JOURNAL);
        if (database == DatabaseVerdict.USABLE
                || cause.reason() == JournalException.Reason.FOREIGN) {
            throw cause;
        }
        survey = null;
        obstacle = cause.getMessage();
        OptionalLong none = OptionalLong.empty();
        verdict =
                DataVerdict.of(
                        new DataFacts(
                                database,
                                none,
                                JournalInventory.NONE,
                                none,
                                List.of(),
                                DataFacts.Evidence.NONE,
                                member));
    }

    private DataFacts collect(Depth depth) throws IOException {
        Continuation continuation =
                WITHOUT_TREE.contains(found.kind()) ? Continuation.NO_JOURNAL : continuation();
        DatabaseVerdict database =
                imposed.isPresent() ? imposed.get() : judgeDatabase(continuation, depth);
        if (database == DatabaseVerdict.USABLE
                && continuation == Continuation.NEXT
                && member.isEmpty()
                && survey.rebuildsPastGapAfter(found.position().appliedIndex())) {
            database = DatabaseVerdict.DAMAGED;
        }
        OptionalLong databaseIndex = databaseIndex(database, continuation);
        OptionalLong rebuiltIndex = OptionalLong.empty();
        if (database == DatabaseVerdict.USABLE) {
            survey.checkAfter(databaseIndex.orElse(JournalSurvey.NEWEST_ONLY));
        } else {
            rebuiltIndex = survey.rebuild(DataVerdict.finalIndex(survey.inventory(), member));
            obstacle = survey.fault();
            survey.checkAfter(rebuiltIndex.orElse(JournalSurvey.NEWEST_ONLY));
        }
        if (depth == Depth.WHOLE) {
            survey.checkAfter(-1);
        } else if (member.isPresent() && (depth != Depth.START || rebuiltIndex.isPresent())) {
            survey.checkAfter(member.get().outlinedIndex() - 1);
        }
        return new DataFacts(
                database,
                databaseIndex,
                survey.inventory(),
                rebuiltIndex,
                List.of(),
                evidence(database),
                member);
    }

    private DataFacts.Evidence evidence(DatabaseVerdict database) {
        if (survey.files().journal().isEmpty()) {
            return DataFacts.Evidence.NONE;
        }
        UUID journal = survey.files().journal().get();
        long synced =
                Math.max(
                        0,
                        Math.max(
                                fingerprint.appliedIndex(journal),
                                fingerprint.reachedIndex(journal)));
        boolean isStopped = fingerprint.isClosed(journal);
        if (member.isEmpty() && !(isStopped && database == DatabaseVerdict.USABLE)) {
            try {
                synced = Math.max(synced, AuditChain.lastIndexIn(data.journal(), journal));
            } catch (IOException e) {
                LOG.debug("the hash chain says nothing about the journal's end", e);
            }
        }
        return new DataFacts.Evidence(synced, isStopped);
    }

    /** Finds substitutes for the entries of covered gaps, and returns the gaps that they fill. */
    private List<Gap> bridge(Depth depth) {
        List<Gap> gaps = verdict.openGaps();
        if (depth != Depth.WHOLE && verdict.journalEnd() - gaps.get(0).first() > BRIDGED_AT_START) {
            return List.of();
        }
        boolean isUsable = verdict.facts().database() == DatabaseVerdict.USABLE;
        // After its outline, a member takes terms and members from the entries themselves.
        long lastMax = member.map(RaftMember::outlinedIndex).orElse(Long.MAX_VALUE);
        Optional<List<Bridge>> planned =
                survey.bridge(gaps, isUsable ? data.database() : data.rebuilt())
                        .filter(
                                all ->
                                        all.stream()
                                                .allMatch(bridge -> bridge.lastIndex() <= lastMax));
        bridges = planned.orElse(List.of());
        return planned.isPresent() ? gaps : List.of();
    }

    // --- the database ---------------------------------------------------------------------------

    /** The rows of an untouched database are checked when they are read, not in advance. */
    private DatabaseOrigin readOrigin() throws IOException {
        if (fingerprint.trace() != Trace.UNTOUCHED) {
            return DatabaseOrigin.of(data.database());
        }
        DatabasePosition position = JournalBase.positionOf(data.database());
        boolean isAsRecorded =
                position.journalId()
                        .filter(id -> fingerprint.appliedIndex(id) == position.appliedIndex())
                        .isPresent();
        return isAsRecorded
                ? new DatabaseOrigin(Kind.OURS, position)
                : new DatabaseOrigin(Kind.UNREADABLE, DatabasePosition.NONE);
    }

    private DatabaseVerdict judgeDatabase(Continuation journal, Depth depth) throws IOException {
        Trace trace = fingerprint.trace();
        boolean isImported =
                journal != Continuation.NEXT
                        || found.position().appliedIndex() > survey.inventory().lastIndex();
        if (trace == Trace.UNTOUCHED
                && found.kind() == Kind.OURS
                && isImported
                && journal != Continuation.NO_JOURNAL) {
            found = DatabaseOrigin.of(data.database());
        }
        if (trace == Trace.UNKNOWN
                && found.kind() == Kind.EDITED
                && journal == Continuation.NEXT
                && hasBadRowsOnly()) {
            found = new DatabaseOrigin(Kind.BAD_ROWS, found.position());
        }
        DatabaseVerdict database = DatabaseVerdict.of(trace, found.kind(), journal);
        if (database != DatabaseVerdict.USABLE) {
            return database;
        }
        try {
            requireJournalOfDatabase();
            if (found.kind() != Kind.PMXCFS
                    && (found.kind() != Kind.OURS || depth != Depth.START)) {
                try (SqliteStore store = SqliteStore.open(data.database())) {
                    store.load(new TreeLoader());
                }
            }
        } catch (StoreException e) {
            if (e.reason() == StoreException.Reason.DAMAGED) {

                return DatabaseVerdict.DAMAGED;
            }
            obstacle =
                    (member.isPresent() ? e.withoutImport(DataReport.remedyOfMember(data)) : e)
                            .getMessage();
        }
        return database;
    }

    /** A database alone is a valid state. With a base, the journal may be on a missing disk. */
    private void requireJournalOfDatabase() throws IOException {
        if (survey.inventory().isAbsent()
                && found.position().journalId().isPresent()
                && (Files.exists(data.base()) || ReadOnlyJournal.isIn(data.journal()))) {
            throw new StoreException(
                    StoreException.Reason.MISMATCH,
                    "%s holds no journal, but %s continues one up to entry %d"
                            .formatted(
                                    data.journal(),
                                    data.database(),
                                    found.position().appliedIndex()),
                    "put it back, or continue from the database alone by "
                            + Backups.importCommand(data.database(), data.database()),
                    null);
        }
    }

    private OptionalLong databaseIndex(DatabaseVerdict database, Continuation journal)
            throws IOException {
        boolean isRelated = journal != Continuation.UNRELATED || member.orElseThrow().isReplacing();
        if (database == DatabaseVerdict.USABLE && obstacle.isEmpty() && isRelated) {
            return OptionalLong.of(found.position().appliedIndex());
        }
        boolean isBackup =
                database == DatabaseVerdict.CHANGED
                        && journal == Continuation.OLDER_COPY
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
        long reached =
                member.isPresent()
                        ? index
                        : Math.max(fingerprint.reachedIndex(id), journal.firstIndex() - 1);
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
    private long endOfBackup() throws IOException {
        long index = found.position().appliedIndex();
        boolean isAlone =
                fingerprint.appliedIndex(found.position().journalId().orElseThrow()) > index;
        return isAlone || index + 1 < survey.inventory().firstIndex()
                ? index
                : survey.files().endOfBackup(index);
    }

    /** Whether a database that lags may instead be a backup that has left no sign. */
    boolean mayBeBackup() {
        JournalInventory journal = verdict.facts().journal();
        long index = found.position().appliedIndex();
        return member.isEmpty()
                && index < journal.lastIndex()
                && journal.journal()
                        .map(fingerprint::reachedIndex)
                        .filter(reached -> journal.isStopped() || reached < 0 || reached > index)
                        .isPresent();
    }

    /** The {@code corosync.conf} of the tree that a start would begin with. */
    public Conf storedConf() throws IOException {
        return switch (verdict.action()) {
            case CONTINUE -> confAfterReplay();
            case IMPORT, BEGIN_JOURNAL -> confIn(data.database());
            case REBUILD -> confIn(data.rebuilt());
            case REJOIN, AWAIT_REPAIR, REFUSE -> Conf.NONE;
        };
    }

    private Conf confAfterReplay() throws IOException {
        long served = verdict.servedIndex().orElseThrow();
        if (served == found.position().appliedIndex()) {
            return confIn(data.database());
        }
        Backups.copyWhole(data.database(), data.rebuilt());
        return survey.readTree(data.rebuilt(), served, Conf::in);
    }

    private static Conf confIn(Path database) throws IOException {
        try (DatabaseReader tree = DatabaseReader.openEdited(database)) {
            return Conf.in(tree.loadEdited(new ArrayList<>()));
        }
    }
}
