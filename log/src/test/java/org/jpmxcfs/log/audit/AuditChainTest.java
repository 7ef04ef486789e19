package org.jpmxcfs.log.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jpmxcfs.log.audit.ChainCheck.Result;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RandomEntries;
import org.jpmxcfs.log.model.RemovedContent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AuditChainTest {
    private static final int PER_SEGMENT = 600;
    private static final int SEGMENTS = 3;
    private static final int COUNT = SEGMENTS * PER_SEGMENT;
    private static final long SECRET_INDEX = 700;

    @TempDir Path directory;

    private long millis = 1_800_000_000_000L;

    @Test
    void shouldFitAfterCompressionRetentionAndARestart() throws Exception {
        // given
        write();
        assertEquals(Optional.empty(), verify().fault());
        // when
        try (ChronicleJournal journal = open()) {
            while (journal.compressNext(nanos -> true)) {}
            journal.dropBefore(PER_SEGMENT + 1);
            append(journal, 10);
            AuditChain chain = advance(journal);
            chain.dropBefore(journal.firstIndex());
        }
        // then
        Result result = verify(PER_SEGMENT, List.of());
        assertEquals(Optional.empty(), result.fault());
        assertEquals(PER_SEGMENT + 1, result.firstIndex());
        assertEquals(COUNT + 10, result.lastIndex());
        assertEquals(0, result.newerCount());
    }

    @Test
    void shouldContinueInBatchesAndBlocks() throws Exception {
        try (ChronicleJournal journal = open()) {
            for (int i = 0; i < 5; i++) {
                append(journal, 101);
                advance(journal);
            }
            append(journal, 7);
        }
        Result result = verify();
        assertEquals(Optional.empty(), result.fault());
        assertEquals(505, result.lastIndex());
        assertEquals(7, result.newerCount());
    }

    @Test
    void shouldFindAFlippedByte() throws Exception {
        write();
        Path second = segments().get(1);
        try (RandomAccessFile file = new RandomAccessFile(second.toFile(), "rw")) {
            file.seek(file.length() / 2);
            int value = file.read();
            file.seek(file.length() / 2);
            file.write(value ^ 4);
        }
        Result result = verify();
        assertTrue(result.fault().orElseThrow().contains("cannot be read"), result.toString());
        assertTrue(result.lastIndex() >= PER_SEGMENT && result.lastIndex() < 2 * PER_SEGMENT);
    }

    @Test
    void shouldFindAChangeWithAValidChecksum() throws Exception {
        write();
        forge(entry -> entry.index() == SECRET_INDEX ? secret(SECRET_INDEX, "lion!") : entry);
        String fault = verify().fault().orElseThrow();
        assertTrue(fault.contains("altered after they were written"), fault);
    }

    @Test
    void shouldFindEachMissingSegment() throws Exception {
        for (int segment = 0; segment < SEGMENTS; segment++) {
            write();
            Files.delete(segments().get(segment));
            Result result = verify();
            assertTrue(result.fault().isPresent(), "segment " + segment);
            boolean isFirst = segment == 0;
            assertTrue(
                    isFirst || result.lastIndex() == (long) segment * PER_SEGMENT,
                    result.toString());
        }
    }

    @Test
    void shouldFindOneEntryMoreGoneThanRetentionHasDropped() throws Exception {
        write();
        try (ChronicleJournal journal = open()) {
            journal.dropBefore(PER_SEGMENT + 1);
        }
        assertEquals(
                Optional.of("entries 600 to 600 are missing at the beginning"),
                verify(PER_SEGMENT - 1, List.of()).fault());
    }

    @Test
    void shouldFindARewrittenTail() throws Exception {
        write();
        try (ChronicleJournal journal = open()) {
            journal.truncateFrom(COUNT - 5);
            for (long index = COUNT - 5; index <= COUNT; index++) {
                journal.append(secret(index, "other"));
            }
        }
        assertTrue(verify().fault().isPresent());
    }

    @Test
    void shouldRecordThatTheEndWasLost() throws Exception {
        write();
        try (ChronicleJournal journal = open()) {
            journal.truncateFrom(COUNT - 5);
            // when
            advance(journal);
            append(journal, 20);
            advance(journal);
        }
        // then
        Result result = verify();
        assertEquals(
                "entries %d to %d were missing when the node was started"
                        .formatted(COUNT - 5, COUNT),
                result.fault().orElseThrow());
        assertEquals(0, result.newerCount());
    }

    @Test
    void shouldFitAfterTheStateOfAnotherNodeReplacedTheEntries() throws Exception {
        // given
        ChainHead known = write();
        // when the daemon is restarted before an older state arrives
        try (ChronicleJournal journal = open()) {
            journal.restartAt(1);
        }
        try (ChronicleJournal journal = open()) {
            advance(journal);
            journal.restartAt(SECRET_INDEX - 10);
            append(journal, 100);
            advance(journal);
        }
        // then
        Result result = verify(0, List.of(known));
        assertEquals(Optional.empty(), result.fault());
        assertEquals(Optional.of(SECRET_INDEX - 11), result.replacedIndex());
        assertEquals(SECRET_INDEX + 89, result.lastIndex());
        // and when
        try (ChronicleJournal journal = open()) {
            append(journal, COUNT);
            known = advance(journal).head();
            assertTrue(known.index() > COUNT);
        }
        forge(entry -> entry.index() == SECRET_INDEX ? secret(SECRET_INDEX, "lion!") : entry);
        // then
        assertTrue(verify().fault().orElseThrow().contains("altered after they were written"));
        deleteChain();
        try (ChronicleJournal journal = open()) {
            advance(journal);
        }
        assertTrue(verify(0, List.of(known)).fault().orElseThrow().contains("was rewritten"));
    }

    @Test
    void shouldRecordAReplacedStateOnceUntilItIsDropped() throws Exception {
        // given
        write();
        try (ChronicleJournal journal = open()) {
            journal.restartAt(COUNT + 1);
            append(journal, PER_SEGMENT);
            advance(journal);
        }
        for (int i = 0; i < SEGMENTS; i++) {
            try (ChronicleJournal journal = open()) {
                append(journal, PER_SEGMENT);
                AuditChain chain = advance(journal);
                // when
                chain.dropBefore(journal.firstIndex());
                assertEquals(Optional.empty(), verify(journal.firstIndex() - 1, List.of()).fault());
                journal.dropBefore(COUNT + 1 + (long) i * PER_SEGMENT);
                chain.dropBefore(journal.firstIndex());
            }
            // then
            long dropped = COUNT + (long) i * PER_SEGMENT;
            Result result = verify(dropped, List.of());
            assertEquals(Optional.empty(), result.fault());
            assertEquals(dropped + 1, result.firstIndex());
            assertEquals(COUNT + (i + 2L) * PER_SEGMENT, result.lastIndex());
        }
    }

    @Test
    void shouldFindAHistoryThatWasRewrittenWithItsChain() throws Exception {
        // given
        ChainHead known = write();
        assertEquals(known.index(), verify(0, List.of(known)).knownIndex());
        // when
        forge(entry -> entry.index() == SECRET_INDEX ? secret(SECRET_INDEX, "lion!") : entry);
        deleteChain();
        try (ChronicleJournal journal = open()) {
            advance(journal);
        }
        // then
        assertEquals(Optional.empty(), verify().fault());
        String fault = verify(0, List.of(known)).fault().orElseThrow();
        assertTrue(fault.contains("was rewritten"), fault);
    }

    @Test
    void shouldFitAfterContentsWereRemovedAndStillFindChanges() throws Exception {
        // given
        ChainHead known = write();
        // when
        for (long index : new long[] {SECRET_INDEX, SECRET_INDEX + 1}) {
            try (ChronicleJournal journal = open()) {
                AuditChain chain = advance(journal);
                chain.removeContents(journal, new TreeSet<>(List.of(index)));
                assertFalse(isWithoutContent(index));
                journal.rewrite(
                        0,
                        entry -> entry.index() == index ? RemovedContent.removeFrom(entry) : entry,
                        nanos -> true);
            }
            assertTrue(isWithoutContent(index));
        }
        // then
        Result result = verify(0, List.of(known));
        assertEquals(Optional.empty(), result.fault());
        assertEquals(2, result.removedCount());
        assertEquals(known.index(), result.knownIndex());
        // and when
        forge(entry -> entry.index() == SECRET_INDEX ? secret(SECRET_INDEX, "lion!") : entry);
        // then
        String fault = verify().fault().orElseThrow();
        assertTrue(fault.contains("has a content that was to be removed"), fault);
    }

    @Test
    void shouldFitAfterARequestWasRemovedAndStillFindChanges() throws Exception {
        // given
        ChainHead known = write();
        TreeSet<Long> secret = new TreeSet<>(List.of(SECRET_INDEX));
        UnaryOperator<Entry> removal =
                entry -> entry.index() == SECRET_INDEX ? requested(entry, "set <***>") : entry;
        try (ChronicleJournal journal = open()) {
            // when the daemon stops before it has rewritten the journal
            advance(journal).remove(journal, new TreeSet<>(), removal, secret);
        }
        assertTrue(verify().fault().orElseThrow().contains("has a text that was to be removed"));
        try (ChronicleJournal journal = open()) {
            advance(journal).remove(journal, new TreeSet<>(), removal, secret);
        }
        forge(removal);
        // then
        Result result = verify(0, List.of(known));
        assertEquals(Optional.empty(), result.fault());
        assertEquals(List.of(SECRET_INDEX), result.removedTextIndexes());
        assertEquals(known.index(), result.knownIndex());
        // and its content is still checked, until that is removed, too
        forge(entry ->
                entry.index() == SECRET_INDEX
                        ? removal.apply(secret(SECRET_INDEX, "lion!"))
                        : entry);
        assertTrue(verify().fault().orElseThrow().contains("altered after their redaction"));
        try (ChronicleJournal journal = open()) {
            advance(journal).removeContents(journal, secret);
        }
        forge(entry -> entry.index() == SECRET_INDEX ? RemovedContent.removeFrom(entry) : entry);
        assertEquals(Optional.empty(), verify(0, List.of(known)).fault());
    }

    /** Some segments that have ended, with their chain. */
    private ChainHead write() throws IOException {
        for (Path file : segments()) {
            Files.delete(file);
        }
        deleteChain();
        ChainHead head = null;
        for (int segment = 0; segment < SEGMENTS; segment++) {
            try (ChronicleJournal journal = open()) {
                append(journal, PER_SEGMENT);
                head = advance(journal).head();
            }
        }
        assertEquals(COUNT, head.index());
        return head;
    }

    private void deleteChain() throws IOException {
        Path chain = AuditChain.directoryIn(directory);
        if (Files.exists(chain)) {
            try (Stream<Path> files = Files.list(chain)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private ChronicleJournal open() throws IOException {
        millis += 60_000;
        return ChronicleJournal.open(
                JournalConfig.of(directory, "boot"), () -> Instant.ofEpochMilli(millis));
    }

    private static void append(ChronicleJournal journal, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            long index = journal.lastIndex() + 1;
            boolean isSecret = index == SECRET_INDEX || index == SECRET_INDEX + 1;
            journal.append(
                    isSecret
                            ? secret(index, "tiger")
                            : new RandomEntries(new SplittableRandom(index)).entry(index));
        }
    }

    private static Entry secret(long index, String text) {
        byte[] data = text.getBytes(StandardCharsets.UTF_8);
        Entry write = new Entry(index, 0, 0, 0, 0, new Mutation.Write(Location.of("f"), 0, data));
        return requested(write, "set tiger");
    }

    private static Entry requested(Entry entry, String request) {
        Author by = new Author(0, 0, 7, "pvedaemon", "alice@pve", request);
        return new Entry(entry.index(), 0, 0, 0, 0, by, entry.mutation());
    }

    private AuditChain advance(ChronicleJournal journal) throws IOException {
        AuditChain chain = AuditChain.open(directory, journal);
        chain.advance(journal, journal.lastIndex(), nanos -> true);
        return chain;
    }

    /** Changes entries as root could: their checksums fit. */
    private void forge(UnaryOperator<Entry> edit) throws IOException {
        try (ChronicleJournal journal = open()) {
            assertTrue(journal.rewrite(0, edit, nanos -> true));
        }
    }

    private boolean isWithoutContent(long index) throws IOException {
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(directory)) {
            return RemovedContent.isAll(
                    ((Mutation.Write) journal.entry(index, null).mutation()).data());
        }
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().contains(".cq4")).sorted().toList();
        }
    }

    private Result verify() throws IOException {
        return verify(0, List.of());
    }

    private Result verify(long droppedIndex, List<ChainHead> known) throws IOException {
        try (ChainCheck check = new ChainCheck(directory);
                ReadOnlyJournal journal = ReadOnlyJournal.open(directory)) {
            return check.run(journal.id(), journal.snapshot(), droppedIndex, known, count -> {});
        }
    }
}
