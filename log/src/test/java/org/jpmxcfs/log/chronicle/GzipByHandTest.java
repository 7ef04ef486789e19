package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jpmxcfs.log.EntryLookup;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.DiskNames;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A journal whose files a person has gzipped, gunzipped, or mixed with other files. */
@Tag("slow")
class GzipByHandTest {
    /** Enough for several blocks. */
    private static final int PER_SEGMENT = 700;

    private static final int DATA_BYTES = 1_000;

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();
    private final List<Entry> entries = new ArrayList<>();

    enum Gzip {
        REPLACING,
        KEEPING,
        INTERRUPTED,
        JUST_BEGUN,
        THEN_INTERRUPTED_GUNZIP;

        void apply(Path segment) throws IOException {
            Path copy = gzipKeeping(segment);
            switch (this) {
                case REPLACING -> Files.delete(segment);
                case KEEPING -> {}
                case INTERRUPTED -> cut(copy, Files.size(copy) / 2);
                case JUST_BEGUN -> cut(copy, 0);
                case THEN_INTERRUPTED_GUNZIP -> cut(segment, 32 << 10);
            }
        }
    }

    enum Gunzip {
        REPLACING,
        KEEPING,
        INTERRUPTED,
        THEN_GZIP,
        KEEPING_A_FILE_THAT_IS_THEN_CUT;

