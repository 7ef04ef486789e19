package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Presents the entries of an archive under the indexes that they had in the journal. Unlike in
 * other sources, the indexes ascend but are not consecutive, so a reader starts at the next entry
 * that was kept.
 *
 * <p>An archive is stored as an ordinary journal, whose entries are called <i>records</i> here. The
 * record of a kept entry stores the entry's original index in its term. The records of a {@link
 * Skip} precede that record and have the term 0: first a write to the root that carries the skip's
 * header, and then the skip's parts.
 *
 * <p>Records are <i>lost</i> if they cannot be read, or if a repair has put {@linkplain #padding
 * padding} in their place. The entries after them cannot be replayed. A reader therefore continues
 * at the next {@link WholeTree}, and returns a single transfer that stands for everything in
 * between. The base of the journal serves as the last such tree.
 *
 * <p>The range of indexes is determined once, by the constructor. Only one thread at a time may use
 * an instance or one of its readers.
 */
public final class ArchivedEntries implements EntrySource {
    private static final long SKIP_TERM = 0;
    private static final Location ROOT = Location.of("");

    /**
     * The offset of a position holds two numbers: the offset within the segment in this many low
     * bits, and the number of the record in the bits above them.
     */
    private static final int OFFSET_BITS = 28;

    /**
     * What a reader does about lost records.
     *
     * @param trees oldest first
     * @param journal the journal that continues the archive; it must not have an archive of its
     *     own. A reader ends if it meets lost records after that journal's base.
     * @param onDamage runs when a record cannot be read
     */
    public record Fallback(List<WholeTree> trees, Optional<Timeline> journal, Runnable onDamage) {
        private long journalBaseIndex() {
            return journal.map(Timeline::journalBaseIndex).orElse(0L);
        }
    }

    /** Why the archive lacks the entries before a given entry. */
    public enum Lack {
        NOT_ARCHIVED,
        DAMAGE
    }

    private final EntrySource records;
    private final Fallback fallback;

    /** The number of the first record of each segment, ascending, for a binary search by index. */
    private final long[] segmentStarts;

    private final long baseIndex;
    private final long firstIndex;
    private final long lastArchivedIndex;
    private final boolean isStartLost;

    /**
     * Reads the range of an archive that may be damaged.
     *
     * @param records a snapshot of the archive's journal
     * @param base the last entry of the state that the archive begins with; empty if that state is
     *     unusable, in which case the archive begins with an empty tree and a gap
     */
    public ArchivedEntries(
            EntrySource records, JournalStat segments, OptionalLong base, Fallback fallback)
            throws JournalException {
        this.records = records;
        this.fallback = fallback;
        long firstRecord = records.firstIndex();
        long lastRecord = records.lastIndex();
        segmentStarts =
                segments.segments().stream()
                        .mapToLong(JournalStat.SegmentStat::firstIndex)
                        .filter(first -> first >= firstRecord && first <= lastRecord)
                        .sorted()
                        .toArray();
        baseIndex = base.orElse(0);
        long precedingIndex = precedingIndex().orElse(baseIndex);
        isStartLost = base.isEmpty() || precedingIndex > baseIndex;
        firstIndex = (isStartLost ? baseIndex : precedingIndex) + 1;
        lastArchivedIndex = Math.max(baseIndex, lastIndexBefore(lastRecord + 1));
    }

    /** The entry that the first record follows; empty if that cannot be read. */
    private OptionalLong precedingIndex() throws JournalException {
        try (JournalReader reader = records.reader(records.firstIndex())) {
            byte[] header = null;
            Entry record = reader.next();
            while (record != null && record.term() == SKIP_TERM && !isPadding(record)) {
                header = record.mutation() instanceof Mutation.Write write ? write.data() : header;
                record = reader.next();
            }
            if (record == null || isPadding(record)) {
                return OptionalLong.empty();
            }
            return OptionalLong.of(
                    header == null ? record.term() - 1 : Skip.of(header, List.of()).afterIndex());
        } catch (JournalException e) {
            requireDamage(e);
            return OptionalLong.empty();
        }
    }

