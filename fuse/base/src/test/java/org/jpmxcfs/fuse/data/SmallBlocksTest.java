package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A full disk whose blocks are smaller than memory pages. If SQLite builds the index of its log
 * there, the process dies of {@code SIGBUS}.
 */
@NeedsRoot
@Tag("slow")
class SmallBlocksTest {
    /** Enough for one block of each page of an index, but not for the whole pages. */
    private static final int FREED_BYTES = 12 << 10;

    @TempDir private Path directory;

    /** SQLite truncates an index that it finds, and so frees its blocks. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotBuildTheIndexInTooFewBlocks(boolean hasIndex) throws IOException {
        try (SmallDisk disk = SmallDisk.smallBlocks(directory)) {
            // given
            Path database = disk.path().resolve("config.db");
            SqliteStore.open(database).close();
            Path index = Files.write(disk.path().resolve("config.db-shm"), new byte[FREED_BYTES]);
            disk.fillToLastBlock();
            if (!hasIndex) {
                Files.delete(index);
                DurableFiles.sync(disk.path());
            }
            UUID journal = UUID.randomUUID();

            // when
            try (SqliteStore store = SqliteStore.open(database)) {
                assertThrows(StoreException.class, () -> store.setJournal(journal));
                Files.delete(disk.path().resolve("ballast"));
                DurableFiles.sync(disk.path());
                store.setJournal(journal);

                // then
                assertEquals(Optional.of(journal), store.position().journalId());
            }
        }
    }
}
