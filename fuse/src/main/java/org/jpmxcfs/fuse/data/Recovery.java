package org.jpmxcfs.fuse.data;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jpmxcfs.fuse.data.DatabaseFingerprint.Trace;
import org.jpmxcfs.fuse.data.DatabaseVerdict.Continuation;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.data.StartFacts.Stored;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalSummary;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.MaterializerConfig;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin.Kind;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the journal and the database of a data directory. Damage is repaired if provably nothing is
 * lost: the database is rebuilt from base and journal, and the journal is repaired as {@link
 * JournalVerdict} allows. A member of a cluster can instead fetch the state from the others.
 * Replaced files are kept under dated names and reported.
 */
public final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    /** The smallest cluster in which the others are a majority without this member. */
    private static final int MEMBERS_MIN = 3;

    /** Databases whose verdict does not depend on the journal. */
    private static final Set<Kind> WITHOUT_TREE =
            EnumSet.of(Kind.MISSING, Kind.UNREADABLE, Kind.FOREIGN, Kind.NEWER);

    private final DataDirectory data;
    private final StorageSettings settings;
    private final InstantSource clock;
    private final Consumer<String> notices;
    private final DatabaseFingerprint fingerprint;
    private final Path rebuilt; // a database that will replace the present one
    private final String bootId;
    private DatabaseOrigin found; // null if the database is untouched
    private JournalSummary checked; // null unless the journal was read and not opened since
    private Optional<MarkFile> marks = Optional.empty();

    /** Works on a locked data directory. {@code notices} gets a paragraph about each repair. */
    public Recovery(
            DataDirectory data,
            StorageSettings settings,
            String bootId,
            InstantSource clock,
            Consumer<String> notices) {
        this.data = data;
        this.settings = settings;
        this.clock = clock;
        this.notices = notices;
        this.fingerprint = new DatabaseFingerprint(data);
        this.rebuilt = data.database().resolveSibling("config.db.rebuilt");
        this.bootId = bootId;
    }

    /** Works with the settings of a node that was started without options. */
    public static Recovery withDefaults(DataDirectory data, Consumer<String> notices)
            throws IOException {
        return new Recovery(
                data, StorageSettings.DEFAULT, BootId.read(), InstantSource.system(), notices);
    }

    /**
     * The open storage of a node. Close the materializer first, then the journal.
     *
     * @param afterwards to be closed after both, if the database is that of the node
     */
    public record Opened(ChronicleJournal journal, Materializer materializer, Closeable afterwards)
            implements Closeable {
        @Override
        public void close() throws IOException {
            try (journal) {
                materializer.close();
            }
        }
    }

    // --- examining ------------------------------------------------------------------------------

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
        if (!hasJournal || database == DatabaseVerdict.MISSING && isJournalEmpty()) {
            return new Stored(
                    database, StartFacts.Journal.MISSING, data.journal() + " holds no journal");
        }
        boolean isNeeded =
                database == DatabaseVerdict.MISSING || database == DatabaseVerdict.DAMAGED;
        String fault = isNeeded ? faultOfRebuild() : "";
        return new Stored(
                database,
                fault.isEmpty() ? StartFacts.Journal.WHOLE : StartFacts.Journal.DAMAGED,
                fault);
    }

    private boolean isJournalEmpty() throws IOException {
        // As if a database held all entries, so that only the newest segment is read.
        JournalSummary journal = ChronicleJournal.summarize(journalConfig(Long.MAX_VALUE - 1));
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
        return Arrays.equals(before, after) || Names.isText(before) && !Names.isText(after);
    }

    private Continuation continuation() throws IOException {
        if (!ReadOnlyJournal.isIn(data.journal())) {
            return Continuation.NO_JOURNAL;
        }
        DatabasePosition reached = found.position();
        JournalSummary journal = ChronicleJournal.summarize(journalConfig(reached.appliedIndex()));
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
                Backups.copyWhole(data.database(), rebuilt);
                return treeAt(rebuilt, Long.MAX_VALUE, Conf::in);
            } catch (UserException | JournalException damaged) {
                // The database has all entries, or the start is refused.
            } finally {
                Backups.discard(rebuilt);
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

    // --- opening --------------------------------------------------------------------------------

    /** Opens both regardless of the machine's {@code corosync.conf}. */
    public Opened open(Optional<MarkFile> newMarks) throws IOException {
        return open(decide(newMarks), Optional.empty(), newMarks);
    }

    /** What {@link #open(Optional)} would do, as far as the files show. Changes no tree. */
    public StartDecision decide(Optional<MarkFile> newMarks) throws IOException {
        return StartDecision.of(
                new StartFacts(
                        "",
                        newMarks.isPresent() ? Engine.AUTO : Engine.LOCAL,
                        examine(),
                        Conf.NONE,
                        Conf.NONE,
                        newMarks.map(marked -> "")));
    }

    /**
     * Opens journal and database. Call {@link #examine} first.
     *
     * @param conf the machine's {@code corosync.conf}, which a new tree in a Corosync cluster holds
     * @param newMarks mark file of a member of a cluster, which applies only entries that are known
     *     to be committed; empty to serve alone
     * @throws IOException when that is not possible without guessing; the message names the remedy
     */
    public Opened open(StartDecision decision, Optional<byte[]> conf, Optional<MarkFile> newMarks)
            throws IOException {
        if (decision.mode() == StartDecision.Mode.REFUSED) {
            throw new UserException(decision.summary());
        }
        marks = newMarks;
        try {
            switch (decision.tree()) {
                case DATABASE -> {}
                case CHANGED_DATABASE -> importChanged();
                case JOURNAL -> rebuildDatabase(reasonToRebuild(), null);
                case EMPTY, OF_CLUSTER ->
                        startNewTree(
                                conf.filter(file -> decision.mode() == StartDecision.Mode.COROSYNC),
                                decision.tree() == StartDecision.Tree.OF_CLUSTER);
            }
            return openOrRebuild();
        } catch (StoreException e) {
            throw marks.isPresent() ? e.withoutImport(remedyOfMember()) : e;
        } finally {
            Backups.discard(rebuilt);
        }
    }

    private String remedyOfMember() {
        return "remove this node from the cluster, rename %s, and let it join again with --replace"
                .formatted(data.cluster());
    }

    private Opened openOrRebuild() throws IOException {
        try {
            return openAt(data.database());
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            rebuildDatabase("The database was damaged: " + e.fault(), e);
            return openAt(data.database());
        }
    }

    private String reasonToRebuild() {
        return data.database()
                + switch (found.kind()) {
                    case MISSING -> " was missing";
                    case UNREADABLE -> " cannot be read";
                    case BAD_ROWS -> " was damaged: rows were not as they had been written";
                    default ->
                            " was changed by another program, and this node is a member of a cluster,"
                                    + " whose order decides";
                };
    }

    // --- another tree than the journal's last one -----------------------------------------------

    /** Takes over the database as another program has left it, without further checks. */
    public void acceptEdits() throws IOException {
        found = DatabaseOrigin.of(data.database());
        try {
            importChanged();
        } finally {
            Backups.discard(rebuilt);
        }
    }

    private void importChanged() throws IOException {
        Path database = data.database();
        try (DatabaseReader changed = DatabaseReader.openEdited(database)) {
            List<String> leftOut = new ArrayList<>();
            Tree wanted = changed.loadEdited(leftOut);
            DatabaseImport.Result done;
            try (Opened last = openFormerTree()) {
                long common = commonVersion(wanted, last.journal().id());
                done =
                        new DatabaseImport(last.journal(), last.materializer(), clock)
                                .importTree(wanted, common, "found at a start");
            }
            String changes =
                    done.difference().isEmpty()
                            ? "no row differs, and nothing is lost."
                            : done.text(wanted.find(CorosyncConf.PATH) != null);
            String kept = exchange();
            notices.accept(database + " was changed by another program: " + changes + kept);
            leftOut.forEach(line -> notices.accept(database + ": " + line));
        }
    }

    /** The journal's tree before another program has changed the database. */
    private Opened openFormerTree() throws IOException {
        try {
            return openLastTree();
        } catch (IOException e) {
            throw new StoreException(
                    StoreException.Reason.CHANGED,
                    "%s was changed by another program, and what it changed cannot be told, since the state before it cannot be rebuilt from the journal (%s); to start from it as it is, run %s"
                            .formatted(
                                    data.database(),
                                    e.getMessage(),
                                    Backups.importCommand(data.database(), data.database())),
                    e);
        }
    }

    /** The last version that the changed database had in common with the journal; 0 for none. */
    private long commonVersion(Tree changed, UUID journal) {
        if (found.kind() == Kind.PMXCFS) {
            return changed.version();
        }
        return found.position().follows(journal) ? found.position().treeVersion() : 0;
    }

    /** Begins with a new tree, as pmxcfs does. The previous one stays in the journal. */
    private void startNewTree(Optional<byte[]> conf, boolean isJoining) throws IOException {
        boolean hasJournal = ReadOnlyJournal.isIn(data.journal());
        if (!hasJournal && conf.isEmpty()) {
            return; // opening the database creates an empty tree
        }
        try (Opened former = hasJournal ? openLastTreeOrNone() : openAt(rebuilt)) {
            long last = former.journal().lastIndex();
            Tree before = former.materializer().tree();
            Tree wanted = DatabaseImport.newTree(conf, clock);
            // A new tree replaces one file at most.
            boolean hadFiles = TreeDifference.of(before, wanted).removedCount() > 1;
            // The way back comes first: after a crash the journal's last tree is the new one.
            if (isJoining) {
                beginJoining(hadFiles ? last : 0);
            }
            if (hadFiles) {
                notices.accept(
                        "%s was missing, so this node starts with a new tree. Its previous tree stays in the journal: %s'jpmxcfs replay --to=%d --into=FILE' writes it to a file."
                                .formatted(
                                        data.database(),
                                        isJoining
                                                ? "'jpmxcfs node adopt' brings its guests into the cluster, and "
                                                : "",
                                        last));
            }
            if (last > 0 || before.nodeCount() > 1 || conf.isPresent()) {
                new DatabaseImport(former.journal(), former.materializer(), clock)
                        .importTree(wanted, 0, "begun anew, as config.db was missing");
            }
        }
        exchange();
    }

    /** A former tree that is known already stays so through repeated starts. */
    private void beginJoining(long formerIndex) throws IOException {
        NodeRecord.change(
                data,
                now ->
                        formerIndex == 0 && now.state() instanceof NodeState.Joining
                                ? now
                                : now.with(new NodeState.Joining(formerIndex)));
    }

    /** Like {@link #openLastTree}; if the journal cannot be continued, a new one begins. */
    private Opened openLastTreeOrNone() throws IOException {
        try {
            return openLastTree();
        } catch (IOException e) {
            Backups.discard(rebuilt);
            String kept = putAside(data.journal(), data.base());
            notices.accept(
                    "The journal cannot be replayed (%s), and a new one begins. The old one is kept as %s."
                            .formatted(e.getMessage(), kept));
            return openAt(rebuilt);
        }
    }

    /** Opens the state that the journal begins with in a new database, with all its entries. */
    private Opened openLastTree() throws IOException {
        checked = checked != null ? checked : requireRepairable();
        Backups.discard(rebuilt); // a start that was killed may have left it
        DatabaseOrigin.requireIntact(data.base());
        Backups.copyWhole(data.base(), rebuilt);
        return openAt(rebuilt);
    }

    /** Replaces the database by the rebuilt one. Returns where the old one is, in a sentence. */
    private String exchange() throws IOException {
        return Backups.exchange(rebuilt, data.database(), clock.instant())
                .map(old -> " The old one is kept as " + old + ".")
                .orElse("");
    }

    /** Gives files dated names, and returns these. */
    private String putAside(Path... files) throws IOException {
        List<String> kept = new ArrayList<>();
        for (Path file : files) {
            DatedCopy.put(file, clock.instant()).ifPresent(copy -> kept.add(copy.toString()));
        }
        return String.join(" and ", kept);
    }

    // --- database and journal -------------------------------------------------------------------

    /** Opens a database, which gets what the journal has after it. */
    private Opened openAt(Path database) throws IOException {
        SqliteStore store = SqliteStore.open(database);
        try {
            return openJournal(store);
        } catch (IOException | RuntimeException e) {
            closeAfter(store, e);
            throw e;
        }
    }

    private Opened openJournal(SqliteStore store) throws IOException {
        long checkedIndex = store.position().appliedIndex();
        if (ReadOnlyJournal.isIn(data.journal())) {
            checkedIndex = Math.max(checkedIndex, repairJournal(store));
        } else {
            startWithoutJournal(store);
        }
        checked = null;
        ChronicleJournal journal = ChronicleJournal.open(journalConfig(checkedIndex), clock);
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
            return new Opened(journal, materializer, fingerprint::recordClosed);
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

    /** The settings of the journal for a database that holds all entries up to this one. */
    private JournalConfig journalConfig(long coveredIndex) throws IOException {
        History history = settings.history().on(data);
        return JournalConfig.of(data.journal(), bootId)
                .withCoveredIndex(coveredIndex)
                .withDelayMillis((int) settings.syncWindow().toMillis())
                .withSegments(history.segmentMillis(), history.segmentBytes());
    }

    /** Returns the last entry that is known to be good. */
    private long repairJournal(SqliteStore store) throws IOException {
        JournalConfig journal = journalConfig(store.position().appliedIndex());
        JournalSummary survey = checked != null ? checked : ChronicleJournal.summarize(journal);
        if (survey.damage().isEmpty()) {
            requireMatch(store, survey);
            return survey.lastIndex();
        }
        Damage damage = survey.damage().get();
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

    // --- the database ---------------------------------------------------------------------------

    /** Why {@link #openLastTree} would fail, as far as that is known; empty if it would not. */
    private String faultOfRebuild() {
        try {
            checked = requireRepairable();
            return "";
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    /** Reads the whole journal. Throws if its last state cannot be had from it. */
    private JournalSummary requireRepairable() throws IOException {
        boolean hasJournal = ReadOnlyJournal.isIn(data.journal());
        if (!hasJournal || DatabasePosition.of(data.base()).isEmpty()) {
            throw new StoreException(
                    StoreException.Reason.MISMATCH,
                    hasJournal
                            ? data.base() + " is missing"
                            : data.journal() + " holds no journal");
        }
        long baseIndex = DatabasePosition.indexOf(data.base());
        JournalSummary survey = ChronicleJournal.summarize(journalConfig(baseIndex));
        if (survey.damage().isPresent()
                && JournalVerdict.of(survey.damage().get(), baseIndex)
                        != JournalVerdict.UNSYNCED_END) {
            throw new JournalException(
                    JournalException.Reason.DAMAGED, survey.damage().get().sentence());
        }
        return survey;
    }

    /** The reason is a sentence without an end mark; the cause may be null. */
    private void rebuildDatabase(String reason, StoreException cause) throws IOException {
        try {
            openLastTree().close();
        } catch (IOException e) {
            String why = e instanceof StoreException known ? known.fault() : e.getMessage();
            rejoin(
                    new StoreException(
                            StoreException.Reason.DAMAGED,
                            reason + "; it cannot be rebuilt from the journal (" + why + ")",
                            "restore a backup with 'jpmxcfs db import FILE'",
                            cause == null ? e : cause));
            return;
        }
        String kept = exchange();
        notices.accept(reason + ". It was rebuilt from the journal; nothing is lost." + kept);
    }

    /** Makes a member start as one that has just joined, if the others are a majority. */
    private void rejoin(StoreException loss) throws IOException {
        MarkFile mark = marks.orElseThrow(() -> loss);
        int members = mark.mark().members().size(); // 0 if an earlier start was killed below
        if (members > 0 && members < MEMBERS_MIN) {
            throw loss;
        }
        // This comes first: after an interruption the mark shows that the state does not count.
        mark.rejoin();
        String database =
                Backups.setAside(data.database(), clock.instant())
                        .map(kept -> kept + " and ")
                        .orElse("");
        String others = putAside(data.journal(), data.base());
        notices.accept(
                "%s. This member of a cluster takes the state of another member; what was there is kept as %s%s."
                        .formatted(loss.fault(), database, others));
    }

    private static void closeAfter(AutoCloseable part, Exception cause) {
        try {
            part.close();
        } catch (Exception e) {
            cause.addSuppressed(e);
        }
    }
}