    /**
     * The newest entry that can be read before a record; 0 if there is none. A crash may have left
     * the records of a skip without their entry.
     */
    public long lastIndexBefore(long record) throws JournalException {
        long end = Math.min(record - 1, records.lastIndex());
        for (long count = 1; end >= records.firstIndex(); count *= 2) {
            long start = Math.max(records.firstIndex(), end - count + 1);
            long newest = SKIP_TERM;
            try (JournalReader reader = records.reader(start)) {
                for (long number = start; number <= end; number++) {
                    newest = Math.max(newest, reader.next().term());
                }
            } catch (JournalException e) {
                requireDamage(e);
            }
            if (newest != SKIP_TERM) {
                return newest;
            }
            end = start - 1;
        }
        return 0;
    }

    private static void requireDamage(JournalException failure) throws JournalException {
        if (failure.reason() != JournalException.Reason.DAMAGED) {
            throw failure;
        }
    }

    /** Whether the base, or the records that follow it, are missing. */
    public boolean isStartLost() {
        return isStartLost;
    }

    // --- records --------------------------------------------------------------------------------

    /** The record with this number for a kept entry. */
    static Entry recordOf(long number, Entry entry) {
        return renumbered(entry, number, entry.index());
    }

    /** The records of a skip, numbered from {@code number} on. */
    static List<Entry> recordsOf(long number, Skip skip, long timeMillis) {
        List<Mutation> mutations = new ArrayList<>();
        mutations.add(new Mutation.Write(ROOT, 0, skip.header()));
        mutations.addAll(skip.parts());
        List<Entry> all = new ArrayList<>();
        for (Mutation mutation : mutations) {
            all.add(new Entry(number + all.size(), SKIP_TERM, 0, 0, timeMillis, mutation));
        }
        return all;
    }

    /** What a repair stores in the place of a record that cannot be read. */
    public static Entry padding(long number) {
        return new Entry(number, SKIP_TERM, 0, 0, 0, new Mutation.VerificationAsked());
    }

    public static boolean isPadding(Entry record) {
        return record.term() == SKIP_TERM
                && record.mutation() instanceof Mutation.VerificationAsked;
    }

    /** The kept entry in a record; empty if the record belongs to a skip. */
    public static Optional<Entry> entryIn(Entry record) {
        return record.term() == SKIP_TERM
                ? Optional.empty()
                : Optional.of(renumbered(record, record.term(), 0));
    }

    private static Entry renumbered(Entry entry, long index, long term) {
        return new Entry(
                index,
                term,
                entry.origin(),
                entry.requestId(),
                entry.timeMillis(),
                entry.by(),
                entry.mutation());
    }

    /** The number of the first record that is needed to read the entries from an index on. */
    public long firstRecordFrom(long index) throws JournalException {
        try (Reader reader = reader(index, null)) {
            return reader.next() == null || reader.position() == null
                    ? reader.nextRecord
                    : numberOf(reader.position());
        }
    }

    /** The first entry in a record or after it; {@code lastIndex() + 1} if there is none. */
    public long firstIndexFrom(long record) throws JournalException {
        try (Reader reader = new Reader(record, null, 0)) {
            Entry first = reader.next();
            return first == null ? lastIndex() + 1 : first.index();
        }
    }

    /**
     * The first place from a record on at which a whole tree can be stored: an entry that ends or
     * precedes any transfer. Empty if there is none before lost records or the end.
     */
    public Optional<WholeTree> placeOfTree(Path directory, long fromRecord)
            throws JournalException {
        try (JournalReader reader = records.reader(fromRecord)) {
            Entry record = reader.next();
            while (record != null && !isPadding(record)) {
                boolean isPart =
                        record.mutation() instanceof Transfer
                                && !(record.mutation() instanceof Transfer.Committed);
                if (record.term() != SKIP_TERM && !isPart) {
                    return Optional.of(WholeTree.at(directory, record.index(), record.term()));
                }
                record = reader.next();
            }
        } catch (JournalException e) {
            requireDamage(e);
        }
        return Optional.empty();
    }

    /** The nodes that a whole tree holds: all but the status files, which the archive lacks. */
    public static List<Attributes> nodesOfWholeTree(Tree tree) {
        return tree.entries().stream()
                .filter(node ->
                        node.isDirectory() || !Skip.isEphemeral(tree.pathOf(node.inode()), false))
                .toList();
    }

    private static long numberOf(RecordPosition position) {
        return position.offset() >>> OFFSET_BITS;
    }

    private static RecordPosition inSegment(RecordPosition position) {
        return new RecordPosition(
                position.segment(), position.offset() & ((1L << OFFSET_BITS) - 1));
    }

    // --- entries --------------------------------------------------------------------------------