        void apply(Path segment) throws IOException {
            Path compressed = JournalDirectory.compressed(segment);
            byte[] original = Samples.bytesOf(segment);
            try (InputStream in = new GZIPInputStream(Files.newInputStream(compressed))) {
                Files.copy(in, segment);
            }
            assertNotEquals(-1, Arrays.mismatch(original, Files.readAllBytes(segment)), "coded");
            switch (this) {
                case REPLACING -> Files.delete(compressed);
                case KEEPING -> {}
                case INTERRUPTED -> cut(segment, 32 << 10);
                case THEN_GZIP -> Gzip.REPLACING.apply(segment);
                case KEEPING_A_FILE_THAT_IS_THEN_CUT -> cut(compressed, Files.size(compressed) / 2);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldLoseNothingByGzipOfAllSegments(Gzip gzip) throws Exception {
        write(2).close();

        for (Path segment : JournalDirectory.list(directory)) {
            gzip.apply(segment);
        }

        assertReadable();
        assertContinues();
    }

    @ParameterizedTest
    @EnumSource
    void shouldLoseNothingByGzipOfTheOnlySegmentAfterAKill(Gzip gzip) throws Exception {
        try (ChronicleJournal journal = write(1)) {
            journal.handOver();
        }

        gzip.apply(segment(0));

        assertReadable();
        assertContinues();
    }

    @ParameterizedTest
    @EnumSource(names = {"KEEPING", "INTERRUPTED", "REPLACING"})
    void shouldLoseNothingByGzipOfTheOpenSegment(Gzip gzip) throws Exception {
        try (ChronicleJournal journal = write(1)) {
            gzip.apply(segment(0));
            append(journal, 5);
            if (!journal.isWhole()) {
                assertEquals(List.of(), journal.restoreFiles());
            }

            assertEquals(entries, read(journal));
            assertReadable();
        }
        assertContinues();
    }

    @ParameterizedTest
    @EnumSource
    void shouldLoseNothingByGunzip(Gunzip gunzip) throws Exception {
        try (ChronicleJournal journal = write(3)) {
            compressAll(journal);
            List<RecordPosition> positions = positions(journal);

            gunzip.apply(segment(0));
            gunzip.apply(segment(1));

            if (gunzip != Gunzip.KEEPING_A_FILE_THAT_IS_THEN_CUT) { // a start sorts that out
                assertTrue(journal.isWhole());
                assertReadable();
                try (EntryLookup lookup = journal.lookup()) {
                    for (int i = entries.size() - 1; i >= 0; i -= 97) {
                        assertEquals(entries.get(i), lookup.entry(i + 1, positions.get(i)));
                    }
                }
            }
        }
        assertContinues();
    }

    /** The first record of a block looks most like the others where indexes are 0 and 1. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFindABlockThatBeginsAfterTheFirstEntry(boolean beginsWithCommit) throws Exception {
        try (ChronicleJournal journal = open()) {
            for (int i = 0; i < 3_000; i++) {
                journal.saveCommitted(0);
            }
            entries.add(new Entry(1, 0, 0, 0, 0, write(new byte[300 << 10])));
            journal.append(entries.getFirst());
            if (beginsWithCommit) {
                journal.saveCommitted(1);
            }
            append(journal, 20);
        }
        try (ChronicleJournal journal = write(1)) {
            compressAll(journal);
        }

        Gunzip.REPLACING.apply(segment(0));

        assertReadable();
    }

    @Test
    void shouldReadBackwardsInALargeGzippedSegment() throws Exception {
        try (ChronicleJournal journal = open()) {
            entries.addAll(Samples.appendWholeFiles(journal, 4));
        }
        byte[] original = Files.readAllBytes(segment(0));
        Gzip.REPLACING.apply(segment(0));

        try (SegmentBytes bytes = SegmentBytes.open(segment(0))) {
            for (int at = original.length - 100_000; at >= 0; at -= 700_000) {
                ByteBuffer part = ByteBuffer.allocate(100_000);
                assertTrue(CompressedSegment.fill(bytes, part, at));
                assertArrayEquals(Arrays.copyOfRange(original, at, at + 100_000), part.array());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 1_000})
    void shouldNotTakeAZeroedRecordForACodedOne(int zeroCount) throws Exception {
        long at;
        try (ChronicleJournal journal = write(2)) {
            at = positions(journal).get(10).offset() + Integer.BYTES;
        }

        try (FileChannel file = FileChannel.open(segment(0), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(zeroCount), at);
        }

        assertEquals(10, damage().orElseThrow().lastGoodIndex());
    }

    @Test
    void shouldReportAGzippedSegmentThatIsCutAsDamaged() throws Exception {
        write(1).close();
        Gzip.INTERRUPTED.apply(segment(0));

        Files.delete(segment(0));

        assertEquals(JournalDirectory.compressed(segment(0)), damage().orElseThrow().file());
    }

    @Test
    void shouldKeepACopyButNotItsEntriesWhenTheSegmentIsDropped() throws Exception {
        byte[] copy;
        try (ChronicleJournal journal = write(2)) {
            copy = Files.readAllBytes(gzipKeeping(segment(0)));

            journal.dropBefore(PER_SEGMENT + 1);
        }

        try (ChronicleJournal journal = open()) {
            assertEquals(PER_SEGMENT + 1, journal.firstIndex());
        }
        assertArrayEquals(copy, Files.readAllBytes(onlyKeptFile()));
    }

    @Test
    void shouldNotBringTruncatedEntriesBack() throws Exception {
        try (ChronicleJournal journal = write(1)) {
            gzipKeeping(segment(0));

            journal.truncateFrom(11);
            entries.subList(10, entries.size()).clear();
        }

        assertContinues();
    }

    @Test
    void shouldNameACopyThatARewriteDoesNotReach() throws Exception {
        try (ChronicleJournal journal = write(3)) {
            Path copy = gzipKeeping(segment(0));
            byte[] content = Files.readAllBytes(copy);
            Gzip.REPLACING.apply(segment(1));
            assertEquals(copy, onlyKeptFile());

            assertTrue(journal.rewrite(0, GzipByHandTest::blanked, _ -> true));

            int count = 2 * PER_SEGMENT;
            assertEquals(
                    entries.stream().limit(count).map(GzipByHandTest::blanked).toList(),
                    read(journal).subList(0, count));
            assertArrayEquals(content, Files.readAllBytes(onlyKeptFile()));
        }
    }

    @Test
    void shouldKeepACopyWhenTheSegmentIsRepaired() throws Exception {
        write(1).close();
        byte[] copy = Files.readAllBytes(gzipKeeping(segment(0)));
        try (FileChannel file = FileChannel.open(segment(0), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(2_000), Files.size(segment(0)) - 50_000);
        }

        FirstGap.cut(config(), clock);

        assertArrayEquals(copy, Files.readAllBytes(JournalFiles.foreignIn(directory).getFirst()));
    }

    @Test
    void shouldIgnoreAndKeepOtherFiles() throws Exception {
        write(2).close();
        String segment = segment(0).getFileName().toString();
        List<Path> others = new ArrayList<>();
        for (String name :
                List.of(
                        "SHA256SUMS",
                        "notes.gz",
                        "20260101.cq4",
                        segment + ".bak",
                        segment + "~",
                        "." + segment + ".swp",
                        "\377" + segment.substring(1))) {
            others.add(Files.writeString(directory.resolve(DiskNames.toPath(name)), "text"));
        }
        others.add(Files.createDirectory(directory.resolve("old")));
        Files.createDirectory(directory.resolve("lost+found"));

        assertReadable();
        assertContinues();

        assertEquals(others.stream().sorted().toList(), JournalFiles.foreignIn(directory));
    }

    private void assertReadable() throws IOException {
        assertEquals(Optional.empty(), damage());
        JournalInventory inventory =
                JournalFiles.in(directory, List.of()).check(config(), 0, _ -> {});
        assertEquals(List.of(), inventory.gaps());
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(directory)) {
            assertEquals(entries, read(journal.snapshot()));
        }
    }

    /** A writer goes on, and gives each ended segment the journal's own format. */
    private void assertContinues() throws IOException {
        try (ChronicleJournal journal = ChronicleJournal.resume(config(), clock)) {
            assertEquals(entries, read(journal));
            journal.endSegment();
            append(journal, 3);
            compressAll(journal);
        }
        assertReadable();
        List<Path> segments = JournalDirectory.list(directory);
        assertTrue(segments.size() > 1);
        for (Path ended : segments.subList(0, segments.size() - 1)) {
            assertFalse(Files.exists(ended), ended::toString);
            assertFalse(JournalDirectory.isGzipped(ended), ended::toString);
        }
    }

    private Optional<Damage> damage() throws IOException {
        return ChronicleJournal.summarize(config()).damage();
    }

    private Path onlyKeptFile() throws IOException {
        List<Path> kept = JournalFiles.keptIn(directory);
        assertEquals(1, kept.size(), kept::toString);
        return kept.getFirst();
    }

    private JournalConfig config() {
        return TestConfig.of(directory, "boot");
    }

    private Path segment(int position) throws IOException {
        return JournalDirectory.list(directory).get(position);
    }

    private ChronicleJournal open() throws IOException {
        return ChronicleJournal.open(config(), clock);
    }

    private ChronicleJournal write(int segmentCount) throws IOException {
        ChronicleJournal journal = open();
        for (int i = 0; i < segmentCount; i++) {
            if (i > 0) {
                journal.endSegment();
            }
            append(journal, PER_SEGMENT);
        }
        return journal;
    }

    /** Appends similar entries, for which delta coding is chosen, and some commit marks. */
    private void append(ChronicleJournal journal, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            long index = journal.lastIndex() + 1;
            byte[] text = "status %d".formatted(index).getBytes(StandardCharsets.US_ASCII);
            Entry entry =
                    new Entry(
                            index, 0, 0, 0, 1_000 * index, write(Arrays.copyOf(text, DATA_BYTES)));
            journal.append(entry);
            entries.add(entry);
            if (index % 3 == 0) {
                journal.saveCommitted(Math.min(index, 10));
            }
        }
    }

    private static Mutation write(byte[] data) {
        return new Mutation.Write(Location.of("file"), 0, data);
    }

    private static Entry blanked(Entry entry) {
        return new Entry(entry.index(), 0, 0, 0, 0, write(new byte[DATA_BYTES]));
    }

    private static void compressAll(ChronicleJournal journal) throws IOException {
        while (journal.compressNext(_ -> true)) {}
    }

    private static List<Entry> read(EntrySource source) throws IOException {
        try (JournalReader reader = source.reader(1)) {
            return Samples.readAll(reader);
        }
    }

    private static List<RecordPosition> positions(EntrySource source) throws IOException {
        List<RecordPosition> positions = new ArrayList<>();
        try (JournalReader reader = source.reader(1)) {
            while (reader.next() != null) {
                positions.add(reader.position());
            }
        }
        return positions;
    }

    private static Path gzipKeeping(Path segment) throws IOException {
        Path copy = JournalDirectory.compressed(segment);
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(copy))) {
            Files.copy(segment, out);
        }
        return copy;
    }

    private static void cut(Path file, long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }
    }
}
