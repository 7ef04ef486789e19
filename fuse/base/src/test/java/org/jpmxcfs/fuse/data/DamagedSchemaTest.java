package org.jpmxcfs.fuse.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A flipped bit can turn the header or the definition of a table into another one that SQLite
 * accepts. {@code -Dflips=N} tries more bits than the usual sample.
 */
@Tag("slow")
class DamagedSchemaTest {
    private static final int PAGE_BYTES = 512;
    private static final int WRITE_VERSION_AT = 18;
    private static final int RESERVED_BYTES_AT = 20;

    @TempDir private Path temp;

    private Path stopped;
    private Path killed;
    private String digest;

    @BeforeEach
    void makeNodes() throws IOException {
        stopped = temp.resolve("stopped");
        killed = temp.resolve("killed");
        try (StoredNode node = StoredNode.withoutTimedFlush(Files.createDirectory(stopped))) {
            node.write("storage.cfg", "dir: local");
            node.materializer.flush();
            node.write("user.cfg", "only in the journal after a kill");
            digest = node.digest();
            node.copyTo(killed);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "folded_index | folded_Index",
                "typeof(parent) | typeob(parent)",
                "typeof(mtime)=='integer' | typeof(mtime)=='hnteger'",
                "data BLOB | dauA BLOB",
                "replies BLOB | rep,ies BLOB"
            })
    void shouldPredictAndRebuildTheDatabaseAtTheStart(String intact, String flipped)
            throws IOException {
        for (Path directory : List.of(stopped, killed)) {
            // given
            Path database = directory.resolve("config.db");
            FileTime written = Files.getLastModifiedTime(database);
            String bytes = Files.readString(database, ISO_8859_1);
            assertTrue(bytes.contains(intact));
            Files.writeString(database, bytes.replace(intact, flipped), ISO_8859_1);
            Files.setLastModifiedTime(database, written);

            // when
            DatabaseVerdict predicted = predict(directory);
            try (StoredNode node = StoredNode.open(directory)) {

                // then
                assertEquals(DatabaseVerdict.DAMAGED, predicted);
                assertEquals(digest, node.digest());
                assertTrue(node.repairs.toString().contains("rebuilt"), node.repairs::toString);
            }
            assertFalse(Files.readString(database, ISO_8859_1).contains(flipped));
        }
    }

    @Test
    void shouldStartAndFlushWhicheverBitHasFlipped() throws IOException {
        List<String> failures = new ArrayList<>();
        for (Path origin : List.of(stopped, killed)) {
            // given
            List<Integer> all = bitsOfHeaderAndSchema(origin.resolve("config.db"));
            Collections.shuffle(all, TestSeed.random());
            List<Integer> bits =
                    new ArrayList<>(List.of(8 * WRITE_VERSION_AT, 8 * RESERVED_BYTES_AT));
            bits.addAll(all.subList(0, Math.min(all.size(), Integer.getInteger("flips", 15))));

            // when
            for (int bit : bits) {
                try {
                    startAndFlush(origin, bit);
                } catch (IOException | RuntimeException | AssertionError e) {
                    failures.add("%s, bit %d: %s".formatted(origin.getFileName(), bit, e));
                }
            }
        }

        // then
        assertEquals(List.of(), failures);
    }

    private void startAndFlush(Path origin, int bit) throws IOException {
        Path copy = temp.resolve("copy");
        FileTree.delete(copy);
        DamagedFiles.copyDirectory(origin, copy);
        Path database = copy.resolve("config.db");
        FileTime written = Files.getLastModifiedTime(database);
        byte[] bytes = Files.readAllBytes(database);
        bytes[bit / 8] ^= (byte) (1 << (bit % 8));
        Files.write(database, bytes);
        Files.setLastModifiedTime(database, written);
        long last;
        try (StoredNode node = StoredNode.withoutTimedFlush(copy)) {
            assertEquals(digest, node.digest());
            node.write("new.cfg", "x".repeat(2 * PAGE_BYTES));
            node.delete("storage.cfg");
            node.materializer.flush();
            last = node.lastIndex();
        }
        assertEquals(last, DatabasePosition.indexOf(database));
    }

    /** The bits of the first page, and of the pages with a definition. */
    private static List<Integer> bitsOfHeaderAndSchema(Path database) throws IOException {
        String bytes = Files.readString(database, ISO_8859_1);
        List<Integer> bits = new ArrayList<>();
        for (int at = 0; at < bytes.length(); at += PAGE_BYTES) {
            if (at == 0 || bytes.substring(at, at + PAGE_BYTES).contains(" NOT NULL")) {
                IntStream.range(8 * at, 8 * (at + PAGE_BYTES)).forEach(bits::add);
            }
        }
        return bits;
    }

    private DatabaseVerdict predict(Path directory) throws IOException {
        Path copy = temp.resolve("predicted-" + directory.getFileName());
        DamagedFiles.copyDirectory(directory, copy);
        return Recovery.withDefaults(new DataDirectory(copy), _ -> {})
                .examination()
                .examine(Optional.empty(), Examination.Depth.PREDICTION)
                .database();
    }
}
