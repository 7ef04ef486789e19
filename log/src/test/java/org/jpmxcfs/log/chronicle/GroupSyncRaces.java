package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;
import org.jpmxcfs.log.SyncRule.SyncDelay;
import org.jpmxcfs.log.util.Polling;

/** Nothing counts as synced before it is on the disk, and no append is left without its sync. */
final class GroupSyncRaces {
    private static final int RECORD_BYTES = 16;
    private static final Path DIRECTORY = Racers.newDirectory();
    private static final SegmentWriter WRITER = Racers.unchecked(GroupSyncRaces::beginSegment);

    private final Map<Long, Long> ends = new ConcurrentHashMap<>(); // in the file, by index
    private volatile long lastIndex;

    private static SegmentWriter beginSegment() throws IOException {
        SegmentWriter writer = new SegmentWriter(DIRECTORY, 1, WriteMethod.MAPPED);
        SegmentFile file = writer.create(JournalDirectory.fileOf(DIRECTORY, 1), RECORD_BYTES);
        writer.begin(file, 1, RECORD_BYTES);
        return writer;
    }

    private GroupSync start(int batchMillis) {
        JournalConfig config = JournalConfig.of(DIRECTORY, "boot").withBatchMillis(batchMillis);
        GroupSync sync = new GroupSync(config, WRITER, () -> lastIndex);
        sync.onSync(() -> assertStored(sync.syncedIndex()));
        sync.task.start();
        return sync;
    }

    /** As the journal appends, for one caller at a time. */
    private synchronized long append(GroupSync sync) throws IOException {
        long index = lastIndex + 1;
        WRITER.append(_ -> RECORD_BYTES, 1, Long.MAX_VALUE);
        ends.put(index, WRITER.position());
        lastIndex = index;
        sync.appended(index, 1);
        return index;
    }

    private void assertStored(long index) {
        assertTrue(WRITER.file().syncedTo() >= ends.get(index), index + " is not on the disk");
    }

    private void appendAndSync(GroupSync sync) throws IOException {
        long index = append(sync);
        sync.sync(index);
        assertStored(index);
    }

    private void assertSyncedSoon(GroupSync sync) {
        assertTrue(Polling.await(Duration.ofMillis(100), () -> sync.syncedIndex() == lastIndex));
        assertTrue(sync.task.stop());
    }

    @Race(schedules = 20)
    void shouldAnswerEachWaiterAfterItsEntryIsStored() throws InterruptedException {
        GroupSync sync = start(0);

        Racers.together(() -> appendAndSync(sync), () -> appendAndSync(sync), () -> append(sync));

        assertSyncedSoon(sync);
    }

    @Race(schedules = 20)
    void shouldSyncEntriesThatNobodyWaitsFor() throws Exception {
        GroupSync sync = start(1);

        append(sync);
        Thread.sleep(1); // ends with the batch
        append(sync);

        assertSyncedSoon(sync);
    }

    @Race(schedules = 30)
    void shouldWaitForTheWholeBatch() throws Exception {
        GroupSync sync = start(20);

        append(sync);
        Thread.sleep(10);
        append(sync);

        assertSyncedSoon(sync);
        assertEquals(1, sync.status(Optional.empty()).syncCount());
    }

    @Race(schedules = 40)
    void shouldEndTheDelayForAnUrgentEntry() throws Exception {
        GroupSync sync = start(0);
        sync.setRule((_, last) -> last < 3 ? SyncDelay.KERNEL : SyncDelay.NONE);

        append(sync);
        append(sync);
        append(sync);

        assertSyncedSoon(sync);
    }
}
