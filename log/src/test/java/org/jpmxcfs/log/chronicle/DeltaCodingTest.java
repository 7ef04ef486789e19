package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.Deflater;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.Sha256;
import org.junit.jupiter.api.Test;

class DeltaCodingTest {
    private static final int PART_BYTES = 64 << 10;

    private final DeltaCoding coding = new DeltaCoding();

    @Test
    void shouldLeaveAThirdOfTheStatusFilesOfACluster() {
        // given
        byte[] plain = statusFiles();
        byte[] coded = new byte[plain.length];

        // when
        coding.encode(plain, plain.length, coded);

        // then
        assertTrue(3 * deflatedBytes(coded) < deflatedBytes(plain));
        coding.decode(coded, coded.length);
        assertArrayEquals(plain, coded);
    }

    @Test
    void shouldRestoreAnyBytes() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        boolean isAnyCoded = false;
        for (int round = 0; round < 500; round++) {
            // given parts of documents, whole and not, that may end anywhere
            byte[] plain = statusFiles();
            int length = random.nextInt(PART_BYTES / 8);
            for (int i = random.nextInt(20); i > 0; i--) {
                plain[random.nextInt(length + 1)] = (byte) random.nextInt();
            }
            byte[] coded = new byte[plain.length];

            // when
            coding.encode(plain, length, coded);
            isAnyCoded |= !Arrays.equals(plain, 0, length, coded, 0, length);
            coding.decode(coded, length);

            // then
            assertArrayEquals(
                    Arrays.copyOf(plain, length), Arrays.copyOf(coded, length), "seed " + seed);
        }
        assertTrue(isAnyCoded);
    }

    @Test
    void shouldLeaveUnusedSpaceAsItIs() {
        // given
        byte[] plain = new byte[PART_BYTES];
        byte[] coded = new byte[PART_BYTES];
        Arrays.fill(coded, (byte) 1);

        // when
        coding.encode(plain, PART_BYTES, coded);

        // then
        assertArrayEquals(plain, coded);
    }

    /** A round trip misses a change of both directions, which makes stored segments unreadable. */
    @Test
    void shouldCodeAsReleasedVersionsDo() {
        // given records of each small size, twice, between metadata documents of Chronicle
        ByteBuffer part = ByteBuffer.allocate(PART_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        Random contents = new Random(1);
        int metadata = 1 << 30;
        for (int pass = 0; pass < 2; pass++) {
            for (int size = 1; size <= 80; size++) {
                byte[] document = new byte[size];
                for (int word : new int[] {metadata | size, size}) {
                    contents.nextBytes(document);
                    part.putInt(word).put(document);
                    part.position((part.position() + 3) & ~3);
                }
            }
        }
        byte[] plain = Arrays.copyOf(part.array(), part.position());
        byte[] coded = new byte[plain.length];

        // when
        coding.encode(plain, plain.length, coded);

        // then: recorded from version ef56f7e1
        assertEquals(
                "6fd4c70e1670a43e549addcb05c5b83a53fdfac90aa45c3d0f5abf251530b552",
                HexFormat.of().formatHex(Sha256.of(coded)));
        coding.decode(coded, coded.length);
        assertArrayEquals(plain, coded);
    }

    /** Documents as Chronicle writes them, one for each step of a replaced file. */
    private static byte[] statusFiles() {
        ByteBuffer part = ByteBuffer.allocate(PART_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer frame = ByteBuffer.allocate(4 << 10).order(ByteOrder.LITTLE_ENDIAN);
        RecordCodec codec = new RecordCodec();
        long index = 4711;
        while (part.remaining() > 1 << 10) {
            int node = (int) (index / 3 % 3);
            String path = "nodes/node" + node + "/lrm_status";
            Location temporary = Location.of(path + ".tmp.130" + node);
            byte[] status = ("{\"state\":\"active\",\"timestamp\":" + index / 3 + "}").getBytes();
            for (Mutation step :
                    new Mutation[] {
                        new Mutation.Create(temporary),
                        new Mutation.Write(Location.of(index), 0, status),
                        new Mutation.Rename(temporary, Location.of(path))
                    }) {
                Author by = new Author(0, Author.NO_LOGIN, 1300 + node, "pve-ha-lrm");
                Entry entry = new Entry(index, 0, 0, 0, 1_000_000 + 731 * index, by, step);
                int length = codec.encodeEntry(entry, frame);
                part.putInt(length).put(frame.slice(0, length));
                part.position((part.position() + 3) & ~3);
                index++;
            }
        }
        return part.array();
    }

    private static int deflatedBytes(byte[] bytes) {
        Deflater deflater = new Deflater();
        deflater.setInput(bytes);
        deflater.finish();
        int count = deflater.deflate(new byte[2 * bytes.length]);
        deflater.end();
        return count;
    }
}
