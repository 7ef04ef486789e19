package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.cluster.switchover.SwitchoverFiles;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.OverwrittenChange;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.StateCut;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDigest;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;

/**
 * The tree of this node as the group of a Corosync cluster needs it. Any thread may call {@link
 * #request}; all other methods belong to the one thread that applies entries.
 */
final class GroupState {
    private static final byte[] NOTHING = {};

    private final Materializer materializer;
    private final ClaimLedger ledger;
    final JoiningTree joining;
    private final BooleanSupplier isOwnEnginePossible;

    /**
     * Inodes of empty files that were enlarged and not written since; some may no longer be in the
     * tree. This tree stores their zeros. pmxcfs 9.1.6 has no content for them, and crashes if it
     * has to send such a row. So indexes and checksums omit the zeros, until a synchronisation
     * transfers the row. Forgotten when the daemon ends, as that pmxcfs forgets the size.
     */
    final Set<Long> sparse = new HashSet<>();

    /**
     * The messages by which this node requests a change from its group.
     *
     * @param changes in their order; the caller gets the outcome of the last, or success for none
     * @param refusal why the request fails unsent; null if it does not
     */
    record Request(List<FileChange> changes, Refusal refusal) {
        static Request of(FileChange... changes) {
            return new Request(List.of(changes), null);
        }

        static Request refused(Refusal refusal) {
            return new Request(List.of(), refusal);
        }
    }

    /**
     * The state that {@code materializer} keeps; the caller closes it.
     *
     * @param isOwnEnginePossible whether other nodes may use the program's own engine
     */
    GroupState(
            Materializer materializer,
            ClaimLedger ledger,
            JoiningTree joining,
            BooleanSupplier isOwnEnginePossible) {
        this.isOwnEnginePossible = isOwnEnginePossible;
        this.materializer = materializer;
        this.ledger = ledger;
        this.joining = joining;
    }

    Outcome apply(Entry entry) {
        return ledger.apply(entry);
    }

    /**
     * Translates a mutation into changes by path, as of now. Refuses what this node must refuse
     * although other nodes would accept it.
     */
    Request request(Mutation mutation) {
        return new RequestTranslator(materializer.tree()).translate(mutation);
    }

    /**
     * The index of this tree, as other nodes compute it. Made from stored digests, not from
     * contents, because a synchronisation waits for it.
     */
    TreeIndex index() {
        TreeIndex index = storedIndex();
        for (long inode : sparseOf(index)) {
            WireRow row = row(inode);
            index = index.with(row.with(row.size(), NOTHING), row(0));
        }
        return index;
    }

    /** The index that this node stores for a tree with this index on other nodes. */
    TreeIndex asStored(TreeIndex others) {
        WireRow root = WireRow.root(others.version(), others.writer(), others.mtime());
        TreeIndex index = others;
        for (long inode : sparseOf(others)) {
            index = index.with(row(inode), root);
        }
        return index;
    }

    private List<Long> sparseOf(TreeIndex index) {
        sparse.removeIf(inode -> !index.has(inode));
        return List.copyOf(sparse);
    }

    TreeIndex storedIndex() {
        try {
            return TreeIndex.decode(TreeDigest.of(materializer.tree()));
        } catch (MalformedException impossible) {
            throw new IllegalStateException("the index of the own tree", impossible);
        }
    }

    /**
     * The changes of this tree that a commit of the open transfer will overwrite, because the other
     * tree never had them; each as a line for people.
     */
    List<String> overwrittenChanges() {
        return OverwrittenChange.by(materializer.tree()).stream().map(GroupState::text).toList();
    }

    private static String text(OverwrittenChange loss) {
        String path = Names.toText(loss.path());
        return loss.changed()
                .map(entry ->
                        "%s (version %d by node %s, %s)"
                                .formatted(
                                        path,
                                        entry.version(),
                                        Integer.toUnsignedString(entry.writer()),
                                        Instant.ofEpochSecond(entry.mtime())))
                .orElse("the removal of " + path);
    }

