package org.jpmxcfs.log.audit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.audit.ChainCheck.Result;
import org.jpmxcfs.log.audit.ChainFile.Chain;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Root rewrites entries, or the files of the chain, and wants the check to pass. */
class ForgedChainTest {
    private static final int BLOCK_ENTRIES = 3;
    private static final int COUNT = 3 * BLOCK_ENTRIES;
    private static final Author ALICE = new Author(0, 0, 7, "pvedaemon", "alice@pve", "set tiger");

    /** The journal that was written. No test changes it: each has a copy of its chain. */
    @TempDir static Path written;

    private static Chain original;

    @TempDir Path directory;

    private final List<Entry> entries = new ArrayList<>();
    private ChainFile file;

    @BeforeAll
    static void writeThreeBlocks() throws IOException {
        try (ChronicleJournal journal = open(written)) {
            for (int index = 1; index <= COUNT; index++) {
                journal.append(entry(index, ALICE, "tiger"));
                if (index % BLOCK_ENTRIES == 0) {
                    // A chain that is opened begins a new block.
                    AuditChain.open(written, journal).advance(journal, index, nanos -> true);
                }
            }
        }
        original = new ChainFile(written).read().orElseThrow();
        assertEquals(3, original.blocks().size());
    }

    @BeforeEach
    void copy() throws IOException {
        file = new ChainFile(directory);
        file.replace(original);
        for (int index = 1; index <= COUNT; index++) {
            entries.add(entry(index, ALICE, "tiger"));
        }
    }

    @Test
    void shouldConfirmTheOriginal() throws IOException {
        List<Long> progress = new ArrayList<>();
        ChainHead ofOtherJournal = new ChainHead(new UUID(0, 0), 5, "other");

        Result result = verify(progress::add, ofOtherJournal, original.head());

        assertEquals(Optional.empty(), result.fault());
        assertEquals(List.of(1L, 9L, 9L), range(result));
        assertEquals(List.of(3L, 6L, 9L), progress);
    }

    @Test
    void shouldCompareEachHashThatWasKeptOfAnEntry() throws IOException {
        ChainHead other = new ChainHead(original.journal(), COUNT, "other");
        ChainHead earlier = ChainHead.of(original.journal(), 3, original.hashBefore(1));

        assertFault("the history up to entry 9 was rewritten", other, original.head());
        assertFault("after entry 3 up to entry 9 was rewritten", earlier, original.head(), other);
    }

    @Test
    void shouldNotVouchForEntriesBeforeTheChain() throws IOException {
        // given
        forge(entry(2, ALICE, "lion!"));
        file.replace(
                new Chain(
                        original.journal(),
                        false,
                        3,
                        original.hashBefore(1),
                        original.blocks().subList(1, 3)));

        // when
        Result result = verify(original.head());

        // then
        assertEquals(List.of(4L, 9L, 9L), range(result));
    }

    @Test
    void shouldFindEntriesThatTheChainSkips() throws IOException {
        // given a block that seems to be older than the journal, with the true hash of entry 6
        forge(entry(5, ALICE, "lion!"));
        ChainBlock second = original.blocks().get(1);
        file.write(1, List.of(new ChainBlock(0, 6, second.secret(), second.hash())));

        // when, then
        assertFault("the hash chain does not continue after entry 3", original.head());
    }

    @Test
    void shouldFindAnotherPast() throws IOException {
        file.replace(new Chain(original.journal(), false, 0, new byte[32], original.blocks()));

        assertFault("entries 1 to 3 were altered");
    }

    @Test
    void shouldFindAnotherAuthor() throws IOException {
        forge(entry(5, ALICE.workingFor("carol@pve", ALICE.apiRequest()), "tiger"));

        assertFault("entries 4 to 6 were altered");
    }

    @Test
    void shouldNameTheLastEntriesThatWereRemoved() throws IOException {
        entries.subList(7, COUNT).clear();

        assertFault("entries 8 to 9 are missing at the end");
    }

    @Test
    void shouldFindThatJournalAndChainWereShortened() throws IOException {
        entries.subList(6, COUNT).clear();
        file.replace(
                new Chain(
                        original.journal(),
                        false,
                        0,
                        original.startHash(),
                        original.blocks().subList(0, 2)));

        assertEquals(Optional.empty(), verify().fault());
        assertFault(
                "entry 9 is known elsewhere, but the hash chain ends at entry 6", original.head());
    }

    @Test
    void shouldFailWithoutTheChainOfThisJournal() throws IOException {
        file.replace(new Chain(new UUID(0, 0), false, 0, original.startHash(), List.of()));
        assertFault("belongs to another journal");

        Files.delete(file.path);
        assertFault("is missing, so no entry can be checked");
    }

    @Test
    void shouldRefuseABlockOfTooManyEntries() throws IOException {
        ChainBlock last = original.blocks().get(2);

        file.write(2, List.of(new ChainBlock(7, 6 + 4096, last.secret(), last.hash())));
        assertTrue(file.read().isPresent());

        file.write(2, List.of(new ChainBlock(7, 7 + 4096, last.secret(), last.hash())));
        assertThrows(ChainFile.UnreadableException.class, file::read);
    }

