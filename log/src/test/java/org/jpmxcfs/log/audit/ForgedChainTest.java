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
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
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
    private final List<String> readers = new ArrayList<>();
    private ChainFile file;

    @BeforeAll
    static void writeThreeBlocks() throws IOException {
        try (ChronicleJournal journal = open(written)) {
            for (int index = 1; index <= COUNT; index++) {
                journal.append(entry(index, ALICE, "tiger"));
                if (index % BLOCK_ENTRIES == 0) {
                    // A chain that is opened begins a new block.
                    AuditChain.open(written, journal).advance(journal, index, _ -> true);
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
        assertEquals(List.of("opened", "closed"), readers);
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
        forge(entry(5, ALICE, "lion!"));
        assertEquals(List.of(4L, 3L, 0L), range(verify()));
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

    /** Kept hashes up to a replaced state may be of other entries, so they need not fit. */
    @Test
    void shouldFindEntriesThatPassForAReplacedState() throws IOException {
        // given
        List<ChainBlock> blocks = new ArrayList<>(original.blocks());
        blocks.add(0, ChainBlock.ofReplacedState(1, COUNT, original.startHash()));
        store(blocks);

        // when, then
        assertFault(
                "the hash chain does not continue after entry 9",
                new ChainHead(original.journal(), COUNT, "of the true history"));
    }

    @Test
    void shouldAcceptAGapAmongTheEntriesThatRetentionHasDropped() throws IOException {
        // given a chain that was behind when entries 1 to 6 were dropped
        ChainBlock first = original.blocks().get(0);
        ChainBlock behind = new ChainBlock(1, 3, first.secret(), original.hashBefore(2));
        List<ChainBlock> blocks = List.of(behind, original.blocks().get(2));
        store(blocks);
        entries.subList(0, 6).clear();

        // when
        Result result = verify(original.head());

        // then
        assertEquals(Optional.empty(), result.fault());
        assertEquals(List.of(7L, 9L, 9L), range(result));
    }

    @Test
    void shouldAcceptOtherHashesOfTheEntriesThatAStateHasReplaced() throws IOException {
        // given a node that had entries up to 6, and then got a tree as of entry 3
        List<ChainBlock> blocks = new ArrayList<>(original.blocks());
        blocks.set(0, new ChainBlock(1, 6, blocks.getFirst().secret(), new byte[32]));
        blocks.add(1, ChainBlock.ofReplacedState(1, 3, original.hashBefore(1)));
        store(blocks);
        entries.subList(0, 3).clear();

        // when
        Result result = verify(new ChainHead(original.journal(), 6, "replaced"), original.head());

        // then
        assertEquals(Optional.empty(), result.fault());
        assertEquals(List.of(4L, 9L, 9L), range(result));
        assertEquals(Optional.of(3L), result.replacedIndex());
    }

    @Test
    void shouldNameALossAndConfirmTheWholeBlocksBeforeIt() throws IOException {
        file.write(2, List.of(ChainBlock.ofLoss(7, 9, original.hashBefore(2))));
        assertEquals(6, verify().lastIndex());

        file.write(2, List.of(ChainBlock.ofLoss(5, 6, original.hashBefore(2))));
        entries.subList(4, COUNT).clear();
        assertFault("entries 5 to 6 were missing when the node was started");
        assertEquals(3, verify().lastIndex());
    }

    @Test
    void shouldFindAGapAfterABlockOfOneEntry() throws IOException {
        // given
        EntryHash hashes = new EntryHash(false);
        byte[] secret = original.blocks().getFirst().secret();
        byte[] digest = hashes.contentDigest(hashes.salt(secret, 1), entries.getFirst());
        byte[] hash = hashes.next(original.startHash(), entries.getFirst(), digest);
        file.write(0, List.of(new ChainBlock(1, 1, secret, hash)));

        // when, then
        assertFault("the hash chain does not continue after entry 1");
    }

    @Test
    void shouldCountTheEntriesThatNoChainCovers() throws IOException {
        store(List.of());
        assertEquals(COUNT, verify().newerCount());

        Files.delete(file.path);
        assertEquals(COUNT, verify().newerCount());
    }

    @Test
    void shouldLetAContentStayBesideARedactedTextOnlyIfTextsAreSalted() throws IOException {
        Author masked = ALICE.workingFor(ALICE.apiUser(), "set <***>");
        forge(entry(5, masked, "tiger"));
        try (ChronicleJournal journal = open(written)) {
            AuditChain.open(directory, journal).removeContents(journal, new TreeSet<>(List.of(5L)));
            assertFault("entry 5 has a content that was to be removed");

            Files.delete(file.path);
            AuditChain salted = AuditChain.openWithSaltedTexts(directory, journal);
            salted.advance(journal, COUNT, _ -> true);
            salted.removeContents(journal, new TreeSet<>(List.of(5L)));
        }

        assertEquals(Optional.empty(), verify().fault());
        forge(entry(5, ALICE, "lion!"));
        assertFault("entry 5 has a content that was to be removed");
    }

    @Test
    void shouldCoverALogLineOnlyByItsDigestIfTextsAreSalted() {
        EntryHash hashes = new EntryHash(true);
        byte[] any = new byte[32];

        assertArrayEquals(
                hashes.next(any, line(ALICE, 6, "tiger"), any),
                hashes.next(any, line(ALICE, 6, "<***>"), any));
    }

    @Test
    void shouldCoverTheAuthorOfALargeEntry() {
        EntryHash hashes = new EntryHash(false);
        String large = "x".repeat(100_000);

        assertFalse(
                Arrays.equals(
                        hashes.seal(new byte[32], entry(1, ALICE, large)),
                        hashes.seal(new byte[32], entry(1, Author.UNKNOWN, large))));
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
    void shouldNameAnEntryThatWasRemovedFromTheMiddle() throws IOException {
        entries.remove(4);

        assertFault("entry 5 is missing");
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
            AuditChain.open(large, journal).advance(journal, 4097, _ -> true);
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

    private void store(List<ChainBlock> blocks) throws IOException {
        file.replace(new Chain(original.journal(), false, 0, original.startHash(), blocks));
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
        return verify(_ -> {}, known);
    }

    private Result verify(LongConsumer progress, ChainHead... known) throws IOException {
        EntrySource journal = new Listed(entries, readers);
        try (ChainCheck check = new ChainCheck(directory)) {
            return check.run(
                    original.journal(),
                    journal,
                    journal.firstIndex() - 1,
                    List.of(known),
                    progress);
        }
    }

    /** Unlike a journal, it can lack an entry. */
    private record Listed(List<Entry> entries, List<String> readers) implements EntrySource {
        @Override
        public long firstIndex() {
            return entries.getFirst().index();
        }

        @Override
        public long lastIndex() {
            return entries.getLast().index();
        }

        @Override
        public JournalReader reader(long fromIndex, RecordPosition near) {
            Iterator<Entry> rest =
                    entries.stream().filter(entry -> entry.index() >= fromIndex).iterator();
            readers.add("opened");
            return new JournalReader() {
                @Override
                public Entry next() {
                    return rest.hasNext() ? rest.next() : null;
                }

                @Override
                public void close() {
                    readers.add("closed");
                }
            };
        }
    }
}
