package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsRoot
class DataOwnerTest {
    private static final int USER = 54_321;

    @TempDir private Path directory;

    @Test
    void shouldRefuseRootTheJournalOfAUser() throws IOException {
        DataDirectory data = new DataDirectory(directory);
        Files.setAttribute(Files.createDirectory(data.journal()), "unix:uid", USER);

        String refusal =
                assertThrows(UserException.class, new DataOwner(data)::requireNotLockedOut)
                        .getMessage();

        assertTrue(refusal.endsWith("chown -R root " + directory + "/"), refusal);
    }

    @Test
    void shouldLetRootBeginAndContinueAJournalInTheDirectoryOfAUser() throws IOException {
        DataDirectory data = new DataDirectory(Files.setAttribute(directory, "unix:uid", USER));
        assertDoesNotThrow(new DataOwner(data)::requireNotLockedOut);

        Files.createDirectory(data.journal());
        assertDoesNotThrow(new DataOwner(data)::requireNotLockedOut);
    }
}
