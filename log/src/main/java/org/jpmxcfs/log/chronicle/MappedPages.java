package org.jpmxcfs.log.chronicle;

import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.core.OS;
import net.openhft.posix.PosixAPI;

/**
 * The mapped pages of the newest segment. One thread at a time prepares the next ones, and the
 * thread that appends releases the filled ones.
 *
 * <p>The first store into a page after its sync changes the time of the file, which the file system
 * writes to its own journal: 12 KB on ext4, three times the page itself. Preparing all pages until
 * the next sync at once costs that only once.
 *
 * <p>Filled pages count as memory of the process, although they are never written again. Chronicle
 * keeps the first chunk of a segment mapped beside the present one, so they would take up to 16
 * MiB. The kernel releases no locked page: a process that locks its memory must unlock each new
 * chunk, and keeps what it has filled before that until the chunk is unmapped.
 */
final class MappedPages {
    // <linux/mman.h>
    private static final int RANDOM = 1;
    private static final int DONT_NEED = 4;

    /** Like a store into each page, but a failure is an error, not a signal. From Linux 5.14 on. */
    private static final int POPULATE_WRITE = 23;

    private static final long PREPARED_BYTES_MAX = 256 << 10;
    private static final long RELEASED_BYTES_MIN = 1 << 20;

    private long preparedTo;
    private long recentBytes;
    private long releasedTo;
    private BytesStore<?, ?> advisedChunk; // null before the first

    // --- preparing ------------------------------------------------------------------------------

    /** Notes that everything before {@code position} was synced, so much for the first time. */
    void synced(long position, long bytes) {
        preparedTo = position;
        recentBytes = Math.max(bytes, recentBytes / 2);
    }

    /**
     * Prepares as many pages as recent syncs had and one more, unless {@code position}, whose
     * address this is, lies in a prepared one. An address of the previous segment has no effect.
     */
    void prepare(long position, long address, long end) {
        if (position <= preparedTo) {
            return;
        }
        long bytes = Math.min(recentBytes + OS.pageSize(), PREPARED_BYTES_MAX);
        long to = Math.min(position + bytes, end);
        long inPage = address % OS.pageSize();
        advise(address - inPage, to - position + inPage, POPULATE_WRITE);
        preparedTo = to;
    }

    /**
     * Disables readahead for the chunk that is mapped now. After one store into an evicted page,
     * the kernel would read the rest of the segment into large folios, and each sync would write a
     * whole folio (findings/readahead-enlarges-syncs-of-a-mapping.sh).
     */
    @SuppressWarnings("ReferenceEquality") // equals would compare the contents
    void disableReadahead(Bytes<?> mapped) {
        BytesStore<?, ?> chunk = mapped.bytesStore();
        if (chunk != advisedChunk) { // Chronicle may map the same part of the file again
            advisedChunk = chunk;
            advise(chunk.addressForRead(chunk.start()), chunk.capacity() - chunk.start(), RANDOM);
        }
    }

    // --- releasing ------------------------------------------------------------------------------

    void segmentBegun() {
        releasedTo = 0;
    }

    /** Releases the pages before {@code position}, where the file is mapped, once they are many. */
    void releaseFilled(Bytes<?> mapped, long position) {
        if (position - releasedTo < RELEASED_BYTES_MIN) {
            return;
        }
        BytesStore<?, ?> chunk = mapped.bytesStore();
        long from = chunk.addressForRead(Math.max(releasedTo, chunk.start()));
        long address = (from + OS.pageSize() - 1) / OS.pageSize() * OS.pageSize();
        long end = chunk.addressForRead(position) / OS.pageSize() * OS.pageSize();
        releasedTo = position;
        if (end > address) {
            advise(address, end - address, DONT_NEED);
        }
    }

    private static void advise(long address, long bytes, int advice) {
        try {
            PosixAPI.posix().madvise(address, bytes, advice);
        } catch (UnsatisfiedLinkError unsupported) {
            // Everything works without, only slower.
        }
    }
}
