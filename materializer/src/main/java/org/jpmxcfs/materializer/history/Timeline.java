package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.ContentSource;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;

/**
 * The states of a journal, from the one that it starts with. Another process may append to the
 * journal meanwhile. One thread.
 */
public final class Timeline implements AutoCloseable {
    private static final int NEAR_ENTRIES = 64 << 10;

    /** Parts of the index to read behind a time, for nodes whose clocks were behind. */
    private static final int PARTS_BEHIND_TIME = 4;

    private final EntrySource entries;
    private final DatabaseReader base; // null if the journal starts from an empty tree
    private final long baseIndex;
    private final long lastIndex;
    private final HistoryIndex historyIndex;

    private Timeline(
            EntrySource entries,
            DatabaseReader base,
            long baseIndex,
            long lastIndex,
            HistoryIndex historyIndex) {
        this.historyIndex = historyIndex.with(this);
        this.entries = entries;
        this.base = base;
        this.baseIndex = baseIndex;
        this.lastIndex = lastIndex;
    }

    /**
     * Opens the history. If the base is missing, it begins with an empty tree. The directory of the
     * index may be missing, or null to use none. The journal is not closed by this timeline.
     */
    public static Timeline open(
            EntrySource entries, UUID journalId, Path baseFile, Path indexDirectory)
            throws IOException {
        DatabaseReader base = Files.exists(baseFile) ? DatabaseReader.openFrozen(baseFile) : null;
        try {
            DatabasePosition start = base == null ? DatabasePosition.NONE : base.position();
            long reached = start.appliedIndex();
            Optional<UUID> owner = start.journalId();
            if (owner.isPresent() && !owner.get().equals(journalId)) {
                throw new UserException(
                        baseFile + " belongs to another journal; put back the one of this journal");
            }
            long last = entries.lastIndex();
            if (entries.firstIndex() > reached + 1 || last < reached) {
                throw new UserException(
                        "the journal holds entries %d to %d, which do not follow entry %d of %s: nothing before the present state can be told"
                                .formatted(entries.firstIndex(), last, reached, baseFile));
            }
            HistoryIndex historyIndex =
                    HistoryIndex.open(indexDirectory, journalId, entries, reached);
            return new Timeline(entries, base, reached, last, historyIndex);
        } catch (IOException e) {
            if (base != null) {
                base.close();
            }
            throw e;
        }
    }

    /** Index of the last entry of the oldest available state; 0 for an empty tree. */
    public long baseIndex() {
        return baseIndex;
    }

    /** Index of the last entry when this timeline was opened. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Index of the last entry at a time, also if clocks of some nodes were wrong. */
    public long indexAt(long timeMillis) throws IOException {
        long future = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(1); // by any good clock
        if (timeMillis >= future && lastIndex > baseIndex) {
            return lastIndex;
        }
        TimeSearch search = new TimeSearch(timeMillis, future);
        IndexPart older = null; // the last one that ends before the time
        int left = PARTS_BEHIND_TIME;
        for (IndexPart part : historyIndex.parts()) {
            if (part.newestMillis() <= timeMillis) {
                older = part;
            } else if (!search.isPassed() || part.oldestMillis() <= timeMillis && left-- > 0) {
                search(search, older);
                search(search, part);
                older = null;
            }
        }
        search(search, older);
        if (!search.isPassed() || left > 0) {
            search(search, historyIndex.through() + 1, lastIndex);
        }
        long found = search.found();
        if (found <= baseIndex) {
            throw new UserException(
                    "the journal holds no entry that old: give "
                            + baseIndex
                            + " in place of the time for its oldest state");
        }
        return found;
    }

    private void search(TimeSearch search, IndexPart part) throws IOException {
        if (part != null) {
            search(search, part.firstIndex(), part.lastIndex());
        }
    }

    private void search(TimeSearch search, long from, long last) throws IOException {
        long first = Math.max(from, baseIndex + 1);
        if (first > last) {
            return;
        }
        RecordPosition near = historyIndex.placeBehind(first - 1);
        try (JournalReader reader = entries.reader(first, near)) {
            Entry entry = reader.next();
            while (entry != null && entry.index() <= last) {
                RecordPosition at = reader.position();
                long segment = at == null ? 0 : at.segment();
                search.add(entry.index(), entry.origin(), entry.timeMillis(), segment);
                entry = reader.next();
            }
        }
    }

