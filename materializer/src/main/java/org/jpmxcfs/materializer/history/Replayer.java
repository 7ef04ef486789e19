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

/**
 * Applies the entries of a journal to a tree, one by one. One thread.
 *
 * <p>In an {@linkplain ArchivedEntries archive}, reading an entry also moves the tree over the
 * omitted ones before it. Where the journal takes over from the archive, the tree is exchanged.
 */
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

    /** Opens the replayer that continues after an entry of an archive. */
    @FunctionalInterface
    interface Successor {
        Replayer open(long index) throws IOException;
    }

    private Tree tree;
    private JournalReader reader;
    private final Sink sink;
    private final Bridge.TearSearch tears = new Bridge.TearSearch();
    private Entry ahead; // read from an archive, and beyond the end that was wanted; mostly null
    private long seamIndex = Long.MAX_VALUE; // the last entry before the successor's
    private Successor successor;
    private boolean isDirectoryChanged;

    /** Starts from the state of {@code tree}; the reader is at the entry after it. */
    public Replayer(Tree tree, JournalReader reader) {
        this(tree, reader, changes -> {});
    }

    Replayer(Tree tree, JournalReader reader, Sink sink) {
        this.tree = tree;
        this.reader = reader;
        this.sink = sink;
    }

    /** Continues with another replayer after an entry. */
    Replayer followedBy(long index, Successor next) {
        seamIndex = index;
        successor = next;
        return this;
    }

    /** The tree. It may be another one after {@link #next}. */
    public Tree tree() {
        return tree;
    }

    /** Whether the tree comes from an archive, and so may lack HA's status files. */
    public boolean isInArchive() {
        return reader instanceof ArchivedEntries.Reader;
    }

    /** The next entry, to be passed to {@link #apply}; null if the journal has none yet. */
    public Entry next() throws IOException {
        return nextUpTo(Long.MAX_VALUE);
    }

    private Entry nextUpTo(long end) throws IOException {
        leaveArchive();
        Entry entry = ahead == null ? reader.next() : ahead;
        ahead = null;
        if (entry == null && reader instanceof ArchivedEntries.Reader lost && lost.hasEnded()) {
            return afterEarlyEnd(end);
        }
        if (entry != null && reader instanceof ArchivedEntries.Reader archived) {
            long last = Math.min(end, seamIndex);
            if (entry.index() > last) {
                ahead = entry;
                return substitute(last, entry.timeMillis());
            }
            archived.prepare(tree, entry);
        }
        if (entry != null && entry.index() != tree.appliedIndex() + 1) {
            throw new UserException(
                    "entries from %s on were replaced by others while they were read; try it again"
                            .formatted(entry.index()));
        }
        if (entry != null && !isInArchive() && tears.findsTearWith(entry)) {
            throw Bridge.tornAt(entry.index());
        }
        return entry;
    }

    private Entry substitute(long index, long timeMillis) {
        Skip.advance(tree, index - 1);
        return new Entry(index, 0, 0, 0, timeMillis, new Mutation.TermOpened());
    }

    /** The archive has lost records whose entries the journal still has. */
    private Entry afterEarlyEnd(long end) throws IOException {
        if (successor != null) {
            seamIndex = tree.appliedIndex();
            return nextUpTo(end);
        }
        return end == Long.MAX_VALUE ? null : substitute(end, tree.root().mtime() * 1_000);
    }

    /** Whether the last entry was a substitute for one that an archive has omitted or lost. */
    public boolean isSubstituted() {
        return ahead != null;
    }

    /** Continues with the journal's tree, if the last entry of an archive has been applied. */
    public void leaveArchive() throws IOException {
        if (tree.appliedIndex() == seamIndex) {
            Replayer next = successor.open(seamIndex);
            reader.close();
            tree = next.tree;
            reader = next.reader;
            ahead = null;
            seamIndex = Long.MAX_VALUE;
        }
    }

    /** The position of the entry that was read last; null if it is unknown. */
    RecordPosition position() {
        return reader.position();
    }

    /**
     * The next entry, which must exist, because entry {@code end} does. If an archive has omitted
     * all entries up to that one, it is a substitute without effect.
     */
    public Entry next(long end) throws IOException {
        Entry entry = nextUpTo(end);
        if (entry == null) {
            throw new UserException(
                    "the journal ends at entry " + tree.appliedIndex() + ", before entry " + end);
        }
        return entry;
    }

    public Outcome apply(Entry entry) throws IOException {
        try {
            Outcome outcome = tree.apply(isInArchive() ? withoutRequestId(entry) : entry);
            if (tree.pendingBytes() > PENDING_BYTES_MAX) {
                handOver();
            }
            return outcome;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** An archive has no repeated requests, and too few of the others for the tree's ledger. */
    private static Entry withoutRequestId(Entry entry) {
        return new Entry(
                entry.index(),
                entry.term(),
                entry.origin(),
                0,
                entry.timeMillis(),
                entry.by(),
                entry.mutation());
    }

    // --- what entries change --------------------------------------------------------------------

    /** The paths that an entry names, refused or not: one, or both of a rename. */
    public static List<String> pathsOf(Entry entry, Tree tree) {
        return switch (entry.mutation()) {
            case Mutation.Write _,
                    Mutation.Create _,
                    Mutation.Truncate _,
                    Mutation.MakeDirectory _,
                    Mutation.Delete _,
                    Mutation.SetMtime _,
                    Mutation.Unlock _ ->
                    List.of(path(entry.mutation().at(), tree));
            case Mutation.Rename(Location from, Location to) ->
                    List.of(path(from, tree), path(to, tree));
            case Mutation.LogMessage _,
                    Mutation.TermOpened _,
                    Mutation.MembersChanged _,
                    Mutation.VerificationAsked _,
                    Transfer _ ->
                    List.of();
        };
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
