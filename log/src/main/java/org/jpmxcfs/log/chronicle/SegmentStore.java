package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.chronicle.CompressedSegment.Block;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.FileTree;

/**
 * The segment files of an open journal: keeps those that readers need, deletes old ones and
 * compresses closed ones. One thread at a time may drop or compress segments, while others read and
 * one appends.
 */
final class SegmentStore implements SegmentReader.Source {
    /** Free space that a compressed copy requires, in sizes of its segment. */
    private static final int FREE_SPACE_FACTOR = 2;

    private static final int ENDS_MAX = 100;

    private final Path directory;
    private final LongSupplier lastIndex;
    private final Map<SegmentReader, Long> pinned = new HashMap<>(); // guarded by this
    // Where recent readers ended, by the last entry: others continue there. Guarded by this.
    private final TreeMap<Long, RecordPosition> ends = new TreeMap<>();
    private final Object files = new Object(); // held while old files are replaced or deleted
    private final Object compressing = new Object(); // held while a segment is written again
    // Sizes of compressed files, by the number of the segment. Each status adds them up.
    private final Map<Long, Long> compressedSizes = new ConcurrentHashMap<>();
    private volatile SegmentTable table;
    private volatile Runnable onDamage = () -> {};
    private int unlistedCount; // files written since SegmentStarts; guarded by compressing
    private long compressedNumber; // up to this segment there is nothing left to compress

    SegmentStore(Path directory, SegmentTable table, LongSupplier lastIndex) {
        this.directory = directory;
        this.table = table;
        this.lastIndex = lastIndex;
    }

    synchronized void add(Segment segment) {
        table = table.with(segment);
    }

    // --- reading --------------------------------------------------------------------------------

    @Override
    public SegmentTable segments() {
        return table;
    }

    @Override
    public long lastIndex() {
        return lastIndex.getAsLong();
    }

    @Override
    public Runnable onDamage() {
        return onDamage;
    }

    void onDamage(Runnable listener) {
        onDamage = listener;
    }

    /** A reader that starts near the end of an earlier one if possible. */
    synchronized SegmentReader reader(long fromIndex) throws JournalException {
        Map.Entry<Long, RecordPosition> end = ends.floorEntry(fromIndex);
        boolean isThere = end != null && table.holds(end.getKey(), end.getValue());
        return new SegmentReader(this, fromIndex, isThere ? end.getValue() : null);
    }

    @Override
    public synchronized Segment pin(SegmentReader reader, long index) throws JournalException {
        if (index < table.firstIndex()) {
            throw SegmentReader.dropped(index);
        }
        Segment segment = table.holding(index);
        pinned.put(reader, segment.start().number());
        return segment;
    }

    @Override
    public synchronized void release(
            SegmentReader reader, long lastIndex, RecordPosition position) {
        pinned.remove(reader);
        if (position != null) {
            if (ends.size() == ENDS_MAX) {
                ends.clear();
            }
            ends.put(lastIndex, position);
        }
    }

    // --- deleting -------------------------------------------------------------------------------

    long firstIndexAfterDrop(long index) throws JournalException {
        return unlessRead(
                () -> withoutUnneeded(index, this::firstPinned).firstIndex(), table.firstIndex());
    }

    void dropBefore(long index) throws JournalException {
        unlessRead(() -> drop(index, this::firstPinned, Files::deleteIfExists), table);
    }

    /** See {@link ChronicleJournal#discardBefore}. */
    void discardBefore(long index) throws JournalException {
        try {
            drop(index, () -> Long.MAX_VALUE, DiskSpace::reclaim);
        } catch (IOException e) {
            throw IoErrors.failed("cannot delete old segments of the journal", e);
        }
    }

    private SegmentTable drop(
            long index, LongSupplier firstKept, JournalDirectory.Deletion deletion)
            throws IOException {
        synchronized (files) {
            SegmentTable old = table;
            synchronized (this) {
                table = withoutUnneeded(index, firstKept);
            }
            for (Segment segment : old.all()) {
                if (!isKnown(segment)) {
                    compressedSizes.remove(segment.start().number());
                    JournalDirectory.delete(segment.file(), deletion);
                }
            }
            if (old != table) {
                DurableFiles.sync(directory);
            }
            return table;
        }
    }

    /** The number of the oldest segment that a reader of this process is in. */
    private synchronized long firstPinned() {
        return pinned.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
    }

    private synchronized SegmentTable withoutUnneeded(long index, LongSupplier firstKept) {
        int count = table.droppableCount(index, firstKept.getAsLong());
        return count == 0 ? table : table.withoutOldest(count);
    }

    private <T> T unlessRead(ReaderLock.Step<T> step, T present) throws JournalException {
        try {
            return ReaderLock.runAlone(directory, step, present);
        } catch (IOException e) {
            throw IoErrors.failed("cannot delete old segments of the journal", e);
        }
    }

