package org.jpmxcfs.fuse.health;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.health.HealthReport.Level;

/**
 * Advises a restart if the Java of this process was removed or updated. Java reads some of its
 * files at their first use, such as those for TLS, and that fails after a removal. An update leaves
 * working files at the same paths, and is routine, so it raises no alarm.
 */
public final class JavaCheck {
    private static final Path HOME = Path.of(System.getProperty("java.home"));
    private static final Path RUNNING = Path.of("/proc/self/exe");

    private JavaCheck() {}

    /** Returns the verdict on the daemon that is this process, with that advice if it is due. */
    public static Health addTo(Health health, DaemonCommands daemon) {
        if (Files.notExists(HOME.resolve("bin/java"))) {
            return health.with(
                    Level.WARNING,
                    "the daemon's Java was removed from %s, so new connections may fail: restart it with %s"
                            .formatted(HOME, daemon.restart()));
        }
        if (isReplaced()) {
            return health.with(
                    Level.OK, "Java was updated: the daemon uses it after " + daemon.restart());
        }
        return health;
    }

    private static boolean isReplaced() {
        try {
            return Files.readSymbolicLink(RUNNING).toString().endsWith(" (deleted)");
        } catch (IOException unknown) {
            return false;
        }
    }
}
