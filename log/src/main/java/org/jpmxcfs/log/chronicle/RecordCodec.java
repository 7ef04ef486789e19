package org.jpmxcfs.log.chronicle;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.EntryCodec;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.MalformedException;

/**
 * The binary form of a record in the journal, little-endian: a header, then its fields. It is an
 * entry, a ballot, the index up to which entries are final, the mark of a clean stop, or the first
 * record of a segment.
 *
 * <p>The header: CRC-32C of everything after it (4 bytes), length of the whole record (4), index of
 * the newest entry up to and including this record (8), format (1), kind (1), magic (2). Place and
 * meaning of these never change, so that any version can say which version wrote a journal.
 *
 * <p>An instance belongs to one thread and encodes entries without garbage. Decoding is total: any
 * bytes give a record or a {@link MalformedException}. Buffers are little-endian and hold the
 * record from 0 to their limit.
 */
final class RecordCodec {
    static final int CRC_AT = 0;
    static final int LENGTH_AT = 4;
    static final int INDEX_AT = 8;
    static final int FORMAT_AT = 16;
    static final int KIND_AT = 17;
    static final int MAGIC_AT = 18;
    static final int HEADER_BYTES = 20;

    static final int RECORD_BYTES_MAX = HEADER_BYTES + Limits.ENTRY_BYTES_MAX;
    static final int BOOT_ID_BYTES_MAX = 64;

    /** Reads "jp" in a dump. */
    private static final short MAGIC = 0x706a;

    private static final byte FORMAT = 1;

    /**
     * Format of the first record of a segment. It rises with the version of anything that a segment
     * contains, because an older program reads it first and refuses the whole segment. An unknown
     * entry further on would look like damage.
     */
    static final byte START_FORMAT = 4;

    /** An empty text and a byte, for what earlier versions noted of the previous writer. */
    private static final byte[] FORMER_FIELDS = {0, 0};

    /** By their bytes. Released versions write 1 for any doubt, and read other numbers like 1. */
    private static final List<Doubt> DOUBTS = List.of(Doubt.NONE, Doubt.ANYTHING, Doubt.UNSYNCED);

    static final byte STARTED = 1;
    static final byte APPENDED = 2;
    static final byte VOTED = 3;
    static final byte COMMITTED = 4;
    static final byte STOPPED = 5;

    private final CRC32C crc = new CRC32C();

    // --- encoding: each method fills target from 0 and returns the length of the record ----------

    int encodeEntry(Entry entry, ByteBuffer target) {
        begin(target);
        EntryCodec.encode(entry, target);
        return finish(APPENDED, entry.index(), target);
    }

    int encodeBallot(Ballot ballot, long lastIndex, ByteBuffer target) {
        begin(target);
        put(ballot, target);
        return finish(VOTED, lastIndex, target);
    }

    int encodeCommitted(long index, long lastIndex, ByteBuffer target) {
        begin(target);
        target.putLong(index);
        return finish(COMMITTED, lastIndex, target);
    }

    int encodeStopped(long lastIndex, ByteBuffer target) {
        begin(target);
        return finish(STOPPED, lastIndex, target);
    }

    int encodeStart(SegmentStart start, ByteBuffer target) {
        begin(target);
        target.putLong(start.journal().getMostSignificantBits());
        target.putLong(start.journal().getLeastSignificantBits());
        target.putLong(start.number()).putLong(start.firstIndex());
        target.put((byte) (start.restart() ? 1 : 0)).putLong(start.previousBytes());
        target.putLong(start.timeMillis());
        put(start.ballot(), target);
        target.putLong(start.committedIndex());
        put(start.boot().id(), target);
        target.put(FORMER_FIELDS);
        target.put((byte) DOUBTS.indexOf(start.boot().doubt()));
        return finish(STARTED, start.firstIndex() - 1, target);
    }

    private static void put(Ballot ballot, ByteBuffer target) {
        target.putLong(ballot.term()).putInt(ballot.votedFor());
    }

