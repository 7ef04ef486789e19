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
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.fuse.data.BaseDraft;
import org.jpmxcfs.fuse.data.DataDirectory;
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
    void shouldKeepTheReserveAndAllChangesWhileHaWritesItsStatus(boolean isObserver)
            throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, isObserver ? 156 : 28);
                StoredNode node = StoredNode.open(disk.path())) {
            DiskLimits.setObserver(node.data(), isObserver);
            Retention retention = retention(node);
            grantAmidStatus(node, 0);

            for (int round = 0; round < 8; round++) {
                rewrite(node, STATUS, 2);
                retention.drop();
                assertFalse(DiskLimits.of(node.data()).isLow());
            }

            assertTrue(node.journal.firstIndex() > 1);
            assertTrue(hasGrant(node));
            assertEquals("", retention.loss());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldArchiveAlthoughTheJournalHasTakenNearlyAllSpace(boolean isObserver)
            throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 80);
                StoredNode node = StoredNode.open(disk.path())) {
            DiskLimits.setObserver(node.data(), isObserver);
            grantAmidStatus(node, 12);
            long freeBytes = (isObserver ? 37L : 4L) << 20;
            disk.fillExcept(freeBytes);

            assertTrue(retention(node).drop());

            assertTrue(DiskSpace.freeBytes(disk.path()) > freeBytes + (2 << 20));
            assertTrue(hasGrant(node));
        }
    }

    @Test
    void shouldFreeTheNewestSegmentOfAnObserverThatHasPaused() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 256);
                StoredNode node = StoredNode.withoutTimedFlush(disk.path(), LIMITS)) {
            DiskLimits.setObserver(node.data(), true);
            grantAmidStatus(node, 8);
            assertEquals(1, node.journal.stat().segments().size());
            disk.fillExcept(DiskLimits.LEFT_TO_PMXCFS_BYTES - (2 << 20));
            Retention retention = retention(node);

            assertFalse(retention.drop());
            node.journal.finishSegmentEnd();
            assertTrue(retention.drop());

            assertTrue(DiskSpace.freeBytes(disk.path()) > DiskLimits.LEFT_TO_PMXCFS_BYTES);
            assertTrue(hasGrant(node));
        }
    }

    @Test
    void shouldTakeNoneOfTheLastSpaceFromPmxcfs() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path())) {
            DiskLimits.setObserver(node.data(), true);
            grantAmidStatus(node, 6);
            disk.fillExcept(20 << 20);
            Retention retention = retention(node);

            assertFalse(retention.drop());
            assertFalse(retention.advanceArchive());

            assertEquals(Optional.empty(), node.archive.state());
        }
    }

    @Test
    void shouldKeepWhatAnAbsentMemberLacksUntilTheDiskIsNearlyFull() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path())) {
            grantAmidStatus(node, 1);
            long shared = node.lastIndex();
            rewrite(node, STATUS, 8);
            Retention retention = retention(node, LIMITS, peersAt(shared));

            disk.fillExcept(12 << 20);
            retention.drop();
            assertTrue(node.journal.firstIndex() <= shared + 1);

            disk.fillExcept(6 << 20);
            assertTrue(retention.drop());
            assertTrue(node.journal.firstIndex() > shared + 1);
        }
    }

    @Test
    void shouldKeepOnlyAsMuchForAnAbsentMemberAsItWouldBeSent() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 64);
                StoredNode node = StoredNode.open(disk.path())) {
            grantAmidStatus(node, 22);
            disk.fillExcept(10 << 20);

            assertTrue(retention(node, LIMITS, peersAt(0)).drop());

            long bytes = node.journal.stat().diskBytes();
            assertTrue(bytes > 16 << 20 && bytes < 19 << 20, bytes + " B");
        }
    }

    private static JournalPeers peersAt(long sharedIndex) {
        return new JournalPeers(index -> index, _ -> true, () -> sharedIndex);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForTheAuditTrailForAMinuteAtMost(boolean isStuck) throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path())) {
            // given
            grantAmidStatus(node, 6);
            disk.fillExcept(12 << 20);
            AtomicLong hashed = new AtomicLong();
            Retention retention = retention(node).awaiting(index -> index <= hashed.get());
            assertFalse(retention.drop());
            assertEquals(1, node.journal.firstIndex());

            // when
            if (isStuck) {
                nanoTime.addAndGet(Duration.ofMinutes(1).toNanos());
            } else {
                hashed.set(node.lastIndex());
            }

            // then
            assertTrue(retention.drop());
        }
    }

    @Test
    void shouldKeepWhatCannotBeArchivedWhileNoWriteLacksSpace() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path())) {
            grantAmidStatus(node, 6);
            Retention retention = retention(node);

            for (long bytes : new long[] {2 << 20, 0}) {
                disk.fillExcept(bytes);
                assertFalse(retention.drop());
            }

            assertEquals(1, node.journal.firstIndex());
        }
    }

    @Test
    void shouldLoseNoChangeForWritesWhileAnotherProgramTakesAllFreedSpace() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.open(disk.path());
                Retention retention = retention(node)) {
            // given
            node.create("notes");
            grantAmidStatus(node, 12);
            for (int mebibytes : new int[] {5, 4, 3}) {
                disk.fillExcept(mebibytes << 20);
                retention.drop();
            }
            long first = node.journal.firstIndex();
            fillWithReserve(disk, node);
            retention.guardSpace();

            // when
            save(node);

            // then
            assertTrue(first > 1 && node.journal.firstIndex() > first);
            assertEquals("", retention.loss());
            assertTrue(hasGrant(node));
            disk.free(); // closing writes the database
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300 << 10})
    void shouldKeepTheEntriesThatTheDatabaseLacks(int freeBytes) throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48);
                StoredNode node = StoredNode.withoutTimedFlush(disk.path(), LIMITS);
                Retention retention = retention(node)) {
            // given an ended segment with a small tree, and no space to write the present one
            node.create("notes");
            for (int i = 0; i < 4; i++) {
                save(node);
            }
            node.write("notes", "short");
            node.journal.endSegment();
            save(node);
            node.journal.setSpaceCheck(() -> assertDoesNotThrow(retention::drop));
            Files.delete(node.data().journal().resolve(".queue/reserve"));
            disk.fillExcept(freeBytes);

            // when
            Outcome outcome =
                    node.trySubmit(new Mutation.Write(Location.of("notes"), 0, new byte[1 << 20]));
            long flushedIndex = node.materializer.flushedIndex();
            disk.free();

            // then
            assertEquals(1, node.journal.firstIndex());
            assertEquals(0, flushedIndex);
            assertTrue(Files.exists(node.data().base()));
            assertFalse(outcome.isDone());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheRemainingHistoryOverAStopOnAFullDisk(boolean isOfEarlierVersion)
            throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 48)) {
            // given a next base that the disk has no space for
            Path draft;
            try (StoredNode node = StoredNode.open(disk.path())) {
                rewrite(node, "notes", 3);
                node.write("user.cfg", GRANT);
                rewrite(node, "notes", 1);
                JournalPeers takingSpace =
                        new JournalPeers(
                                index -> {
                                    assertDoesNotThrow(() -> node.journal.discardBefore(index));
                                    assertDoesNotThrow(disk::fill);
                                    return index;
                                },
                                _ -> true);
                Retention freeing = retention(node, LIMITS, takingSpace);
                node.journal.setSpaceCheck(() -> assertDoesNotThrow(freeing::drop));
                fillWithReserve(disk, node);
                trySave(node);
                freeing.close();
                draft = BaseDraft.recover(node.data(), node.journal).orElseThrow().directory();
                disk.free();
            }
            if (isOfEarlierVersion) {
                Path unnamed = Files.createTempDirectory(Path.of("/dev/shm"), "jpmxcfs-");
                Files.move(draft.resolve("base.db"), unnamed.resolve("base.db"));
                draft = unnamed;
            }

            // when
            try (StoredNode node = StoredNode.open(disk.path())) {
                // then
                assertTrue(node.journal.firstIndex() > 1);
                assertTrue(hasGrant(node));
                assertEquals(List.of(), node.repairs);
                assertFalse(Files.exists(draft));
            }
        }
    }

    @Test
    void shouldDeleteOnlyItsOwnUnneededDraftAtAStart() throws IOException {
        DataDirectory data = new DataDirectory(directory.resolve("node"));
        StoredNode.open(data.path()).close();
        BaseDraft own = BaseDraft.create(data);
        Files.copy(data.base(), own.file());
        BaseDraft ofCopy = BaseDraft.create(new DataDirectory(directory.resolve("copy")));
        try {
            Files.copy(data.base(), ofCopy.file());

            StoredNode.open(data.path()).close();

            assertFalse(Files.exists(own.directory()));
            assertTrue(Files.exists(ofCopy.file()));
        } finally {
            ofCopy.delete();
        }
    }

    @Test
    void shouldGiveUpTheOldestChangesIfChangesHaveFilledTheDisk() throws IOException {
        try (SmallDisk disk = SmallDisk.tmpfs(directory, 96);
                StoredNode node = StoredNode.open(disk.path());
                Retention retention = retention(node)) {
            rewrite(node, "notes", 24);
            leaveHistoryToArchive(node);
            rewrite(node, "notes", 2);
            long first = node.journal.firstIndex();
            fillWithReserve(disk, node);
            node.journal.setSpaceCheck(() -> assertDoesNotThrow(retention::drop));

            save(node);

            assertTrue(retention.loss().contains("before entry"), retention::loss);
            assertEquals(first, node.journal.firstIndex());
            disk.free(); // closing writes the database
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

    private void grantAmidStatus(StoredNode node, int mebibytes) throws IOException {
        node.makeDirectory("ha");
        node.write("user.cfg", GRANT);
        rewrite(node, STATUS, mebibytes);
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
        return retention(node, limits, JournalPeers.NONE);
    }

    private Retention retention(StoredNode node, History limits, JournalPeers peers) {
        return new Retention(
                limits.on(node.data()),
                node.journal,
                node.materializer,
                node.archive,
                node.data(),
                InstantSource.system(),
                nanoTime::get,
                peers);
    }
}
