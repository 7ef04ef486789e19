package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.log.util.Polling;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files by which Proxmox's service and clients know of the daemon: its PID file, and the flag
 * that makes clients wait while it restarts. Only the machine's own daemon has them.
 */
final class RunFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RunFiles.class);

    private static final Duration STOP_WITHIN = Duration.ofSeconds(30);

    private final boolean isOfSystem;
    private final Path pidFile;
    private final Path restartFlag;
    private final int gid;

    /** The files of a daemon whose clients have the group {@code gid}. */
    RunFiles(boolean isOfSystem, Path runDir, int gid) {
        this.isOfSystem = isOfSystem;
        this.gid = gid;
        pidFile = runDir.resolve("pve-cluster.pid");
        restartFlag = runDir.resolve("pve-cluster").resolve("cfs-restart-flag");
    }

    /**
     * Waits for a daemon that is just stopping, as after {@code killall pmxcfs}, which does not
     * wait itself.
     *
     * @param isAtWork whether a daemon has the data directory
     */
    void awaitPredecessor(BooleanSupplier isAtWork) {
        if (isOfSystem) {
            Polling.await(
                    STOP_WITHIN, () -> !Files.exists(restartFlag) || !isAtWork.getAsBoolean());
        }
    }

    /** Makes the flag's directory, in which Proxmox also writes its certificate requests. */
    void starting() {
        change(
                restartFlag.getParent(),
                directory -> share(Files.createDirectories(directory), "rwxr-x---"));
    }

    /** The mount answers: clients need not wait any longer. */
    void ready() {
        String pid = ProcessHandle.current().pid() + "\n";
        change(pidFile, file -> setMode(Files.writeString(file, pid), "rw-r--r--"));
        change(restartFlag, Files::deleteIfExists);
    }

    /** The daemon begins to stop: clients that do not find it should come back. */
    void stopping() {
        change(restartFlag, file -> share(Files.writeString(file, ""), "r--r-----"));
    }

    /** The daemon has stopped, or could not start. */
    void stopped() {
        change(pidFile, Files::deleteIfExists);
    }

    private void share(Path file, String mode) throws IOException {
        Files.setAttribute(file, "unix:gid", gid);
        setMode(file, mode);
    }

    private static void setMode(Path file, String mode) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    @FunctionalInterface
    private interface FileAction {
        void apply(Path file) throws IOException;
    }

    // A failure, such as a full disk, must not end the mount.
    private void change(Path file, FileAction action) {
        try {
            if (isOfSystem) {
                action.apply(file);
            }
        } catch (IOException e) {
            LOG.warn("{}: cannot update this runtime file: {}", file, e.toString());
        }
    }
}
