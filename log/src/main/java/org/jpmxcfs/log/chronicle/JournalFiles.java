package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.DiskSpace;

/**
 * Examines and repairs a journal directory whose files may be damaged, or mixed with the files of a
 * backup.
 *
 * <p>It is used in three stages. {@link #in} selects the segments that belong to the journal.
 * {@link #check} reads them, continues past any damage, and lists the gaps. The methods that read
 * entries or repair files then work on the result of the last check.
 *
 * <p>The selected segments all belong to one journal, and both their numbers and their cycles (the
 * periods after which Chronicle names the files) ascend. Selecting and checking change no segment.
 * A repair holds the writer's lock, and fails with {@code IN_USE} while another process writes the
 * journal.
 *
 * <p>This class is not thread-safe.
 */
public final class JournalFiles {
    private final Path directory;

    /** The segments of the journal in the order of their numbers. Some numbers may be missing. */
    private final List<Segment> selected = new ArrayList<>();

    /**
     * Files of another journal, or of another fork of this one. Also files with a damaged first
     * record that precede the newest selected segment.
     */
    private final List<Path> rejected = new ArrayList<>();

    /** The files that follow the newest selected segment and have a damaged first record. */
    private final TreeMap<Path, SegmentScan.First> damagedEnd = new TreeMap<>();

    private boolean isForked;
    private TearCheck tearCheck = (_, _) -> false;

    // The remaining fields hold the result of the last check.
    private final List<Segment> segments = new ArrayList<>(); // with stand-ins for missing ones
    private final List<Path> unusable = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private Ballot ballot = Ballot.NONE;
    private long committedIndex;

    /**
     * Recognizes a <em>tear</em>: a repair has {@linkplain #fill filled} a gap that spans two
     * segments, but only one of the two files is the repaired version.
     */
    @FunctionalInterface
    public interface TearCheck {
        /** Whether the first entry of a segment cannot follow the entry before it. */
        boolean isTornBefore(EntrySource entries, long index) throws JournalException;
    }

    private JournalFiles(Path directory) {
        this.directory = directory;
    }

    /**
     * Selects the segments of one journal by the first record of each file. It takes the first of
     * the {@code preferred} journals that has a segment in the directory, or else the journal of
     * the newest segment.
     */
    public static JournalFiles in(Path directory, List<UUID> preferred) throws JournalException {
        JournalFiles files = new JournalFiles(directory);
        try {
            if (Files.exists(directory)) {
                files.select(preferred);
            }
            return files;
        } catch (IOException e) {
            throw files.unreadable(e);
        }
    }

    /** Lets {@link #check} report a gap of one entry at each tear. */
    public JournalFiles findingTearsBy(TearCheck check) {
        tearCheck = check;
        return this;
    }

    private JournalException unreadable(IOException cause) {
        return IoErrors.failed("cannot read the journal " + directory, cause);
    }

    private void select(List<UUID> preferred) throws IOException {
        SegmentStarts starts = SegmentStarts.in(directory);
        Map<Path, SegmentScan.First> newestFirst = new TreeMap<>(Comparator.reverseOrder());
        for (Path file : JournalDirectory.list(directory)) {
            newestFirst.put(file, JournalScan.requireKnownFormat(file, starts.first(file)));
        }
        List<UUID> present =
                newestFirst.values().stream()
                        .filter(first -> first.start() != null)
                        .map(first -> first.start().journal())
                        .toList();
        Optional<UUID> journal =
                Stream.concat(preferred.stream().filter(present::contains), present.stream())
                        .findFirst();
        newestFirst.forEach((file, first) -> select(file, first, journal));
        if (!damagedEnd.isEmpty()
                && newestFirst.values().stream().allMatch(SegmentScan.First::isForeign)) {
            throw JournalScan.holdsNothing(JournalDirectory.storedFile(damagedEnd.firstKey()));
        }
    }

