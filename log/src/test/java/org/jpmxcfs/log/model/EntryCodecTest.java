package org.jpmxcfs.log.model;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EntryCodecTest {
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(Limits.ENTRY_BYTES_MAX);

    @Test
    void shouldReadBackEntriesOfEveryKind() throws Exception {
        long seed = TestSeed.get();
        RandomEntries entries = new RandomEntries(new SplittableRandom(seed));
        for (int i = 1; i <= 5000; i++) {
            // given
            Entry entry = entries.entry(i);
            // when
            Entry read = EntryCodec.decode(encoded(entry));
            // then
            assertEquals(entry, read, "seed " + seed);
        }
    }

    /** The two forms of one entry, as journals of earlier versions and of this one hold them. */
    @Test
    void shouldKeepTheFormsThatJournalsHold() throws Exception {
        // given
        Mutation mutation = new Mutation.Write(new Location(7, "a/\u00ff"), 8, new byte[] {9, 10});
        Author author = new Author(0, 1000, 4711, "qm");
        Entry first = new Entry(2, 3, 4, 5, 6, mutation);
        Entry second = new Entry(2, 3, 4, 5, 6, author, mutation);
        Entry third = new Entry(2, 3, 4, 5, 6, author.workingFor("alice", "pat"), mutation);
        String fixed =
                "0200000000000000" // index
                        + "0300000000000000" // term
                        + "04000000" // origin
                        + "0500000000000000" // request
                        + "0600000000000000"; // time
        String by = "0e" + "00000000" + "e8030000" + "67120000" + "716d";
        String what =
                "0103" // version and kind
                        + ("0700000000000000" + "0300" + "612fff") // where
                        + "0800000000000000"
                        + ("02000000" + "090a");
        // when, then
        assertForm("01" + fixed + what, first);
        assertForm("02" + fixed + by + what, second);
        assertForm("03" + fixed + by + "05616c696365" + "03706174" + what, third);
    }

    private void assertForm(String hex, Entry entry) throws MalformedException {
        byte[] golden = HexFormat.of().parseHex(hex);
        ByteBuffer bytes = encoded(entry);
        byte[] written = new byte[bytes.remaining()];
        bytes.get(written);
        assertArrayEquals(golden, written);
        assertEquals(entry, EntryCodec.decode(ByteBuffer.wrap(golden)));
    }

    @Test
    void shouldRefuseARequestWithoutItsUser() {
        // given
        Author author = new Author(0, 0, 1, "init").workingFor("a", "b");
        ByteBuffer bytes = encoded(new Entry(1, 2, 3, 4, 5, author, new Mutation.TermOpened()));
        int userAt = 37 + 1 + 12 + "init".length();
        // when
        bytes.put(userAt, (byte) 0); // the request would begin within the user
        // then
        assertThrows(MalformedException.class, () -> EntryCodec.decode(bytes));
    }

    @Test
    void shouldRefuseAuthorsThatCannotBe() {
        // given
        Author author = new Author(0, 0, 1, "init");
        Entry entry = new Entry(1, 2, 3, 4, 5, author, new Mutation.TermOpened());
        int lengthAt = 37;
        int[] lengths = {0, 11, 15, 17, 255};
        // when, then
        for (int length : lengths) {
            ByteBuffer bytes = encoded(entry);
            bytes.put(lengthAt, (byte) length);
            assertThrows(MalformedException.class, () -> EntryCodec.decode(bytes), "" + length);
        }
    }

    @Test
    void shouldCarryAWholeFileAtTheLongestPath() throws Exception {
        // given
        byte[] data = new byte[Limits.FILE_BYTES_MAX];
        Location at = Location.of("n".repeat(Limits.PATH_BYTES_MAX));
        String longest = "u".repeat(Limits.API_TEXT_BYTES_MAX);
        Author author =
                new Author(1, 2, 3, "p".repeat(Limits.PROGRAM_BYTES_MAX))
                        .workingFor(longest, longest);
        Entry entry = new Entry(1, 0, 0, 0, 0, author, new Mutation.Write(at, 0, data));
        // when
        Entry read = EntryCodec.decode(encoded(entry));
        // then
        assertEquals(entry, read);
    }

    @Test
    void shouldCarryTheLargestPartsOfATransfer() throws Exception {
        // given
        String name = "n".repeat(Limits.NAME_BYTES_MAX);
        byte[] data = new byte[Limits.FILE_BYTES_MAX];
        Entry row = new Entry(1, 0, 0, 0, 0, new Transfer.Row(9, 8, 7, 6, 5, false, name, data));
        long[] inodes = new long[Limits.DROPPED_INODES_MAX + 1];
        Entry drop = new Entry(2, 0, 0, 0, 0, Transfer.Dropped.of(inodes).get(0));
        // when, then
        assertEquals(row, EntryCodec.decode(encoded(row)));
        assertEquals(drop, EntryCodec.decode(encoded(drop)));
        assertEquals(2, Transfer.Dropped.of(inodes).size());
    }

    @Test
    void shouldWriteATransferInTheVersionThatItCameWith() {
        // given
        Entry row =
                new Entry(
                        1, 0, 0, 0, 0, new Transfer.Row(1, 2, 3, 4, 5, false, "a", new byte[] {6}));
        // when
        ByteBuffer bytes = encoded(row);
        // then
        byte[] mutation = new byte[bytes.remaining() - 37];
        bytes.position(37).get(mutation);
        assertEquals(
                "020d0100000000000000020000000000000003000000000000000400000005000000080100"
                        + "610100000006",
                HexFormat.of().formatHex(mutation));
    }

    @Test
    void shouldRefuseToEncodeMoreThanAFile() {
        // given
        byte[] data = new byte[Limits.FILE_BYTES_MAX + 1];
        Entry entry = new Entry(1, 0, 0, 0, 0, new Mutation.Write(Location.of("f"), 0, data));
        // when, then
        assertThrows(IllegalArgumentException.class, () -> encoded(entry));
    }

    @Test
    void shouldRefuseNamesThatAreNotBytes() {
        // given
        Entry entry = new Entry(1, 0, 0, 0, 0, new Mutation.Create(Location.of("\u20ac")));
        // when, then
        assertThrows(IllegalArgumentException.class, () -> encoded(entry));
    }

    @Test
    void shouldSayWhenTheBufferIsTooSmall() {
        // given
        Entry entry = new Entry(1, 0, 0, 0, 0, new Mutation.Create(Location.of("name")));
        // when, then
        assertThrows(
                BufferOverflowException.class,
                () -> EntryCodec.encode(entry, ByteBuffer.allocate(40)));
    }

    @Test
    void shouldRefuseANewerVersionByName() {
        // given
        ByteBuffer bytes =
                encoded(new Entry(1, 0, 0, 0, 0, new Mutation.Create(Location.of("name"))));
        bytes.put(0, (byte) 4);
        // when
        MalformedException e =
                assertThrows(MalformedException.class, () -> EntryCodec.decode(bytes));
        // then
        assertEquals("entry of version 4; this program reads 1 to 3", e.getMessage());
    }

    /** Two forms of one value would have two checksums. */
    @Test
    void shouldRefuseAKindInAVersionThatItIsNotWrittenIn() {
        // given
        ByteBuffer old = encoded(new Entry(1, 0, 0, 0, 0, new Mutation.TermOpened())).duplicate();
        old.put(37, (byte) 2);
        ByteBuffer part = ByteBuffer.wrap(new byte[64]);
        EntryCodec.encode(new Entry(1, 0, 0, 0, 0, new Transfer.Dropped(new long[0])), part);
        part.flip().put(37, (byte) 1);

        // when, then
        for (ByteBuffer bytes : List.of(old, part)) {
            assertThrows(MalformedException.class, () -> EntryCodec.decode(bytes));
        }
    }

    @Test
    @Tag("slow")
    void shouldGiveAValueOrARefusalForAnyBytes() {
        // given
        long seed = TestSeed.get();
        MutationCodecFuzz fuzz = new MutationCodecFuzz(seed);
        // when
        try {
            fuzz.run(50_000);
        } catch (RuntimeException e) {
            throw new AssertionError("seed " + seed, e);
        }
        // then
        assertTrue(fuzz.refused() > 25_000, "seed " + seed + " refused " + fuzz.refused());
    }

    @Test
    void shouldCarryAProcessWithoutAName() throws Exception {
        Entry entry = new Entry(1, 2, 3, 4, 5, new Author(0, 0, 7, ""), new Mutation.TermOpened());

        assertEquals(entry, EntryCodec.decode(encoded(entry)));
    }

    /** Members send each author in the long form. */
    @Test
    void shouldCarryAnAuthorWithoutAnApiUserInTheLongForm() throws Exception {
        Author author = new Author(0, 1000, 4711, "qm");

        AuthorCodec.encodeLong(author, buffer);

        assertEquals(author, AuthorCodec.decodeLong(buffer.flip()));
    }

    @ParameterizedTest
    @CsvSource({"NODE, 010b, 01", "WITNESS, 0412, 03", "STANDBY, 0412, 04"})
    void shouldWriteOnlyNodesInTheFormThatOlderVersionsRead(
            Member.Kind kind, String versionAndCode, String duty) throws Exception {
        Member member = new Member(1, "n", "h", 2, false, kind).withVote(true);
        Entry entry = new Entry(0, 0, 0, 0, 0, new Mutation.MembersChanged(List.of(member)));

        String fixed = "01" + "00".repeat(36);
        assertForm(fixed + versionAndCode + "010100000001006e0100680200" + duty, entry);
    }

    @ParameterizedTest
    @CsvSource({
        "01 7f, unknown kind 127",
        "02 0c 09 01000000 0200000000000000 0000, unknown source 9",
        "02 0e 02000000 0700000000000000, 2 inodes",
        "01 0b 01 01000000 01006e 010068 0200 06, member with vote 6",
        "01 01 0000000000000000 0200612f, path is not in normal form",
        "01 03 0000000000000000 010061 ffffffffffffffff 00000000, offset -1",
        "01 04 0000000000000000 010061 ffffffffffffffff, size -1"
    })
    void shouldRefuseADamagedMutationAndNameTheField(String hex, String reason) {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));

        Exception e = assertThrows(MalformedException.class, () -> MutationCodec.decode(bytes));

        assertTrue(e.getMessage().contains(reason), e.getMessage());
    }

    /** A value that overflows its field would be acknowledged, and misread at the next start. */
    @Test
    void shouldCarryEachFieldUpToItsLimitAndRefuseMore() throws Exception {
        byte[] none = {};
        Member member = new Member(1, "n", "h", 1, true);

        assertLimit(Limits.U32_MAX, n -> new Mutation.SetMtime(Location.of(1), n));
        assertLimit(7, n -> new Mutation.LogMessage((int) n, 1, "", "", "", ""));
        assertLimit(255, n -> new Mutation.LogMessage(6, 1, text(n), "", "", ""));
        assertLimit(255, n -> new Mutation.LogMessage(6, 1, "", text(n), "", ""));
        assertLimit(255, n -> new Mutation.LogMessage(6, 1, "", "", text(n), ""));
        assertLimit(4096, n -> new Mutation.LogMessage(6, 1, "", "", "", text(n)));
        assertLimit(64, n -> new Mutation.MembersChanged(Collections.nCopies((int) n, member)));
        assertLimit(255, n -> onlyMember(member.withName(text(n))));
        assertLimit(255, n -> onlyMember(new Member(1, "n", text(n), 1, true)));
        assertLimit(65535, n -> onlyMember(new Member(1, "n", "h", (int) n, true)));
        assertLimit(4096, n -> new Transfer.Begun(Transfer.Source.NODE, 1, 1, text(n)));
        assertLimit(Limits.U32_MAX, n -> new Transfer.Row(1, 0, 1, 1, n, false, "f", none));
        assertLimit(1024, n -> new Transfer.Row(1, 0, 1, 1, 1, false, text(n), none));
        assertLimit(0, n -> new Transfer.Row(1, 0, 1, 1, 1, true, "d", new byte[(int) n]));
        assertLimit(65536, n -> new Transfer.Dropped(new long[(int) n]));
    }

    @Test
    void shouldRefuseAnAuthorThatCouldNotBeReadBack() {
        assertThrows(IllegalArgumentException.class, () -> new Author(0, 0, 1, text(64)));
        assertThrows(IllegalArgumentException.class, () -> new Author(0, 0, 1, "p", text(256), ""));
        assertThrows(
                IllegalArgumentException.class, () -> new Author(0, 0, 1, "p", "u", text(256)));
    }

    private void assertLimit(long limit, LongFunction<Mutation> withValue)
            throws MalformedException {
        Entry entry = new Entry(1, 0, 0, 0, 0, withValue.apply(limit));
        assertEquals(entry, EntryCodec.decode(encoded(entry)));
        assertThrows(IllegalArgumentException.class, () -> withValue.apply(limit + 1));
    }

    private static Mutation onlyMember(Member member) {
        return new Mutation.MembersChanged(List.of(member));
    }

    private static String text(long length) {
        return "x".repeat((int) length);
    }

    private ByteBuffer encoded(Entry entry) {
        buffer.clear();
        EntryCodec.encode(entry, buffer);
        return buffer.flip();
    }
}
