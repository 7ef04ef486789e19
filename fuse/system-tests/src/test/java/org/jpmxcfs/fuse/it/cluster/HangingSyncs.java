package org.jpmxcfs.fuse.it.cluster;

import java.nio.file.Path;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.testing.Checkout;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.Prerequisites;

/** Lets the syncs of a daemon hang, while its writes go on, as during a backup. */
final class HangingSyncs {
    private static final Path SOURCE =
            Checkout.FUSE.resolve("system-tests/src/test/resources/hanging-syncs.c");

    private HangingSyncs() {}

    /** From the daemon's next start on, each of its syncs hangs while {@code file} exists. */
    static void whileExists(Path file, Daemon daemon) {
        daemon.setEnvironment("HANGING_SYNCS_FILE", file.toString());
    }

    /** Prepares a daemon for {@link #whileExists}, which must follow before its start. */
    static void prepare(Daemon daemon) {
        Prerequisites.requireProgram("cc", "gcc");
        String library = daemon.beside("hanging-syncs.so").toString();
        CommandRun.of(
                        "cc",
                        "-Wall",
                        "-Werror",
                        "-shared",
                        "-fPIC",
                        "-o",
                        library,
                        SOURCE.toString())
                .requireSuccess();
        daemon.setEnvironment("LD_PRELOAD", library);
        // The library cannot intercept the sync of a mapped segment.
        daemon.with("--write-method=plain");
    }
}
