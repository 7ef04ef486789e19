package org.jpmxcfs.fuse.mount.kernel;

import com.kenai.jffi.MemoryIO;
import com.kenai.jffi.PageManager;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jpmxcfs.fuse.machine.libc.Libc;

/**
 * Memory outside the heap at a fixed address.
 *
 * <p>A large buffer is a mapping of its own, so only the pages that are used take memory, and only
 * until it is freed. {@link ByteBuffer#allocateDirect} would touch all pages to clear them. So does
 * {@link MemoryIO#allocateMemory}, which calls calloc even if it is told not to clear.
 */
final class NativeBuffer {
    /** The size of a page: 4 KiB on amd64; 4, 16 or 64 KiB on arm64. */
    static final int PAGE_BYTES = (int) PageManager.getInstance().pageSize();

    /** Smaller buffers come from malloc, which needs no system call. */
    private static final int MAPPED_BYTES_MIN = 64 << 10;

    private static final long MAP_FAILED = -1;

    private static final MemoryIO MEMORY = MemoryIO.getInstance();
    private static final PageManager PAGES = PageManager.getInstance();

    private final long address;
    private final ByteBuffer memory; // creating it is a call of JNI

    private NativeBuffer(long address, int size) {
        this.address = address;
        this.memory = MEMORY.newDirectByteBuffer(address, size).order(ByteOrder.nativeOrder());
    }

    /** Allocates {@code size} bytes. */
    static NativeBuffer allocate(int size) {
        long address = size < MAPPED_BYTES_MIN ? MEMORY.allocateMemory(size, false) : map(size);
        if (address == 0) {
            throw new OutOfMemoryError("no native memory for " + size + " bytes");
        }
        return new NativeBuffer(address, size);
    }

    /** Returns 0 if there is no memory. */
    private static long map(int size) {
        long address =
                PAGES.allocatePages(
                        pageCount(size), PageManager.PROT_READ | PageManager.PROT_WRITE);
        if (address == 0 || address == MAP_FAILED) {
            return 0;
        }
        Libc.avoidHugePages(address, size); // neighbours merge into a mapping that has room for one
        return address;
    }

    private static int pageCount(int size) {
        return (size + PAGE_BYTES - 1) / PAGE_BYTES;
    }

    long address() {
        return address;
    }

    int size() {
        return memory.capacity();
    }

    /** A new view of the memory, in the kernel's byte order. */
    ByteBuffer bytes() {
        return memory.duplicate().order(memory.order());
    }

    /** The number at this offset, in the kernel's byte order. */
    long getLong(int offset) {
        return memory.getLong(offset);
    }

    /** Frees the memory, which nothing may use any more. */
    void free() {
        if (size() < MAPPED_BYTES_MIN) {
            MEMORY.freeMemory(address);
        } else {
            PAGES.freePages(address, pageCount(size()));
        }
    }
}