    private void select(Path file, SegmentScan.First first, Optional<UUID> journal) {
        SegmentStart start = first.start();
        if (start == null && selected.isEmpty()) {
            if (!first.isUnfinished()
                    || JournalDirectory.isCompressed(file)
                    || !damagedEnd.isEmpty()) {
                damagedEnd.put(file, first);
            }
        } else if (start == null || !start.journal().equals(journal.orElseThrow())) {
            rejected.add(file);
        } else {
            Segment segment = new Segment(file, JournalDirectory.cycleOf(file), start);
            if (selected.isEmpty() || canPrecede(segment, selected.getFirst())) {
                selected.add(0, segment);
            } else {
                isForked = true;
                rejected.add(file);
            }
        }
    }

    /** Each segment has a higher number and a later cycle than the one before it. */
    private static boolean canPrecede(Segment earlier, Segment later) {
        long steps = later.start().number() - earlier.start().number();
        return steps > 0 && steps <= later.cycle() - earlier.cycle();
    }

    public Optional<UUID> journal() {
        return selected.stream().findFirst().map(segment -> segment.start().journal());
    }

    /** Whether the oldest segment begins with entry 1. */
    public boolean hasFirstEntry() {
        return !selected.isEmpty() && new SegmentTable(selected).firstIndex() == 1;
    }

    /** The entry with which the newest segment begins; 1 if there is no segment. */
    public long newestFirstIndex() {
        return selected.isEmpty() ? 1 : selected.getLast().start().firstIndex();
    }

    /**
     * Whether the directory mixes two continuations of the journal, as after two restored backups.
     * Files that were derived from the journal may then describe the wrong one.
     */
    public boolean isForked() {
        return isForked;
    }

    // --- reading --------------------------------------------------------------------------------

    /**
     * Searches the journal for damage. It reads the newest segment, the segments with entries after
     * the covered index, and any segment that looks incomplete or precedes a missing one.
     *
     * @param baseIndex the journal must hold all entries after this index. If segments with only
     *     earlier entries are damaged, they are reported as unusable instead of as a gap
     * @param progress gets the index of each record
     */
    public JournalInventory check(JournalConfig config, long baseIndex, LongConsumer progress)
            throws JournalException {
        segments.clear();
        gaps.clear();
        unusable.clear();
        unusable.addAll(rejected);
        SegmentWalk walk = new SegmentWalk(config.coveredIndex());
        List<Segment> followers = new ArrayList<>(); // the successor of each segment that was read
        try {
            for (int i = 0; i < selected.size(); i++) {
                Segment segment = selected.get(i);
                add(segment, baseIndex);
                if (i + 1 == selected.size()) {
                    gaps.addAll(walk.read(segment, Long.MAX_VALUE, reporting(progress)));
                } else if (!isCovered(segment, selected.get(i + 1), config.coveredIndex())) {
                    checkEnded(segment, selected.get(i + 1), walk, progress);
                    followers.add(selected.get(i + 1));
                }
            }
            addTears(followers, walk.lastIndex());
        } catch (IOException e) {
            throw unreadable(e);
        }
        ballot = walk.ballot();
        committedIndex = walk.committedIndex();
        return inventory(walk, config.bootId());
    }

    private static SegmentWalk.Receiver reporting(LongConsumer progress) {
        return record -> progress.accept(RecordCodec.index(record));
    }

    private static boolean isCovered(Segment segment, Segment next, long coveredIndex)
            throws IOException {
        return next.start().number() == segment.start().number() + 1
                && next.start().firstIndex() - 1 <= coveredIndex
                && SegmentScan.looksClosed(segment.file());
    }

    private void add(Segment segment, long baseIndex) {
        SegmentStart start = segment.start();
        boolean canBegin = start.restart() || start.firstIndex() - 1 <= baseIndex;
        if (canBegin && !gaps.isEmpty()) {
            segments.stream().filter(Segment::exists).forEach(stale -> unusable.add(stale.file()));
            segments.clear();
            gaps.clear();
        } else if (!canBegin && segments.isEmpty() && start.number() > 1) {
            addMissing(start.number() - 1, baseIndex + 1, segment);
        }
        segments.add(segment);
    }

