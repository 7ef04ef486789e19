package org.jpmxcfs.fuse.mount.kernel;

import com.kenai.jffi.MemoryIO;
import com.kenai.jffi.PageManager;
import java.nio.ByteBuffer;

/**
 * Memory outside the heap at a fixed address. Unlike {@link ByteBuffer#allocateDirect}, it is not
 * cleared, so pages that are never used take no memory.
 */
record NativeBuffer(long address, int size) {
    /** The size of a page: 4 KiB on amd64; 4, 16 or 64 KiB on arm64. */
    static final int PAGE_BYTES = (int) PageManager.getInstance().pageSize();

    private static final MemoryIO MEMORY = MemoryIO.getInstance();

    /** Allocates {@code size} bytes. */
    static NativeBuffer allocate(int size) {
        long address = MEMORY.allocateMemory(size, false);
        if (address == 0) {
            throw new OutOfMemoryError("no native memory for " + size + " bytes");
        }
        return new NativeBuffer(address, size);
    }

    /** A view of the memory. */
    ByteBuffer bytes() {
        return MEMORY.newDirectByteBuffer(address, size);
    }

    /** Frees the memory, which nothing may use any more. */
    void free() {
        MEMORY.freeMemory(address);
    }
}
