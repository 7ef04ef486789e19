package org.jpmxcfs.fuse.cli.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.materializer.sqlite.PeerDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObserveCommandTest {
    @TempDir private Path directory;

    @Test
    @Tag("slow")
    void shouldStopAfterTheGivenTimeAndKeepTheHistory() throws Exception {
        // given
        Path database = directory.resolve("config.db");
        Path data = directory.resolve("observed");
        try (PeerDatabase peer = new PeerDatabase(database, 1)) {
            peer.create(0, "storage.cfg");

            // when
            CommandRun run =
                    CommandRun.of(
                            "observe",
                            directory.resolve("not-mounted").toString(),
                            "--database=" + database,
                            "--data-dir=" + data,
                            "--foreground",
                            "--for=1s");

            // then
            assertEquals(0, run.status(), run::toString);
            assertTrue(run.out().contains("observing"), run::toString);
        }
        CommandRun show = CommandRun.of("show", "/", "--at=now", "--data-dir=" + data);
        assertTrue(show.out().contains("storage.cfg"), show::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"--histroy=3y\"", "\"--web", "\u201c--web\u201d", "--history=10G"})
    void shouldRefuseStoredOptionsThatWouldStopTheObserver(String value) throws Exception {
        // given
        Path settings =
                Files.createDirectories(directory.resolve("etc/default")).resolve("jpmxcfs");
        Files.writeString(settings, "JPMXCFS_OBSERVE_OPTIONS=" + value + "\n");

        // when
        CommandRun run = CommandRun.of("observe", "--install", "--root=" + directory);

        // then
        CommandRun.assertRefused(settings + ", JPMXCFS_OBSERVE_OPTIONS: ", run);
    }

    @Test
    void shouldNameTheStoredDirectoryOfTheHistoryWhenItIsUninstalled() throws Exception {
        // given
        Prerequisites.requireProgram("systemctl", "systemd");
        Path settings =
                Files.createDirectories(directory.resolve("etc/default")).resolve("jpmxcfs");
        Files.writeString(settings, "JPMXCFS_OBSERVE_OPTIONS=\"--data-dir=/srv/history\"\n");

        // when
        CommandRun run = CommandRun.of("observe", "--uninstall", "--root=" + directory);

        // then
        assertTrue(run.out().contains("the history is kept in /srv/history"), run::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--for=1h", "--foreground"})
    void shouldRefuseWhatContradictsAService(String option) {
        CommandRun run = CommandRun.of("observe", "--install", option, "--root=" + directory);
        assertEquals(2, run.status(), run::toString);
        assertTrue(run.err().contains("leave out " + option.split("=")[0]), run::toString);
    }
}
