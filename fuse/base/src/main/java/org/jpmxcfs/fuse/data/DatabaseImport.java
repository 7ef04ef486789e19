package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.OverwrittenChange;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.NodeType;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Makes the tree of a node equal to another one, by one transfer in its journal. Version and time
 * stay: in a cluster they decide whose tree leads.
 */
public final class DatabaseImport {
    /** The versions that pmxcfs has in a new database: without a file, and with an imported one. */
    private static final long EMPTY_VERSION = 1;

    private static final long FILE_INODE = 2;
    private static final long FILE_VERSION = 3;

    private final Journal journal;
    private final Materializer materializer;
    private final InstantSource clock;

    public DatabaseImport(Journal journal, Materializer materializer, InstantSource clock) {
        this.journal = journal;
        this.materializer = materializer;
        this.clock = clock;
    }

    /**
     * What was done by the entries from {@code firstIndex} to {@code lastIndex}.
     *
     * @param supersededCount changes that the tree before had and the other one has never had
     */
    public record Result(
            TreeDifference difference, long firstIndex, long lastIndex, int supersededCount) {
        /**
         * What was done and how it is undone, for people.
         *
         * @param isShared whether a restore would change the tree of a cluster or of pmxcfs
         */
        public String text(boolean isShared) {
            String before = EntryArgument.of(firstIndex - 1);
            String undo =
                    isShared
                            ? "'jpmxcfs restore / --at=%s --into=FILE.db' writes the previous tree to a file"
                            : "To undo it: 'jpmxcfs restore / --at=%s --exact'";
            String superseded =
                    supersededCount == 0
                            ? ""
                            : " The imported database lacks %s recorded in the journal: see 'jpmxcfs history --superseded'."
                                    .formatted(Plural.of(supersededCount, "change"));
            return "%d changed, %d added, %d removed; recorded as entries %d to %d. %s.%s"
                    .formatted(
                            difference.changedCount(),
                            difference.addedCount(),
                            difference.removedCount(),
                            firstIndex,
                            lastIndex,
                            undo.formatted(before),
                            superseded);
        }
    }

    /**
     * Replaces the tree by another one. It is on stable storage when this returns.
     *
     * @param commonVersion last version that both trees have in common; 0 if newer changes of the
     *     present one need not be reported
     * @param reason why, for people
     */
    public Result importTree(Tree wanted, long commonVersion, String reason) throws IOException {
        TreeDifference difference = TreeDifference.of(materializer.tree(), wanted);
        long first = journal.lastIndex() + 1;
        int superseded = difference.isEmpty() ? 0 : append(difference, commonVersion, reason);
        journal.sync(journal.lastIndex());
        materializer.flush();
        return new Result(difference, first, journal.lastIndex(), superseded);
    }

    private int append(TreeDifference difference, long commonVersion, String reason)
            throws IOException {
        int[] superseded = {0};
        boolean hasDiverged = commonVersion > 0 && commonVersion < materializer.tree().version();
        Transfer.Begun begun =
                new Transfer.Begun(
                        Transfer.Source.DATABASE,
                        0,
                        materializer.tree().version(),
                        Names.ofText(reason));
        difference.forEachPart(
                begun,
                part -> {
                    if (part instanceof Transfer.Committed && hasDiverged) {
                        superseded[0] = OverwrittenChange.by(materializer.tree()).size();
                    }
                    append(part);
                    if (part == begun && hasDiverged) {
                        append(new Transfer.CommonVersion(commonVersion));
                    }
                });
        return superseded[0];
    }

    private void append(Transfer part) throws IOException {
        Entry entry = new Entry(journal.lastIndex() + 1, 0, 0, 0, clock.millis(), part);
        journal.append(entry);
        Outcome outcome = materializer.apply(entry);
        if (!outcome.isDone()) {
            throw new IllegalStateException(
                    "entry " + entry.index() + " was refused: " + outcome.refusal());
        }
    }

    /** The tree of a new database, as pmxcfs makes it: empty, or with {@code corosync.conf}. */
    static Tree newTree(Optional<byte[]> conf, InstantSource clock) {
        long seconds = clock.millis() / 1000;
        TreeLoader loader = new TreeLoader();
        loader.root(conf.isPresent() ? FILE_VERSION : EMPTY_VERSION, 0, seconds);
        byte[] content = conf.orElse(new byte[0]);
        if (conf.isPresent()) {
            loader.row(
                    new Attributes(
                            FILE_INODE,
                            0,
                            FILE_VERSION,
                            0,
                            seconds,
                            NodeType.FILE,
                            CorosyncConf.PATH,
                            content.length));
        }
        return loader.load(inode -> content, new LockTable(() -> 0), Tree.CACHE_BYTES_DEFAULT);
    }
}
