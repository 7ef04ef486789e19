package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.wire.DocumentContext;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.util.FailureText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends records to the newest segment, syncs it and begins the next one.
 *
 * <p>The first failure of the storage is final: the kernel may have discarded data that it could
 * not write, so no change may be acknowledged afterwards.
 *
 * <p>One thread at a time appends and begins segments. Another one may {@link #sync} and {@link
 * #preparePages} meanwhile, but not while a segment begins.
 */
final class SegmentWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ChronicleJournal.class);

    /** For Chronicle's data after each record: two index pages of 16 KiB, the closing mark. */
    private static final long SLACK_BYTES = 40 << 10;

    /** Kept free besides that for the few small records that end a run or a segment. */
    private static final long RESERVE_BYTES = 8 << 10;

    /** What the file system itself, and records of usual size, may take of the reserve. */
    private static final long RESERVE_LOSS_BYTES = 256 << 10;

    /** From here on one call is faster than storing into pages: each costs a fault. */
    private static final int LARGE_BYTES = 32 << 10;

    private final Path directory;
    private final Path queueDirectory;
    private final DiskReserve reserve;
    private final AtomicLong clock; // the time that Chronicle sees
    private final SingleChronicleQueue queue;
    private final ExcerptAppender appender;
    private final Bytes<ByteBuffer> frameBytes;
    final ByteBuffer frame; // the same, where the next record is encoded from 0 on
    private final MappedPages pages = new MappedPages();
    final LongAdder writtenBytes = new LongAdder();
    private long allocatedBytes; // for all segments since the journal was opened
    private volatile SegmentFile file; // null before the first segment
    private volatile String failure; // null while there is none

    // Read by a sync after the index of the last entry, which is written after it.
    private long position;
    private long positionAddress; // in Chronicle's mapping

    SegmentWriter(Path directory, int cycle) throws IOException {
        this.directory = directory;
        this.clock = new AtomicLong(JournalDirectory.timeOf(cycle));
        this.queueDirectory = directory.resolve(JournalDirectory.QUEUE);
        this.reserve = new DiskReserve(queueDirectory);
        this.queue = Chronicle.create(queueDirectory, clock::get);
        this.appender = queue.createAppender();
        appender.singleThreadedCheckDisabled(true);
        int capacity = RecordCodec.RECORD_BYTES_MAX;
        frameBytes = Bytes.elasticByteBuffer(capacity, capacity);
        frameBytes.singleThreadedCheckDisabled(true);
        frame = frameBytes.underlyingObject().order(ByteOrder.LITTLE_ENDIAN);
    }

    SegmentFile file() {
        return file;
    }

    long position() {
        return position;
    }

    long allocatedBytes() {
        return allocatedBytes;
    }

    long unsyncedBytes() {
        return file == null ? 0 : position - file.syncedTo();
    }

    // --- failures -------------------------------------------------------------------------------

    /** Records a failure permanently, and returns the exception to throw. */
    JournalException fail(String doing, Throwable cause) {
        String reason = cause instanceof IOException e ? FailureText.of(e) : cause.toString();
        synchronized (this) {
            if (failure == null) {
                failure =
                        "the journal %s failed while %s: %s; nothing more is accepted, check the disk and restart"
                                .formatted(directory, doing, reason);
                LOG.error(failure, cause);
            }
        }
        return new JournalException(Reason.FAILED, failure, cause);
    }

    void requireNoFailure() throws JournalException {
        String failed = failure;
        if (failed != null) {
            throw new JournalException(Reason.FAILED, failed);
        }
    }

    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    // --- appending ------------------------------------------------------------------------------

    /** Appends the first bytes of the frame; {@code FULL} if there is no space for them. */
    void append(int length) throws JournalException {
        long needed = position + length + SLACK_BYTES + RESERVE_BYTES;
        if (needed > file.allocatedTo()) {
            try {
                allocated(allocate(position + length, needed));
            } catch (IOException e) {
                throw SystemError.isDiskFull(e)
                        ? IoErrors.full(directory, e)
                        : fail("allocating space", e);
            }
        }
        appendReserved(length);
    }

    private void allocated(long bytes) {
        allocatedBytes += bytes;
        writtenBytes.add(bytes);
    }

    private long allocate(long filledTo, long needed) throws IOException {
        try {
            return file.allocate(filledTo, needed, SegmentFile.AHEAD_BYTES);
        } catch (IOException e) {
            if (!SystemError.isDiskFull(e) || !reserve.release()) {
                throw e;
            }
            LOG.warn("{}: the disk is full; changes use reserved space for a while", directory);
            // All at once, before another program takes it.
            return file.allocate(filledTo, needed, DiskReserve.BYTES - RESERVE_LOSS_BYTES);
        }
    }

    /** Appends a small record that ends the run, for which space is always kept free. */
    void appendReserved(int length) throws JournalException {
        try {
            if (length >= LARGE_BYTES) {
                write(length);
            } else {
                store(length);
            }
        } catch (Exception | InternalError e) {
            throw fail("appending", e); // the queue is in an unknown state
        }
    }

    private void store(int length) {
        frameBytes.readPositionUnlimited(0).writePosition(length);
        appender.writeBytes(frameBytes);
        advance();
    }

    private void write(int length) throws IOException {
        try (DocumentContext document = appender.writingDocument()) {
            Bytes<?> bytes = document.wire().bytes();
            try {
                file.write(frame.duplicate().clear().limit(length), bytes.writePosition());
            } catch (IOException | RuntimeException e) {
                document.rollbackOnClose();
                throw e;
            }
            bytes.writeSkip(length);
        }
        advance();
    }

    private void advance() {
        Bytes<?> bytes = appender.wire().bytes();
        position = bytes.writePosition();
        positionAddress = bytes.addressForRead(position);
        pages.releaseFilled(bytes, position);
    }

    // --- syncing --------------------------------------------------------------------------------

    void sync() throws JournalException {
        if (file == null) {
            return;
        }
        long end = position;
        long newBytes = end - file.syncedTo();
        try {
            writtenBytes.add(file.sync(end));
        } catch (IOException e) {
            throw fail("syncing", e);
        }
        pages.synced(end, newBytes);
    }

    void preparePages() {
        pages.prepare(position, positionAddress, file.allocatedTo());
    }

    // --- segments -------------------------------------------------------------------------------

    /** Creates the next segment with space for its first record; it begins later. */
    SegmentFile create(Path path, int length) throws JournalException {
        JournalDirectory.createDirectory(queueDirectory); // it may have been deleted
        try {
            return SegmentFile.create(
                    queueDirectory.resolve(path.getFileName()),
                    length + 2 * SLACK_BYTES + RESERVE_BYTES);
        } catch (IOException e) {
            throw SystemError.isDiskFull(e)
                    ? IoErrors.full(directory, e)
                    : fail("creating " + path, e);
        }
    }

    /** Begins a segment with the frame. Both segments are on stable storage then. */
    void begin(SegmentFile next, int cycle, int length) throws IOException {
        // Chronicle begins a file when its clock reaches the next cycle, and closes the previous.
        clock.set(JournalDirectory.timeOf(cycle));
        long end = position;
        pages.segmentBegun();
        store(length);
        SegmentFile previous = file;
        file = next;
        if (previous != null) {
            previous.finish(JournalDirectory.closedBytes(end));
        }
        next.publish(directory, position);
        allocated(next.allocatedTo());
        reserve.fill();
        pages.synced(position, 0);
    }

    void close() throws JournalException {
        try {
            appender.close();
            queue.close();
            frameBytes.releaseLast();
            if (file != null) {
                file.close(position);
            }
            reserve.fillForStart();
        } catch (IOException e) {
            throw fail("closing", e);
        }
    }
}