    private static void put(String text, ByteBuffer target) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        target.put((byte) bytes.length).put(bytes);
    }

    private static void begin(ByteBuffer target) {
        target.clear().position(HEADER_BYTES);
    }

    private int finish(byte kind, long index, ByteBuffer target) {
        int length = target.position();
        target.putInt(LENGTH_AT, length);
        target.putLong(INDEX_AT, index);
        target.put(FORMAT_AT, kind == STARTED ? START_FORMAT : FORMAT);
        target.put(KIND_AT, kind);
        target.putShort(MAGIC_AT, MAGIC);
        crc.reset();
        crc.update(target.flip().position(LENGTH_AT));
        target.putInt(CRC_AT, (int) crc.getValue());
        target.position(0);
        return length;
    }

    // --- reading the header ---------------------------------------------------------------------

    /** Length of the record that may begin at {@code start}; 0 if none can begin there. */
    static int possibleLength(ByteBuffer bytes, int start) {
        int length = bytes.getInt(start + LENGTH_AT);
        boolean isPossible =
                bytes.getShort(start + MAGIC_AT) == MAGIC
                        && length >= HEADER_BYTES
                        && length <= RECORD_BYTES_MAX;
        return isPossible ? length : 0;
    }

    /** Whether the bytes are one whole, undamaged record of any version. */
    boolean isIntact(ByteBuffer bytes) {
        int length = bytes.limit();
        if (length < HEADER_BYTES
                || bytes.getShort(MAGIC_AT) != MAGIC
                || bytes.getInt(LENGTH_AT) != length) {
            return false;
        }
        crc.reset();
        crc.update(bytes.position(LENGTH_AT));
        bytes.position(0);
        return bytes.getInt(CRC_AT) == (int) crc.getValue();
    }

    /** Whether an intact record has a format that this program does not know. */
    static boolean isNewer(ByteBuffer bytes) {
        return bytes.get(FORMAT_AT) > (bytes.get(KIND_AT) == STARTED ? START_FORMAT : FORMAT);
    }

    /** Index of the newest entry up to and including an intact record. */
    static long index(ByteBuffer bytes) {
        return bytes.getLong(INDEX_AT);
    }

    /** Index of the newest entry that precedes an intact record. */
    static long indexBefore(ByteBuffer bytes) {
        return index(bytes) - (isEntry(bytes) ? 1 : 0);
    }

    static byte kind(ByteBuffer bytes) {
        return bytes.get(KIND_AT);
    }

    static boolean isEntry(ByteBuffer bytes) {
        return bytes.get(KIND_AT) == APPENDED;
    }

    /** Index up to which an intact record declares entries committed; 0 for none. */
    static long committedIndex(ByteBuffer bytes) {
        boolean isMark =
                !isNewer(bytes)
                        && bytes.get(KIND_AT) == COMMITTED
                        && bytes.limit() >= HEADER_BYTES + Long.BYTES;
        return isMark ? bytes.getLong(HEADER_BYTES) : 0;
    }

    // --- decoding intact records of a known format ----------------------------------------------

    static Entry decodeEntry(ByteBuffer bytes) throws MalformedException {
        return EntryCodec.decode(bytes.position(HEADER_BYTES));
    }

    static Ballot decodeBallot(ByteBuffer bytes) {
        return ballot(bytes.position(HEADER_BYTES));
    }

    /** The first record of a segment; null if this is another one, or is malformed. */
    static SegmentStart decodeStart(ByteBuffer bytes) {
        try {
            return kind(bytes) == STARTED ? start(bytes.position(HEADER_BYTES)) : null;
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return null;
        }
    }

    private static SegmentStart start(ByteBuffer bytes) {
        UUID journal = new UUID(bytes.getLong(), bytes.getLong());
        long number = bytes.getLong();
        long firstIndex = bytes.getLong();
        boolean restart = bytes.get() != 0;
        long previousBytes = bytes.getLong();
        long timeMillis = bytes.getLong();
        Ballot ballot = ballot(bytes);
        long committedIndex = bytes.getLong();
        String bootId = text(bytes);
        text(bytes); // see FORMER_FIELDS
        bytes.get();
        int doubt = Byte.toUnsignedInt(bytes.get());
        SegmentStart.Boot boot =
                new SegmentStart.Boot(
                        bootId, doubt < DOUBTS.size() ? DOUBTS.get(doubt) : Doubt.ANYTHING);
        return new SegmentStart(
                journal,
                number,
                firstIndex,
                restart,
                previousBytes,
                timeMillis,
                ballot,
                committedIndex,
                boot);
    }

    private static Ballot ballot(ByteBuffer bytes) {
        return new Ballot(bytes.getLong(), bytes.getInt());
    }

    private static String text(ByteBuffer bytes) {
        byte[] text = new byte[Byte.toUnsignedInt(bytes.get())];
        bytes.get(text);
        return new String(text, StandardCharsets.US_ASCII);
    }
}
