package org.jpmxcfs.fuse.data;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalSummary;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.local.LocalSequencer;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * The tree of a node whose daemon is stopped, for commands that change it. Their changes go through
 * journal and database like those of a daemon. All entries of the journal count, also those that a
 * cluster had not committed yet.
 */
public final class StoppedNode implements AutoCloseable {
    /** Name of directories with the tree that a member began with, and which stayed empty. */
    private static final String EMPTY_TREE = "empty-tree";

    private static final Mutation UNSEAL = new Mutation.Delete(Location.of(Tree.SEAL));

    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final Sequencer sequencer;
    private final Closeable afterwards; // closed after the others

    private StoppedNode(DataDirectory data, Consumer<String> notices) throws IOException {
        Recovery recovery = Recovery.withDefaults(data, notices);
        Recovery.Opened parts = recovery.open(Optional.empty());
        journal = parts.journal();
        materializer = parts.materializer();
        afterwards = parts.afterwards();
        sequencer =
                new LocalSequencer(
                        journal, materializer::apply, Durability.BATCH, this::afterUnseal);
    }

    /** A change of the engine ends where the node is changed alone. It stays if it is only read. */
    private Mutation afterUnseal(Mutation change) {
        if (tree().isSealed() && !change.equals(UNSEAL)) {
            sequencer.submit(UNSEAL);
        }
        return change;
    }

    /**
     * Opens the node of a data directory that this process holds locked.
     *
     * @param notices receives reports about repairs
     * @throws IOException if that would need a guess; the message is one line with a remedy
     */
    public static StoppedNode open(DataDirectory data, Consumer<String> notices)
            throws IOException {
        return new StoppedNode(data, notices);
    }

    /**
     * Brings the database of a stopped single node up to date, or repairs it, as a start would.
     * Takes the lock of the directory.
     */
    public static void completeDatabase(DataDirectory data, Consumer<String> notices)
            throws IOException {
        if (!ReadOnlyJournal.isIn(data.journal()) || NodeState.isMember(data)) {
            return;
        }
        DataDirLock held = DataDirLock.take(data);
        try (held) {
            DatabaseOrigin origin = DatabaseOrigin.of(data.database());
            if (origin.kind() == DatabaseOrigin.Kind.UNREADABLE
                    || origin.kind() == DatabaseOrigin.Kind.BAD_ROWS
                    || isJournalAhead(data, origin)
                    || (origin.kind() != DatabaseOrigin.Kind.MISSING && isRebuiltAtStart(data))) {
                open(data, notices).close();
            }
        }
    }

    /** A crash or a failed write can leave a file that looks intact or edited. */
    private static boolean isRebuiltAtStart(DataDirectory data) throws IOException {
        return DatabaseFingerprint.isLeftOpen(data)
                && Recovery.withDefaults(data, line -> {}).decide(Optional.empty()).tree()
                        == StartDecision.Tree.JOURNAL;
    }

    /** Whether the journal has changes for the database, and no other program has written that. */
    public static boolean isJournalAhead(DataDirectory data, DatabaseOrigin origin)
            throws IOException {
        if (origin.kind() == DatabaseOrigin.Kind.EDITED) {
            return false; // the next start takes these rows as they are, too
        }
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal())) {
            return origin.position().journalId().equals(Optional.of(journal.id()))
                    && journal.lastIndex() > origin.position().appliedIndex();
        }
    }

    /**
     * Makes a stopped member a node of its own, at one instant. What its tree has of the cluster is
     * removed after that, so that an interruption leaves no node that is half a member.
     *
     * @return whether it has the tree again that it had before it joined, as it did not get the
     *     cluster's
     * @throws UserException if its tree cannot be had from the data directory; it may get that from
     *     the others
     */
    public static boolean leaveCluster(DataDirectory data, Instant now, Consumer<String> progress)
            throws IOException {
        boolean hasOwnTree = NodeRecord.of(data).adoption() != null && !hasClusterTree(data);
        if (!hasOwnTree) {
            continueJournal(data);
            StartDecision alone = Recovery.withDefaults(data, line -> {}).decide(Optional.empty());
            if (alone.mode() == StartDecision.Mode.REFUSED) {
                throw new UserException(alone.summary());
            }
        }
        Path kept = DatedCopy.nameOf(data.cluster(), now);
        Path empty = DatedCopy.nameOf(data.path().resolve(EMPTY_TREE), now);
        NodeRecord.change(
                data,
                member -> {
                    NodeRecord left = member.leaving(data, kept);
                    return hasOwnTree ? left.movingTree(data, empty) : left;
                });
        progress.accept("backed up the certificate as " + kept);
        if (hasOwnTree) {
            progress.accept(
                    "this node keeps its own tree, because it never received the cluster's tree");
        }
        return hasOwnTree;
    }

    /** Whether a member has a tree of its cluster, even one that it has given up since. */
    private static boolean hasClusterTree(DataDirectory data) throws IOException {
        MarkFile marks = MarkFile.open(data.mark());
        return !marks.mark().members().isEmpty()
                || marks.isGivenUp(DatabasePosition.indexOf(data.database()));
    }

    /**
     * Lets the journal of a stopped member go on after its tree. The journal is empty while the
     * member waits for the tree of another one. Call it before the node serves alone.
     */
    public static void continueJournal(DataDirectory data) throws IOException {
        if (!isWithoutState(data) || !ReadOnlyJournal.isIn(data.journal())) {
            return;
        }
        long reached = DatabasePosition.indexOf(data.database());
        JournalConfig config =
                JournalConfig.of(data.journal(), BootId.read()).withCoveredIndex(reached);
        JournalSummary found = ChronicleJournal.summarize(config);
        if (found.damage().isEmpty() && found.lastIndex() < reached) {
            try (ChronicleJournal journal = ChronicleJournal.open(config, Clock.systemUTC())) {
                journal.restartAt(reached + 1);
            }
        }
    }

    private static boolean isWithoutState(DataDirectory data) {
        try {
            return MarkFile.open(data.mark()).mark().members().isEmpty();
        } catch (IOException unreadable) {
            return false; // a node that serves alone does not need the file
        }
    }

    public Tree tree() {
        return materializer.tree();
    }

    public SequencedFiles files() {
        return new SequencedFiles(materializer::tree, sequencer).alone();
    }

    public Sequencer sequencer() {
        return sequencer;
    }

    public long lastIndex() {
        return journal.lastIndex();
    }

    /**
     * Makes its tree equal to that of a database that is not in use, by one transfer in its
     * journal. Returns what was done, and what was left out, one line each.
     */
    public List<String> importDatabase(Path database) throws IOException {
        List<String> lines = new ArrayList<>(List.of(""));
        try (DatabaseReader edited = DatabaseReader.openEdited(database)) {
            DatabaseImport.Result done =
                    new DatabaseImport(journal, materializer, Clock.systemUTC())
                            .importTree(edited.loadEdited(lines), 0, "imported by hand");
            boolean isNothing = done.difference().isEmpty();
            lines.set(
                    0,
                    isNothing
                            ? "the database has the same content as the current tree: nothing was imported"
                            : done.text(tree().find(CorosyncConf.PATH) != null));
        }
        return lines;
    }

    @Override
    public void close() throws IOException {
        try (afterwards;
                journal;
                materializer;
                sequencer) {
            // They are closed in the opposite order, each also if another one fails.
        }
    }
}
