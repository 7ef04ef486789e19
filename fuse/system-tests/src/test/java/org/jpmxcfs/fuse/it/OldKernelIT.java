package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** A daemon on a kernel that is too old for the kernel binding. */
class OldKernelIT {
    @Test
    void shouldServeByLibfuse() throws IOException {
        try (Daemon node = Daemon.of(getClass())) {
            // given
            node.setEnvironment("JPMXCFS_JAVA_OPTS", "-Dos.version=6.5.13-5-pve");

            // when
            node.startInForeground("--no-ipc");
            Files.writeString(node.mount("file"), "text");

            // then
            assertEquals("text", Files.readString(node.mount("file")));
            assertTrue(
                    node.foregroundErr().contains("mounting through libfuse"), node::foregroundErr);
        }
    }
}
