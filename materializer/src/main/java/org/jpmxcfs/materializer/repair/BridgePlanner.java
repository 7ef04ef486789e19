package org.jpmxcfs.materializer.repair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.OpenTransfer;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes substitutes for the unreadable entries of a journal. It changes no file.
 *
 * <p>A <em>bridge</em> replaces a range by as many entries: padding, then a transfer from the tree
 * before the range to the tree after it. That tree is inferred from the <em>anchor</em>, the next
 * checkpoint or else the database. A content that cannot be recovered becomes a
 * <em>placeholder</em>, as after a redaction.
 *
 * <p>For example, the unreadable entries 100 to 199 saved the files {@code a} and {@code b}. Entry
 * 250 replaces {@code b} again. The bridge is 94 entries of padding and a transfer of six: begin,
 * the root, {@code a} with the database's content, {@code b} with a placeholder, the dropped
 * inodes, commit. If only 100 to 102 were unreadable, the transfer would not fit, and the bridge
 * would also replace some readable entries.
 *
 * <p>The digest of a later transfer covers all contents. If a placeholder is among them, a bridge
 * of one entry removes that digest.
 *
 * <p>An instance exists only during one call of {@link #plan}, on the caller's thread. Bridges are
 * returned only after a replay with them has produced exactly the rows and contents of the
 * database.
 */
public final class BridgePlanner {
    private static final Logger LOG = LoggerFactory.getLogger(BridgePlanner.class);

    /** The most readable entries that all bridges together replace. */
    private static final int READABLE_ENTRIES_MAX = 128 << 10;

    /** Makes the rolling checksum unknown. Outside a transfer it has no other effect. */
    private static final Transfer COMMIT =
            new Transfer.Committed(RemovedContent.ofSize(Limits.CHECKSUM_BYTES));

    /**
     * The offsets in a file that no entry overwrites after the bridge that begins at {@code
     * bridgeIndex}. The bridge must take these bytes from the database instead of a placeholder.
     */
    private record LastingBytes(long bridgeIndex, BitSet offsets) {}

    private final EntrySource entries;
    private final UUID journalId;
    private final List<EntryRange> unreadable;
    private final Tree database;
    private final long databaseMillis; // when it was last written
    private final ProgressListener progress;

    private final Map<Long, LastingBytes> lastingBytes = new HashMap<>(); // by inode

    /** The entries and files that were read so far, for the progress report. */
    private long readCount;

    private BridgePlanner(
            EntrySource entries,
            UUID journalId,
            List<EntryRange> unreadable,
            Tree database,
            long databaseMillis,
            ProgressListener progress) {
        this.entries = entries;
        this.journalId = journalId;
        this.unreadable = unreadable;
        this.database = database;
        this.databaseMillis = databaseMillis;
        this.progress = progress;
    }

    /**
     * Plans bridges with which a replay gives exactly the tree of the database. A database whose
     * position lies inside a bridge cannot be continued by the bridged journal.
     *
     * @param database intact, closed, and of this journal
     * @param unreadable sorted and disjoint, none after the position of the database
     * @return sorted and disjoint bridges that cover all ranges; empty if there is no room for
     *     them, the base is unusable, or they would replace too many readable entries
     */
    public static Optional<List<Bridge>> plan(
            EntrySource entries,
            UUID journalId,
            Path baseFile,
            Path indexDirectory,
            Path database,
            List<EntryRange> unreadable,
            ProgressListener progress)
            throws IOException {
        if (unreadable.isEmpty()) {
            return Optional.of(List.of());
        }
        // A frozen reader creates no file, but would miss the commits in a write-ahead log.
        boolean hasLog = Files.exists(Path.of(database + "-wal"));
        try (DatabaseReader reader =
                hasLog ? DatabaseReader.open(database) : DatabaseReader.openFrozen(database)) {
            TreeLoader loader = new TreeLoader();
            reader.load(loader);
            Tree tree = loader.load(reader, new LockTable(() -> 0), 0);
            long millis = Files.getLastModifiedTime(database).toMillis();
            BridgePlanner planner =
                    new BridgePlanner(entries, journalId, unreadable, tree, millis, progress);
            if (HistoryIndex.hasStates(indexDirectory)) {
                try {
                    return planner.planFrom(baseFile, indexDirectory);
                } catch (IOException | RuntimeException e) {
                    // An index from an overlaid copy may be that of other entries.
                    LOG.debug("{} does not lead to {}", indexDirectory, database, e);
                }
            }
            try {
                return planner.planFrom(baseFile, null);
            } catch (StoreException | UserException | UncheckedIOException e) {
                if (e instanceof StoreException store && StoreException.mayPass(store)) {
                    throw store;
                }
                LOG.debug("{} does not lead to {}", baseFile, database, e);
                return Optional.empty();
            }
        }
    }

    /**
     * Plans in up to two rounds. The first round may show that bytes of a placeholder survive into
     * the final tree, and the second round takes those bytes from the database.
     */
    private Optional<List<Bridge>> planFrom(Path baseFile, Path indexDirectory) throws IOException {
        lastingBytes.clear();
        for (int round = 0; round < 2; round++) {
            BridgedEntries bridged = new BridgedEntries(entries, unreadable.getFirst().first());
            try (Timeline timeline = Timeline.open(bridged, journalId, baseFile, indexDirectory)) {
                Optional<Tree> replayed = replay(timeline, bridged);
                if (replayed.isEmpty()) {
                    return Optional.empty();
                }
                if (!BridgeSearch.haveSameRows(replayed.get(), database)) {
                    break;
                }
                if (compareContents(replayed.get(), bridged.bridges())) {
                    return Optional.of(bridged.bridges());
                }
            }
        }
        throw new StoreException(
                StoreException.Reason.MISMATCH, "the bridged journal gives another tree");
    }

    /** Adds each bridge when the replay gets to it. Empty if one is not possible. */
    private Optional<Tree> replay(Timeline timeline, BridgedEntries bridged) throws IOException {
        long base = timeline.baseIndex();
        long end = database.appliedIndex();
        for (EntryRange range : unreadable) {
            if (range.last() <= base) {
                bridged.add(bridge(range.first(), range.last(), List.of(COMMIT)));
            }
        }
        long start = Math.max(base, rangeAfter(base).map(range -> range.first() - 1).orElse(end));
        long allowance = READABLE_ENTRIES_MAX;
        try (Replayer replayer =
                timeline.at(timeline.checkpointUpTo(start), ProgressListener.NONE)) {
            replayer.to(start, (_, _) -> countEntry());
            Tree tree = replayer.tree();
            for (EntryRange range : unreadable) {
                if (range.last() > tree.appliedIndex()) {
                    replayTo(range.first() - 1, replayer, bridged);
                    Optional<Tree> after =
                            treeAfter(range, tree, allowance, timeline.historyIndex());
                    if (after.isEmpty()) {
                        return Optional.empty();
                    }
                    long last = after.get().appliedIndex();
                    allowance -= readableCount(range.first(), last);
                    bridged.add(
                            bridge(range.first(), last, transfer(range, tree, after.get(), true)));
                    replayTo(last, replayer, bridged);
                }
            }
            replayTo(end, replayer, bridged);
            return Optional.of(tree);
        }
    }

    private void replayTo(long index, Replayer replayer, BridgedEntries bridged)
            throws IOException {
        while (replayer.tree().appliedIndex() < index) {
            Entry entry = replayer.next(index);
            if (entry.mutation() instanceof Transfer.Committed commit
                    && hasWrongDigest(commit, replayer.tree())) {
                entry = RemovedContent.removeFrom(entry);
                bridged.add(new Bridge(entry.index(), entry.index(), List.of(entry), false));
            }
            replayer.apply(entry);
            countEntry();
        }
    }

    /** Tries a commit on a copy of the tree, because a refusal discards the open transfer. */
    private static boolean hasWrongDigest(Transfer.Committed commit, Tree tree) {
        OpenTransfer open = tree.openTransfer();
        if (open == null || commit.equals(COMMIT)) {
            return false;
        }
        TreeLoader loader =
                new TreeLoader().root(tree.version(), tree.root().writer(), tree.root().mtime());
        tree.entries().forEach(loader::row);
        Tree copy = loader.load(inode -> tree.content(inode).toBytes(), new LockTable(() -> 0), 0);
        List<Transfer> parts = new ArrayList<>(List.of(open.begun()));
        parts.addAll(open.rows().values());
        parts.addAll(
                Transfer.Dropped.of(open.dropped().stream().mapToLong(Long::longValue).toArray()));
        parts.forEach(part -> copy.apply(new Entry(copy.appliedIndex() + 1, 0, 0, 0, 0, part)));
        return !copy.apply(new Entry(copy.appliedIndex() + 1, 0, 0, 0, 0, commit)).isDone();
    }

    /** Whether all contents are those of the database. Notes the bytes that differ. */
    private boolean compareContents(Tree replayed, List<Bridge> bridges) {
        Map<Long, Long> bridgeByInode = new HashMap<>();
        long lastBridge = 0;
        for (Bridge bridge : bridges) {
            lastBridge = bridge.isLoss() ? bridge.firstIndex() : lastBridge;
            for (Entry entry : bridge.ending()) {
                if (entry.mutation() instanceof Transfer.Row row) {
                    bridgeByInode.put(row.inode(), bridge.firstIndex());
                }
            }
        }
        lastingBytes.clear();
        List<Attributes> files =
                database.entries().stream()
                        .filter(row -> !row.isDirectory())
                        .sorted(Comparator.comparingLong(Attributes::version)) // as in the journal
                        .toList();
        for (Attributes file : files) {
            byte[] expected = database.contentOnce(file.inode()).toBytes();
            byte[] actual = replayed.contentOnce(file.inode()).toBytes();
            if (!Arrays.equals(expected, actual)) {
                BitSet offsets = new BitSet();
                for (int i = 0; i < expected.length; i++) {
                    offsets.set(i, expected[i] != actual[i]);
                }
                // No bridge has a row that was edited with SQL and has kept its attributes.
                long bridge = bridgeByInode.getOrDefault(file.inode(), lastBridge);
                lastingBytes.put(file.inode(), new LastingBytes(bridge, offsets));
            }
            countEntry();
        }
        return lastingBytes.isEmpty();
    }

    /** Entries are read several times, so the total is an estimate that the count never reaches. */
    private void countEntry() {
        readCount++;
        progress.advance(
                readCount,
                Math.max(readCount + 1, database.appliedIndex() - unreadable.getFirst().first()));
    }

    // --- where a bridge ends ---

    /**
     * Finds the tree at which the bridge over a range can end. It searches up to each anchor in
     * turn, and past further unreadable ranges if necessary.
     *
     * @param allowance how many readable entries the bridge may replace
     */
    private Optional<Tree> treeAfter(
            EntryRange range, Tree before, long allowance, HistoryIndex history)
            throws IOException {
        long first = range.last();
        while (first <= database.appliedIndex()
                && readableCount(range.first(), first) <= allowance) {
            Tree anchor = anchorFrom(first, history);
            Optional<EntryRange> next = rangeAfter(first);
            long beforeNext = next.map(other -> other.first() - 1).orElse(Long.MAX_VALUE);
            long lastReadable = Math.min(anchor.appliedIndex(), beforeNext);
            long last =
                    Math.min(lastReadable, first + allowance - readableCount(range.first(), first));
            Optional<Tree> found =
                    new BridgeSearch(
                                    entries,
                                    history,
                                    before,
                                    anchor,
                                    lastReadable,
                                    after -> transfer(range, before, after, false).size(),
                                    this::countEntry)
                            .find(first, last);
            if (found.isPresent()) {
                return found;
            }
            first = lastReadable == beforeNext ? next.orElseThrow().last() : lastReadable + 1;
        }
        return Optional.empty();
    }

    /** The first known tree at or after an index. Only its rows are valid, not its contents. */
    private Tree anchorFrom(long index, HistoryIndex history) {
        return history.rowsBetween(index, database.appliedIndex()).orElse(database);
    }

    private Optional<EntryRange> rangeAfter(long index) {
        return unreadable.stream().filter(range -> range.last() > index).findFirst();
    }

    private long readableCount(long first, long last) {
        long count = last - first + 1;
        for (EntryRange range : unreadable) {
            count -= Math.max(0, Math.min(last, range.last()) - Math.max(first, range.first()) + 1);
        }
        return count;
    }

    // --- what a bridge consists of ---

    /** The parts that turn one tree into the other; only a commit if nothing is to be done. */
    private List<Transfer> transfer(
            EntryRange range, Tree before, Tree after, boolean hasContents) {
        List<Transfer> parts = new ArrayList<>();
        boolean lacksContents = false;
        for (Attributes row : after.entries()) {
            Optional<BitSet> lasting =
                    Optional.ofNullable(lastingBytes.get(row.inode()))
                            .filter(bytes -> bytes.bridgeIndex() == range.first())
                            .map(LastingBytes::offsets);
            if (!row.equals(before.get(row.inode())) || lasting.isPresent()) {
                byte[] data =
                        hasContents && !row.isDirectory()
                                ? content(row, before, lasting)
                                : new byte[0];
                parts.add(part(row, data));
                lacksContents |=
                        RemovedContent.isIn(data)
                                && !BackgroundPaths.isAny(after.pathOf(row.inode()));
            }
        }
        parts.addAll(
                Transfer.Dropped.of(
                        before.entries().stream()
                                .mapToLong(Attributes::inode)
                                .filter(inode -> after.get(inode) == null)
                                .toArray()));
        if (!parts.isEmpty()
                || !after.root().equals(before.root())
                || before.openTransfer() != null) {
            parts.add(0, Bridge.begun(after.version(), lacksContents));
            parts.add(1, part(after.root(), new byte[0]));
        }
        parts.add(COMMIT);
        return parts;
    }

    private byte[] content(Attributes file, Tree before, Optional<BitSet> lasting) {
        long inode = file.inode();
        if (file.equals(database.get(inode))) {
            return database.contentOnce(inode).toBytes();
        }
        boolean isUnchanged = file.equals(before.get(inode));
        byte[] content =
                isUnchanged
                        ? before.contentOnce(inode).toBytes()
                        : RemovedContent.ofSize(file.size());
        if (lasting.isPresent()) {
            byte[] later = database.contentOnce(inode).toBytes();
            lasting.get().get(0, content.length).stream().forEach(i -> content[i] = later[i]);
        }
        return content;
    }

    private static Transfer.Row part(Attributes row, byte[] data) {
        return new Transfer.Row(
                row.inode(),
                row.parent(),
                row.version(),
                row.writer(),
                row.mtime(),
                row.isDirectory(),
                row.name(),
                data);
    }

    /**
     * Builds a bridge that ends with these parts. They get the time of the end of the gap, so that
     * a search for a time within the gap finds the tree before it.
     */
    private Bridge bridge(long first, long last, List<Transfer> parts) throws JournalException {
        Optional<Entry> previous = readable(first - 1);
        long laterIndex = last;
        while (readableCount(laterIndex, laterIndex) == 0) {
            laterIndex = rangeAfter(laterIndex - 1).orElseThrow().last() + 1;
        }
        Optional<Entry> later = readable(laterIndex);
        Optional<Entry> dated = later;
        while (dated.isPresent() && !dated.get().hasTime()) {
            dated = readable(dated.get().index() + 1);
        }
        long lastWriteMillis = Math.min(database.root().mtime() * 1_000, databaseMillis);
        long millis =
                dated.map(Entry::timeMillis)
                        .orElse(
                                Math.max(
                                        lastWriteMillis,
                                        previous.map(Entry::timeMillis).orElse(0L)));
        long term =
                later.filter(entry ->
                                entry.index() == last
                                        || !(entry.mutation() instanceof Mutation.TermOpened))
                        .or(() -> previous)
                        .map(Entry::term)
                        .orElse(0L);
        List<Entry> ending = new ArrayList<>();
        long index = last - parts.size();
        for (Transfer part : parts) {
            ending.add(new Entry(++index, term, 0, 0, millis, part));
        }
        return new Bridge(first, last, ending, true);
    }

    private Optional<Entry> readable(long index) throws JournalException {
        boolean isReadable =
                index >= entries.firstIndex()
                        && index <= database.appliedIndex()
                        && readableCount(index, index) == 1;
        return isReadable ? Optional.of(entries.entry(index, null)) : Optional.empty();
    }
}
