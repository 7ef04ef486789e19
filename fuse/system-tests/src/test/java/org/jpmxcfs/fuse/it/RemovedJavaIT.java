package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.Test;

/** What {@code health} says when the Java of a running daemon is updated or removed. */
@LongTest(Subject.SERVICE)
class RemovedJavaIT {
    private static final Path INSTALLED = Path.of(System.getProperty("java.home"));

    @Test
    void shouldRemarkOnAnUpdateAndWarnOfARemoval() throws IOException {
        try (Daemon daemon = Daemon.of(RemovedJavaIT.class)) {
            // given
            Path home = daemon.beside("java");
            CommandRun.of("cp", "-R", "--symbolic-link", INSTALLED + "", home + "")
                    .requireSuccess();
            // Java finds its home by the real paths of these files.
            for (String file : List.of("bin/java", "lib/libjli.so", "lib/server/libjvm.so")) {
                install(file, home);
            }
            daemon.setEnvironment("JAVA_HOME", home.toString());
            daemon.startInForeground("--no-ipc");
            daemon.historyProcess();
            // A view that takes long to open causes a warning, though not in the first moments.
            daemon.run("history", daemon.mount().toString()).requireSuccess();
            Until.holds("healthy", () -> health(daemon).status() == 0);
            CommandRun before = health(daemon);

            // when
            install("bin/java", home);
            CommandRun updated = health(daemon);
            Files.move(home, daemon.beside("removed"));
            CommandRun removed = health(daemon);

            // then
            String restart =
                    "'jpmxcfs umount " + ShellWord.of(daemon.mount()) + " && jpmxcfs mount ";
            assertFalse(before.out().contains("Java"), before::toString);
            assertEquals(0, updated.status(), updated::toString);
            assertTrue(updated.out().contains("Java was updated"), updated::toString);
            assertEquals(1, removed.status(), removed::toString);
            assertTrue(removed.out().contains("Java was removed from " + home), removed::toString);
            assertTrue(removed.out().contains(restart), removed::toString);
        }
    }

    /** Replaces a file in one step, as dpkg does. */
    private static void install(String file, Path home) throws IOException {
        Path fresh = home.resolve(file + ".dpkg-new");
        Files.copy(INSTALLED.resolve(file), fresh, StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(fresh, home.resolve(file), StandardCopyOption.ATOMIC_MOVE);
    }

    private static CommandRun health(Daemon daemon) {
        return daemon.run("health", daemon.mount().toString());
    }
}
