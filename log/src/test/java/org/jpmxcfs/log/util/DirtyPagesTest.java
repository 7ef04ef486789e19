package org.jpmxcfs.log.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirtyPagesTest {
    private static final long SECOND = 1_000_000_000;

    @TempDir private Path directory;
    private long nowNanos;

    @Test
    void shouldAddDirtyPagesAndThoseUnderWritebackAndNotAskForEachCall() throws IOException {
        // given
        DirtyPages pages = new DirtyPages(meminfo(16_384, 16_383), () -> nowNanos);
        assertFalse(pages.areMany());

        // when
        meminfo(16_384, 16_384);

        // then
        assertFalse(pages.areMany());
        nowNanos += SECOND;
        assertTrue(pages.areMany());
    }

    @Test
    void shouldFindNoneWithoutTheKernelsFigures() {
        assertEquals(0, new DirtyPages(directory.resolve("missing"), () -> 0).kibibytes());
    }

    /** The file of this machine's kernel, with other figures. */
    private Path meminfo(long dirty, long writeback) throws IOException {
        String text =
                String.join("\n", Files.readAllLines(Path.of("/proc/meminfo")))
                        .replaceFirst("(?m)^(Dirty: +)\\d+", "$1" + dirty)
                        .replaceFirst("(?m)^(Writeback: +)\\d+", "$1" + writeback);
        return Files.writeString(directory.resolve("meminfo"), text);
    }
}
