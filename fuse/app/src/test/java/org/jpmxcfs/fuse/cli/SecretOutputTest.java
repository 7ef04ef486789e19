package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.hosted.CommandHost;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.fuse.historyprocess.NodeView;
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
    @ValueSource(strings = {"history -p", "history --steps", "history --steps --json"})
    void shouldMaskTheHistory(String command) {
        String shown = CommandRun.on(data, command.split(" ", -1)).out();

        assertTrue(
                shown.contains("password=**********") && shown.contains("priv/backup.pw"), shown);
        assertFalse(shown.contains("made-up"), shown);
    }

    @Test
    void shouldMaskADifferenceOnAScreenUnlessItsSecretsAreAskedFor() throws IOException {
        String masked = onScreen("diff", "--from=" + start, "--data-dir=" + data);
        String whole = onScreen("diff", "--from=" + start, "--data-dir=" + data, "--with-private");

        assertTrue(masked.contains("password=**********") && masked.contains("(secret;"), masked);
        assertFalse(masked.contains("made-up"), masked);
        assertTrue(whole.contains("password=made-up") && whole.contains("made-up-file"), whole);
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

    /** Only in the history process can a test give a command a terminal. */
    private static String onScreen(String... words) throws IOException {
        NodeView node =
                new NodeView(
                        Path.of("/mnt/pve"),
                        true,
                        data,
                        () -> true,
                        null,
                        null,
                        HistoryService.ofCommand(data, Optional::empty, Optional::empty),
                        new Handlers());
        Request.Output output =
                new CommandHost(Main::commandLine, node, Duration.ofMinutes(5), () -> true)
                        .handle(new Request.Run(List.of(words), "/mnt/pve", 80, false, ""));
        return new String(output.out(), StandardCharsets.UTF_8);
    }
}
