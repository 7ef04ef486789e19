package org.jpmxcfs.fuse.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jpmxcfs.fuse.data.DiskLimits;
import org.junit.jupiter.api.Test;

/** Sizes are in MiB, on a disk of which 512 should stay free. */
class UnreturnedSpaceTest {
    private final UnreturnedSpace space = new UnreturnedSpace();

    @Test
    void shouldCountDeletedSegmentsAsFreeOnce() {
        assertEquals(400, countedFree(400, 1_000));
        assertEquals(500, countedFree(400, 900));
        assertEquals(500, countedFree(460, 900));
        assertEquals(500, countedFree(500, 900));
    }

    @Test
    void shouldNotCountWhatOtherProgramsTake() {
        countedFree(400, 1_000);
        assertEquals(300, countedFree(300, 1_000));
        assertEquals(300, countedFree(200, 900));
    }

    @Test
    void shouldNoticeSpaceThatTheJournalHasTakenAgain() {
        countedFree(400, 1_000);
        countedFree(400, 900);
        assertEquals(400, countedFree(400, 1_000));
    }

    private long countedFree(long free, long journal) {
        return space.addTo(new DiskLimits(5_120L << 20, free << 20, 0, 0), journal << 20)
                        .freeBytes()
                >> 20;
    }
}
