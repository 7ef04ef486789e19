package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.sqlite.CommitReader.Commit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommitReaderTest {
    private static final byte INTERIOR = 5;
    private static final byte LEAF = 13;
    private static final int CHANGES = 5_000;
    private static final int BEHIND_MAX = 50; // the log holds a few hundred

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"NONE", "FULL"})
    @Tag("slow")
    void shouldFindEachChangeOnceAlsoOverCheckpoints(String autoVacuum) throws Exception {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        Path file = directory.resolve("config.db");
        PeerDatabase.edit(file, "PRAGMA auto_vacuum=" + autoVacuum, "VACUUM");
        List<PeerDatabase.Change> expected = new ArrayList<>();
        int seen = 0;
        try (PeerDatabase peer = new PeerDatabase(file, 1);
                CommitReader reader = new CommitReader(file)) {
            while (reader.next() != null) {
                // The table itself.
            }
            for (int i = 0; i < CHANGES; i++) {
                expected.add(peer.change(random));
                boolean isFar = expected.size() - seen == BEHIND_MAX;
                if (isFar || random.nextInt(BEHIND_MAX) == 0 || i == CHANGES - 1) {
                    for (; seen < expected.size(); seen++) {
                        Commit commit = reader.next();
                        assertTrue(commit != null, "change " + seen + ", seed " + seed);
                        check(expected.get(seen), commit, "change " + seen + ", seed " + seed);
                    }
                    assertNull(reader.next());
                }
            }
        }
    }

    @Test
    void shouldGiveNoRowThatATreeCannotHold() throws Exception {
        Path file = directory.resolve("config.db");
        try (PeerDatabase peer = new PeerDatabase(file, 1);
                CommitReader reader = new CommitReader(file)) {
            long inode = peer.create(0, "n".repeat(Limits.NAME_BYTES_MAX + 1));

            Commit last = null;
            for (Commit next = reader.next(); next != null; next = reader.next()) {
                last = next;
            }

            assertEquals(inode, last.version(inode));
            assertNull(last.row(inode));
        }
    }

    @Test
    void shouldReadATableWhoseRootIsItsOwnChild() throws Exception {
        WalTarget target = new WalTarget(directory);
        ByteBuffer files = ByteBuffer.wrap(target.seeds().get(1));
        int root = 1 + WalTarget.PAGE_BYTES;
        assertEquals(INTERIOR, files.get(root));

        files.putInt(root + 8, 2); // the last child

        assertTrue(target.accepts(files.array()), "the first child has the root's row");
    }

    @ParameterizedTest
    @ValueSource(ints = {-8, 0, 7, 1 << 30})
    void shouldReadNothingOfALogWithAnImpossiblePageSize(int size) throws Exception {
        WalTarget target = new WalTarget(directory);
        ByteBuffer files = ByteBuffer.wrap(target.seeds().get(0));

        files.putInt(1 + files.get(0) * WalTarget.PAGE_BYTES + 8, size);

        assertFalse(target.accepts(files.array()));
    }

    @Test
    @Tag("slow")
    void shouldGiveARowOrNoneWhicheverByteOfItsPageIsDamaged() throws Exception {
        WalTarget target = new WalTarget(directory);
        byte[] whole = target.seeds().get(0);
        int leaf = whole.length - WalTarget.PAGE_BYTES;
        while (whole[leaf] != LEAF) {
            leaf -= WalTarget.FRAME_HEADER_BYTES + WalTarget.PAGE_BYTES;
        }
        int withoutRoot = 0;

        for (int at = leaf; at < leaf + WalTarget.PAGE_BYTES; at++) {
            byte[] damaged = whole.clone();
            damaged[at] = (byte) 0xff;
            withoutRoot += target.accepts(damaged) ? 0 : 1;
        }

        assertTrue(withoutRoot > 0 && withoutRoot < WalTarget.PAGE_BYTES, withoutRoot + " without");
    }

    private static void check(PeerDatabase.Change expected, Commit commit, String change) {
        assertEquals(expected.version(), commit.row(0).version(), change);
        assertEquals(
                expected.removed() == 0 ? Set.of() : Set.of(expected.removed()),
                commit.removed(),
                change);
        if (expected.changed() != null) {
            Transfer.Row row = commit.row(expected.changed().inode());
            assertEquals(expected.version(), row.version(), change);
            assertEquals(expected.changed().name(), row.name(), change);
            assertArrayEquals(expected.changed().data(), row.data(), change);
        }
    }
}
