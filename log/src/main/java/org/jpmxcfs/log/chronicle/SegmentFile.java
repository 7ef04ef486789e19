package org.jpmxcfs.log.chronicle;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import net.openhft.chronicle.core.OS;
import net.openhft.posix.MMapFlag;
import net.openhft.posix.MMapProt;
import net.openhft.posix.MSyncFlag;
import net.openhft.posix.PosixAPI;
import net.openhft.posix.PosixRuntimeException;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.chronicle.plain.PlainAppender;

/**
 * The file of the newest segment: its disk space and its syncs. One thread allocates space or
 * appends, and one at a time does everything else.
 *
 * <p>If Chronicle writes the file through mapped memory, space is allocated before. On a full disk,
 * a store into a hole of a sparse file raises a signal that the virtual machine may not survive. A
 * plain file grows with each record.
 *
 * <p>A sync covers only the newest part. Each append also changes hints for readers in the header
 * and the indexes of the file; syncing those pages would double the disk writes of a small change,
 * and a start finds the records without them.
 */
final class SegmentFile {
    // <fcntl.h>. The kernel syncs nothing through a descriptor that is only for reading, and
    // reports success.
    private static final int READ_WRITE = 2;
    private static final int CLOSE_ON_EXEC = 0x80000;

    /** Space allocated at once, so that most appends ask for none; it is written twice. */
    static final long AHEAD_BYTES = 256 << 10;

    /**
     * The kernel may treat what is written in larger pieces as larger units, and each sync then
     * writes a whole one (64 KiB where 4 had changed).
     */
    private static final int PAGE_BYTES = 4 << 10;

    /** Never changed. Written whole where space is synced at once, which saves most calls. */
    static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(64 << 10);

    /** Address space reserved for the syncs of each file, which is never touched. */
    private static final long MAPPED_BYTES = 1L << 30;

    private Path path;
    private final FileChannel channel;
    private final boolean isPlain;
    private PlainAppender calls; // opened with the file, whose name may be deleted later
    private long address; // mapped for syncs; 0 for a plain file, or without such a call
    private volatile long allocatedTo;
    private volatile long syncedTo;
    private volatile boolean isCopied;
    private boolean isNameUnsynced; // possibly, as another writer has given it
    private volatile FileIdentity identity; // of the file that has the name
    private long copiedTo; // end of the copy that has the name

    private SegmentFile(Path path, FileChannel channel, boolean isPlain) {
        this.path = path;
        this.isPlain = isPlain;
        this.channel = channel;
        this.identity = FileIdentity.of(path);
    }

    // --- disk space -----------------------------------------------------------------------------

    static SegmentFile create(Path path, long bytes) throws IOException {
        SegmentFile file = createEmpty(path, false);
        try {
            file.calls = new PlainAppender(path, true);
            file.allocate(0, bytes, AHEAD_BYTES);
            return file;
        } catch (IOException e) {
            file.discard();
            throw e;
        }
    }

    /** Creates a file that is written only by {@link #calls}, with its first record. */
    static SegmentFile createPlain(Path path, ByteBuffer record, int length) throws IOException {
        SegmentFile file = createEmpty(path, true);
        try {
            file.calls = new PlainAppender(path, JournalDirectory.ROLL_CYCLE);
            file.calls.add(record, length);
            file.flush();
            return file;
        } catch (IOException e) {
            file.discard();
            throw e;
        }
    }

    /**
     * Opens the file of a writer that was killed, for {@link #calls} after its last good record.
     * Nothing of it counts as synced.
     */
    static SegmentFile resume(Path path, long end, boolean isPlain) throws IOException {
        SegmentFile file = new SegmentFile(path, FileChannel.open(path, READ, WRITE), isPlain);
        try {
            // This removes a partly written record. It waits for a busy disk, so only if needed.
            if (file.channel.size() > end && (isPlain || !file.isUnusedAfter(end))) {
                PlainAppender.resetIndex(path, JournalDirectory.ROLL_CYCLE);
                file.channel.truncate(end);
            }
            file.calls = new PlainAppender(path, !isPlain);
            file.calls.continueAt(end);
        } catch (IOException e) {
            file.close(Long.MAX_VALUE);
            throw e;
        }
        file.allocatedTo = end;
        file.isNameUnsynced = true;
        file.mapForSyncs();
        return file;
    }

