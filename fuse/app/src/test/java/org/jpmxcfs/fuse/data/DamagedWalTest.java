package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A crash during a flush leaves any part of SQLite's write-ahead log, and a disk can damage that
 * log. The journal has all its commits, so nothing is lost, and there is nothing to repair.
 */
@Tag("slow")
class DamagedWalTest {
    private static final String LOG = "config.db-wal";
    private static final String INDEX = "config.db-shm";
    private static final int HEADER_BYTES = 32;
    private static final int FRAME_HEADER_BYTES = 24;
    private static final int PAGE_BYTES = 512;
    private static final int FIRST_FRAME_END = HEADER_BYTES + FRAME_HEADER_BYTES + PAGE_BYTES;
    private static final int PAGE_SIZE_OFFSET = 8;

    /** The data directory of a node that was killed at the end of its first commit. */
    @TempDir private static Path killed;

    @TempDir private Path temp;

    record Damage(String name, UnaryOperator<byte[]> effect) {
        static Damage cutTo(int length) {
            return new Damage("cut to " + length + " bytes", log -> Arrays.copyOf(log, length));
        }

        static Damage flipped(int offset, int bit) {
            return new Damage(
                    "bit %d of byte %d flipped".formatted(bit, offset),
                    log -> {
                        log[offset] ^= (byte) (1 << bit);
                        return log;
                    });
        }

        void applyTo(Path file) throws IOException {
            Files.write(file, effect.apply(Files.readAllBytes(file)));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static List<Damage> mainDamages() {
        return List.of(
                Damage.cutTo(HEADER_BYTES),
                Damage.cutTo(FIRST_FRAME_END),
                Damage.flipped(0, 0),
                Damage.flipped(PAGE_SIZE_OFFSET, 0),
                new Damage("zeros", log -> new byte[log.length]),
                new Damage("random bytes", DamagedWalTest::randomized));
    }

    private static byte[] randomized(byte[] log) {
        TestSeed.random().nextBytes(log);
        return log;
    }

    @BeforeAll
    static void killNode(@TempDir Path running) throws IOException {
        try (StoredNode node = StoredNode.withoutTimedFlush(running)) {
            node.write("old", "in the database");
        }
        try (StoredNode node = StoredNode.withoutTimedFlush(running);
                DatabaseReader reader = node.materializer.store().reader()) {
            reader.pin(); // prevents the checkpoint
            node.write("new", "in the log");
            node.materializer.flush();
            node.copyTo(killed);
            Files.copy(running.resolve(INDEX), killed.resolve(INDEX));
        }
        assertTrue(Files.size(killed.resolve(LOG)) > FIRST_FRAME_END);
    }

    @ParameterizedTest
    @MethodSource("mainDamages")
    void shouldStartWithAllWrites(Damage damage) throws IOException {
        assertStarts(damaged(damage, temp), damage);
    }

    @ParameterizedTest
    @MethodSource("mainDamages")
    void shouldStartWhateverIsLeftOfTheIndexOfTheLog(Damage damage) throws IOException {
        List<Damage> ofIndex =
                List.of(Damage.cutTo(0), new Damage("random bytes", DamagedWalTest::randomized));
        for (Damage second : ofIndex) {
            DataDirectory data = damaged(damage, temp);
            second.applyTo(data.path().resolve(INDEX));
            assertStarts(data, second);
            FileTree.delete(data.path());
        }
        DataDirectory data = damaged(damage, temp);
        Files.delete(data.path().resolve(INDEX));
        assertStarts(data, damage);
    }

    @Test
    @LongTest(Subject.STORAGE)
    void shouldStartWithEachLengthOfTheLogAndEachFlippedBitOfItsHeaders() throws IOException {
        List<Damage> damages = new ArrayList<>();
        for (int length = 0; length <= FIRST_FRAME_END; length++) {
            damages.add(Damage.cutTo(length));
        }
        for (int bit = 0; bit < (HEADER_BYTES + FRAME_HEADER_BYTES) * Byte.SIZE; bit++) {
            damages.add(Damage.flipped(bit / Byte.SIZE, bit % Byte.SIZE));
        }
        for (Damage damage : damages) {
            DataDirectory data = damaged(damage, temp);
            assertStarts(data, damage);
            FileTree.delete(data.path());
        }
    }

    @ParameterizedTest
    @MethodSource("mainDamages")
    void shouldCheckExportAndRepairTheStoppedNode(Damage damage) throws IOException {
        // given
        DataDirectory data = damaged(damage, temp);

        // then
        assertChecksAndExports(data);
        assertSucceeds(CommandRun.on(data, "journal", "repair", "--yes"));
        assertStarts(data, damage);
    }

    @ParameterizedTest
    @MethodSource("mainDamages")
    @NeedsRoot
    void shouldCheckAndExportFromAReadOnlyDisk(Damage damage) throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(temp, 32)) {
            // given
            DataDirectory data = damaged(damage, disk.path());
            disk.makeReadOnly();

            // then
            assertChecksAndExports(data);
        }
    }

    @ParameterizedTest
    @MethodSource("mainDamages")
    @NeedsRoot
    void shouldServeOnAFullDiskAndWriteWhenThereIsSpace(Damage damage) throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(temp, 32)) {
            // given
            DataDirectory data = damaged(damage, disk.path());
            disk.fill();

            // when
            assertChecksAndExports(data);
            try (StoredNode node = StoredNode.withoutTimedFlush(data.path())) {
                assertHasAllWrites(node, damage);
                Files.delete(disk.path().resolve("ballast"));
                node.write("old", "replaced");
                node.materializer.flush();

                // then
                long inode = node.materializer.tree().find("old").inode();
                assertEquals("replaced".length(), node.materializer.store().read(inode).length);
            }
        }
    }

    private static DataDirectory damaged(Damage damage, Path parent) throws IOException {
        Path copy = parent.resolve("data");
        FileTree.copy(killed, copy);
        damage.applyTo(copy.resolve(LOG));
        return new DataDirectory(copy);
    }

    private static void assertStarts(DataDirectory data, Damage damage) throws IOException {
        try (StoredNode node = StoredNode.withoutTimedFlush(data.path())) {
            assertHasAllWrites(node, damage);
            node.write("next", "after the start");
            node.materializer.flush();
            assertEquals(node.lastIndex(), node.materializer.flushedIndex(), damage.name());
        }
    }

    private static void assertHasAllWrites(StoredNode node, Damage damage) {
        assertEquals(List.of(), node.repairs, damage.name());
        assertEquals("in the database", node.read("old"), damage.name());
        assertEquals("in the log", node.read("new"), damage.name());
    }

    private void assertChecksAndExports(DataDirectory data) throws IOException {
        assertSucceeds(CommandRun.on(data, "db", "check"));
        Path exported = Files.createDirectory(temp.resolve("exported"));
        assertSucceeds(
                CommandRun.on(data, "db", "export", exported.resolve("config.db").toString()));
        try (StoredNode node = StoredNode.open(exported)) {
            assertEquals("in the log", node.read("new"));
        }
    }

    private static void assertSucceeds(CommandRun run) {
        assertEquals(0, run.status(), run::toString);
        assertEquals("", run.err());
    }
}
