package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.junit.jupiter.api.Test;

/** Who gets the secrets of a running node, and of a mount of its past. One test spares a start. */
class SecretsIT {
    private static final String SECRET = "made-up-secret";
    private static final List<String> FILES =
            List.of("storage.cfg", "nodes/node1/pve-ssl.key", "priv/key", "nodes/node1/priv/key");

    @Test
    void shouldGiveSecretsOnlyToWhoMayReadThem() throws IOException {
        try (Daemon daemon = Daemon.of(SecretsIT.class)) {
            // given
            daemon.start();
            for (String file : FILES) {
                Files.createDirectories(daemon.mount(file).getParent());
                Files.writeString(daemon.mount(file), SECRET);
            }
            Path past = Files.createDirectory(daemon.beside("then"));

            // when
            daemon.runOnData("mount", past.toString(), "--at=-0s", "--node=node1").requireSuccess();

            // then
            for (Path mount : List.of(daemon.mount(), past)) {
                assertEquals(FILES, readBy("0", "0", mount));
                assertEquals(FILES.subList(0, 2), readBy("65534", "www-data", mount));
                assertEquals(List.of(), readBy("65534", "65534", mount));
                assertEquals(
                        "", as("65534", "www-data", mount, "find . -writable ! -type l").out());
                String options = as("0", "0", mount, "findmnt -no OPTIONS -T .").out();
                assertTrue(options.contains("nosuid,nodev"), options);
            }
            daemon.run("umount", past.toString()).requireSuccess();
            String search = "grep -rl " + SECRET + " .";
            assertNotEquals("", as("0", "0", daemon.data(), search).out());
            assertEquals("", as("65534", "www-data", daemon.data(), search).out());
            assertMaskedPreviewOfApply(daemon);
        }
    }

    private static void assertMaskedPreviewOfApply(Daemon daemon) throws IOException {
        Path wanted = Files.createDirectory(daemon.beside("wanted"));
        Files.writeString(wanted.resolve("hook.conf"), "password=" + SECRET + "\n");

        String shown =
                daemon.run("apply", wanted.toString(), "--mount=" + daemon.mount(), "--dry-run")
                        .out();

        assertTrue(shown.contains("+password=**********"), shown);
    }

    private static List<String> readBy(String user, String group, Path mount) {
        String search = "grep -l " + SECRET + " " + String.join(" ", FILES);
        return as(user, group, mount, search).out().lines().toList();
    }

    /** Root enters the directory, because the checkout may be closed to other users. */
    private static CommandRun as(String user, String group, Path directory, String command) {
        String script =
                "cd \"$0\" && exec setpriv --reuid=%s --regid=%s --clear-groups %s"
                        .formatted(user, group, command);
        return CommandRun.of("sh", "-c", script, directory.toString());
    }
}