    /** The state as of one entry, in memory. The replayer can continue from there. */
    public Replayer at(long index, ProgressListener progress) throws IOException {
        requireHeld(index);
        return replayed(historyIndex.stateUpTo(index), index, progress);
    }

    private Replayer replayed(StateFile state, long index, ProgressListener progress)
            throws IOException {
        Replayer replayer =
                state == null ? replayer() : replayerFrom(state, new IndexedContents(state));
        try {
            replayer.to(index, progress);
            return replayer;
        } catch (IOException | RuntimeException e) {
            replayer.close();
            throw e;
        }
    }

    /** A replayer in memory that starts from the oldest state. */
    public Replayer replayer() throws IOException {
        // Contents that are not in the base are only in memory, so none may be evicted.
        TreeLoader loader = new TreeLoader();
        if (base != null) {
            base.load(loader);
        }
        Tree tree = loader.load(inode -> base.read(inode), new LockTable(() -> 0), Long.MAX_VALUE);
        return new Replayer(tree, entries(), changes -> {});
    }

    private Replayer replayerFrom(StateFile state, ContentSource contents) throws IOException {
        TreeLoader loader = new TreeLoader();
        state.load(loader);
        Tree tree = loader.load(contents, new LockTable(() -> 0), Long.MAX_VALUE);
        long last = state.index();
        return new Replayer(
                tree, entries.reader(last + 1, historyIndex.placeBehind(last)), changes -> {});
    }

    /** A replayer for the sizes of files up to {@code last}, which starts at or before an entry. */
    private Replayer replayerOfSizes(long index, long last) throws IOException {
        StateFile state = historyIndex.stateUpTo(index);
        if (state == null) {
            return replayer();
        }
        // The commit of a transfer is refused unless the contents are right.
        boolean needsContents = historyIndex.mayHaveTransfer(state.index(), last);
        return replayerFrom(state, needsContents ? new IndexedContents(state) : state::zeros);
    }

    /** Reads a part of the index from the journal, with all changes after the oldest state. */
    IndexPart readPart(long from, long last) throws IOException {
        long first = Math.max(from, baseIndex + 1);
        RecordPosition near = historyIndex.placeBehind(first - 1);
        IndexPart.Builder part = new IndexPart.Builder(first);
        try (Replayer replayer = replayerOfSizes(first - 1, last);
                JournalReader reader = entries.reader(first, near)) {
            replayer.to(first - 1, ProgressListener.NONE);
            while (replayer.tree().appliedIndex() < last) {
                Entry entry = reader.next();
                part.apply(entry, reader.position(), replayer);
            }
            return part.whole(last);
        }
    }

    /**
     * Whether the present state is available quickly, because few entries follow a stored state.
     */
    public boolean isNearNow() {
        return lastIndex - Math.max(baseIndex, historyIndex.through()) <= NEAR_ENTRIES;
    }

    HistoryIndex historyIndex() {
        return historyIndex;
    }

    /** All entries after the oldest state. */
    public JournalReader entries() throws IOException {
        return entries.reader(baseIndex + 1);
    }

    /** Writes the state as of one entry to a database. Memory use does not grow with the state. */
    public long writeTo(Path target, long index, UUID journalId, ProgressListener progress)
            throws IOException {
        requireHeld(index);
        return new DatabaseRebuild(entries, journalId, this::copyBase)
                .exportTo(target, index, progress);
    }

    private boolean copyBase(Path target) throws StoreException {
        if (base != null) {
            base.copyTo(target);
        }
        return base != null;
    }

    /** Rejects an entry whose state is not available. */
    public void requireHeld(long index) throws UserException {
        if (index < baseIndex || index > lastIndex) {
            throw new UserException(
                    "entry %d is outside the retained history (%d to %d)"
                            .formatted(index, baseIndex, lastIndex));
        }
    }

