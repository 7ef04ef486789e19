package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FuseDeviceTest {
    @TempDir private Path directory;

    /** The next file to be opened would get its number, and could be the journal. */
    @Test
    void shouldNeverWriteIntoAnotherFileAfterItWasClosed() throws IOException {
        // given
        Path next = Files.createFile(directory.resolve("next"));
        NativeBuffer notice = NativeBuffer.allocate(Long.BYTES);
        FuseDevice device = FuseDevice.open("/dev/null");
        device.close();

        // when
        try (FuseDevice other = FuseDevice.open(next.toString())) {
            device.notify(notice, notice.size());

            // then
            assertEquals(0, Files.size(next));
            other.notify(notice, notice.size());
            assertEquals(notice.size(), Files.size(next));
        } finally {
            notice.free();
        }
    }
}