    // --- compressing ----------------------------------------------------------------------------

    /** As {@link Segment#compressedBytes}, but asks the file system once for each file. */
    long compressedBytes(Segment segment) {
        Long bytes =
                compressedSizes.computeIfAbsent(
                        segment.start().number(),
                        number -> {
                            long found = segment.compressedBytes();
                            return found == 0 ? null : found;
                        });
        return bytes == null ? 0 : bytes;
    }

    /** Compresses the oldest closed segment, unless it has the last entry: that is read most. */
    boolean compressNext(LongPredicate pace) throws JournalException {
        SegmentTable present = table;
        long end = present.isEmpty() ? 0 : present.holding(lastIndex()).start().number();
        for (Segment segment : present.all()) {
            if (segment.start().number() > compressedNumber) {
                return segment.start().number() < end
                        && writeAgain(segment, () -> compress(segment, pace));
            }
        }
        return false;
    }

    private boolean compress(Segment segment, LongPredicate pace) throws IOException {
        if (JournalDirectory.isCompressed(segment.file())
                && !JournalDirectory.isGzipped(segment.file())) {
            JournalDirectory.deleteUncompressed(segment.file());
        } else {
            List<Block> blocks = new ArrayList<>();
            SegmentScan.Found found = BlockLayout.find(segment.file(), blocks);
            if (found.end() != SegmentScan.End.CLOSED) {
                compressedNumber = segment.start().number(); // a damaged segment stays as it is
                return true;
            }
            if (!writeCompressed(segment, blocks, found, documents -> {}, pace)) {
                return false;
            }
        }
        compressedNumber = segment.start().number();
        return true;
    }

    /** Writes a segment again; true also if it was dropped meanwhile. */
    private boolean writeAgain(Segment segment, ReaderLock.Step<Boolean> step)
            throws JournalException {
        synchronized (compressing) {
            try {
                return step.run();
            } catch (IOException e) {
                if (isKnown(segment)) {
                    throw IoErrors.failed(
                            "cannot rewrite the journal segment " + segment.file(), e);
                }
                return true;
            }
        }
    }

    private boolean isKnown(Segment segment) {
        return table.all().contains(segment);
    }

    /** See {@link ChronicleJournal#rewrite}. */
    boolean rewrite(long sinceMillis, UnaryOperator<Entry> edit, LongPredicate pace)
            throws JournalException {
        Rewriter rewriter = new Rewriter(edit);
        SegmentTable segments = table;
        List<Segment> all = segments.all();
        JournalException damage = null;
        for (int i = segments.endedBefore(sinceMillis); i + 1 < all.size(); i++) {
            Segment segment = all.get(i);
            try {
                if (!writeAgain(segment, () -> rewrite(segment, rewriter, pace))) {
                    return false;
                }
            } catch (JournalException e) {
                if (e.reason() != Reason.DAMAGED) {
                    throw e;
                }
                damage = e;
            }
        }
        if (damage != null) {
            onDamage.run();
            throw damage;
        }
        return true;
    }

    private boolean rewrite(Segment segment, Rewriter rewriter, LongPredicate pace)
            throws IOException {
        long startNanos = System.nanoTime();
        if (rewriter.changes(segment.file())) {
            List<Block> blocks = new ArrayList<>();
            SegmentScan.Found found = BlockLayout.find(segment.file(), blocks);
            if (!writeCompressed(segment, blocks, found, rewriter::rewrite, pace)) {
                return !isKnown(segment);
            }
            DurableFiles.sync(directory); // the uncompressed file must not come back
        }
        // An earlier call may have failed before it deleted the uncompressed file.
        JournalDirectory.deleteUncompressed(segment.file());
        return pace.test(System.nanoTime() - startNanos);
    }

    private boolean writeCompressed(
            Segment segment,
            List<Block> blocks,
            SegmentScan.Found found,
            CompressedSegment.BlockEdit edit,
            LongPredicate pace)
            throws IOException {
        // Chronicle may have made the file larger than necessary.
        long end = JournalDirectory.closedBytes(found.offset());
        if (DiskSpace.freeBytes(directory) < FREE_SPACE_FACTOR * end) {
            return false;
        }
        Path copy = directory.resolve(JournalDirectory.COMPRESSING);
        Path file = JournalDirectory.compressed(copy);
        Files.deleteIfExists(file);
        Files.createFile(file, FileTree.OWNER_FILE);
        try {
            if (!CompressedSegment.write(segment.file(), blocks, end, file, edit, pace)) {
                return false;
            }
            List<Block> copied = new ArrayList<>();
            if (!BlockLayout.find(copy, copied).equals(found) || !copied.equals(blocks)) {
                throw new IOException("the compressed copy differs from the segment");
            }
            synchronized (files) {
                if (!isKnown(segment)) {
                    return false; // dropped meanwhile
                }
                JournalDirectory.renameGzippedCopy(segment.file());
                DurableFiles.move(file, JournalDirectory.compressed(segment.file()));
                compressedSizes.remove(segment.start().number());
                Files.deleteIfExists(segment.file());
            }
            if (++unlistedCount > SegmentStarts.MISSING_MAX) {
                SegmentStarts.write(directory, table.all());
                unlistedCount = 0;
            }
            return true;
        } finally {
            Files.deleteIfExists(file);
        }
    }