    @Override
    public void close() throws StoreException {
        if (base != null) {
            base.close();
        }
    }

    /**
     * The contents of files as of a stored state, assembled from the entries that wrote them, which
     * the index locates. What was in the base is read from a tree in memory.
     */
    private final class IndexedContents implements ContentSource {
        private static final byte[] EMPTY = {};

        /** The most parts of a transfer beside its rows: begin, common version, root, commit. */
        private static final int OTHER_PARTS = 4;

        private final StateFile state;
        private final Map<Long, Tree> trees = new HashMap<>(); // by their last entries
        // What each transfer brought, by its last entry and the inode.
        private final Map<Long, Map<Long, byte[]>> transferred = new HashMap<>();

        private IndexedContents(StateFile state) {
            this.state = state;
        }

        @Override
        public synchronized byte[] read(long inode) {
            try {
                String path = state.pathOf(inode);
                return path == null ? EMPTY : read(inode, path);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private byte[] read(long inode, String path) throws IOException {
            Deque<IndexPart.LocatedChange> writes = new ArrayDeque<>();
            String name = path;
            byte[] content = null;
            IndexPart.LocatedChange located = historyIndex.changeBefore(name, state.index() + 1);
            while (located != null && content == null) {
                PathChange change = located.change();
                if (change.kind() == PathChange.Kind.WRITE
                        || change.kind() == PathChange.Kind.TRUNCATE) {
                    writes.addFirst(located);
                }
                if (change.takeover() != null) {
                    content = transferred(change).get(inode);
                    // The transfer may also have moved it with its directory.
                    content = content == null ? contentAt(change.index(), name) : content;
                } else if (change.movesTo(name)) {
                    name = change.path();
                } else if (located.isWhole()) {
                    content = EMPTY;
                }
                located = historyIndex.changeBefore(name, change.index());
            }
            content = content == null ? contentAt(baseIndex, name) : content;
            for (IndexPart.LocatedChange write : writes) {
                content = after(content, write);
            }
            return content;
        }

        private byte[] after(byte[] before, IndexPart.LocatedChange located) throws IOException {
            if (located.change().kind() == PathChange.Kind.TRUNCATE) {
                return Arrays.copyOf(before, located.change().sizeAfter());
            }
            Entry entry = entries.entry(located.change().index(), located.place());
            Mutation.Write write = (Mutation.Write) entry.mutation();
            int offset = (int) write.offset();
            byte[] data = write.data();
            byte[] after = Arrays.copyOf(before, Math.max(before.length, offset + data.length));
            System.arraycopy(data, 0, after, offset, data.length);
            return after;
        }

        private Map<Long, byte[]> transferred(PathChange transfer) throws IOException {
            Map<Long, byte[]> rows = transferred.get(transfer.index());
            if (rows == null) {
                rows = new HashMap<>();
                long count = transfer.takeover().put() + (long) transfer.takeover().removed();
                long first = Math.max(baseIndex + 1, transfer.index() - count - OTHER_PARTS);
                boolean hasBegun = false;
                try (JournalReader reader = entries.reader(first, null)) {
                    for (long index = first; index < transfer.index(); index++) {
                        Mutation part = reader.next().mutation();
                        if (part instanceof Transfer.Begun) {
                            hasBegun = true;
                            rows.clear();
                        } else if (hasBegun && part instanceof Transfer.Row row) {
                            rows.put(row.inode(), row.data());
                        }
                    }
                }
                transferred.put(transfer.index(), rows);
            }
            return rows;
        }

        /** The content as of the base or a transfer, replayed from a state before that entry. */
        private byte[] contentAt(long index, String name) throws IOException {
            Tree tree = trees.get(index);
            if (tree == null) {
                StateFile before = historyIndex.stateUpTo(index - 1);
                try (Replayer replayer = replayed(before, index, ProgressListener.NONE)) {
                    tree = replayer.tree();
                }
                trees.put(index, tree);
            }
            Attributes file = tree.find(name);
            return file == null ? EMPTY : tree.content(file.inode()).toBytes();
        }
    }
}
