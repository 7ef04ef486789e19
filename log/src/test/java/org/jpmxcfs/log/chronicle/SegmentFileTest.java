package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import net.openhft.chronicle.core.OS;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentFileTest {
    @TempDir Path directory;

    /** On a full disk, a store into a page that has only some of its blocks raises a signal. */
    @Test
    void shouldAllocateWholePagesOfMemory() throws IOException {
        // given
        Path path = directory.resolve("segment");
        SegmentFile file = SegmentFile.create(path, 1);
        try {
            long created = SegmentFile.AHEAD_BYTES + OS.pageSize();
            assertEquals(created, Files.size(path));

            // when
            long added = file.allocate(0, created + 1, 0);

            // then
            assertEquals(OS.pageSize(), added);
            assertEquals(created + added, file.allocatedTo());
            assertEquals(created + added, Files.size(path));
        } finally {
            file.close(0);
        }
    }
}