    /** The version of an inode; 0 if it is not there. */
    long version(long inode) {
        Attributes entry = materializer.tree().get(inode);
        return entry == null ? 0 : entry.version();
    }

    WireRow row(long inode) {
        Tree tree = materializer.tree();
        if (inode == 0) {
            Attributes root = tree.find("");
            return WireRow.root(root.version(), root.writer(), root.mtime());
        }
        Attributes entry = tree.get(inode);
        return row(entry, entry.isDirectory() ? null : tree.content(inode));
    }

    private static WireRow row(Attributes entry, Content content) {
        return new WireRow(
                entry.inode(),
                entry.parent(),
                entry.version(),
                entry.writer(),
                entry.mtime(),
                entry.size(),
                entry.isDirectory() ? WireRow.DIRECTORY : WireRow.FILE,
                entry.name(),
                content == null ? NOTHING : content.toBytes());
    }

    /** A snapshot of these rows, read one by one while the tree changes. Close it soon. */
    Stream<WireRow> rows(List<Long> inodes) {
        StateCut cut = cut();
        Iterable<StateCut.Node> nodes = () -> cut.nodes(Set.copyOf(inodes));
        return StreamSupport.stream(nodes.spliterator(), false)
                .map(node -> row(node.attributes(), node.content()))
                .onClose(cut::close);
    }

    /** The inode at a path; 0 for the root, and if there is none. */
    long find(Location at) {
        Attributes entry = materializer.tree().find(at);
        return entry == null ? 0 : entry.inode();
    }

    /** Whether a file or an empty directory is at a path. */
    boolean isLeaf(Location at) {
        Attributes entry = materializer.tree().find(at);
        return entry != null && !hasEntries(materializer.tree(), entry);
    }

    /** Whether a directory that is not empty is at a path. */
    boolean hasEntries(Location at) {
        Attributes entry = materializer.tree().find(at);
        return entry != null && hasEntries(materializer.tree(), entry);
    }

    /** Whether the cluster has decided that another engine orders the next change. */
    boolean isSealed() {
        return materializer.tree().isSealed();
    }

    /**
     * How many members the group needs to accept changes, besides Corosync's quorum; 0 for no such
     * limit. While the cluster may decide for another engine, only a majority of the nodes' daemons
     * knows that it has not.
     */
    int membersMin() {
        Tree tree = materializer.tree();
        return isEngineChanging() || isOwnEnginePossible.getAsBoolean()
                ? SwitchoverFiles.majorityOf(tree)
                : 0;
    }

    /** Whether the cluster is changing its engine, or may decide to do so at any moment. */
    boolean isEngineChanging() {
        Tree tree = materializer.tree();
        return tree.find(SwitchoverFiles.REQUEST) != null || tree.isSealed();
    }

    static boolean hasEntries(Tree tree, Attributes entry) {
        return entry.isDirectory() && !tree.list(entry.inode()).isEmpty();
    }

    /**
     * SHA-256 over the present tree, as pmxcfs verifies it. The returned supplier computes it on
     * any thread while the tree changes.
     */
    Supplier<byte[]> checksum() {
        Set<Long> hollow = Set.copyOf(sparse);
        StateCut cut = cut();
        return () -> {
            try (cut) {
                return cut.digest(hollow);
            }
        };
    }

    private StateCut cut() {
        try {
            return materializer.cut();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Whether a lock has been in this state for longer than it holds, by the clock of this node.
     *
     * @param digest names the state of the lock
     */
    boolean isExpired(Location lock, byte[] digest) {
        Tree tree = materializer.tree();
        return Optional.ofNullable(tree.find(lock))
                .filter(Attributes::isDirectory)
                .flatMap(tree.locks()::expired)
                .filter(checksum -> Arrays.equals(checksum, digest))
                .isPresent();
    }
}