    private void checkEnded(Segment segment, Segment next, SegmentWalk walk, LongConsumer progress)
            throws IOException {
        long number = segment.start().number();
        long end = next.start().restart() ? 0 : next.start().firstIndex() - 1;
        boolean isFollowed = next.start().number() == number + 1;
        gaps.addAll(walk.read(segment, isFollowed ? end : 0, reporting(progress)));
        if (!isFollowed) {
            addMissing(number + 1, Math.min(walk.lastIndex(), end) + 1, next);
        }
    }

    private void addTears(List<Segment> followers, long lastIndex) throws JournalException {
        SegmentTable table = new SegmentTable(segments);
        EntrySource entries = entries(lastIndex);
        for (Segment segment : followers) {
            long first = segment.start().firstIndex();
            if (first > table.firstIndex()
                    && first <= lastIndex
                    && table.holding(first).equals(segment)
                    && isTornBefore(entries, first)) {
                Path file = JournalDirectory.storedFile(segment.file());
                long number = segment.start().number();
                int place = (int) gaps.stream().takeWhile(gap -> gap.first() <= first).count();
                gaps.add(
                        place,
                        new Gap(
                                Damage.Kind.HALF_REPAIRED,
                                file,
                                number,
                                0,
                                first,
                                first,
                                false,
                                false));
            }
        }
    }

    private boolean isTornBefore(EntrySource entries, long index) throws JournalException {
        try {
            return tearCheck.isTornBefore(entries, index);
        } catch (JournalException e) {
            if (e.reason() != JournalException.Reason.DAMAGED
                    && !(e.getCause() instanceof NoSuchFileException)) {
                throw e;
            }
            return false; // there is a gap already
        }
    }

    /** Adds stand-ins for the segments from {@code number} up to {@code next}, and their gap. */
    private void addMissing(long number, long firstIndex, Segment next) {
        SegmentStart later = next.start();
        for (long missing = number; missing < later.number(); missing++) {
            segments.add(standIn(next, missing, firstIndex, later.ballot(), 0));
        }
        Path file = JournalDirectory.storedFile(next.file());
        long last = later.firstIndex() - 1;
        gaps.add(new Gap(Damage.Kind.MISSING, file, number - 1, 0, firstIndex, last, false, false));
    }

    /** A segment that has no file yet. */
    private Segment standIn(
            Segment neighbour, long number, long firstIndex, Ballot vote, long committed) {
        SegmentStart known = neighbour.start();
        SegmentStart start =
                new SegmentStart(
                        known.journal(),
                        number,
                        firstIndex,
                        false,
                        0,
                        known.timeMillis(),
                        vote,
                        committed,
                        known.boot());
        int cycle = neighbour.cycle() + Math.toIntExact(number - known.number());
        // Not the name of its cycle, which a rejected file may have.
        return new Segment(directory.resolve(".missing-" + number), cycle, start);
    }

    private JournalInventory inventory(SegmentWalk walk, String bootId) {
        SegmentTable table = new SegmentTable(segments);
        long newest = table.isEmpty() ? 0 : table.newest().start().number();
        long last = Math.max(0, walk.lastIndex());
        if (!damagedEnd.isEmpty()) {
            Path file = JournalDirectory.storedFile(damagedEnd.firstKey());
            long seen =
                    damagedEnd.values().stream()
                            .mapToLong(first -> first.found().newestIndexAfter())
                            .reduce(last, Math::max);
            Damage.Kind kind = damagedEnd.firstEntry().getValue().damage();
            gaps.add(new Gap(kind, file, newest, 0, last + 1, seen, true, false));
        }
        if (!table.isEmpty()
                && !table.newest().start().boot().id().equals(bootId)
                && !walk.isStopped()) {
            Path tail = damagedEnd.isEmpty() ? table.newest().file() : damagedEnd.lastKey();
            gaps.replaceAll(gap -> afterPowerCutIn(tail, gap));
        }
        return new JournalInventory(
                journal(),
                table.isEmpty() ? 1 : table.firstIndex(),
                last,
                walk.committedIndex(),
                walk.isStopped() && !walk.isClosed() && damagedEnd.isEmpty(),
                List.copyOf(gaps),
                unusable.stream().map(JournalDirectory::storedFile).sorted().toList());
    }

