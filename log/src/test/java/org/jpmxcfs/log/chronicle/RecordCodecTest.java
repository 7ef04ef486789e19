package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.UUID;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The records that journals hold. A header is CRC, length, index, format, kind and magic. */
class RecordCodecTest {
    private static final Ballot BALLOT = new Ballot(6, 7);
    private static final Entry ENTRY = new Entry(9, 2, 3, 4, 5, new Mutation.TermOpened());

    private final RecordCodec codec = new RecordCodec();
    private final ByteBuffer bytes = ByteBuffer.allocate(256).order(ByteOrder.LITTLE_ENDIAN);

    @Test
    void shouldKeepTheFormOfAnEntry() throws MalformedException {
        int length = codec.encodeEntry(ENTRY, bytes);

        assertForm(
                "db9a1255 3b000000 0900000000000000 01 02 6a70"
                        + "01 0900000000000000 0200000000000000" // version, index, term
                        + "03000000 0400000000000000 0500000000000000" // origin, request, time
                        + "010a", // mutation
                length);
        assertEquals(9, RecordCodec.index(bytes));
        assertEquals(8, RecordCodec.indexBefore(bytes));
        assertEquals(0, RecordCodec.committedIndex(bytes));
        assertEquals(ENTRY, RecordCodec.decodeEntry(bytes));
    }

    @Test
    void shouldKeepTheFormOfABallot() {
        int length = codec.encodeBallot(BALLOT, 9, bytes);

        assertForm(
                "f9fa4e81 20000000 0900000000000000 01 03 6a70"
                        + "0600000000000000 07000000", // term, vote
                length);
        assertEquals(9, RecordCodec.indexBefore(bytes));
        assertEquals(BALLOT, RecordCodec.decodeBallot(bytes));
    }

    @Test
    void shouldKeepTheFormOfACommitMark() {
        int length = codec.encodeCommitted(8, 9, bytes);

        assertForm(
                "a0e0bd36 1c000000 0900000000000000 01 04 6a70"
                        + "0800000000000000", // commit index
                length);
        assertEquals(8, RecordCodec.committedIndex(bytes));
    }

    @Test
    void shouldKeepTheFormOfACleanStop() {
        int length = codec.encodeStopped(9, bytes);

        assertForm("7e03ce80 14000000 0900000000000000 01 05 6a70", length);
    }

    @Test
    void shouldKeepTheFormOfTheStartOfASegment() {
        SegmentStart start = start(true, Doubt.UNSYNCED);

        int length = codec.encodeStart(start, bytes);

        assertForm(
                "fa6b1a24 5f000000 0900000000000000 04 01 6a70"
                        + "0100000000000000 0200000000000000" // journal
                        + "0300000000000000 0a00000000000000 01" // number, first index, restart
                        + "0400000000000000 0500000000000000" // previous size, time
                        + "0600000000000000 07000000 0800000000000000" // ballot, commit index
                        + "026964 0000 02", // boot id, unused, doubt
                length);
        assertEquals(start, RecordCodec.decodeStart(bytes));
    }

    @ParameterizedTest
    @CsvSource({"0, NONE", "1, ANYTHING", "2, UNSYNCED", "3, ANYTHING", "255, ANYTHING"})
    void shouldReadEachDoubtAndAssumeTheWorstOfAnUnknownOne(int code, Doubt doubt) {
        int length = codec.encodeStart(start(false, Doubt.NONE), bytes);

        bytes.put(length - 1, (byte) code);

        assertEquals(start(false, doubt), RecordCodec.decodeStart(bytes));
    }

    @Test
    void shouldDetectEachFlippedBit() {
        int length = codec.encodeEntry(ENTRY, bytes);
        assertTrue(codec.isIntact(bytes));

        for (int bit = 0; bit < 8 * length; bit++) {
            byte original = bytes.get(bit / 8);
            bytes.put(bit / 8, (byte) (original ^ (1 << (bit % 8))));
            assertFalse(codec.isIntact(bytes), "bit " + bit);
            bytes.put(bit / 8, original);
        }
    }

    @Test
    void shouldRefuseATruncatedRecord() {
        int length = codec.encodeStart(start(false, Doubt.NONE), bytes);

        assertNull(RecordCodec.decodeStart(bytes.limit(length - 1)));
        for (int kept = 0; kept < length; kept++) {
            assertFalse(codec.isIntact(bytes.limit(kept)), kept + " bytes");
        }
    }

    @Test
    void shouldNotTakeACommitIndexFromANewerFormat() {
        codec.encodeCommitted(8, 9, bytes);

        bytes.put(RecordCodec.FORMAT_AT, (byte) 2);

        assertTrue(RecordCodec.isNewer(bytes));
        assertEquals(0, RecordCodec.committedIndex(bytes));
    }

    @Test
    void shouldFindRecordsOfEveryLegalLengthAfterDamage() {
        int shortest = RecordCodec.HEADER_BYTES;
        int longest = RecordCodec.RECORD_BYTES_MAX;

        assertEquals(shortest, lengthFoundAfterDamage(shortest));
        assertEquals(longest, lengthFoundAfterDamage(longest));
        assertEquals(0, lengthFoundAfterDamage(shortest - 1));
        assertEquals(0, lengthFoundAfterDamage(longest + 1));
    }

    private int lengthFoundAfterDamage(int lengthInHeader) {
        codec.encodeStopped(9, bytes);
        bytes.putInt(RecordCodec.LENGTH_AT, lengthInHeader);
        ByteBuffer segment = ByteBuffer.allocate(200).order(ByteOrder.LITTLE_ENDIAN);
        segment.position(100).put(bytes);
        return RecordCodec.possibleLength(segment, 100);
    }

    private void assertForm(String hex, int length) {
        assertEquals(hex.replace(" ", ""), HexFormat.of().formatHex(bytes.array(), 0, length));
        assertTrue(codec.isIntact(bytes));
        assertFalse(RecordCodec.isNewer(bytes));
    }

    private static SegmentStart start(boolean isRestart, Doubt doubt) {
        SegmentStart.Boot boot = new SegmentStart.Boot("id", doubt);
        return new SegmentStart(new UUID(1, 2), 3, 10, isRestart, 4, 5, BALLOT, 8, boot);
    }
}
