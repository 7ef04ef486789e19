package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.log.util.Polling;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files by which Proxmox's service and clients know of the daemon: its PID file, and the flag
 * that makes clients wait while it restarts. Only the file system at {@code /etc/pve} has them: it
 * is the one that those clients mean.
 */
final class RunFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RunFiles.class);

    private static final Duration STOP_WITHIN = Duration.ofSeconds(30);

    private final boolean isOfSystem;
    private final Path pidFile;
    private final Path restartFlag;

    /** The files of a daemon that mounts here. */
    RunFiles(Path mountPoint, Path runDir) {
        isOfSystem = mountPoint.equals(NodeConfig.Mount.POINT_OF_SYSTEM);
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

    /** The mount answers: clients need not wait any longer. */
    void ready() {
        set(pidFile, ProcessHandle.current().pid() + "\n");
        set(restartFlag, null);
    }

    /** The daemon begins to stop: clients that do not find it should come back. */
    void stopping() {
        set(restartFlag, "");
    }

    /** The daemon has stopped, or could not start. */
    void stopped() {
        set(pidFile, null);
    }

    // No text deletes the file. A failure, such as a full disk, must not end the mount.
    private void set(Path file, String text) {
        try {
            if (isOfSystem && text == null) {
                Files.deleteIfExists(file);
            } else if (isOfSystem) {
                Files.createDirectories(file.getParent());
                Files.writeString(file, text);
            }
        } catch (IOException e) {
            LOG.warn("{}: cannot be kept up to date: {}", file, e.toString());
        }
    }
}