    private static Gap afterPowerCutIn(Path tail, Gap gap) {
        // A segment has no name before its beginning is synced.
        boolean isInHeader = gap.offset() == 0 && !gap.isOpenEnded();
        return gap.withPowerCut(
                gap.file().equals(tail)
                        && !isInHeader
                        && gap.kind() != Damage.Kind.MISSING
                        && gap.kind() != Damage.Kind.BAD_BLOCK);
    }

    /**
     * The entries that the last {@link #check} found, up to {@code lastIndex}. Reading an entry in
     * a gap fails.
     */
    public EntrySource entries(long lastIndex) {
        return new ReadOnlyJournal.Snapshot(new SegmentTable(segments), lastIndex, () -> {});
    }

    /**
     * The last entry of a backup that was unpacked here, whose database ends at {@code index}. The
     * backup's newest segment is the first one that is neither closed nor compressed; if there is
     * none, the result is {@code index}.
     */
    public long endOfBackup(long index) throws JournalException {
        SegmentTable table = new SegmentTable(segments);
        List<Segment> candidates =
                segments.stream()
                        .filter(segment -> table.endOf(segment) > index)
                        .takeWhile(segment ->
                                Files.exists(segment.file())
                                        || JournalDirectory.isGzipped(segment.file()))
                        .toList();
        try {
            for (Segment segment : candidates) {
                try (SegmentScan scan = SegmentScan.openUncompressed(segment.file())) {
                    long last = index;
                    for (ByteBuffer record = scan.next(); record != null; record = scan.next()) {
                        last = Math.max(last, RecordCodec.index(record));
                    }
                    if (!scan.isClosed()) {
                        return last < table.endOf(segment) ? last : index;
                    }
                }
            }
            return index;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    // --- repairing ------------------------------------------------------------------------------

    /**
     * The files that the journal neither reads nor changes: the copies that repairs have kept, and
     * the {@linkplain #foreignIn foreign} files. Any of them may hold entries.
     */
    public static List<Path> keptIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(JournalDirectory::isUnused).sorted().toList();
        }
    }

    /** The files that others have put into a journal's directory, such as copies of segments. */
    public static List<Path> foreignIn(Path directory) throws IOException {
        return keptIn(directory).stream().filter(file -> !hasOwnName(file)).toList();
    }

    /** An uncompressed segment is unused only until a writer deletes it. */
    private static boolean hasOwnName(Path file) {
        String name = file.getFileName().toString();
        return name.contains(JournalDirectory.ASIDE) || JournalDirectory.isSegment(name);
    }

    /** Deletes a segment of a journal that has no writer, and frees its space at once. */
    public static void reclaim(JournalStat.SegmentStat segment) throws IOException {
        JournalDirectory.delete(JournalDirectory.segmentOf(segment.file()), DiskSpace::reclaim);
    }

    /** Renames the unusable files of the last {@link #check}, and returns their dated names. */
    public List<Path> setUnusableAside(Instant now) throws IOException {
        List<Path> kept = new ArrayList<>();
        for (Path file : unusable) {
            kept.addAll(asWriter(() -> JournalDirectory.putAside(file, now)));
        }
        return kept;
    }

    /** Ends the journal before a gap. Returns the dated names of the former files. */
    public List<Path> cut(Gap gap, Instant now) throws IOException {
        return asWriter(() -> cutBefore(gap, now));
    }

    private List<Path> cutBefore(Gap gap, Instant now) throws IOException {
        segments.removeIf(segment ->
                segment.start().number() > gap.segment()
                        || (gap.offset() == 0
                                && JournalDirectory.storedFile(segment.file()).equals(gap.file())));
        List<Path> files = JournalDirectory.list(directory);
        if (!segments.isEmpty()) {
            int last = files.indexOf(segments.getLast().file());
            files = files.subList(gap.offset() > 0 ? last : last + 1, files.size());
        }
        return Repair.cut(files, gap.offset(), gap.afterPowerCut(), now);
    }

