package org.jpmxcfs.fuse.data;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin.Kind;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * Carries out a {@link StartDecision}: opens the storage with the tree that it names. Damage is
 * repaired if provably nothing is lost: the database is rebuilt from base and journal. A member of
 * a cluster can instead fetch the state from the others. Replaced files are kept under dated names
 * and reported.
 */
public final class Recovery {
    /** The smallest cluster in which the others are a majority without this member. */
    private static final int MEMBERS_MIN = 3;

    private final DataDirectory data;
    private final StorageSettings settings;
    private final InstantSource clock;
    private final Consumer<String> notices;
    private final ProgressListener progress;
    private final DatabaseFingerprint fingerprint;
    private final Path rebuilt; // a database that will replace the present one
    private final JournalSurvey survey;
    private final Examination examination;
    private Optional<MarkFile> marks = Optional.empty();

    /** Works on a locked data directory. {@code notices} gets a paragraph about each repair. */
    public Recovery(
            DataDirectory data,
            StorageSettings settings,
            String bootId,
            InstantSource clock,
            Consumer<String> notices) {
        this(data, settings, bootId, clock, notices, ProgressListener.NONE);
    }

    /** The same, and {@code progress} follows each pass over the journal. */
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
        this.rebuilt = data.database().resolveSibling("config.db.rebuilt");
        this.survey = new JournalSurvey(data, settings, bootId);
        this.examination = new Examination(data, fingerprint, survey, rebuilt);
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

    /** What the directory holds. What it has read is not read again at the opening. */
    public Examination examination() {
        return examination;
    }

    private StorageOpening opening() {
        return new StorageOpening(data, settings, clock, notices, fingerprint, survey, marks);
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
                        examination.examine(),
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
        if (decision.mode() == StartDecision.Mode.REFUSED) {
            throw new UserException(decision.summary());
        }
        marks = newMarks;
        try {
            switch (decision.tree()) {
                case DATABASE -> {}
                case CHANGED_DATABASE -> importChanged(examination.origin());
                case JOURNAL -> rebuildDatabase(reasonToRebuild(), null);
                case EMPTY, OF_CLUSTER ->
                        startNewTree(
                                conf.filter(file -> decision.mode() == StartDecision.Mode.COROSYNC),
                                decision.tree() == StartDecision.Tree.OF_CLUSTER);
            }
            return openOrRebuild();
        } catch (StoreException e) {
            throw marks.isPresent() ? e.withoutImport(opening().remedyOfMember()) : e;
        } finally {
            Backups.discard(rebuilt);
        }
    }

    private Opened openOrRebuild() throws IOException {
        try {
            return opening().openAt(data.database());
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
            rebuildDatabase("The database was damaged: " + e.fault(), e);
            return opening().openAt(data.database());
        }
    }

    private String reasonToRebuild() {
        return data.database()
                + switch (examination.origin().kind()) {
                    case MISSING -> " was missing";
                    case UNREADABLE -> " cannot be read";
                    case BAD_ROWS -> " was damaged: rows were not as they had been written";
                    default ->
                            " was changed by another program, and this node is a member of a cluster,"
                                    + " which must have the same tree as the others";
                };
    }

    // --- another tree than the journal's last one -----------------------------------------------

    /** Takes over the database as another program has left it, without further checks. */
    public void acceptEdits() throws IOException {
        try {
            importChanged(DatabaseOrigin.of(data.database()));
        } finally {
            Backups.discard(rebuilt);
        }
    }

    private void importChanged(DatabaseOrigin found) throws IOException {
        Path database = data.database();
        try (DatabaseReader changed = DatabaseReader.openEdited(database)) {
            List<String> leftOut = new ArrayList<>();
            Tree wanted = changed.loadEdited(leftOut);
            DatabaseImport.Result done;
            try (Opened last = openFormerTree()) {
                long common = commonVersion(found, wanted, last.journal().id());
                done =
                        new DatabaseImport(last.journal(), last.materializer(), clock)
                                .importTree(wanted, common, "changed while jpmxcfs was stopped");
            }
            if (done.difference().isEmpty() && leftOut.isEmpty()) {
                // As after an observer, whose journal has the same tree: nothing is worth a copy.
                Backups.replace(rebuilt, database);
                return;
            }
            String changes =
                    done.difference().isEmpty()
                            ? "no row differs."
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
                    "%s was changed by another program, and the difference is unknown, since the previous tree cannot be rebuilt from the journal (%s); to start from it as it is, run %s"
                            .formatted(
                                    data.database(),
                                    e.getMessage(),
                                    Backups.importCommand(data.database(), data.database())),
                    e);
        }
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
                        "%s was missing, so this node starts with a new tree. Its previous tree stays in the journal: %s'jpmxcfs restore / --at=%d --into=FILE.db' writes it to a file."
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

    /** Like {@link #openLastTree}; if the journal cannot be continued, a new one begins. */
    private Opened openLastTreeOrNone() throws IOException {
        try {
            return openLastTree();
        } catch (IOException e) {
            Backups.discard(rebuilt);
            String kept = opening().putAside(data.journal(), data.base());
            notices.accept(
                    "The journal cannot be replayed (%s), and a new one begins. The old one is kept as %s."
                            .formatted(e.getMessage(), kept));
            return opening().openAt(rebuilt);
        }
    }

    /** Opens the state that the journal begins with in a new database, with all its entries. */
    private Opened openLastTree() throws IOException {
        survey.requireRepairable();
        Backups.discard(rebuilt); // a start that was killed may have left it
        DatabaseOrigin.requireIntact(data.base());
        Backups.copyWhole(data.base(), rebuilt);
        return opening().openAt(rebuilt);
    }

    /** Replaces the database by the rebuilt one. Returns where the old one is, in a sentence. */
    private String exchange() throws IOException {
        return Backups.exchange(rebuilt, data.database(), clock.instant())
                .map(old -> " The old one is kept as " + old + ".")
                .orElse("");
    }

    // --- a damaged database
    // -------------------------------------------------------------------------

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
        String others = opening().putAside(data.journal(), data.base());
        notices.accept(
                "%s. This member of a cluster copies the tree of another member; its own files are kept as %s%s."
                        .formatted(loss.fault(), database, others));
    }
}
