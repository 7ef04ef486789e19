package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandoverTest {
    /** It has the contents of removed files that are still open. */
    @Test
    void shouldKeepThePassedMountForItsOwner(@TempDir Path run) throws IOException {
        Path file = run.resolve("jpmxcfs/passed");

        Handover.write(file, new byte[1]);

        assertEquals(0100600, Files.getAttribute(file, "unix:mode"));
    }
}
