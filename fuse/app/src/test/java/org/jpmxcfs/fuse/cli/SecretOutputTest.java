package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands print of secrets, all of which have the word made-up. */
class SecretOutputTest {
    private static final String GUEST = ClusterStory.vm("node1", 100);

    @TempDir private static Path directory;
    private static DataDirectory data;
    private static long start;

    @BeforeAll
    static void writeJournal() throws IOException {
        try (ClusterStory story = new ClusterStory(directory)) {
            data = story.data;
            start = story.save(GUEST, "cores: 1\n").lastIndex();
            story.later(
                            ClusterStory.worker(
                                    "a@pve", "update VM 100: -args -spice password=made-up"))
                    .save(GUEST, "args: -spice password=made-up\ncores: 1\n")
                    .later(ClusterStory.VIM)
                    .save("priv/backup.pw", "made-up-file\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "diff --from=1",
                "diff --from=1 --json",
                "diff 100",
                "diff priv/backup.pw",
                "history -p",
                "history -p priv"
            })
    void shouldMaskAPatchInAPipeAndWarnOfIt(String command) {
        CommandRun masked = CommandRun.on(data, command.split(" ", -1));
        CommandRun whole = CommandRun.on(data, (command + " --with-private").split(" ", -1));

        assertFalse(masked.out().contains("made-up"), masked.out());
        assertTrue(masked.err().contains("secrets are hidden"), masked.err());
        assertTrue(whole.out().contains("made-up"), whole.out());
        assertFalse(whole.err().contains("secrets are hidden"), whole.err());
    }

    @Test
    void shouldNotWarnOfAPatchWithoutSecrets() {
        CommandRun run = CommandRun.on(data, "diff", "100", "--from=1", "--to=" + start);

        assertTrue(run.out().contains("+cores: 1"), run.out());
        assertFalse(run.err().contains("secrets"), run.err());
    }

    @Test
    void shouldKeepTheViewOfTheHistoryPrivate() throws IOException {
        assertEquals(0, CommandRun.on(data, "history").status());

        assertEquals(
                PosixFilePermissions.fromString("rwx------"),
                Files.getPosixFilePermissions(data.view().getParent()));
    }
}
