package org.jpmxcfs.materializer.history;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.LongPredicate;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the index of a journal, part by part. It runs in the background; until a part exists,
 * readers use the entries themselves. One thread.
 */
public final class HistoryIndexer {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryIndexer.class);

    /**
     * The entries that make a part worthwhile; it has up to twice as many. Without it, a command
     * needs a tenth of a second to read them.
     */
    private static final int PART_ENTRIES_MIN = 16 << 10;

    /** The most data to read for the contents of one part. */
    private static final long PART_BYTES_MAX = 16L << 20;

    /** A state is deleted unless the entries around it take this many times as much space. */
    private static final int STATE_WORTH = 64;

    /** Changes of one file in a part from which on they are omitted. */
    private static final int FREQUENT_CHANGES_MIN = 128;

    /** A file takes parts up to this size, so that a long history has few files. */
    private static final int FILE_BYTES_MAX = 1 << 20;

    /** The state of a larger tree would need too much memory beside that of the daemon. */
    private static final int TREE_NODES_MAX = 100_000;

    private static final int ENTRY_BYTES = 100;

    private final Path directory;
    private final Path base;
    private final int entriesMin;
    private final int frequentMin;
    private final int fileBytesMax;
    private long seenTo = Long.MIN_VALUE; // entries up to here need not be checked again
    private Path newest; // file of the index when it was last looked at; null if there was none
    private long endedTo; // last entry of the segments that have ended

    /** Prepares an index; its directory is created when it is needed. */
    public HistoryIndexer(Path journalDirectory, Path base) {
        this(journalDirectory, base, PART_ENTRIES_MIN, FREQUENT_CHANGES_MIN, FILE_BYTES_MAX);
    }

    /** Prepares an index with other limits than those above. */
    HistoryIndexer(
            Path journalDirectory, Path base, int entriesMin, int frequentMin, int fileBytesMax) {
        this.entriesMin = entriesMin;
        this.frequentMin = frequentMin;
        this.fileBytesMax = fileBytesMax;
        this.directory = HistoryIndex.in(journalDirectory);
        this.base = base;
    }

    /**
     * Notes that the segments up to an entry have ended. Few entries may hold much data, which is
     * worth a part, too.
     */
    public void segmentsEnded(long lastIndex) {
        endedTo = lastIndex;
    }

    /** Whether {@link #advance} may have something to do, with this last final entry. */
    public boolean isDue(long lastIndex) {
        return seenTo == Long.MIN_VALUE
                || endedTo > seenTo
                || lastIndex - seenTo >= entriesMin
                || (newest != null && Files.notExists(newest));
    }

    /**
     * Adds one part if there are enough final entries, or enough data in those of ended segments.
     * Returns whether there may be more to do at once.
     */
    public boolean advance(EntrySource entries, UUID journalId) throws IOException {
        if (seenTo == Long.MIN_VALUE) {
            dropDamaged(journalId);
        }
        try (Timeline timeline = Timeline.open(entries, journalId, base, directory)) {
            long through = timeline.historyIndex().through();
            newest = through == 0 ? null : file(through, HistoryIndex.PARTS);
            if (deleteIf(index -> index > through)) {
                return true; // it was of another version, or of entries that were truncated
            }
            long from = Math.max(timeline.baseIndex(), through);
            seenTo = from;
            if (endedTo <= from && timeline.lastIndex() - from < entriesMin) {
                return false;
            }
            seenTo = timeline.lastIndex();
            try (Replayer replayer = timeline.at(from, ProgressListener.NONE)) {
                boolean isMade =
                        replayer.tree().nodeCount() <= TREE_NODES_MAX
                                && make(replayer, journalId, timeline);
                seenTo = isMade ? replayer.tree().appliedIndex() : timeline.lastIndex();
                return isMade;
            }
        }
    }

    /** Deletes the files from the first damaged one on, which are then made again. */
    private void dropDamaged(UUID journalId) throws IOException {
        for (Path file : HistoryIndex.files(directory, HistoryIndex.PARTS)) {
            if (!HistoryIndex.parts(file, journalId).stream().allMatch(IndexPart::isIntact)) {
                LOG.warn("{} is damaged; the history's index is built again from there", file);
                deleteIf(index -> index >= HistoryIndex.lastIndexOf(file));
                return;
            }
        }
    }

    /** Deletes files that only cover entries up to the base. */
    public void drop(long baseIndex) throws IOException {
        deleteIf(index -> index <= baseIndex);
    }

    /** Deletes the whole index, which holds requests and log lines. Its indexer builds it again. */
    public void dropAll() throws IOException {
        if (deleteIf(index -> true)) {
            DurableFiles.sync(directory);
        }
    }

    /** Durably deletes the parts and states that cover entries after {@code index}. */
    public void dropAfter(long index) throws IOException {
        for (Path file : HistoryIndex.files(directory, HistoryIndex.PARTS)) {
            if (HistoryIndex.lastIndexOf(file) > index) {
                keepPartsUpTo(index, file);
            }
        }
        if (deleteIf(last -> last > index)) {
            DurableFiles.sync(directory);
        }
        seenTo = Long.MIN_VALUE;
        endedTo = Math.min(endedTo, index);
    }

    /** One file may hold the parts of months, so the earlier ones get a file of their own. */
    private void keepPartsUpTo(long index, Path file) throws IOException {
        List<IndexPart> kept =
                IndexPart.open(file, journal -> true).stream()
                        .takeWhile(part -> part.isIntact() && part.lastIndex() <= index)
                        .toList();
        if (!kept.isEmpty()) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            kept.forEach(part -> bytes.writeBytes(part.toBytes()));
            put(
                    file(kept.get(kept.size() - 1).lastIndex(), HistoryIndex.PARTS),
                    bytes.toByteArray());
        }
    }

    private boolean deleteIf(LongPredicate condition) throws IOException {
        boolean isAny = false;
        for (String ending : List.of(HistoryIndex.PARTS, HistoryIndex.STATE)) {
            for (Path file : HistoryIndex.files(directory, ending)) {
                if (condition.test(HistoryIndex.lastIndexOf(file))) {
                    isAny |= Files.deleteIfExists(file);
                }
            }
        }
        return isAny;
    }

    private boolean make(Replayer replayer, UUID journalId, Timeline timeline) throws IOException {
        Tree tree = replayer.tree();
        IndexPart.Builder part = new IndexPart.Builder(tree.appliedIndex() + 1);
        long count = 0;
        long bytes = 0;
        RecordPosition end = null;
        while (tree.appliedIndex() < timeline.lastIndex()
                && (tree.openTransfer() != null
                        || (count < 2L * entriesMin && bytes < PART_BYTES_MAX))) {
            Entry entry = replayer.next();
            if (entry == null) {
                return false; // it was truncated meanwhile
            }
            end = replayer.position();
            part.apply(entry, end, replayer);
            count++;
            bytes += ENTRY_BYTES + dataBytes(entry.mutation());
        }
        long last = tree.appliedIndex();
        boolean isWorthIt = count >= entriesMin || bytes >= PART_BYTES_MAX;
        // A stored state has no transfer that is not committed yet.
        if (!isWorthIt || tree.openTransfer() != null) {
            return false;
        }
        part.nameFromLater(timeline, last, end);
        int omittedFrom = frequentMin;
        if (timeline.isArchive()) {
            Skip.advance(tree, last); // the index cannot locate the contents of status files
            omittedFrom = Integer.MAX_VALUE; // a part spans months
        }
        write(part.stored(journalId, last, end, omittedFrom), tree, journalId);
        thinStates();
        return true;
    }

    private static long dataBytes(Mutation mutation) {
        if (mutation instanceof Mutation.Write write) {
            return write.data().length;
        }
        return mutation instanceof Transfer.Row row ? row.data().length : 0;
    }

    private void write(IndexPart part, Tree tree, UUID journalId) throws IOException {
        Files.createDirectories(directory, FileTree.OWNER_ONLY);
        Path previous = file(part.firstIndex() - 1, HistoryIndex.PARTS);
        ByteArrayOutputStream parts = new ByteArrayOutputStream();
        byte[] bytes = part.toBytes();
        boolean isJoined =
                Files.exists(previous) && Files.size(previous) + bytes.length <= fileBytesMax;
        List<IndexPart> earlier = isJoined ? IndexPart.open(previous, journalId) : List.of();
        if (!earlier.stream().allMatch(IndexPart::isIntact)) {
            dropDamaged(journalId);
            return;
        }
        earlier.forEach(one -> parts.writeBytes(one.toBytes()));
        parts.writeBytes(bytes);
        // The state first, because a part without a state is useless.
        long last = part.lastIndex();
        put(file(last, HistoryIndex.STATE), StateFile.bytesOf(tree, journalId));
        put(file(last, HistoryIndex.PARTS), parts.toByteArray());
        if (isJoined) {
            Files.delete(previous);
        }
    }

    private Path file(long last, String ending) {
        return HistoryIndex.file(directory, last, ending);
    }

    private static void put(Path file, byte[] bytes) throws IOException {
        DurableFiles.replace(file, bytes, FileTree.OWNER_FILE);
    }

    /** Deletes the state before the newest if it saves little time for the space that it takes. */
    private void thinStates() throws IOException {
        List<Path> states = HistoryIndex.files(directory, HistoryIndex.STATE);
        int newest = states.size() - 1;
        if (newest < 1) {
            return;
        }
        long before = newest < 2 ? 0 : HistoryIndex.lastIndexOf(states.get(newest - 2));
        long entries = HistoryIndex.lastIndexOf(states.get(newest)) - before;
        if (Files.size(states.get(newest)) * STATE_WORTH > entries * ENTRY_BYTES) {
            Files.delete(states.get(newest - 1));
        }
    }
}