    // --- restoring ------------------------------------------------------------------------------

    /** See {@link ChronicleJournal#repairEnded}. */
    void repair(ChronicleJournal.SegmentRepair repair) throws IOException {
        synchronized (compressing) {
            synchronized (files) {
                try {
                    repair.run();
                } finally {
                    compressedSizes.clear();
                    compressedNumber = 0;
                    synchronized (this) {
                        ends.clear();
                    }
                }
            }
        }
    }

    boolean isWhole() {
        return table.all().stream().allMatch(Segment::exists);
    }

    /**
     * Removes segments from the table whose files were deleted or replaced, and all older ones,
     * which can no longer be replayed. Their remaining files are kept under dated names.
     */
    List<Path> forgetMissing(Instant now) throws IOException {
        List<Path> lost = forgetMissing();
        List<Path> known = table.all().stream().map(Segment::file).toList();
        for (Path file : JournalDirectory.list(directory)) {
            if (!known.contains(file)) {
                JournalDirectory.putAside(file, now);
            }
        }
        return lost;
    }

    private synchronized List<Path> forgetMissing() throws IOException {
        List<Segment> all = table.all();
        int oldest = all.size() - 1;
        while (oldest > 0 && isStored(all.get(oldest - 1))) {
            oldest--;
        }
        table = table.withoutOldest(oldest);
        return all.subList(0, oldest).stream().map(Segment::file).toList();
    }

    private static boolean isStored(Segment segment) throws IOException {
        try {
            return segment.start().equals(SegmentScan.first(segment.file()).start());
        } catch (NoSuchFileException deleted) {
            return false;
        }
    }

    /**
     * Replaces entries in the bytes of an ended segment. Each replacement takes as many bytes as
     * its entry, so all positions stay valid.
     */
    private static final class Rewriter {
        private final UnaryOperator<Entry> edit;
        private final RecordCodec codec = new RecordCodec();
        private final ByteBuffer frame =
                ByteBuffer.allocate(RecordCodec.RECORD_BYTES_MAX).order(ByteOrder.LITTLE_ENDIAN);

        Rewriter(UnaryOperator<Entry> edit) {
            this.edit = edit;
        }

        boolean changes(Path segment) throws IOException {
            boolean[] isAny = {false};
            SegmentScan.Found found =
                    SegmentScan.walk(
                            segment,
                            (offset, record) -> {
                                isAny[0] |= replacement(record) != null;
                                return true;
                            });
            if (found.end() != SegmentScan.End.CLOSED) {
                throw new JournalException(
                        Reason.DAMAGED,
                        "%s is damaged at byte %d; run 'jpmxcfs journal verify'"
                                .formatted(JournalDirectory.storedFile(segment), found.offset()));
            }
            return isAny[0];
        }

        /** Replaces entries in a part of a segment that consists of whole documents. */
        void rewrite(ByteBuffer documents) throws IOException {
            ByteBuffer part = documents.order(ByteOrder.LITTLE_ENDIAN);
            int at = part.position();
            while (at < part.limit()) {
                int length = SegmentScan.lengthOf(part.getInt(at));
                int recordAt = at + Integer.BYTES;
                if (SegmentScan.isRecord(part.getInt(at))) {
                    ByteBuffer record = part.slice(recordAt, length).order(ByteOrder.LITTLE_ENDIAN);
                    Entry replacement = replacement(record);
                    if (replacement != null) {
                        replace(record.rewind(), replacement);
                    }
                }
                at = recordAt + ((length + 3) & ~3);
            }
        }

        private void replace(ByteBuffer record, Entry replacement) throws IOException {
            int length = codec.encodeEntry(replacement, frame);
            if (length != record.limit() || replacement.index() != RecordCodec.index(record)) {
                throw new IOException(
                        "cannot rewrite journal entry %d: the replacement has a different size or index"
                                .formatted(RecordCodec.index(record)));
            }
            record.put(frame.limit(length));
        }

        /** The entry that replaces the one in a record; null if the record stays as it is. */
        private Entry replacement(ByteBuffer record) {
            if (!RecordCodec.isEntry(record) || RecordCodec.isNewer(record)) {
                return null;
            }
            try {
                Entry entry = RecordCodec.decodeEntry(record);
                Entry edited = edit.apply(entry);
                return edited == entry ? null : edited;
            } catch (MalformedException damaged) {
                return null;
            }
        }
    }
}
