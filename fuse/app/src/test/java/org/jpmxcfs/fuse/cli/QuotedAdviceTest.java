package org.jpmxcfs.fuse.cli;

import static org.jpmxcfs.fuse.cli.CommandRun.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An advised command runs as printed, also with a path that means something to the shell. */
class QuotedAdviceTest {
    private static final String ODD = "/no such;x";
    private static final String QUOTED = "/no\\ such\\;x";

    @Test
    void shouldQuoteAnArgumentThatWasMeantForAnOption() {
        assertRefused("'--data-dir=" + QUOTED + "'", CommandRun.of("mount", "point", ODD));
    }

    @Test
    void shouldQuoteAMissingDirectory(@TempDir Path directory) throws IOException {
        try (ClusterStory story = new ClusterStory(directory)) {
            story.makeBase();
            story.save("notes.txt", "text\n");

            assertRefused(
                    "'mkdir -p " + QUOTED + "'",
                    CommandRun.on(story.data, "replay", "--to=1", "--into=" + ODD + "/tree.db"));
        }
    }

    @Test
    void shouldQuoteTheFilesOfAnImport() {
        assertEquals(
                "'jpmxcfs db import --data-dir %1$s %1$s/old.db'".formatted(QUOTED),
                Backups.importCommand(Path.of(ODD, "old.db"), Path.of(ODD, "config.db")));
    }
}
