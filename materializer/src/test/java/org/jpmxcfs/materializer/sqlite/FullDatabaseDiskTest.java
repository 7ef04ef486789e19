package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsRoot
class FullDatabaseDiskTest {
    @TempDir Path disk;

    /** A writer that has failed is closed, and takes the log with it. */
    @Test
    void shouldReadContentsWithoutSpaceForALog() throws Exception {
        Prerequisites.require(
                run("mount", "-t", "tmpfs", "-o", "size=2m", "tmpfs", disk.toString()),
                "the right to mount");
        Path file = disk.resolve("config.db");
        try (ContentReader reader = new ContentReader(file, ContentReader.WAIT_MAX)) {
            // given
            SqliteStore.open(file).close();
            assertThrows(
                    IOException.class,
                    () -> Files.write(disk.resolve("ballast"), new byte[2 << 20]));
            // when
            byte[] ofRoot = reader.read(0);
            // then
            assertEquals(0, ofRoot.length);
        } finally {
            run("umount", "-l", disk.toString());
        }
    }

    private static boolean run(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }
}