    @Test
    void shouldLetALinkStandOnlyForTheEntryThatItsRedactionLeft() throws IOException {
        // given
        Author masked = ALICE.workingFor(ALICE.apiUser(), "set <***>");
        try (ChronicleJournal journal = open(written)) {
            AuditChain.open(directory, journal)
                    .remove(
                            journal,
                            new TreeSet<>(),
                            entry -> entry.index() == 5 ? entry(5, masked, "tiger") : entry,
                            new TreeSet<>(List.of(5L)));
        }

        // when, then
        assertFault("entry 5 has a text that was to be removed");
        forge(entry(5, masked, "lion!"));
        assertFault("entries 4 to 5 were altered after their redaction");
        forge(entry(5, masked, "tiger"));
        Result result = verify(original.head());
        assertEquals(Optional.empty(), result.fault());
        assertEquals(List.of(5L), result.removedTextIndexes());
    }

    @Test
    void shouldLeaveNothingThatConfirmsAGuessOfARedactedContent() throws IOException {
        // given
        EntryHash hashes = new EntryHash(false);
        Entry secret = entries.get(4);
        byte[] salt = hashes.salt(original.blocks().get(1).secret(), secret.index());

        // when
        try (ChronicleJournal journal = open(written)) {
            AuditChain.open(directory, journal).removeContents(journal, new TreeSet<>(List.of(5L)));
        }

        // then only the salt that is gone leads from the content to its digest
        ChainBlock block = file.read().orElseThrow().blocks().get(1);
        byte[][] left = file.readContents(block).values();
        assertArrayEquals(left[1], hashes.contentDigest(salt, secret));
        for (byte[] guess :
                List.of(
                        left[0],
                        left[2],
                        hashes.salt(block.secret(), 5),
                        hashes.salt(original.blocks().get(0).secret(), 5))) {
            assertFalse(Arrays.equals(left[1], hashes.contentDigest(guess, secret)));
        }
    }

    @Test
    void shouldBeginEachChainAtRandomInAPrivateDirectory() throws IOException {
        // given
        Files.delete(file.path);

        // when
        try (ChronicleJournal journal = open(written)) {
            AuditChain.open(directory, journal);
        }

        // then
        assertFalse(Arrays.equals(original.startHash(), file.read().orElseThrow().startHash()));
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(file.path.getParent())));
    }

    @Test
    void shouldCoverTextsAlsoWhereTheyAreSalted() {
        Author other = ALICE.workingFor(ALICE.apiUser(), "set lion!");
        List<Entry> different =
                List.of(
                        line(ALICE, 6, "tiger"),
                        line(other, 6, "tiger"),
                        line(ALICE, 6, "lion!"),
                        line(ALICE, 5, "tiger"));
        EntryHash hashes = new EntryHash(true);

        long count =
                different.stream()
                        .map(entry -> HexFormat.of().formatHex(hashes.seal(new byte[32], entry)))
                        .distinct()
                        .count();

        assertEquals(different.size(), count);
    }

    @Test
    void shouldEndABlockAfter4096Entries() throws IOException {
        // given
        Path large = Files.createDirectory(directory.resolve("large"));
        try (ChronicleJournal journal = open(large)) {
            for (int index = 1; index <= 4097; index++) {
                journal.append(entry(index, Author.UNKNOWN, ""));
            }

            // when
            AuditChain.open(large, journal).advance(journal, 4097, nanos -> true);
        }

        // then
        assertEquals(
                List.of(4096L, 4097L),
                new ChainFile(large)
                        .read().orElseThrow().blocks().stream()
                                .map(ChainBlock::lastIndex)
                                .toList());
    }

    private static ChronicleJournal open(Path journal) throws IOException {
        return ChronicleJournal.open(JournalConfig.of(journal, "boot"), InstantSource.system());
    }

    private static Entry entry(long index, Author by, String content) {
        Mutation write = new Mutation.Write(Location.of("f"), 0, Names.toBytes(content));
        return new Entry(index, 0, 0, 0, 0, by, write);
    }

    private static Entry line(Author by, int priority, String text) {
        return new Entry(
                1, 0, 0, 0, 0, by, new Mutation.LogMessage(priority, 1, "a", "b", "c", text));
    }

    private void forge(Entry entry) {
        entries.set((int) entry.index() - 1, entry);
    }

    /** The first and last entry that fit, and the last one that a kept hash confirms. */
    private static List<Long> range(Result result) {
        return List.of(result.firstIndex(), result.lastIndex(), result.knownIndex());
    }

    private void assertFault(String part, ChainHead... known) throws IOException {
        Result result = verify(known);
        assertTrue(result.fault().orElse("").contains(part), result::toString);
    }

    private Result verify(ChainHead... known) throws IOException {
        return verify(count -> {}, known);
    }

    private Result verify(LongConsumer progress, ChainHead... known) throws IOException {
        InMemoryJournal journal = new InMemoryJournal();
        for (Entry entry : entries) {
            journal.append(entry);
        }
        try (ChainCheck check = new ChainCheck(directory)) {
            return check.run(original.journal(), journal, 0, List.of(known), progress);
        }
    }
}
