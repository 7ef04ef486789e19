package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.log.EntryLookup;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.IndexPart.LocatedChange;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.ContentSource;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Reconstructs past contents of files from the entries that wrote them, which it locates through
 * the history index.
 *
 * <p>It follows a file backwards by its path, until it reaches a point where the whole content is
 * known, and then applies the later writes. Paths suffice because only an empty directory can be
 * renamed, and because a transfer names each path that it changes. Contents that date from the base
 * are read from a tree in memory.
 *
 * <p>An instance caches what it has read, and may serve only one stored state through {@link #of}.
 * The source that this method returns is synchronized, so it may be called from any thread.
 * Otherwise the class is not thread-safe.
 */
final class IndexedContents {
    private static final byte[] EMPTY = {};
    private static final long UNKNOWN_INODE = -1;

    /** The most parts of a transfer beside its rows: begin, common version, root, commit. */
    private static final int OTHER_PARTS = 4;

    /**
     * When this many files of a state have been read, the last changes of all its files are located
     * in one pass.
     */
    private static final int MANY_FILES = 8;

    private final Timeline timeline;
    private final EntryLookup entries;

    /** The replayed trees from which contents were taken, by the index of their last entry. */
    private final Map<Long, Tree> trees = new HashMap<>();

    /**
     * The contents that transfers have brought, by the index of the commit and then by inode. The
     * cache is cleared when it would outgrow the largest possible tree.
     */
    private final Map<Long, Map<Long, byte[]>> transferred = new HashMap<>();

    private long transferredBytes;

    /** How many files of the stored state have been read. */
    private int fileCount;

    /** By path, an index after which no entry up to the stored state names that path. */
    private Map<String, Long> lastNamed = Map.of();

    IndexedContents(Timeline timeline) {
        this(timeline, timeline.source()::entry);
    }

    IndexedContents(Timeline timeline, EntryLookup entries) {
        this.timeline = timeline;
        this.entries = entries;
    }

    /** The contents of the files of a stored state. An instance serves one state. */
    ContentSource of(StateFile state) {
        return inode -> {
            try {
                return read(state, inode);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
    }

    private synchronized byte[] read(StateFile state, long inode) throws IOException {
        String path = state.pathOf(inode);
        if (path == null) {
            return EMPTY;
        }
        Attributes file = state.get(inode);
        HistoryIndex changes = timeline.historyIndex();
        if (++fileCount == MANY_FILES) {
            lastNamed = changes.lastNamed(state.paths(), state.index());
        }
        long since =
                AtomicWrites.targetOf(path).equals(path)
                        ? lastNamed.getOrDefault(path, state.index())
                        : changes.unchangedSince(path, file, state.index());
        return read(changes, path, since, inode)
                .flatMap(PathVersion::content)
                .filter(content -> content.length == file.size())
                .orElseThrow(() -> timeline.lackOf(path));
    }

    /** What was at a path below the root after an entry, which the index must cover. */
    Optional<PathVersion> read(HistoryIndex changes, String path, long index) throws IOException {
        try {
            return read(changes, path, index, UNKNOWN_INODE);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Goes back to where the whole content is known, then repeats the writes since. */
    private Optional<PathVersion> read(HistoryIndex changes, String path, long index, long inode)
            throws IOException {
        Deque<LocatedChange> writes = new ArrayDeque<>();
        String name = path;
        LocatedChange located = changes.changeBefore(name, index + 1);
        while (located != null) {
            PathChange change = located.change();
            if (change.sizeAfter() == PathChange.ABSENT || change.movesFrom(name)) {
                return Optional.empty();
            }
            if (change.kind() == PathChange.Kind.MAKE_DIRECTORY) {
                return Optional.of(new PathVersion(path, Optional.empty()));
            }
            if (change.takeover() != null) {
                byte[] row = inode == UNKNOWN_INODE ? null : transferred(change).get(inode);
                // The transfer may also have moved it with its directory.
                return row == null
                        ? fromTree(change.index(), name, path, writes)
                        : file(path, row, writes);
            }
            if (timeline.isArchive() && BackgroundPaths.isEphemeral(change.path())) {
                return fromTree(change.index(), name, path, writes); // its writes were omitted
            }
            if (change.kind() == PathChange.Kind.WRITE
                    || change.kind() == PathChange.Kind.TRUNCATE) {
                writes.addFirst(located);
            }
            if (located.isWhole()) {
                return file(path, EMPTY, writes);
            }
            name = change.movesTo(name) ? change.path() : name;
            located = changes.changeBefore(name, change.index());
        }
        return fromTree(timeline.journalBaseIndex(), name, path, writes);
    }

    private Optional<PathVersion> file(String path, byte[] start, Deque<LocatedChange> writes)
            throws IOException {
        byte[] content = start;
        for (LocatedChange write : writes) {
            content = after(content, write);
        }
        return Optional.of(new PathVersion(path, Optional.of(content)));
    }

    private byte[] after(byte[] before, LocatedChange located) throws IOException {
        if (located.change().kind() == PathChange.Kind.TRUNCATE) {
            return Arrays.copyOf(before, located.change().sizeAfter());
        }
        Entry entry = entries.entry(located.change().index(), located.place());
        if (entry == null
                || entry.timeMillis() != located.change().timeMillis()
                || !(entry.mutation() instanceof Mutation.Write write)) {
            throw new IOException(
                    "entry %d is not the one in the index of the history"
                            .formatted(located.change().index()));
        }
        int offset = (int) write.offset();
        byte[] data = write.data();
        byte[] after = Arrays.copyOf(before, located.change().sizeAfter());
        if (data.length > 0) {
            System.arraycopy(data, 0, after, offset, data.length);
        }
        return after;
    }

    private Map<Long, byte[]> transferred(PathChange transfer) throws IOException {
        if (Archiver.isGap(transfer.takeover().begun())) {
            return Map.of(); // its rows are no entries
        }
        Map<Long, byte[]> rows = transferred.get(transfer.index());
        if (rows == null) {
            rows = new HashMap<>();
            long count = transfer.takeover().put() + (long) transfer.takeover().removed();
            long first =
                    Math.max(
                            timeline.journalBaseIndex() + 1,
                            transfer.index() - count - OTHER_PARTS);
            boolean hasBegun = false;
            long bytes = 0;
            try (JournalReader reader = timeline.source().reader(first, null)) {
                for (Entry entry = reader.next();
                        entry.index() < transfer.index();
                        entry = reader.next()) {
                    Mutation part = entry.mutation();
                    if (part instanceof Transfer.Begun) {
                        hasBegun = true;
                        rows.clear();
                    } else if (hasBegun && part instanceof Transfer.Row row) {
                        rows.put(row.inode(), row.data());
                        bytes += row.data().length;
                        if (transferredBytes + bytes > Limits.TREE_BYTES_MAX) {
                            transferred.clear();
                            transferredBytes = 0;
                        }
                    }
                }
            }
            transferred.put(transfer.index(), rows);
            transferredBytes += bytes;
        }
        return rows;
    }

    /**
     * Takes a file's content from the replayed tree at an index, and applies the later writes.
     *
     * @param name the file's path in that tree
     * @param path the file's path in the result
     */
    private Optional<PathVersion> fromTree(
            long index, String name, String path, Deque<LocatedChange> writes) throws IOException {
        Tree tree = trees.get(index);
        if (tree == null) {
            try (Replayer replayer = timeline.replayedThrough(index)) {
                tree = replayer.tree();
            }
            trees.put(index, tree);
        }
        Attributes node = tree.find(name);
        if (node == null) {
            return Optional.empty();
        }
        return node.isDirectory()
                ? Optional.of(new PathVersion(path, Optional.empty()))
                : file(path, tree.contentOnce(node.inode()).toBytes(), writes);
    }
}