    /**
     * Appends an empty segment if one of the remaining gaps is in the newest segment, because a
     * writer requires the newest segment to be intact.
     *
     * @param lastIndex the last entry of the journal
     */
    public void continueAfter(List<Gap> remaining, long lastIndex) throws IOException {
        if (remaining.isEmpty()) {
            return;
        }
        Segment newest = segments.getLast();
        SegmentStart before = newest.start();
        if (remaining.getLast().segment() == before.number()) {
            Segment next =
                    standIn(
                            newest,
                            before.number() + 1,
                            lastIndex + 1,
                            ballot,
                            Math.min(committedIndex, lastIndex));
            Path copy = directory.resolve(JournalDirectory.COPYING);
            WriterLock lock = WriterLock.takeUnlessHeld(directory);
            try (lock) {
                Repair.mark(directory); // a vote may be lost
                SegmentCopy.writeEmpty(next, copy);
                DurableFiles.move(copy, JournalDirectory.fileOf(directory, next.cycle()));
            }
        }
    }

    /**
     * The first entry whose position in its file changes if this gap is {@linkplain #fill filled}.
     */
    public long firstIndexMovedBy(Gap gap) {
        return segments.stream()
                .filter(segment -> segment.start().number() >= gap.segment())
                .mapToLong(segment -> segment.start().firstIndex())
                .min()
                .orElseThrow();
    }

    /** Whether a {@link #fill} would replace the newest segment, which a writer may have open. */
    public boolean fillsNewest(List<Gap> filled, List<EntryRange> replaced) {
        SegmentStart newest = segments.getLast().start();
        return filled.stream().anyMatch(gap -> gap.segment() >= newest.number())
                || replaced.stream().anyMatch(range -> range.last() >= newest.firstIndex());
    }

    /**
     * Rewrites the segments that contain these gaps, with substitutes for the replaced entries.
     * Returns the dated names of the former files. Call {@link #setUnusableAside} first.
     *
     * @param replaced the entries of the gaps, and any others, that {@code substitutes} supplies
     */
    public List<Path> fill(
            List<Gap> filled,
            List<EntryRange> replaced,
            LongFunction<Entry> substitutes,
            Instant now)
            throws IOException {
        return asWriter(() -> rewrite(filled, replaced, substitutes, now));
    }

    private List<Path> rewrite(
            List<Gap> filled,
            List<EntryRange> replaced,
            LongFunction<Entry> substitutes,
            Instant now)
            throws IOException {
        List<Path> kept = new ArrayList<>();
        // Newest first: after a crash, a range that is replaced in part still begins with its gap.
        for (int i = segments.size() - 1; i >= 0; i--) {
            Segment segment = segments.get(i);
            long first = segment.start().firstIndex();
            boolean isNewest = i + 1 == segments.size();
            long end = isNewest ? Long.MAX_VALUE : segments.get(i + 1).start().firstIndex();
            if (filled.stream().anyMatch(gap -> isPartOf(gap, segment))
                    || replaced.stream().anyMatch(r -> r.first() < end && r.last() >= first)) {
                if (isNewest) {
                    Repair.mark(directory); // a vote may be lost
                }
                Path copy = directory.resolve(JournalDirectory.COPYING);
                SegmentCopy.write(segment, end, replaced, substitutes, copy);
                Path file = JournalDirectory.fileOf(directory, segment.cycle());
                Repair.exchange(file, copy, now).ifPresent(kept::add);
            }
        }
        DurableFiles.sync(directory);
        return kept;
    }

    private <T> T asWriter(ReaderLock.Step<T> repair) throws IOException {
        WriterLock lock = WriterLock.takeUnlessHeld(directory);
        try (lock) {
            return repair.run();
        }
    }

    private static boolean isPartOf(Gap gap, Segment segment) {
        return gap.kind() == Damage.Kind.MISSING
                ? !segment.exists() && segment.start().firstIndex() == gap.first()
                : segment.start().number() == gap.segment();
    }
}
