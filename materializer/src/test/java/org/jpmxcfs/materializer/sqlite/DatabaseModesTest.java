package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseModesTest {
    @Test
    void shouldKeepCopiesOfAReadableDatabasePrivate(@TempDir Path directory) throws IOException {
        Path database = Files.writeString(directory.resolve("config.db"), "content");
        Files.setAttribute(database, "unix:mode", 0644);

        DatabaseFiles.copyAlone(database, directory.resolve("whole.db"));
        DatabaseFiles.copyReadable(database, directory.resolve("damaged.db"));

        for (String copy : List.of("whole.db", "damaged.db")) {
            assertEquals(
                    PosixFilePermissions.fromString("rw-------"),
                    Files.getPosixFilePermissions(directory.resolve(copy)),
                    copy);
        }
    }
}
