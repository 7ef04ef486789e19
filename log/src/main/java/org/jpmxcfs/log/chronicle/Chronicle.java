package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.core.Jvm;
import net.openhft.chronicle.core.Memory;
import net.openhft.chronicle.core.OS;
import net.openhft.chronicle.core.onoes.ExceptionHandler;
import net.openhft.chronicle.core.time.TimeProvider;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;

/**
 * Creates queues, and keeps Chronicle quiet.
 *
 * <p>Chronicle throws checked exceptions without declaring them: calls into it are guarded by
 * {@code catch (Exception)}.
 */
final class Chronicle {
    /** A record may be a quarter of a block; the largest is a little over 1 MiB. */
    private static final long BLOCK_BYTES = 8 << 20;

    /** How long Chronicle waits for a writer that died, milliseconds. */
    private static final long TIMEOUT_MILLIS = 1_000;

    /** One page of the metadata is used, 128 KiB are mapped. */
    private static final int METADATA_BYTES = 128 << 10;

    private static final int WARM_CALLS = 20_000;

    static {
        // Set before the first class of Chronicle loads.
        System.setProperty("chronicle.analytics.disable", "true");
        System.setProperty("chronicle.announcer.disable", "true");
        System.setProperty("chronicle.disk.monitor.disable", "true");
        Jvm.setDebugExceptionHandler(ExceptionHandler.ignoresEverything());
        Jvm.setPerfExceptionHandler(ExceptionHandler.ignoresEverything());
        compileSwaps();
    }

    private Chronicle() {}

    /** Native memory for any thread, one at a time. */
    static Bytes<ByteBuffer> buffer(int capacity) {
        Bytes<ByteBuffer> bytes = Bytes.elasticByteBuffer(capacity, capacity);
        bytes.singleThreadedCheckDisabled(true);
        return bytes;
    }

    /** Empties the directory of a queue, but for one file and, for a full disk, the metadata. */
    static void clear(Path directory, Path kept) throws IOException {
        Path metadata = directory.resolve(JournalDirectory.METADATA);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (!file.equals(metadata) && !file.equals(kept)) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Creates an empty queue in a directory that was cleared. */
    static SingleChronicleQueue create(Path directory, TimeProvider time) throws IOException {
        Path metadata = directory.resolve(JournalDirectory.METADATA);
        try (FileChannel channel =
                JournalDirectory.open(
                        metadata, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.truncate(METADATA_BYTES);
            SegmentFile.allocate(metadata, channel, 0, 0, METADATA_BYTES);
        }
        return SingleChronicleQueueBuilder.binary(directory)
                .rollCycle(JournalDirectory.ROLL_CYCLE)
                .blockSize(BLOCK_BYTES)
                .timeoutMS(TIMEOUT_MILLIS)
                .timeProvider(time)
                .build();
    }

    /**
     * A failed disk shows as a fault in mapped memory. The virtual machine turns it into an {@code
     * InternalError} except where it still interprets a compare-and-swap: there it dies. Chronicle
     * ends each record with one, so they are compiled before the first record.
     */
    private static void compileSwaps() {
        Memory memory = OS.memory();
        long address = memory.allocate(Long.BYTES);
        try {
            for (int i = 0; i < WARM_CALLS; i++) {
                memory.compareAndSwapInt(address, i, i);
                memory.compareAndSwapLong(address, i, i);
            }
        } finally {
            memory.freeMemory(address, Long.BYTES);
        }
    }
}
