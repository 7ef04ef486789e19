package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Types the commands of README.md and some pages of docs/ as they stand there, one after the other,
 * in a mount name space of its own: there {@code /mnt}, {@code /root}, {@code /var/lib/pve-cluster}
 * and {@code /etc/systemd/system} are empty. The test command itself and those for developers are
 * run by {@code .ci/run}.
 */
class ReadmeIT {
    private static final Duration LIMIT = Duration.ofMinutes(15);
    private static final String DEVELOPMENT = "## Development";
    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    @AutoClose private Daemon daemon;

    @BeforeEach
    void prepare() throws IOException {
        daemon = Daemon.of(ReadmeIT.class);
    }

    @Test
    @Tag("short")
    void shouldRunEveryCommandOfTheReadme() throws IOException {
        shouldRunEveryCommandOfThePage("README.md");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "docs/guide/12-backup.md",
                "docs/guide/14-web-ui.md",
                "docs/guide/05-undo.md",
                "docs/guide/06-git-and-check.md"
            })
    void shouldRunEveryCommandOfThePage(String page) throws IOException {
        // given
        List<String> commands = commands(Path.of("..", page));
        assertTrue(commands.size() >= 8, () -> "commands of " + page + ": " + commands);
        List<String> script =
                new ArrayList<>(
                        List.of(
                                "set -eux",
                                // It ends the daemon, too, whose page has a fixed port.
                                "trap '"
                                        + Daemon.launcher()
                                        + " umount /mnt/pve || umount -l /mnt/pve || true' EXIT",
                                "mount -t tmpfs none /mnt",
                                "mkdir -p /var/lib/pve-cluster",
                                "mount -t tmpfs none /var/lib/pve-cluster",
                                // The checkout stays, also where it lies in there.
                                "mkdir /mnt/kept",
                                "mount --bind " + CHECKOUT + " /mnt/kept",
                                "mount -t tmpfs none /root",
                                "mkdir -p " + CHECKOUT,
                                "mount --move /mnt/kept " + CHECKOUT,
                                "rmdir /mnt/kept",
                                "mkdir -p /etc/systemd/system",
                                "mount -t tmpfs none /etc/systemd/system"));
        script.addAll(commands);

        // when
        CommandRun run =
                CommandRun.of(
                        LIMIT,
                        List.of("unshare", "--mount", "bash", "-c", String.join("\n", script)));

        // then
        assertEquals(0, run.status(), run::toString);
    }

    private List<String> commands(Path page) throws IOException {
        List<String> commands = new ArrayList<>();
        boolean inBlock = false;
        for (String line : Files.readAllLines(page)) {
            if (line.equals(DEVELOPMENT)) {
                break;
            }
            if (line.startsWith("```")) {
                inBlock = line.equals("```sh");
            } else if (inBlock && !line.contains("jpmxcfs test")) {
                commands.add(
                        line.replace("$PWD/fuse/bin", Daemon.launcher().getParent().toString())
                                .replace("fuse/bin/jpmxcfs", Daemon.launcher().toString()));
            }
        }
        return commands;
    }
}
