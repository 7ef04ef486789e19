package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.Polling;

/**
 * A daemon under measurement, with its mount.
 *
 * @param runDir is deleted when the daemon has stopped
 */
record Daemon(Process process, Path mountPoint, Optional<Scratch> runDir) implements AutoCloseable {
    private static final Duration START_WITHIN = Duration.ofMinutes(15);
    private static final long STOP_SECONDS_MAX = 20;

    /** Starts the server that does nothing on processor 0, with a mount in this directory. */
    static Daemon floor(Path place) throws IOException {
        Path mountPoint = Files.createDirectories(place.resolve("floor"));
        Path log = place.resolve("floor.log");
        Process process =
                new ProcessBuilder(
                                "taskset", "-c", "0", "bench/target/floor", mountPoint.toString())
                        .redirectError(log.toFile())
                        .start();
        Daemon floor = new Daemon(process, mountPoint, Optional.empty());
        floor.awaitMount(log);
        return floor;
    }

    long appliedIndex() throws IOException {
        byte[] status = Files.readAllBytes(mountPoint.resolve(MountPoints.STATUS_FILE));
        return StatusJson.read(status, NodeStatus.class).tree().appliedIndex();
    }

    /** Waits until the mount answers; the daemon writes its messages to {@code log}. */
    void awaitMount(Path log) throws IOException {
        Polling.await(START_WITHIN, () -> MountPoints.isMounted(mountPoint) || !process.isAlive());
        if (!MountPoints.isMounted(mountPoint)) {
            close();
            throw new IOException(mountPoint + ": not mounted:\n" + Files.readString(log));
        }
    }

    /** With that of its history process. */
    long residentMebibytes() {
        return ProcessUsage.residentMebibytes(process.pid())
                + ProcessUsage.residentMebibytesOfChildren(process.pid());
    }

    long peakMebibytes() {
        return ProcessUsage.peakMebibytes(process.toHandle());
    }

    @Override
    public void close() throws IOException {
        process.destroy();
        try {
            if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
            new ProcessBuilder("umount", "-l", mountPoint.toString())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (runDir.isPresent()) {
            runDir.get().close();
        }
    }
}