    private static SegmentFile createEmpty(Path path, boolean isPlain) throws IOException {
        Files.deleteIfExists(path); // a full disk may have refused that to an earlier attempt
        return new SegmentFile(path, JournalDirectory.open(path, CREATE_NEW, READ, WRITE), isPlain);
    }

    long allocatedTo() {
        return allocatedTo;
    }

    /** Allocates space up to {@code needed}, and {@code ahead} bytes more if the disk has them. */
    long allocate(long filledTo, long needed, long ahead) throws IOException {
        long from = allocatedTo;
        try {
            allocatePages(filledTo, needed + ahead);
        } catch (IOException noSpaceAhead) {
            allocatePages(filledTo, needed);
        }
        return allocatedTo - from;
    }

    /** A store needs all blocks of its page, and on arm64 a page may have sixteen. */
    private void allocatePages(long filledTo, long to) throws IOException {
        long end = wholePages(to);
        allocate(path, channel, allocatedTo, filledTo, end);
        allocatedTo = end;
    }

    private static long wholePages(long bytes) {
        return (bytes + OS.pageSize() - 1) / OS.pageSize() * OS.pageSize();
    }

    /** Allocates the bytes from {@code from} to {@code to} of any file, which are unused so far. */
    static void allocate(Path path, FileChannel channel, long from, long filledTo, long to)
            throws IOException {
        // With delayed allocation, a file system would accept zeros, find no space when it writes
        // them back, and fail the next sync. XFS would need free blocks even for those that are
        // there.
        try (Descriptor file = new Descriptor(path)) {
            if (channel.size() < to) {
                file.allocate(from, to - from);
            }
        } catch (PosixRuntimeException | UnsatisfiedLinkError unsupported) {
            // Writing the zeros reports most of the errors.
        }
        // Allocated blocks are not enough: on a full disk, ext4 may need one more, for its list of
        // which of them are written, at the first store into each page. Here that is an error.
        ByteBuffer zeros = ZEROS.duplicate();
        for (long at = from; at < to; ) {
            int piece = at + zeros.capacity() <= filledTo ? zeros.capacity() : PAGE_BYTES;
            long end = Math.min(at / PAGE_BYTES * PAGE_BYTES + piece, to);
            zeros.clear().limit((int) (end - at));
            at += channel.write(zeros, at);
        }
    }

    private record Descriptor(int number) implements AutoCloseable {
        Descriptor(Path path) {
            this(PosixAPI.posix().open(path.toString(), READ_WRITE | CLOSE_ON_EXEC, 0));
        }

        void allocate(long offset, long length) throws IOException {
            PosixAPI posix = PosixAPI.posix();
            int error = posix.fallocate(number, 0, offset, length) == 0 ? 0 : posix.lastError();
            if (error == SystemError.ENOSPC.number() || error == SystemError.EDQUOT.number()) {
                throw new IOException(posix.strerror(error));
            }
        }

        long map() {
            return PosixAPI.posix()
                    .mmap(0, MAPPED_BYTES, MMapProt.PROT_READ, MMapFlag.SHARED, number, 0);
        }

        @Override
        public void close() {
            PosixAPI.posix().close(number);
        }
    }

    // --- writing and syncing --------------------------------------------------------------------

    /** Writes bytes with a call; that and mapped memory use the same pages of the kernel. */
    void write(ByteBuffer data, long offset) throws IOException {
        for (long at = offset; data.hasRemaining(); ) {
            at += channel.write(data, at);
        }
    }

    /** Whether nothing follows the record that ends here, in allocated space. */
    boolean isUnusedAfter(long end) throws IOException {
        // Chronicle writes a record's header before its first word.
        ByteBuffer next = ByteBuffer.allocate(Integer.BYTES + RecordCodec.HEADER_BYTES);
        channel.read(next, (end + 3) & ~3L);
        return !next.hasRemaining() && next.flip().mismatch(ZEROS) == next.limit();
    }

    /** Writes records by system calls; {@link #flush} writes those that were added. */
    PlainAppender calls() {
        return calls;
    }

    /** Writes the added records, and returns their end. After a failure there is none of them. */
    long flush() throws IOException {
        calls.flush();
        allocatedTo = Math.max(allocatedTo, calls.position());
        return calls.position();
    }

