package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.Tree;

/** Applies the entries of a journal to a tree, one by one. One thread. */
public final class Replayer implements AutoCloseable {
    /**
     * Pending changes that trigger a call of the sink, in bytes. Until then they are held in
     * memory, with everything that was deleted.
     */
    private static final long PENDING_BYTES_MAX = 32 << 20;

    @FunctionalInterface
    interface Sink {
        void store(Changes changes) throws IOException;
    }

    private final Tree tree;
    private final JournalReader reader;
    private final Sink sink;
    private boolean isDirectoryChanged;

    /** Starts from the state of {@code tree}; the reader is at the entry after it. */
    Replayer(Tree tree, JournalReader reader, Sink sink) {
        this.tree = tree;
        this.reader = reader;
        this.sink = sink;
    }

    public Tree tree() {
        return tree;
    }

    /** The next entry, to be passed to {@link #apply}; null if the journal has none yet. */
    public Entry next() throws IOException {
        Entry entry = reader.next();
        if (entry != null && entry.index() != tree.appliedIndex() + 1) {
            throw new UserException(
                    "entries from %s on were replaced by others while they were read; try it again"
                            .formatted(entry.index()));
        }
        return entry;
    }

    /** The position of the entry that was read last; null if it is unknown. */
    RecordPosition position() {
        return reader.position();
    }

    /** The next entry, which must exist, because entry {@code end} does. */
    Entry next(long end) throws IOException {
        Entry entry = next();
        if (entry == null) {
            throw new UserException(
                    "the journal ends at entry " + tree.appliedIndex() + ", before entry " + end);
        }
        return entry;
    }

    public Outcome apply(Entry entry) throws IOException {
        try {
            Outcome outcome = tree.apply(entry);
            if (tree.pendingBytes() > PENDING_BYTES_MAX) {
                handOver();
            }
            return outcome;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    // --- what entries change --------------------------------------------------------------------

    /** The paths that an entry names, refused or not: one, or both of a rename. */
    public static List<String> pathsOf(Entry entry, Tree tree) {
        if (entry.mutation() instanceof Mutation.Rename rename) {
            return List.of(path(rename.from(), tree), path(rename.to(), tree));
        }
        Location at = entry.mutation().at();
        return at == null ? List.of() : List.of(path(at, tree));
    }

    private static String path(Location at, Tree tree) {
        String path = tree.pathOf(at);
        return path == null ? "" : path;
    }

    /** Applies the next entry, and returns what it changes; null for nothing. */
    public PathChange change(Entry entry) throws IOException {
        isDirectoryChanged = false;
        if (entry.mutation() instanceof Transfer) {
            return TransferSummary.apply(this, entry);
        }
        List<String> paths = pathsOf(entry, tree);
        if (paths.isEmpty()) {
            apply(entry);
            return null;
        }
        String path = paths.get(0);
        String target = paths.size() == 1 ? null : paths.get(1);
        Attributes source = tree.find(path);
        Attributes replaced = target == null ? null : tree.find(target);
        long versionBefore = tree.version();
        apply(entry);
        // A refused or repeated mutation leaves the tree unchanged.
        if (tree.version() == versionBefore) {
            return null;
        }
        Attributes after = tree.find(target == null ? path : target);
        isDirectoryChanged = isDirectory(source) || isDirectory(replaced) || isDirectory(after);
        return new PathChange(
                entry.index(),
                entry.index(),
                entry.origin(),
                entry.timeMillis(),
                entry.by(),
                PathChange.Kind.of(entry.mutation()),
                path,
                target,
                replaced != null,
                size(replaced != null ? replaced : source),
                size(after),
                null);
    }

    /** The size of a node; {@link PathChange#ABSENT} if it is null. */
    static int size(Attributes node) {
        return node == null ? PathChange.ABSENT : node.size();
    }

    private static boolean isDirectory(Attributes node) {
        return node != null && node.isDirectory();
    }

    /** Whether the last change changed or replaced a directory; false for a transfer. */
    boolean isDirectoryChanged() {
        return isDirectoryChanged;
    }

    /**
     * Applies entries until the state is that of entry {@code index}, which may not be passed yet.
     */
    public void to(long index, ProgressListener progress) throws IOException {
        long first = tree.appliedIndex();
        if (first > index) {
            throw new UserException(
                    "the state of entry " + index + " comes before that of entry " + first);
        }
        while (tree.appliedIndex() < index) {
            Entry entry = next(index);
            apply(entry);
            progress.advance(entry.index() - first, index - first);
        }
    }

    /** Passes the pending changes on, and frees what was deleted or replaced so far. */
    public void handOver() throws IOException {
        Changes changes = tree.drainChanges();
        sink.store(changes);
        tree.flushed(changes);
    }

    @Override
    public void close() {
        reader.close();
    }
}
