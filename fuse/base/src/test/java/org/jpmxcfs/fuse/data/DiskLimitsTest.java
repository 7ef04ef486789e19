package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskLimitsTest {
    private static final long MIB = 1 << 20;

    @Test
    void shouldMakeAnObserverGiveUpItsViewBeforeItHasToPause(@TempDir Path directory)
            throws IOException {
        // given a small disk, on which an observer is just above its pause
        DataDirectory data = new DataDirectory(directory);
        DiskLimits.setObserver(data, true);
        long foreignBytes = DiskLimits.of(data, directory).foreignBytes();
        long freeBytes = DiskLimits.LEFT_TO_PMXCFS_BYTES + MIB;

        // when
        DiskLimits limits = new DiskLimits(500 * MIB, freeBytes, freeBytes, MIB, foreignBytes);

        // then
        assertTrue(limits.isFull());
        assertTrue(limits.reserveBytes() > freeBytes);
        assertEquals(0, limits.derivedBytesMax());
    }

    @Test
    void shouldLeavePmxcfsAFloorWhenAnObserverWritesABase() {
        assertFalse(ofObserver(48 * MIB).hasSpaceForBase());
        assertTrue(ofObserver(50 * MIB).hasSpaceForBase());
        assertFalse(ofObserver(63 * MIB).hasSpaceToAdvanceBase());
        assertTrue(ofObserver(65 * MIB).hasSpaceToAdvanceBase());
        assertTrue(ofObserver(25 * MIB).hasSpaceToTrimArchive());
    }

    private static DiskLimits ofObserver(long freeBytes) {
        return new DiskLimits(
                400 * MIB, freeBytes, freeBytes, 8 * MIB, DiskLimits.LEFT_TO_PMXCFS_BYTES);
    }

    @Test
    void shouldBeLowIfOnlyRootCanStillWrite() {
        DiskLimits limits = new DiskLimits(100_000 * MIB, 0, 5_000 * MIB, MIB, 0);

        assertEquals(640 * MIB, limits.lackingBytes());
    }

    @Test
    void shouldLeaveNothingToPmxcfsAfterASwitchToTheService(@TempDir Path directory)
            throws IOException {
        DataDirectory data = new DataDirectory(directory);
        DiskLimits.setObserver(data, true);

        DiskLimits.setObserver(data, false);

        assertEquals(0, DiskLimits.of(data, directory).foreignBytes());
    }
}