    /**
     * Syncs the whole file and names it in {@code directory}. After a failure it has no name there.
     */
    void link(Path directory, long position) throws IOException {
        channel.force(false);
        mapForSyncs();
        syncedTo = position;
        // Unlike a move, it never replaces a file.
        Files.createLink(directory.resolve(path.getFileName()), path);
    }

    private void mapForSyncs() {
        try (Descriptor file = new Descriptor(path)) {
            address = isPlain ? 0 : file.map();
        } catch (PosixRuntimeException | UnsatisfiedLinkError unsupported) {
            address = 0;
        }
    }

    /** Makes the name that {@link #link} has given durable, and the only one. */
    void publish(Path directory) throws IOException {
        Path name = directory.resolve(path.getFileName());
        try {
            Files.delete(path);
        } catch (IOException e) {
            SystemError.requireDiskFull(e); // the next start deletes that name
        }
        DurableFiles.sync(directory);
        path = name;
        identity = FileIdentity.of(name);
    }

    long syncedTo() {
        return syncedTo;
    }

    long sync(long position) throws IOException {
        long from = syncedTo / OS.pageSize() * OS.pageSize();
        if (address == 0 || position > MAPPED_BYTES) {
            channel.force(false);
        } else {
            PosixAPI posix = PosixAPI.posix();
            int result = posix.msync(address + from, position - from, MSyncFlag.MS_SYNC);
            if (result != 0) {
                // OpenZFS returns the error as a positive number, for which errno is not set.
                throw new IOException(posix.strerror(result > 0 ? result : posix.lastError()));
            }
        }
        if (isNameUnsynced) {
            syncName();
        }
        syncedTo = position;
        if (isCopied && position > copiedTo) {
            copyInPlace(position);
        }
        // XFS that shuts down during a sync may report success: what was to be logged counts as
        // written once it is given up. From then on it refuses every call.
        channel.size();
        return wholePages(position - from);
    }

    private void syncName() throws IOException {
        try {
            DurableFiles.sync(path.toAbsolutePath().getParent());
        } catch (NoSuchFileException deleted) {
            // The journal's owner notices that, and writes the file again.
        }
        isNameUnsynced = false;
    }

    // --- deleted files --------------------------------------------------------------------------

    /** Whether the path still leads to this file, or to its copy. */
    boolean isInPlace() {
        return identity.isInPlace();
    }

    boolean isCopied() {
        return isCopied;
    }

    /** Writes the file up to {@code end} again under its name. Each sync repeats that. */
    void copyInPlace(long end) throws IOException {
        Path copy = path.resolveSibling(JournalDirectory.COPYING);
        try (FileChannel target = JournalDirectory.open(copy, CREATE, TRUNCATE_EXISTING, WRITE)) {
            for (long at = 0; at < end; ) {
                at += channel.transferTo(at, end - at, target);
            }
        }
        DurableFiles.move(copy, path);
        identity = FileIdentity.of(path);
        copiedTo = end;
        isCopied = true;
    }

    // --- closing --------------------------------------------------------------------------------

    /** Ends a file after its last good record, which removes a partly written one. */
    static void close(Path path, long end) throws IOException {
        PlainAppender.resetIndex(path, JournalDirectory.ROLL_CYCLE);
        try (FileChannel channel = FileChannel.open(path, WRITE)) {
            ByteBuffer mark = ByteBuffer.allocate(JournalDirectory.CLOSE_MARK_BYTES);
            channel.write(mark.order(ByteOrder.LITTLE_ENDIAN).putInt(0, SegmentScan.CLOSE), end);
            channel.truncate(end + JournalDirectory.CLOSE_MARK_BYTES);
            channel.force(true);
        }
    }

    /** Ends a file that is closed with a mark at {@code end}, and syncs it. */
    void finish(long end) throws IOException {
        channel.truncate(end);
        channel.force(false);
        if (isCopied) {
            copyInPlace(end);
        }
        close(end);
    }

    /** Closes and deletes a file that was not published. */
    void discard() throws IOException {
        close(Long.MAX_VALUE); // not truncated, as Chronicle may still have it mapped
        Files.delete(path);
    }

    /** Frees the space behind {@code end} and closes the file. */
    void close(long end) throws IOException {
        try (channel) {
            if (calls != null) {
                calls.close();
            }
            if (address != 0) {
                PosixAPI.posix().munmap(address, MAPPED_BYTES);
                address = 0;
            }
            channel.truncate(end);
        }
    }
}
