package org.jpmxcfs.fuse.data;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.data.Examination.Depth;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin.Kind;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.HiddenFilesCopy;
import org.jpmxcfs.materializer.sqlite.HiddenRows;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a {@link StartDecision} and the {@link DataVerdict} behind it: repairs the journal,
 * and opens the storage with the tree that they name. Replaced files are kept under dated names and
 * reported.
 */
public final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    private final DataDirectory data;
    private final StorageSettings settings;
    private final InstantSource clock;
    private final Consumer<String> notices;
    private final ProgressListener progress;
    private final DatabaseFingerprint fingerprint;
    private final Path rebuilt; // a database that will replace the present one

    private final Examination examination;
    private Optional<MarkFile> marks = Optional.empty();

    /**
     * Works on a locked data directory. {@code notices} gets a paragraph about each repair. {@code
     * progress} follows each pass over the journal.
     */
    public Recovery(
            DataDirectory data,
            StorageSettings settings,
            String bootId,
            InstantSource clock,
            Consumer<String> notices,
            ProgressListener progress) {
        this.data = data;
        this.settings = settings;
        this.clock = clock;
        this.notices = notices;
        this.progress = progress;
        this.fingerprint = new DatabaseFingerprint(data);
        this.rebuilt = data.rebuilt();
        History history = settings.history().on(data);
        JournalConfig journal =
                JournalConfig.of(data.journal(), bootId)
                        .withDelayMillis((int) settings.syncWindow().toMillis())
                        .withSegments(history.segmentMillis(), history.segmentBytes())
                        .withWriteMethod(settings.writeMethod());
        this.examination = new Examination(data, fingerprint, journal, progress);
    }

    /** Works with the settings of a node that was started without options. */
    public static Recovery withDefaults(DataDirectory data, Consumer<String> notices)
            throws IOException {
        return withDefaults(data, notices, ProgressListener.NONE);
    }

    public static Recovery withDefaults(
            DataDirectory data, Consumer<String> notices, ProgressListener progress)
            throws IOException {
        return new Recovery(
                data,
                StorageSettings.DEFAULT,
                BootId.read(),
                InstantSource.system(),
                notices,
                progress);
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

    /** What the directory holds. What it has read is not read again at the opening. */
    public Examination examination() {
        return examination;
    }

    private StorageOpening opening() {
        return new StorageOpening(
                data, settings, clock, notices, progress, fingerprint, examination, marks);
    }

    // --- opening --------------------------------------------------------------------------------

    /** Opens both regardless of the machine's {@code corosync.conf}. */
    public Opened open(Optional<MarkFile> newMarks) throws IOException {
        return open(examine(newMarks), Optional.empty(), newMarks);
    }

    /** What {@link #open(Optional)} would do, as far as the files show. Changes no tree. */
    public StartDecision decide(Optional<MarkFile> newMarks) throws IOException {
        try {
            return examine(newMarks);
        } finally {
            Backups.discard(rebuilt);
        }
    }

    private StartDecision examine(Optional<MarkFile> newMarks) throws IOException {
        return StartDecision.of(
                new StartFacts(
                        "",
                        newMarks.isPresent() ? Engine.AUTO : Engine.LOCAL,
                        examination.examine(newMarks, Depth.START),
                        Conf.NONE,
                        Conf.NONE,
                        newMarks.map(marked -> "")));
    }

    /**
     * Opens journal and database. Call {@link Examination#examine} first.
     *
     * @param conf the machine's {@code corosync.conf}, which a new tree in a Corosync cluster holds
     * @param newMarks mark file of a member of a cluster, which applies only entries that are known
     *     to be committed; empty to serve alone
     * @throws IOException when that is not possible without guessing; the message names the remedy
     */
    public Opened open(StartDecision decision, Optional<byte[]> conf, Optional<MarkFile> newMarks)
            throws IOException {
        marks = newMarks;
        try {
            if (decision.mode() == StartDecision.Mode.REFUSED) {
                throw new UserException(decision.summary());
            }
            boolean isJoining = decision.tree() == StartDecision.Tree.OF_CLUSTER && marks.isEmpty();
            if (isJoining || decision.tree() == StartDecision.Tree.EMPTY) {
                startNewTree(
                        conf.filter(file -> decision.mode() == StartDecision.Mode.COROSYNC),
                        isJoining);
            } else {
                prepareDatabase(reasonToRebuild());
            }
            return openOrRebuild();
        } catch (StoreException e) {
            throw marks.isPresent() ? e.withoutImport(DataReport.remedyOfMember(data)) : e;
        } finally {
            Backups.discard(rebuilt);
        }
    }

    /** If the database fails, a new one is written; the disk is blamed only if that fails, too. */
    private Opened openOrRebuild() throws IOException {
        String symptom;
        try {
            return opening().openAt(data.database());
        } catch (StoreException e) {
            boolean isDamaged = e.reason() == StoreException.Reason.DAMAGED;
            if (!e.mayBeOfFile() || !examination.repeatAfterFailure(isDamaged, marks)) {
                throw e;
            }
            // The start has seen that no program has changed the file, whatever it looks like now.
            symptom =
                    e.reason() == StoreException.Reason.CHANGED
                            ? data.database() + " contradicts its own record of the tree's version"
                            : e.symptom();
        } catch (RuntimeException e) {
            if (!examination.repeatAfterFailure(false, marks)) {
                throw e;
            }
            symptom = data.database() + " cannot be loaded (" + e + ")";
        }
        prepareDatabase("The database was damaged: " + symptom);
        return opening().openAt(data.database());
    }

    /** Leaves a {@code config.db} with the verdict's tree, and a journal that continues it. */
    private void prepareDatabase(String reasonToRebuild) throws IOException {
        DataReport report = examination.report();
        if (report.refusal().isPresent()) {
            throw new UserException(report.refusal().get());
        }
        DataVerdict found = examination.verdict();
        boolean isRebuilt = found.action() == DataVerdict.Action.REBUILD;
        String served = isRebuilt || !report.findings().isEmpty() ? report.served() : "";
        String advice =
                examination.doubtfulPaths().isEmpty()
                        ? ""
                        : " If you have deleted or changed these files by hand, that edit was not taken: repeat it in the mount.";
        OptionalLong backupEnd = endOfPossibleBackup();
        repairAtStart(isRebuilt ? "" : " This node serves " + served + ".");
        switch (examination.verdict().action()) {
            case CONTINUE -> backupEnd.ifPresent(this::reportLag);
            case IMPORT -> importChanged(found);
            case BEGIN_JOURNAL -> beginJournal();
            case REBUILD -> {
                HiddenFiles.keepThoseOfBase(data);
                Optional<String> other = otherTreeThanStored();
                other.ifPresent(tree ->
                        LossNote.write(data, "the node continued with " + tree, clock.instant()));
                notices.accept(
                        "%s. It was rebuilt from the journal, with %s.%s%s"
                                .formatted(
                                        reasonToRebuild, other.orElse(served), advice, exchange()));
            }
            case REJOIN -> rejoin();
            case AWAIT_REPAIR, REFUSE ->
                    throw new UserException(examination.report().refusal().orElseThrow());
        }
    }

    /** Describes a rebuilt tree whose version contradicts the database that it replaces. */
    private Optional<String> otherTreeThanStored() throws IOException {
        DatabasePosition stored = examination.origin().position();
        DatabasePosition replayed = JournalBase.positionOf(rebuilt);
        boolean isOther =
                replayed.journalId().filter(stored::follows).isPresent()
                        && replayed.appliedIndex() == stored.appliedIndex()
                        && replayed.treeVersion() != stored.treeVersion()
                        && isVersionOfStoredRoot(stored.treeVersion());
        return isOther
                ? Optional.of(
                        "another tree than the database held as of entry %d; see 'A replay ends in another tree' in docs/emergency.md"
                                .formatted(stored.appliedIndex()))
                : Optional.empty();
    }

    /** The position has no checksum, so it counts only if the root's row confirms it. */
    private boolean isVersionOfStoredRoot(long version) {
        try (DatabaseReader stored = DatabaseReader.openEdited(data.database())) {
            return stored.loadEdited(new ArrayList<>()).version() == version;
        } catch (StoreException unreadable) {
            return false;
        }
    }

    /** An observer's tree is that of pmxcfs, which a restore would change. */
    private boolean isObserver() {
        return Files.exists(data.observerMark());
    }

    /** The last entry of the backup that a lagging database may be a part of. */
    private OptionalLong endOfPossibleBackup() throws IOException {
        boolean isPossible =
                examination.verdict().action() == DataVerdict.Action.CONTINUE
                        && !isObserver()
                        && examination.mayBeBackup();
        return isPossible ? OptionalLong.of(examination.endOfBackup()) : OptionalLong.empty();
    }

    private void reportLag(long backupEnd) {
        long index = examination.origin().position().appliedIndex();
        long journalEnd = examination.verdict().journalEnd();
        if (index >= journalEnd) {
            return;
        }
        // A backup that ends with the journal is being served, unless its database came back alone.
        String advice =
                backupEnd < journalEnd
                        ? "If you restored a backup to return to its older tree, run 'jpmxcfs restore / --at=%s --exact'"
                                .formatted(EntryArgument.of(backupEnd))
                        : "If you restored only this file to return to its older tree, see 'jpmxcfs history' for the changes since";
        notices.accept(
                "%s lacked %s of the journal, and was brought up to date. %s."
                        .formatted(
                                data.database(),
                                new EntryRange(index + 1, journalEnd).text(),
                                advice));
    }

    private String reasonToRebuild() {
        if (marks.isPresent()
                && examination.origin().position().appliedIndex()
                        > examination.verdict().journalEnd()) {
            return data.database() + " was newer than the damaged journal";
        }
        if (examination.origin().kind() == Kind.OURS && SqliteStore.hasFailed(data.database())) {
            return data.database() + " could not be trusted, because a write to it had failed";
        }
        return data.database()
                + switch (examination.origin().kind()) {
                    case MISSING -> " was missing";
                    case UNREADABLE -> " cannot be read";
                    case BAD_ROWS ->
                            examination.doubtfulPaths().isEmpty()
                                    ? " was damaged: some rows differ from what jpmxcfs wrote"
                                    : " was damaged by a crash or the disk, or was edited by hand since the crash: it lacks or has altered "
                                            + Printable.names(examination.doubtfulPaths());
                    default ->
                            examination.verdict().facts().database() == DatabaseVerdict.DAMAGED
                                    ? " could not be used"
                                    : " was changed by another program, and this node is a member of a cluster,"
                                            + " which must have the same tree as the others";
                };
    }

    // --- a damaged journal ----------------------------------------------------------------------

    /** Accepts a plan, or throws. */
    @FunctionalInterface
    public interface Approval {
        void require(DataReport plan) throws IOException;
    }

    /**
     * Reads the whole journal and repairs it, even where that gives up changes. Returns the dated
     * names of the former files.
     */
    public List<Path> repairJournal(Approval approval) throws IOException {
        if (NodeState.of(data).equals(new NodeState.Member(false))) {
            marks = Optional.of(MarkFile.open(data.mark()));
        }
        try {
            examination.examine(marks, Depth.WHOLE);
            DataReport plan = examination.report();
            approval.require(plan);
            if (plan.repairs().isEmpty()) {
                return List.of();
            }
            noteLoss();
            return new JournalRepair(data, examination, clock.instant()).run(marks);
        } catch (IOException e) {
            if (e instanceof UserException || !SystemError.isDiskFull(e)) {
                throw e;
            }
            throw new UserException(
                    "the disk of %s has no space for the repair, which copies config.db and each damaged segment: free some space, and run it again"
                            .formatted(data.journal()));
        } finally {
            Backups.discard(rebuilt);
        }
    }

    /** Repairs the journal and renews the verdict. The outcome is a sentence for the notice. */
    private void repairAtStart(String outcome) throws IOException {
        DataVerdict verdict = examination.verdict();
        if (!verdict.keepsJournal()) {
            return;
        }
        DataReport report = examination.report();
        report.lostHistory()
                .forEach(range ->
                        LossNote.write(data, "the history lacks " + range.text(), clock.instant()));
        noteLoss();
        JournalRepair repair = new JournalRepair(data, examination, clock.instant());
        boolean isNeeded = repair.isNeeded();
        List<Path> kept = isNeeded ? repair.run(marks) : List.of();
        if (verdict.intactUnsyncedCount() > 0) {
            LOG.warn(
                    "{}: when the power failed, the disk had not written the record after entry {}, so this start discards {} behind it",
                    data.journal(),
                    verdict.journalEnd(),
                    Plural.of(verdict.intactUnsyncedCount(), "intact entry"));
        }
        if (verdict.isCutUnsynced() && report.repairs().size() == 1 && report.openGap().isEmpty()) {
            LOG.info(
                    "{}: after a power failure, the journal continues after entry {}; later entries had not been synced to disk and are discarded; the original files are backed up as {}",
                    data.journal(),
                    verdict.journalEnd(),
                    kept);
        } else if (!report.findings().isEmpty()) {
            notices.accept(report.notice(outcome, kept));
        }
        if (isNeeded) {
            examination.repeat(marks);
            // The import of a database needs more of the journal than was read so far.
            if (verdict.isDatabaseAhead() && examination.verdict().cut().isPresent()) {
                repairAtStart("");
            }
        }
    }

    private void noteLoss() {
        DataReport report = examination.report();
        if (report.loss().isPresent()) {
            LossNote.write(data, "the node continued with " + report.served(), clock.instant());
        }
    }

    // --- another tree than the journal's last one -----------------------------------------------

    /** Takes over the database as another program has left it, without further checks. */
    public void acceptEdits() throws IOException {
        try {
            examination.examineAsEdited();
            prepareDatabase("");
        } finally {
            Backups.discard(rebuilt);
        }
    }

    /** Records the database's tree in the journal, for the reason that a verdict gives. */
    private void importChanged(DataVerdict cause) throws IOException {
        Path database = data.database();
        String reason = reasonToImport(cause);
        try (DatabaseReader changed = DatabaseReader.openEdited(database)) {
            List<String> leftOut = new ArrayList<>();
            Tree wanted = changed.loadEdited(leftOut);
            if (!leftOut.isEmpty()) {
                HiddenFilesCopy.keep(HiddenRows.ofEdited(database), data.path());
            }
            DatabaseImport.Result done;
            try (Opened last = opening().openAt(rebuilt)) {
                long common = commonVersion(examination.origin(), wanted, last.journal().id());
                done =
                        new DatabaseImport(last.journal(), last.materializer(), clock)
                                .importTree(
                                        wanted,
                                        common,
                                        cause.isDatabaseAhead()
                                                ? "it was " + reason
                                                : "changed while jpmxcfs was stopped");
            }
            if (done.difference().isEmpty() && leftOut.isEmpty()) {
                // As after an observer, whose journal has the same tree: nothing is worth a copy.
                Backups.replace(rebuilt, database);
                return;
            }
            String changes =
                    done.difference().isEmpty()
                            ? "no row differs."
                            : cause.isDatabaseAhead()
                                    ? "its newer changes were recorded as entries %d to %d."
                                            .formatted(done.firstIndex(), done.lastIndex())
                                    : done.text(
                                            isObserver() || wanted.find(CorosyncConf.PATH) != null);
            String kept = exchange();
            notices.accept(database + " was " + reason + ": " + changes + kept);
            leftOut.forEach(line -> notices.accept(database + ": " + line));
        }
    }

    private String reasonToImport(DataVerdict cause) {
        if (cause.isDatabaseAhead()) {
            return "newer than the damaged journal";
        }
        if (cause.isOlderCopy()) {
            return "replaced by an older copy";
        }
        // It is that of another node, or an interrupted repair has detached it from the journal.
        return examination.origin().kind() == Kind.OURS
                ? "not the database of this journal"
                : "changed by another program";
    }

    /** Does what {@code db import} does with the database. */
    private void beginJournal() throws IOException {
        String cause = examination.report().cause();
        Backups.importFrom(data.database(), data.database(), true, clock.instant());
        LossNote.write(
                data,
                "the journal could not be replayed, so a new history was started",
                clock.instant());
        notices.accept(
                "%s. This node serves the tree of config.db, with a new journal. The old journal is backed up as %s."
                        .formatted(cause, opening().putAside(data.journal(), data.base())));
    }

    /** The last version that the changed database had in common with the journal; 0 for none. */
    private static long commonVersion(DatabaseOrigin found, Tree changed, UUID journal) {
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
        try (Opened former = hasJournal ? openLastTreeOrNone() : opening().openAt(rebuilt)) {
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
                        "%s was missing, so this node starts with a new tree. Its previous tree is still in the journal: %s'jpmxcfs restore / --at=%d --into=FILE.db' writes it to a file."
                                .formatted(
                                        data.database(),
                                        isJoining
                                                ? "'jpmxcfs node adopt' brings its guests into the cluster, and "
                                                : "",
                                        last));
            }
            if (last > 0 || before.nodeCount() > 1 || conf.isPresent()) {
                new DatabaseImport(former.journal(), former.materializer(), clock)
                        .importTree(wanted, 0, "it was missing, so the tree is new");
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

    /** Opens the journal's last tree; if the journal cannot be continued, a new one begins. */
    private Opened openLastTreeOrNone() throws IOException {
        repairAtStart("");
        if (!examination.verdict().keepsJournal()) {
            Backups.discard(rebuilt);
            String cause = examination.report().cause();
            String kept = opening().putAside(data.journal(), data.base());
            notices.accept(
                    "%s, so a new journal begins. The old journal is backed up as %s."
                            .formatted(cause, kept));
        }
        return opening().openAt(rebuilt);
    }

    /** Replaces the database by the rebuilt one. Returns where the old one is, in a sentence. */
    private String exchange() throws IOException {
        Optional<Path> kept =
                examination.verdict().facts().database() == DatabaseVerdict.DAMAGED
                        ? Backups.exchangeDamaged(rebuilt, data.database(), clock.instant())
                        : Backups.exchange(rebuilt, data.database(), clock.instant());
        return kept.map(old -> " The old database is backed up as " + old + ".").orElse("");
    }

    /** Makes a member start as one that has just joined. */
    private void rejoin() throws IOException {
        // This comes first: after an interruption the mark shows that the state does not count.
        marks.orElseThrow().rejoin();
        String database =
                Backups.setAside(data.database(), clock.instant())
                        .map(kept -> kept + " and ")
                        .orElse("");
        String others = opening().putAside(data.journal(), data.base());
        notices.accept(
                "%s. This member of a cluster copies the tree of another member; its own files are backed up as %s%s."
                        .formatted(examination.report().cause(), database, others));
    }
}