    /** The first index that the archive covers, by an entry or a skip. */
    @Override
    public long firstIndex() {
        return firstIndex;
    }

    /** The last archived entry, or the journal's base if a gap leads to that. */
    @Override
    public long lastIndex() {
        return Math.max(lastArchivedIndex, fallback.journalBaseIndex());
    }

    public long lastArchivedIndex() {
        return lastArchivedIndex;
    }

    @Override
    public boolean holds(long index, RecordPosition position) {
        return index <= lastArchivedIndex && records.holds(numberOf(position), inSegment(position));
    }

    @Override
    public Reader reader(long fromIndex, RecordPosition near) throws JournalException {
        return near != null && records.holds(numberOf(near), inSegment(near))
                ? new Reader(numberOf(near), inSegment(near), fromIndex)
                : new Reader(segmentBefore(fromIndex), null, fromIndex);
    }

    /** The first record of the newest segment that begins with an earlier entry. */
    private long segmentBefore(long index) throws JournalException {
        long found = records.firstIndex();
        int low = 1;
        int high = index <= firstIndex ? 0 : segmentStarts.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (firstIndexFrom(segmentStarts[middle]) < index) {
                found = segmentStarts[middle];
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return found;
    }

    /**
     * A range of missing entries that a reader has passed: why they are missing, and the tree after
     * them.
     */
    private record Gap(Lack lack, Tree after) {}

    /**
     * A cursor over the kept entries, in ascending order. Besides the position, it remembers the
     * skip or gap that precedes the entry returned last, which a {@link Replayer} must apply
     * through {@code prepare} before it applies that entry.
     */
    public final class Reader implements JournalReader {
        private JournalReader source;
        private long nextRecord;

        /**
         * The lowest index still to return. Earlier entries were not requested, or were returned.
         */
        private long fromIndex;

        /** Whether the record {@link #nextRecord} is lost. */
        private boolean isLost;

        /**
         * Whether the reader has stopped at lost records, or has returned the gap to the journal's
         * base.
         */
        private boolean hasEnded;

        private RecordPosition position; // of the first record of the entry that was read last

        /** The header of the skip before the entry returned last; null if there is no skip. */
        private byte[] header;

        private List<Transfer> parts = List.of();

        /** The gap that the entry returned last closes, in place of a skip; usually null. */
        private Gap gap;

        /**
         * Whether the replayed tree is known to hold no ephemeral nodes except the locks of a thin
         * skip. The next skip then need not search for others.
         */
        private boolean isTreeThin;

        private Reader(long record, RecordPosition near, long fromIndex) throws JournalException {
            this.source = records.reader(record, near);
            this.nextRecord = record;
            this.fromIndex = fromIndex;
            this.isLost = isStartLost && record == records.firstIndex();
        }

        @Override
        public Entry next() throws JournalException {
            header = null;
            gap = null;
            Entry entry = null;
            while (entry == null && !hasEnded) {
                Entry record = isLost ? null : readRecord();
                if (isLost) {
                    entry = passLostRecords();
                } else if (record == null) {
                    return gapToJournal(Lack.NOT_ARCHIVED);
                } else if (record.term() == SKIP_TERM) {
                    addToSkip(record);
                } else if (record.term() < fromIndex) {
                    header = null;
                } else {
                    position = header == null ? positionOf(record) : position;
                    entry = renumbered(record, record.term(), 0);
                }
            }
            fromIndex = entry == null ? fromIndex : entry.index() + 1;
            return entry;
        }

        /** Returns the next record, or null at the end or if that record is lost. */
        private Entry readRecord() throws JournalException {
            try {
                Entry record = source.next();
                isLost = record != null && isPadding(record);
                if (record == null || isLost) {
                    return null;
                }
                nextRecord++;
                return record;
            } catch (JournalException e) {
                requireDamage(e);
                fallback.onDamage().run();
                isLost = true;
                return null;
            }
        }

        /** Returns the entry that ends the gap; null if that is not wanted, or there is none. */
        private Entry passLostRecords() throws JournalException {
            header = null;
            long lostRecord = nextRecord;
            for (WholeTree tree : fallback.trees()) {
                boolean isWanted = tree.index() >= fromIndex;
                if (isWanted
                        && fallback.journal().isPresent()
                        && tree.index() > fallback.journalBaseIndex()) {
                    break;
                }
                Entry record = tree.record() < lostRecord ? null : readRecordOf(tree);
                if (record != null && !isWanted) {
                    return null;
                }
                Optional<Tree> after = record == null ? Optional.empty() : load(tree);
                if (after.isPresent()) {
                    gap = new Gap(Lack.DAMAGE, after.get());
                    position = positionOf(record);
                    return Archiver.endOfGap(tree.index(), record.timeMillis());
                }
            }
            nextRecord = lostRecord;
            hasEnded = true;
            return gapToJournal(Lack.DAMAGE);
        }

        /**
         * Reads the record of a whole tree and continues after it. Returns null unless the record
         * still holds the tree's entry.
         */
        private Entry readRecordOf(WholeTree tree) throws JournalException {
            if (tree.record() > records.lastIndex()) {
                return null;
            }
            source.close();
            source = records.reader(tree.record());
            nextRecord = tree.record();
            Entry record = readRecord();
            return record != null && record.term() == tree.index() ? record : null;
        }

        /** Empty if the tree is damaged or gone. */
        private Optional<Tree> load(WholeTree tree) throws JournalException {
            try {
                if (!tree.isDamaged()) {
                    return Optional.of(tree.load());
                }
            } catch (NoSuchFileException deleted) {
                return Optional.empty();
            } catch (IOException e) {
                throw new JournalException(JournalException.Reason.FAILED, FailureText.of(e), e);
            }
            fallback.onDamage().run();
            return Optional.empty();
        }

        /**
         * Returns an entry that leads to the journal's base. Returns null if the reader has already
         * reached that base, or if there is no journal.
         */
        private Entry gapToJournal(Lack lack) throws JournalException {
            long index = fallback.journalBaseIndex();
            if (index <= baseIndex || index < fromIndex || index <= lastIndexBefore(nextRecord)) {
                return null;
            }
            try (Replayer base = fallback.journal().orElseThrow().replayer()) {
                gap = new Gap(lack, base.tree());
            } catch (IOException e) {
                throw new JournalException(JournalException.Reason.FAILED, FailureText.of(e), e);
            }
            header = null;
            position = null;
            hasEnded = true;
            return Archiver.endOfGap(index, Archiver.newestMillisOf(gap.after()));
        }

        private void addToSkip(Entry record) {
            if (record.mutation() instanceof Mutation.Write write) {
                header = write.data();
                parts = new ArrayList<>();
                position = positionOf(record);
            } else if (header != null && record.mutation() instanceof Transfer part) {
                parts.add(part);
            }
        }

        private RecordPosition positionOf(Entry record) {
            RecordPosition at = source.position();
            return new RecordPosition(at.segment(), (record.index() << OFFSET_BITS) | at.offset());
        }

        @Override
        public RecordPosition position() {
            return position;
        }

        /** Why entries are missing before the one that was read last; empty if none are. */
        public Optional<Lack> lack() {
            boolean isBridge =
                    header != null
                            && !parts.isEmpty()
                            && parts.getFirst() instanceof Transfer.Begun begun
                            && Archiver.isGap(begun);
            return isBridge
                    ? Optional.of(Lack.NOT_ARCHIVED)
                    : Optional.ofNullable(gap).map(Gap::lack);
        }

        /** Whether later entries can be read only from the journal. */
        boolean hasEnded() {
            return hasEnded;
        }

        /** Brings a tree to the state before the entry that was read last. */
        void prepare(Tree tree, Entry last) throws IOException {
            Skip skip = gap == null ? storedSkip() : skipOverGap(tree);
            if (tree.appliedIndex() < (skip == null ? last.index() - 1 : skip.afterIndex())) {
                throw new JournalException(
                        JournalException.Reason.DAMAGED,
                        "the archive lacks entries before %d; run 'jpmxcfs journal verify'"
                                .formatted(last.index()));
            }
            if (skip != null) {
                skip.applyTo(tree, last.index() - 1, isTreeThin);
                isTreeThin = skip.parts().isEmpty();
            }
            isTreeThin &= !(last.mutation() instanceof Transfer);
        }

        private Skip storedSkip() {
            return header == null ? null : Skip.of(header, parts);
        }

        private Skip skipOverGap(Tree tree) throws IOException {
            String reason =
                    gap.lack() == Lack.DAMAGE ? Archiver.DAMAGE_REASON : Archiver.GAP_REASON;
            try {
                return Archiver.skipOverGap(tree, gap.after(), reason);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }

        @Override
        public void close() {
            source.close();
        }
    }
}
