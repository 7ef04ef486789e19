package org.jpmxcfs.log.chronicle;

import java.nio.file.Path;

/**
 * The settings of a journal.
 *
 * @param bootId boot id of the machine, at most 64 ASCII characters
 * @param coveredIndex index up to which a durable view holds everything; 0 for none. Older segments
 *     are not checked at open, and a journal that does not exist yet begins after it
 * @param batchMillis how long the background sync waits for further entries after an append
 * @param delayMillis the sync window of a {@link org.jpmxcfs.log.SyncRule}; 0 for none. A window of
 *     at most {@code batchMillis} also turns the rule's longer delay off
 * @param segmentMillis time after which a new segment begins
 * @param segmentBytes size after which a new segment begins
 */
public record JournalConfig(
        Path directory,
        String bootId,
        long coveredIndex,
        int batchMillis,
        int delayMillis,
        long segmentMillis,
        long segmentBytes,
        WriteMethod writeMethod) {
    private static final int BATCH_MILLIS = 20;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long SEGMENT_BYTES = 64 << 20;

    public JournalConfig {
        if (bootId.length() > RecordCodec.BOOT_ID_BYTES_MAX
                || bootId.chars().anyMatch(c -> c <= ' ' || c >= 0x7f)) {
            throw new IllegalArgumentException(
                    "the kernel's boot id must consist of at most 64 printable ASCII characters: "
                            + bootId);
        }
    }

    /** The defaults: nothing covered, 20 ms, no sync window, one hour, 64 MiB, {@code AUTO}. */
    public static JournalConfig of(Path directory, String bootId) {
        return new JournalConfig(
                directory,
                bootId,
                0,
                BATCH_MILLIS,
                0,
                HOUR_MILLIS,
                SEGMENT_BYTES,
                WriteMethod.AUTO);
    }

    public JournalConfig withCoveredIndex(long index) {
        return new JournalConfig(
                directory,
                bootId,
                index,
                batchMillis,
                delayMillis,
                segmentMillis,
                segmentBytes,
                writeMethod);
    }

    public JournalConfig withBatchMillis(int millis) {
        return new JournalConfig(
                directory,
                bootId,
                coveredIndex,
                millis,
                delayMillis,
                segmentMillis,
                segmentBytes,
                writeMethod);
    }

    public JournalConfig withDelayMillis(int millis) {
        return new JournalConfig(
                directory,
                bootId,
                coveredIndex,
                batchMillis,
                millis,
                segmentMillis,
                segmentBytes,
                writeMethod);
    }

    public JournalConfig withSegments(long millis, long bytes) {
        return new JournalConfig(
                directory,
                bootId,
                coveredIndex,
                batchMillis,
                delayMillis,
                millis,
                bytes,
                writeMethod);
    }

    public JournalConfig withWriteMethod(WriteMethod method) {
        return new JournalConfig(
                directory,
                bootId,
                coveredIndex,
                batchMillis,
                delayMillis,
                segmentMillis,
                segmentBytes,
                method);
    }
}
