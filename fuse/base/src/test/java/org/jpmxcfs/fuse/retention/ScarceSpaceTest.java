package org.jpmxcfs.fuse.retention;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.data.SmallDisk;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.util.DiskSpace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of journal and archive when their disk fills. */
@NeedsRoot
@Tag("slow")
class ScarceSpaceTest {
    private static final History LIMITS = new History(Duration.ofDays(1), 1 << 30);
    private static final String STATUS = "ha/manager_status";
    private static final String GRANT = "acl:1:/:eve@pve:Administrator:";

    @TempDir private Path directory;
    private final Random random = new Random(1);
    private final AtomicLong nanoTime = new AtomicLong();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAllHistoryWhileNoWriteLacksSpace(boolean isObserver) throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 96);
                StoredNode node = StoredNode.open(disk.path())) {
            archiveGrantAmidStatus(node);
            long archiveBytes = node.archive.diskBytes();
            DiskLimits.setObserver(node.data(), isObserver);
            Retention retention = retention(node);

            for (int mebibytes : new int[] {12, 6, 0}) {
                disk.fillExcept(mebibytes << 20);
                assertFalse(retention.drop());
            }

            assertEquals(1, node.journal.firstIndex());
            assertEquals(archiveBytes, node.archive.diskBytes());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveUpOnlyTheSegmentsThatAWriteNeedsUnlessItObserves(boolean isObserver)
            throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path());
                Retention retention = retention(node)) {
            rewrite(node, "notes", 3);
            node.write("user.cfg", GRANT);
            rewrite(node, "notes", 3);
            DiskLimits.setObserver(node.data(), isObserver);
            fillWithReserve(disk, node);
            retention.guardSpace();

            if (isObserver) {
                assertThrows(AssertionError.class, () -> save(node));
                assertEquals(1, node.journal.firstIndex());
            } else {
                save(node);
                assertTrue(node.journal.firstIndex() > 1);
                assertTrue(retention.loss().contains("was deleted"), retention::loss);
            }
            assertTrue(hasGrant(node));
        }
    }

    @Test
    void shouldMakeSpaceForASnapshotOnlyIfItDoesNotFit() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path());
                Retention retention = retention(node)) {
            rewrite(node, "notes", 6);
            node.journal.setSpaceCheck(() -> assertDoesNotThrow(retention::drop));
            disk.fillExcept(2 << 20);

            node.journal.awaitSpace(1 << 20);
            assertEquals(1, node.journal.firstIndex());

            node.journal.awaitSpace(3 << 20);
            assertTrue(DiskSpace.freeBytes(disk.path()) >= 3 << 20);
        }
    }

    @Test
    void shouldKeepAHistoryThatIsTooSmallToHelpAWrite() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path());
                Retention retention = retention(node)) {
            node.write("user.cfg", GRANT);
            node.journal.endSegment();
            node.create("notes");
            node.materializer.flush();
            fillWithReserve(disk, node);
            retention.guardSpace();

            assertThrows(AssertionError.class, () -> save(node));

            assertTrue(hasGrant(node));
            assertEquals("", retention.loss());
        }
    }

    @Test
    void shouldDeleteSegmentsOnceAMinuteWhileAnotherProgramTakesTheFreedSpace() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path());
                Retention retention = retention(node)) {
            rewrite(node, "notes", 6);
            node.journal.setSpaceCheck(() -> {
                assertDoesNotThrow(retention::drop);
                assertDoesNotThrow(disk::fill);
            });
            fillWithReserve(disk, node);

            assertThrows(AssertionError.class, () -> save(node));
            long first = node.journal.firstIndex();
            assertThrows(AssertionError.class, () -> save(node));
            assertEquals(first, node.journal.firstIndex());

            nanoTime.addAndGet(Duration.ofMinutes(1).toNanos());
            retention.guardSpace();
            save(node);
            assertTrue(node.journal.firstIndex() > first);
        }
    }

    @Test
    void shouldApplyASizeLimitOnAFullDiskAndKeepTheRest() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path());
                Retention retention = retention(node, LIMITS.withBytes(4 << 20))) {
            rewrite(node, "notes", 6);
            node.write("user.cfg", GRANT);
            rewrite(node, "notes", 1);
            disk.fill();

            assertTrue(retention.drop());

            assertTrue(node.journal.stat().diskBytes() <= 4 << 20);
            assertTrue(hasGrant(node));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveUpTheOldestArchivedChangesForAWriteUnlessItObserves(boolean isObserver)
            throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 96);
                StoredNode node = StoredNode.open(disk.path());
                Retention retention = retention(node)) {
            leaveHistoryToArchive(node);
            long archiveBytes = node.archive.diskBytes();
            DiskLimits.setObserver(node.data(), isObserver);
            Files.delete(node.data().journal().resolve(".queue/reserve"));
            disk.fill();
            retention.guardSpace();

            Executable save = () -> node.write("large", "n".repeat(500_000));

            if (isObserver) {
                assertThrows(AssertionError.class, save);
                assertEquals(archiveBytes, node.archive.diskBytes());
            } else {
                assertDoesNotThrow(save);
                long left = node.archive.diskBytes();
                assertTrue(left > 0 && left < archiveBytes, left + " of " + archiveBytes);
                try (OpenPast past = OpenPast.of(node.data())) {
                    assertFalse(past.changesOf("user.cfg").isEmpty());
                }
            }
        }
    }

    @Test
    void shouldGiveUpArchivedChangesOnlyOnceWhileAnotherProgramTakesTheFreedSpace()
            throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path())) {
            // given
            leaveHistoryToArchive(node);
            Retention retention = retention(node);
            node.journal.setSpaceCheck(() -> {
                assertDoesNotThrow(retention::drop);
                assertDoesNotThrow(disk::fill);
            });
            Files.delete(node.data().journal().resolve(".queue/reserve"));
            disk.fill();
            long archiveBytes = node.archive.diskBytes();
            byte[] content = new byte[500_000];
            random.nextBytes(content);
            Executable save =
                    () -> node.submit(new Mutation.Write(Location.of("small"), 0, content));

            // when
            assertThrows(AssertionError.class, save);
            long left = node.archive.diskBytes();
            assertThrows(AssertionError.class, save);

            // then
            assertTrue(left > 0 && left < archiveBytes, left + " of " + archiveBytes);
            assertEquals(left, node.archive.diskBytes());
        }
    }

    @Test
    void shouldGiveUpTheArchiveIfTheJournalHasNoSpaceForANewSegment() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 96);
                StoredNode node = StoredNode.withoutTimedFlush(disk.path(), LIMITS);
                Retention retention = retention(node)) {
            rewrite(node, "notes", 3);
            node.archiveAll();
            assertEquals(1, node.journal.stat().segments().size());
            Files.delete(node.data().journal().resolve(".queue/reserve"));
            disk.fill();
            retention.guardSpace();

            node.write("notes", "n".repeat(500_000));

            assertEquals(Optional.empty(), node.archive.state());
        }
    }

    @Test
    void shouldStopArchivingLargeFilesBeforeTheDiskIsFull() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 64);
                StoredNode node = StoredNode.open(disk.path())) {
            rewrite(node, "notes", 30);
            disk.fillExcept(17 << 20);

            retention(node, LIMITS.withBytes(24 << 20)).drop();

            assertTrue(node.archive.lastIndex() > 0);
            assertTrue(node.archive.diskBytes() < (8 << 20), () -> node.archive.diskBytes() + " B");
            assertEquals("", node.archive.trouble());
        }
    }

    @Test
    void shouldGiveUpAJournalThatHasJustFilledBtrfs() throws IOException {
        try (SmallDisk disk = SmallDisk.btrfs(directory);
                StoredNode node = StoredNode.open(disk.path())) {
            Retention retention = retention(node);
            assertFalse(retention.drop());
            rewrite(node, "notes", 12);
            fillWithReserve(disk, node);
            node.journal.setSpaceCheck(() -> assertDoesNotThrow(retention::drop));

            saveUntilRefusedOrHelped(node);

            assertTrue(node.journal.firstIndex() > 1);
            assertTrue(node.journal.stat().diskBytes() > 4 << 20);
            retention.close();
        }
    }

    @Test
    void shouldKeepAnOlderJournalWhileASnapshotHoldsAllSpace() throws IOException {
        try (SmallDisk disk = SmallDisk.btrfs(directory);
                StoredNode node = StoredNode.open(disk.path());
                Retention retention = retention(node)) {
            assertFalse(retention.drop());
            rewrite(node, "notes", 12);
            assertFalse(retention.drop());
            nanoTime.addAndGet(Duration.ofMinutes(1).toNanos());
            disk.snapshot();
            disk.fill();
            node.journal.setSpaceCheck(() -> assertDoesNotThrow(retention::drop));

            saveUntilRefusedOrHelped(node);

            assertEquals(1, node.journal.firstIndex());
        }
    }

    /** Another program has taken the journal's reserve, too. */
    private static void fillWithReserve(SmallDisk disk, StoredNode node) throws IOException {
        Files.delete(node.data().journal().resolve(".queue/reserve"));
        disk.fill();
    }

    /** One entry that needs more space than a segment has in advance. */
    private Outcome trySave(StoredNode node) {
        byte[] content = new byte[500_000];
        random.nextBytes(content);
        return node.trySubmit(new Mutation.Write(Location.of("notes"), 0, content));
    }

    private void save(StoredNode node) {
        assertTrue(trySave(node).isDone());
    }

    /** A full btrfs may still take some writes. */
    private void saveUntilRefusedOrHelped(StoredNode node) {
        boolean isSaved = true;
        while (isSaved && node.journal.firstIndex() == 1) {
            isSaved = trySave(node).isDone();
        }
    }

    private static boolean hasGrant(StoredNode node) throws IOException {
        try (OpenPast past = OpenPast.of(node.data())) {
            return !past.changesOf("user.cfg").isEmpty();
        }
    }

    private void leaveHistoryToArchive(StoredNode node) throws IOException {
        rewrite(node, "notes", 6);
        node.write("notes", "short");
        node.write("user.cfg", GRANT);
        node.archiveAll();
        node.archive.protection().storeTrees(() -> false);
        node.journal.endSegment();
        node.write("small", "text");
        node.materializer.flush();
        node.dropJournalUpTo(node.lastIndex());
    }

    private void archiveGrantAmidStatus(StoredNode node) throws IOException {
        node.makeDirectory("ha");
        node.write("user.cfg", GRANT);
        rewrite(node, STATUS, 12);
        node.archiveAll();
    }

    /** Saves contents of half a mebibyte that hardly compress. */
    private void rewrite(StoredNode node, String path, int mebibytes) throws IOException {
        byte[] noise = new byte[384 << 10];
        for (int i = 0; i < 2 * mebibytes; i++) {
            random.nextBytes(noise);
            node.write(path, Base64.getEncoder().encodeToString(noise));
        }
        node.journal.sync(node.lastIndex());
        node.materializer.flush();
    }

    private Retention retention(StoredNode node) {
        return retention(node, LIMITS);
    }

    private Retention retention(StoredNode node, History limits) {
        return new Retention(
                limits.on(node.data()),
                node.journal,
                node.materializer,
                node.archive,
                node.data(),
                InstantSource.system(),
                nanoTime::get,
                JournalPeers.NONE);
    }
}
