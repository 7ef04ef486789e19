package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.wire.DocumentContext;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.chronicle.plain.PlainAppender;
import org.jpmxcfs.log.util.DiskSpace;
import org.jpmxcfs.log.util.FailureText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends records to the newest segment, syncs it and begins the next one.
 *
 * <p>The first failure of the storage is final: the kernel may have discarded data that it could
 * not write, so no change may be acknowledged afterwards. A full disk must therefore show before a
 * record counts. Chronicle's appender gets space that is allocated in advance; with copy-on-write
 * there is no such space, and records are {@linkplain org.jpmxcfs.log.chronicle.plain written by
 * system calls}.
 *
 * <p>Only a failure before the first segment has begun is not final, because no record depends on
 * what was written until then. {@link #discardFirst} prepares the next attempt.
 *
 * <p>A store into a mapped page can wait for a busy disk, and then stops all threads at the next
 * safepoint. So once the disk is busy, the rest of that segment is written by system calls, too.
 * Faulting the page in by {@code MADV_POPULATE_WRITE} would be worse: that call holds the lock of
 * the whole address space while it waits, so no thread could map memory.
 *
 * <p>One thread at a time appends and begins segments. Another one may {@link #sync} and {@link
 * #preparePages} meanwhile, but not while a segment begins.
 */
final class SegmentWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ChronicleJournal.class);

    /** A write by system calls takes no further record once it has this size. */
    private static final int BATCH_BYTES = 256 << 10;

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
    private final boolean isPlain;
    private SingleChronicleQueue queue; // null for plain files, and until a segment is created
    private ExcerptAppender appender;
    private final Bytes<ByteBuffer> frameBytes;
    final ByteBuffer frame; // the same, where the next record is encoded from 0 on
    private final MappedPages pages = new MappedPages();
    final LongAdder writtenBytes = new LongAdder();
    private volatile long stallNanos = Long.MAX_VALUE; // an append that takes so long has stalled
    private volatile BooleanSupplier isDiskBusy;
    private volatile boolean hasStalled; // in the newest segment
    private volatile boolean usesCalls; // in that segment, to which Chronicle cannot return
    private long allocatedBytes; // for all segments since the journal was opened
    private volatile SegmentFile file; // null while no segment is open
    private volatile String failure; // null while there is none
    private volatile boolean hasBegun; // a segment has been begun or resumed
    private volatile boolean isClosed;

    // Read by a sync after the index of the last entry, which is written after it.
    private long position;
    private long positionAddress; // in Chronicle's mapping

    SegmentWriter(Path directory, int cycle, WriteMethod method) {
        this.directory = directory;
        this.isPlain = method == WriteMethod.PLAIN || DiskSpace.isCopyOnWrite(directory);
        this.usesCalls = isPlain;
        this.isDiskBusy = () -> method == WriteMethod.CALLS;
        this.clock = new AtomicLong(JournalDirectory.timeOf(cycle));
        this.queueDirectory = directory.resolve(JournalDirectory.QUEUE);
        this.reserve = new DiskReserve(queueDirectory);
        frameBytes = Chronicle.buffer(RecordCodec.RECORD_BYTES_MAX);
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
        SegmentFile present = file;
        return present == null ? 0 : position - present.syncedTo();
    }

    /** Writes the rest of a segment by system calls after a stall, or on a busy disk. */
    void avoidStores(Duration stall, BooleanSupplier isBusy) {
        isDiskBusy = isBusy;
        stallNanos = stall.toNanos();
    }

    /** Whether the host has much to write. For the thread that appends. */
    boolean isDiskBusy() {
        return isDiskBusy.getAsBoolean();
    }

    // --- failures -------------------------------------------------------------------------------

    /** Records a failure, also for the next writer, and returns the exception to throw. */
    JournalException fail(String doing, Throwable cause) {
        if (!hasBegun) {
            return IoErrors.notYetWritten(
                    "the journal %s failed while %s".formatted(directory, doing), directory, cause);
        }
        String reason = cause instanceof IOException e ? FailureText.of(e) : cause.toString();
        synchronized (this) {
            if (failure == null) {
                failure =
                        "the journal %s failed while %s: %s; no further changes are accepted: check the disk and restart"
                                .formatted(directory, doing, reason);
                if (!JournalDirectory.markFailed(directory)) {
                    failure += " the machine"; // the next writer would trust the kernel's cache
                }
                LOG.error(failure, cause);
            }
        }
        return new JournalException(Reason.FAILED, failure, cause);
    }

    /** The exception for a write that has left the journal as it was. */
    private JournalException refusal(String doing, IOException cause) {
        return SystemError.isDiskFull(cause) ? IoErrors.full(directory, cause) : fail(doing, cause);
    }

    /** A thread that a stop has not waited for must not touch the freed buffer and files. */
    void requireUsable() throws JournalException {
        requireNoFailure();
        if (isClosed) {
            throw new JournalException(Reason.FAILED, "the journal " + directory + " is closed");
        }
    }

    private void requireNoFailure() throws JournalException {
        String failed = failure;
        if (failed != null) {
            throw new JournalException(Reason.FAILED, failed);
        }
    }

    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    // --- appending ------------------------------------------------------------------------------

    /**
     * Appends the first of several records, and as many others as the same write can take. Returns
     * their number. After {@code FULL}, none was written.
     *
     * @param encoder puts the record with this number into the frame, and returns its length
     * @param limit position at which the write takes no further record
     */
    int append(IntUnaryOperator encoder, int count, long limit) throws JournalException {
        try {
            try {
                return append(encoder, count, limit, SegmentFile.AHEAD_BYTES);
            } catch (IOException e) {
                if (failure != null || !SystemError.isDiskFull(e)) {
                    throw e;
                }
                if (count > 1) {
                    return append(encoder, 1, limit); // one record may still fit
                }
                if (!reserve.release()) {
                    throw e;
                }
                LOG.warn(
                        "{}: the disk is full; the journal is now using its reserved space; free some disk space",
                        directory);
                // All at once, before another program takes it.
                return append(encoder, 1, limit, DiskReserve.BYTES - RESERVE_LOSS_BYTES);
            }
        } catch (JournalException e) {
            throw e;
        } catch (IOException e) {
            throw refusal(isPlain ? "appending" : "allocating space", e);
        }
    }

    private int append(IntUnaryOperator encoder, int count, long limit, long aheadBytes)
            throws IOException {
        leaveAppenderIfBusy();
        if (!usesCalls) {
            int length = encoder.applyAsInt(0);
            allocate(length, aheadBytes);
            appendMapped(length);
            return 1;
        }
        PlainAppender calls = file.calls();
        long bytesMax = Math.min(BATCH_BYTES, limit - position);
        int added = 0;
        try {
            do {
                calls.add(frame, encoder.applyAsInt(added++));
            } while (added < count && calls.addedBytes() < bytesMax);
            allocate(calls.addedBytes(), aheadBytes);
            flush();
        } finally {
            calls.discardAdded();
        }
        return added;
    }

    private void leaveAppenderIfBusy() throws IOException {
        // Now and then Chronicle puts a part of its index after the last record.
        if (!usesCalls && (hasStalled || isDiskBusy()) && file.isUnusedAfter(position)) {
            file.calls().continueAt(position);
            usesCalls = true;
        }
    }

    private void allocate(int size, long aheadBytes) throws IOException {
        long needed = position + size + SLACK_BYTES + RESERVE_BYTES;
        if (!isPlain && needed > file.allocatedTo()) {
            allocated(file.allocate(position + size, needed, aheadBytes));
        }
    }

    private void flush() throws IOException {
        long start = position;
        try {
            position = file.flush();
        } catch (IOException e) {
            throw isPlain ? e : fail("appending", e); // in allocated space, it is not a full disk
        }
        if (isPlain) {
            allocatedBytes += wholeSteps(position) - wholeSteps(start);
        }
    }

    /**
     * A plain file counts in the steps of a mapped one, as each step causes a check of the space.
     */
    private static long wholeSteps(long bytes) {
        return bytes - bytes % SegmentFile.AHEAD_BYTES;
    }

    private void allocated(long bytes) {
        allocatedBytes += bytes;
        writtenBytes.add(bytes);
    }

    /**
     * Appends the small record that ends the run. Allocated space always has room for it. If a file
     * has no such space on a full disk, the journal ends as after a kill.
     */
    void appendLast(int length) throws JournalException {
        try {
            if (position + length + RESERVE_BYTES > file.allocatedTo()) {
                append(record -> length, 1, position);
                return;
            }
            leaveAppenderIfBusy();
            if (usesCalls) {
                file.calls().add(frame, length);
                flush();
            } else {
                appendMapped(length);
            }
        } catch (JournalException full) {
            requireNoFailure();
        } catch (IOException e) {
            throw fail("appending", e);
        }
    }

    private void appendMapped(int length) throws JournalException {
        try {
            long startNanos = System.nanoTime();
            if (length >= LARGE_BYTES) {
                write(length);
            } else {
                store(length);
            }
            checkStall(startNanos);
        } catch (Exception | InternalError e) {
            throw fail("appending", e); // the queue is in an unknown state
        }
    }

    private void checkStall(long startNanos) {
        if (System.nanoTime() - startNanos >= stallNanos) {
            hasStalled = true;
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
        pages.disableReadahead(bytes);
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
        if (!usesCalls && !hasStalled && !isClosed && file != null) {
            long startNanos = System.nanoTime();
            pages.prepare(position, positionAddress, file.allocatedTo());
            checkStall(startNanos);
        }
    }

    // --- segments -------------------------------------------------------------------------------

    /**
     * Continues the segment of a killed writer, whose last good record ends here. Chronicle's
     * appender cannot take over a file, so it begins with the next segment.
     */
    void resume(Path path, long end) throws IOException {
        Chronicle.clear(queueDirectory, reserve.file);
        file = SegmentFile.resume(path, end, isPlain);
        position = end;
        usesCalls = true;
        hasBegun = true;
    }

    /** Whether Chronicle's appender writes the segments that begin on this file system. */
    boolean hasAppender() {
        return !isPlain;
    }

    /** Creates the next segment for the frame as its first record; it begins later. */
    SegmentFile create(Path path, int length) throws JournalException {
        Path unpublished = queueDirectory.resolve(path.getFileName());
        try {
            JournalDirectory.createDirectory(queueDirectory); // it may have been deleted
            if (isPlain ? file == null : queue == null) {
                openQueue();
            }
            return isPlain
                    ? SegmentFile.createPlain(unpublished, frame, length)
                    : SegmentFile.create(unpublished, length + 2 * SLACK_BYTES + RESERVE_BYTES);
        } catch (JournalException e) {
            throw !hasBegun && e.getCause() instanceof IOException cause
                    ? refusal("creating " + queueDirectory, cause)
                    : e;
        } catch (IOException e) {
            throw refusal("creating " + path, e);
        } catch (Exception | InternalError e) {
            throw fail("creating " + path, e);
        }
    }

    private void openQueue() throws IOException {
        Chronicle.clear(queueDirectory, reserve.file);
        if (file == null) {
            reserve.release(); // a first segment may need its space
        }
        if (!isPlain) {
            queue = Chronicle.create(queueDirectory, clock::get);
            appender = queue.createAppender();
            appender.singleThreadedCheckDisabled(true);
        }
    }

    /**
     * Begins a segment with the frame. Both segments are on stable storage then. After {@code FULL}
     * there is no new segment, and the previous one may have ended.
     */
    void begin(SegmentFile next, int cycle, int length) throws IOException {
        long end = position;
        if (usesCalls && file != null) {
            try {
                file.calls().appendEnd();
            } catch (IOException e) {
                throw abandon(next, e);
            }
        }
        usesCalls = isPlain;
        hasStalled = false;
        if (!isPlain) {
            // Chronicle begins a file when its clock reaches the next cycle, and closes the
            // previous if it has written its last record.
            clock.set(JournalDirectory.timeOf(cycle));
            pages.segmentBegun();
            store(length);
        }
        if (file != null) {
            file.finish(JournalDirectory.closedBytes(end));
        }
        long start = isPlain ? next.allocatedTo() : position;
        try {
            next.link(directory, start);
        } catch (IOException e) {
            file = null;
            position = end;
            closeQueue();
            throw abandon(next, e);
        }
        file = next;
        position = start;
        next.publish(directory);
        allocated(next.allocatedTo());
        reserve.fill();
        pages.synced(position, 0);
        hasBegun = true;
    }

    /** Whether a segment has been begun or resumed. Any thread may ask. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** Forgets a first segment that could not begin. The caller deletes its name, if it has one. */
    void discardFirst(SegmentFile first) {
        file = null;
        position = 0;
        try {
            try {
                closeQueue();
            } finally {
                queue = null;
                first.discard();
            }
        } catch (Exception | InternalError e) {
            LOG.debug("cannot discard the unfinished segment of {}", directory, e);
        }
    }

    private JournalException abandon(SegmentFile next, IOException cause) {
        try {
            next.discard();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        return refusal("beginning a segment", cause);
    }

    private void closeQueue() {
        if (queue != null) {
            if (appender != null) {
                appender.close();
            }
            queue.close();
            queue = null;
        }
    }

    /** Throws the failure of the storage, also an earlier one. */
    void close() throws JournalException {
        isClosed = true;
        try {
            closeQueue();
            frameBytes.releaseLast();
            if (file != null) {
                file.close(position);
            }
            reserve.fillForStart();
        } catch (IOException e) {
            // All records are synced; only what follows them may not have been cut off.
            if (!SystemError.isDiskFull(e)) {
                throw fail("closing", e);
            }
        }
        requireNoFailure();
    }
}
