package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member must store its mark before it can free a full disk. */
@NeedsRoot
class FullDiskMarkTest {
    @TempDir Path directory;

    @Test
    void shouldStoreEachMarkWhileAnotherProgramTakesAllFreedSpace() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 1)) {
            Path file = disk.path().resolve("mark.json");
            MarkFile.join(file);

            for (long index : List.of(1_000L, 2L, 30L)) {
                disk.fill();
                MarkFile.found(file, markAt(index));

                assertEquals(markAt(index), MarkFile.open(file).mark());
            }
        }
    }

    @Test
    void shouldLeaveABackupOfHardLinksUnchanged() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 1)) {
            Path file = disk.path().resolve("mark.json");
            MarkFile marks = MarkFile.found(file, markAt(1));
            Path backup = Files.createLink(disk.path().resolve("backup"), file);
            String backedUp = Files.readString(backup);

            for (int i = 0; i < 3; i++) {
                disk.fill();
                marks.rejoin();
            }

            assertTrue(MarkFile.open(file).isNewcomer());
            assertEquals(backedUp, Files.readString(backup));
        }
    }

    @Test
    void shouldKeepItsSpaceThroughCrashesBetweenTheRenamesOfAnExchange() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 1)) {
            Path file = disk.path().resolve("mark.json");
            MarkFile.join(file);

            for (long index : List.of(1L, 2L, 3L)) {
                Files.move(
                        file.resolveSibling("mark.json.spare"),
                        file.resolveSibling("mark.json.replaced"));
                disk.fill();
                MarkFile.found(file, markAt(index));

                assertEquals(markAt(index), MarkFile.open(file).mark());
            }
        }
    }

    private static SnapshotMetadata markAt(long index) {
        return new SnapshotMetadata(index, 1, List.of());
    }
}
