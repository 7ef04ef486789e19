package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the {@link DataFacts} of a locked data directory. It changes no tree. */
public final class Examination {
    private static final Logger LOG = LoggerFactory.getLogger(Examination.class);

    /** A start leaves older gaps to a repair: bridging one replays all entries after it. */
    private static final long BRIDGED_AT_START = 500_000;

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

    private boolean hasFailed; // the database, when it was opened

    // As the last examination has found them.
    private Optional<RaftMember> member;
    private DatabaseOrigin found;
    private JournalSurvey survey; // null if the journal's directory cannot be read
    private String obstacle;
    private List<String> doubtfulPaths = List.of();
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

    /** The paths in which a damaged database may instead have been edited by hand. */
    List<String> doubtfulPaths() {
        return found.kind() == DatabaseOrigin.Kind.BAD_ROWS ? doubtfulPaths : List.of();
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
        hasFailed = false;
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

    /**
     * Examines the directory again after its database has failed, and returns whether that file is
     * given up. Unless it is known to be damaged, it is only given up for a complete new one.
     */
    boolean repeatAfterFailure(boolean isDamaged, Optional<MarkFile> marks) throws IOException {
        Backups.discard(data.rebuilt());
        imposed = isDamaged ? Optional.of(DatabaseVerdict.DAMAGED) : Optional.empty();
        hasFailed = true;
        judge(marks, Depth.START);
        return verdict.facts().database() == DatabaseVerdict.DAMAGED;
    }

    private Stored stored() throws IOException {
        DatabaseVerdict database = verdict.facts().database();
        JournalInventory journal = verdict.facts().journal();
        // A first start that was killed may have left a journal without an entry.
        boolean isEmpty =
                survey != null
                        && journal.gaps().isEmpty()
                        && journal.lastIndex() == 0
                        && verdict.facts().evidence().syncedIndex() == 0
                        && JournalBase.positionOf(data.rebuilt()).treeVersion()
                                <= SqliteStore.UNTOUCHED_VERSION;
        if (isEmpty
                && database == DatabaseVerdict.MISSING
                && member.map(RaftMember::markIndex).orElse(0L) == 0) {
            return new Stored(database, StartFacts.Journal.MISSING, "");
        }
        boolean isWhole = verdict.keepsJournal() && verdict.action() != Action.AWAIT_REPAIR;
        return new Stored(
                database,
                isWhole ? StartFacts.Journal.WHOLE : StartFacts.Journal.DAMAGED,
                report().refusal().or(this::refusalOfHiddenFiles).orElse(""));
    }

    /** An observer only follows pmxcfs, and a member takes its tree from the cluster. */
    private Optional<String> refusalOfHiddenFiles() {
        boolean isTaken =
                switch (verdict.action()) {
                    case CONTINUE, IMPORT, BEGIN_JOURNAL ->
                            found.kind() != DatabaseOrigin.Kind.MISSING;
                    case REBUILD, REJOIN, AWAIT_REPAIR, REFUSE -> false;
                };
        return isTaken && member.isEmpty() && !Files.exists(data.observerMark())
                ? HiddenFiles.refusalOfStart(
                        data, data.database(), found, verdict.action() == Action.IMPORT)
                : Optional.empty();
    }

    private void judge(Optional<MarkFile> marks, Depth depth) throws IOException {
        found = DatabaseSurvey.readOrigin(data);
        member = marks.map(file -> RaftMember.of(file, found.position().appliedIndex()));
        obstacle = "";
        bridges = List.of();
        DataFacts.Evidence evidence;
        try {
            survey = new JournalSurvey(data, journalConfig, found.position(), member, progress);
            // Before the entries are read, since a running daemon advances both.
            evidence = survey.files().journal().map(this::evidence).orElse(DataFacts.Evidence.NONE);
            survey.checkAfter(JournalSurvey.NEWEST_ONLY);
        } catch (JournalException e) {
            judgeWithoutJournal(e);
            return;
        }
        DataFacts facts = collect(depth, evidence);
        verdict = DataVerdict.of(facts);
        if (verdict.mustGoBack()) {
            facts = beforeDamage(facts);
            verdict = DataVerdict.of(facts);
        }
        if (!verdict.openGaps().isEmpty() && verdict.keepsJournal() && !verdict.isDatabaseAhead()) {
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

    private DataFacts collect(Depth depth, DataFacts.Evidence evidence) throws IOException {
        DatabaseSurvey file = new DatabaseSurvey(data, found, survey, member);
        DatabaseVerdict database =
                imposed.isPresent() ? imposed.get() : file.judge(depth, hasFailed);
        found = file.origin();
        obstacle = file.obstacle();
        doubtfulPaths = file.doubtfulPaths();
        OptionalLong databaseIndex = file.index(database);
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
        } else if (member.isPresent()) { // Raft reads the entries from its outline on
            survey.checkAfter(member.get().outlinedIndex() - 1);
        }
        return new DataFacts(
                database,
                databaseIndex,
                survey.inventory(),
                rebuiltIndex,
                List.of(),
                evidence,
                member);
    }

    /** The facts of a member with the tree before the first gap that Raft would read. */
    private DataFacts beforeDamage(DataFacts facts) throws IOException {
        RaftMember raft = member.orElseThrow();
        long last = lastBeforeGapFrom(raft.outlinedIndex());
        if (last < raft.outlinedIndex()) { // so the outline is void
            survey.checkAfter(raft.markIndex());
            last = lastBeforeGapFrom(raft.markIndex() + 1);
        }
        OptionalLong rebuiltIndex =
                survey.rebuild(Math.min(last, DataVerdict.finalIndex(survey.inventory(), member)));
        return new DataFacts(
                facts.database() == DatabaseVerdict.USABLE
                        ? DatabaseVerdict.DAMAGED
                        : facts.database(),
                OptionalLong.empty(),
                survey.inventory(),
                rebuiltIndex,
                List.of(),
                new DataFacts.Evidence(
                        Math.max(facts.evidence().syncedIndex(), facts.coveredIndex().orElse(0)),
                        facts.evidence().isStopped()),
                member);
    }

    private long lastBeforeGapFrom(long index) {
        return survey.inventory().gaps().stream()
                .filter(gap -> gap.isOpenEnded() || (gap.hasEntries() && gap.last() >= index))
                .mapToLong(gap -> gap.first() - 1)
                .findFirst()
                .orElse(survey.inventory().lastIndex());
    }

    private DataFacts.Evidence evidence(UUID journal) {
        long synced =
                Math.max(
                        0,
                        Math.max(
                                fingerprint.appliedIndex(journal),
                                fingerprint.reachedIndex(journal)));
        boolean isStopped = fingerprint.isClosed(journal);
        if (member.isEmpty() && fingerprint.trace() != Trace.UNTOUCHED) {
            try {
                synced = Math.max(synced, AuditChain.lastIndexIn(data.journal(), journal));
            } catch (IOException e) {
                LOG.debug(
                        "cannot read the number of the last journal entry from the journal's hash chain",
                        e);
            }
        }
        return new DataFacts.Evidence(synced, isStopped);
    }

    /** Finds substitutes for the entries of covered gaps, and returns the gaps that they fill. */
    private List<Gap> bridge(Depth depth) {
        List<Gap> gaps = verdict.openGaps();
        if (depth != Depth.WHOLE
                && verdict.journalEnd() - gaps.getFirst().first() > BRIDGED_AT_START) {
            return List.of();
        }
        boolean isUsable = verdict.facts().database() == DatabaseVerdict.USABLE;
        // After its outline, a member takes terms and members from the entries themselves.
        long lastMax = member.map(RaftMember::outlinedIndex).orElse(Long.MAX_VALUE);
        Optional<List<Bridge>> planned =
                survey.bridge(gaps, isUsable ? verdict.servedIndex() : OptionalLong.empty())
                        .filter(all ->
                                all.stream().allMatch(bridge -> bridge.lastIndex() <= lastMax));
        bridges = planned.orElse(List.of());
        return planned.isPresent() ? gaps : List.of();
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
                        .isPresent()
                && !survey.endsInRaft(); // a former member lacks the uncommitted entries
    }

    /** The last entry of that backup. Ask before the journal is repaired or opened. */
    long endOfBackup() throws IOException {
        try {
            return new DatabaseSurvey(data, found, survey, member).endOfBackup();
        } catch (JournalException unreadable) { // an advice must not stop the start
            return verdict.journalEnd();
        }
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
        return survey.readTree(data.rebuilt(), served, then -> Conf.in(then.tree()));
    }

    private static Conf confIn(Path database) throws IOException {
        try (DatabaseReader tree = DatabaseReader.openEdited(database)) {
            return Conf.in(tree.loadEdited(new ArrayList<>()));
        }
    }
}
