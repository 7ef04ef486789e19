package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jpmxcfs.log.JournalException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** While the disk is slow, no append waits for the syncs of a new segment. */
class PostponedSegmentTest {
    private static final long SEGMENT_MILLIS = 12 * 3_600_000L;
    private static final int SEGMENT_BYTES = 256 << 10;

    private final ManualClock clock = new ManualClock();
    private final AtomicBoolean isQuick = new AtomicBoolean();
    private ChronicleJournal journal;

    @BeforeEach
    void open(@TempDir Path directory) throws JournalException {
        JournalConfig config =
                TestConfig.of(directory, "boot").withSegments(SEGMENT_MILLIS, SEGMENT_BYTES);
        journal = ChronicleJournal.open(config, clock);
        journal.postponeSegmentsUnless(isQuick::get);
    }

    @AfterEach
    void close() throws JournalException {
        journal.close();
    }

    @Test
    void shouldBeginTheSegmentOnceTheDiskIsQuickAgain() throws JournalException {
        clock.advance(10 * SEGMENT_MILLIS);
        assertEquals(1, segmentsAfterAppend());

        isQuick.set(true);

        assertEquals(2, segmentsAfterAppend());
    }

    @Test
    void shouldBeginNoSegmentOnceItHasStoppedSyncing() throws JournalException {
        journal.adaptToSlowDisk();
        clock.advance(SEGMENT_MILLIS);

        journal.stopSyncing();

        assertEquals(1, segmentsAfterAppend());
    }

    @Test
    void shouldPostponeEachSegmentByHalfItsTimeAtMost() throws JournalException {
        for (int count = 1; count <= 2; count++) {
            clock.advance(SEGMENT_MILLIS);
            assertEquals(count, segmentsAfterAppend());
            clock.advance(SEGMENT_MILLIS / 2 - 1);
            assertEquals(count, segmentsAfterAppend());

            clock.advance(1);

            assertEquals(count + 1, segmentsAfterAppend());
        }
    }

    @Test
    void shouldLetASegmentGrowToTwiceItsSizeAtMost() throws JournalException {
        Samples.appendFile(journal, SEGMENT_BYTES);
        assertEquals(1, segmentsAfterAppend());

        Samples.appendFile(journal, SEGMENT_BYTES);

        assertEquals(2, segmentsAfterAppend());
    }

    @Test
    void shouldNotPostponeASegmentThatWasEnded() throws JournalException {
        journal.endSegment();

        assertEquals(2, segmentsAfterAppend());
    }

    @Test
    void shouldTellHowLongAnAppendHasWaited() throws JournalException {
        AtomicBoolean hasWaited = new AtomicBoolean();
        journal.setSpaceCheck(() -> {
            Samples.await(() -> journal.runningAppendMillis() > 0);
            hasWaited.set(true);
        });

        Samples.appendWholeFiles(journal, 2);

        assertTrue(hasWaited.get());
        assertEquals(0, journal.runningAppendMillis());
    }

    private int segmentsAfterAppend() throws JournalException {
        Samples.append(journal, 1);
        return journal.stat().segments().size();
    }
}
