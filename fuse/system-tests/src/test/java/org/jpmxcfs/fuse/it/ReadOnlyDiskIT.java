package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.Test;

/** A node starts on a file system that has become read-only, as ext4 does after a disk error. */
class ReadOnlyDiskIT {
    private static final int CRITICAL = 2;

    @Test
    void shouldServeReadsAndAcceptWritesOnceTheDiskDoes() throws IOException {
        try (Daemon daemon = Daemon.of(ReadOnlyDiskIT.class)) {
            // given
            String data = daemon.data().toString();
            CommandRun.of("mount", "-t", "tmpfs", "disk", data).requireSuccess();
            daemon.startInForeground();
            Files.writeString(daemon.mount("before"), "stored");
            daemon.umount();
            CommandRun.of("mount", "-o", "remount,ro", data).requireSuccess();

            // when
            daemon.startInForeground();

            // then
            assertEquals("stored", Files.readString(daemon.mount("before")));
            FileSystemException refusal =
                    assertThrows(
                            FileSystemException.class,
                            () -> Files.createFile(daemon.mount("refused")));
            assertEquals("Input/output error", refusal.getReason());
            CommandRun health = daemon.run("health", daemon.mount().toString());
            assertEquals(CRITICAL, health.status(), health::toString);
            assertTrue(health.out().contains("Read-only file system"), health::out);

            // when
            CommandRun.of("mount", "-o", "remount,rw", data).requireSuccess();

            // then
            Until.holds("writable", () -> daemon.status().troubles().isEmpty());
            Files.writeString(daemon.mount("after"), "stored");
            daemon.umount();
            daemon.requireIntact();
        }
    }
}
