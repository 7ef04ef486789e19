package org.jpmxcfs.fuse.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MountedFilesTest {
    @TempDir private Path tree;

    private int changeCount;

    @Test
    void shouldReportEachChangeButNoLockAndNothingThatHasNotHappened() throws IOException {
        Files.createDirectories(tree.resolve("priv/lock"));
        MountedFiles files = new MountedFiles(tree, () -> changeCount++);

        files.makeDirectory("priv/lock/file-user_cfg");
        files.delete("priv/lock/file-user_cfg");
        assertFalse(files.delete("absent"));
        assertFalse(files.move("absent", "other"));
        assertFalse(files.makeDirectory("priv"));
        assertEquals(0, changeCount);

        files.makeDirectory("ha");
        files.replace("user.cfg", new byte[1]);
        files.move("user.cfg", "other");
        files.delete("other");
        assertEquals(4, changeCount);
    }
}
