package org.jpmxcfs.fuse.mount.kernel;

import com.kenai.jffi.MemoryIO;
import com.kenai.jffi.PageManager;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Memory outside the heap at a fixed address. Unlike {@link ByteBuffer#allocateDirect}, it is not
 * cleared, so pages that are never used take no memory.
 */
final class NativeBuffer {
    /** The size of a page: 4 KiB on amd64; 4, 16 or 64 KiB on arm64. */
    static final int PAGE_BYTES = (int) PageManager.getInstance().pageSize();

    private static final MemoryIO MEMORY = MemoryIO.getInstance();

    private final long address;
    private final ByteBuffer memory; // creating it is a call of JNI

    private NativeBuffer(long address, int size) {
        this.address = address;
        this.memory = MEMORY.newDirectByteBuffer(address, size).order(ByteOrder.nativeOrder());
    }

    /** Allocates {@code size} bytes. */
    static NativeBuffer allocate(int size) {
        long address = MEMORY.allocateMemory(size, false);
        if (address == 0) {
            throw new OutOfMemoryError("no native memory for " + size + " bytes");
        }
        return new NativeBuffer(address, size);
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
        MEMORY.freeMemory(address);
    }
}
