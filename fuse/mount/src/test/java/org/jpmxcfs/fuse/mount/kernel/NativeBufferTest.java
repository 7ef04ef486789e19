package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NativeBufferTest {
    private static final int LARGE_BYTES = 1 << 20;

    @Test
    void shouldTakeMemoryOnlyForThePagesThatAreUsed() throws IOException {
        // given: malloc would reuse the memory of these
        for (int i = 0; i < 3; i++) {
            NativeBuffer earlier = NativeBuffer.allocate(LARGE_BYTES);
            earlier.bytes().put(new byte[LARGE_BYTES]);
            earlier.free();
        }

        // when
        NativeBuffer buffer = NativeBuffer.allocate(LARGE_BYTES);
        buffer.bytes().putLong(1);

        // then
        assertEquals(1, residentPageCount(buffer));
        buffer.free();
    }

    @ParameterizedTest
    @ValueSource(ints = {Long.BYTES, (64 << 10) - 1, 64 << 10, LARGE_BYTES + 1})
    void shouldHoldAllOfItsBytes(int size) {
        // given
        NativeBuffer buffer = NativeBuffer.allocate(size);

        // when
        buffer.bytes().putLong(size - Long.BYTES, -1);

        // then
        assertEquals(size, buffer.size());
        assertEquals(-1, buffer.getLong(size - Long.BYTES));
        buffer.free();
    }

    /** The kernel lists a number for each page, whose highest bit says that it is resident. */
    private static int residentPageCount(NativeBuffer buffer) throws IOException {
        int pageCount = buffer.size() / NativeBuffer.PAGE_BYTES;
        ByteBuffer pages =
                ByteBuffer.allocate(pageCount * Long.BYTES).order(ByteOrder.nativeOrder());
        try (FileChannel list = FileChannel.open(Path.of("/proc/self/pagemap"))) {
            long offset = buffer.address() / NativeBuffer.PAGE_BYTES * Long.BYTES;
            assertEquals(pages.capacity(), list.read(pages, offset));
        }
        int residentCount = 0;
        for (int i = 0; i < pageCount; i++) {
            residentCount += pages.getLong(i * Long.BYTES) < 0 ? 1 : 0;
        }
        return residentCount;
    }
}
