package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.machine.systemd.ServiceJobs;
import org.jpmxcfs.fuse.machine.systemd.ServiceNotice;
import org.jpmxcfs.fuse.mount.Mount;
import org.jpmxcfs.fuse.mount.kernel.KernelMount;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.FileTree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the mount from one daemon to the next when systemd restarts the service, or starts it again
 * after it was killed. Systemd keeps the device open meanwhile, so that clients wait instead of
 * getting errors. Any other stop ends the mount, and so does the guard, {@code jpmxcfs-guard.sh},
 * if the next daemon is not started in time. The guard's limit begins when this process has ended,
 * which a stalled disk can delay.
 *
 * <p>A file says what the kernel knows of the mount: {@code mount} if the last process has stopped
 * in good order, and otherwise {@code served-mount}. A descriptor from systemd is always newer than
 * the machine's boot, and a file is written before systemd gets it. So they belong together.
 */
final class Handover {
    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);

    // Longer than the unit lets a start take. Then clients get an error.
    private static final Duration WAIT_MAX = Duration.ofMinutes(6);

    /** The guard does not watch a process that lives, so it must not hang after the handover. */
    private static final Duration EXIT_WITHIN = Duration.ofSeconds(8);

    private final Path directory;
    private final Path
            waiting; // exists while no process serves the mount; its time says since when
    private final Path served; // for the next process if this one is killed
    private OptionalInt device = ServiceNotice.kept();
    private volatile boolean isKept; // by systemd, while this process serves the mount

    /**
     * Looks for a mount that waits for this process.
     *
     * @param runDir directory for files that do not outlast the machine's boot
     */
    Handover(Path runDir) {
        directory = runDir.resolve("jpmxcfs");
        waiting = directory.resolve("mount");
        served = directory.resolve("served-mount");
        device.ifPresent(Libc::keepFromChildren);
    }

    /** Where a mount notes what the next process needs; empty if there will be none. */
    Optional<Path> notes() {
        return ServiceNotice.isService() ? Optional.of(directory) : Optional.empty();
    }

    /** Whether a mount waits for this process. One that has waited for too long is given up. */
    boolean isExpected() {
        if (device.isPresent()) {
            try {
                if (!Files.exists(waiting)) { // its process was killed a moment ago
                    write(waiting, Files.readAllBytes(served));
                }
                Instant since = Files.getLastModifiedTime(waiting).toInstant();
                if (Duration.between(since, Instant.now()).compareTo(WAIT_MAX) >= 0) {
                    giveUp(
                            "no daemon has served the mount for "
                                    + WAIT_MAX.toMinutes()
                                    + " minutes");
                }
            } catch (IOException missing) {
                giveUp(FailureText.of(missing));
            }
        }
        return device.isPresent();
    }

    /** Takes over the mount that waits; empty if there is none, or if that is not possible. */
    Optional<Mount> receive(Mounting mounting) {
        if (device.isEmpty()) {
            return Optional.empty();
        }
        try {
            byte[] passed = Files.readAllBytes(waiting);
            Files.delete(waiting); // from its first request on, this is old
            Mount mount = mounting.takeOver(device.getAsInt(), passed);
            isKept = true;
            device = OptionalInt.empty();
            return Optional.of(mount);
        } catch (IOException | RuntimeException reason) { // each further start would fail, too
            giveUp(FailureText.of(reason));
            return Optional.empty();
        }
    }

    /** Lets the clients of the mount get an error. */
    private void giveUp(String reason) {
        LOG.warn(
                "cannot take over the mount of the previous daemon, so files that are open there become invalid: {}",
                reason);
        ServiceNotice.discardKept();
        Libc.close(device.getAsInt());
        device = OptionalInt.empty();
    }

    /** Lets systemd keep the mount from now on, if the next process can go on after a kill. */
    void protect(KernelMount mount) {
        try {
            Optional<byte[]> passed = mount.passedIfKilled();
            if (passed.isEmpty()) {
                discard(); // else clients would wait if this process died
            } else {
                write(served, passed.get());
                Files.deleteIfExists(waiting); // of an earlier mount
                isKept = isKept || ServiceNotice.keep(mount.descriptor());
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot prepare the mount for a takeover, so it will not survive a crash of this daemon: {}",
                    FailureText.of(e));
        }
    }

    /** Whether the mount outlives a kill of this process. */
    boolean isProtected() {
        return isKept;
    }

    /** Lets the mount end if this process is killed. */
    void discard() {
        if (isKept) {
            ServiceNotice.discardKept();
            isKept = false;
        }
    }

    /**
     * Ends a mount, or returns true and leaves it to the next process, if one is about to come.
     * This process then ends within {@link #EXIT_WITHIN}, unless it waits for the disk.
     *
     * @param isWaitingForDisk whether an unanswered request may only be delayed by a slow disk
     */
    boolean end(Mount mount, BooleanSupplier isWaitingForDisk) {
        if (mount instanceof KernelMount kernel
                && isNextComing()
                && isPassed(kernel, isWaitingForDisk)) {
            CompletableFuture.delayedExecutor(
                            EXIT_WITHIN.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> Libc.exit(0));
            return true;
        }
        discard();
        mount.close();
        return false;
    }

    /** Whether systemd restarts the service, and nothing is known to hold that up. */
    private static boolean isNextComing() {
        if (!ServiceNotice.isService()) {
            return false;
        }
        try {
            ServiceJobs jobs = ServiceJobs.list();
            if (!jobs.isRestart()) {
                return false;
            }
            Optional<String> obstacle = jobs.obstacle();
            obstacle.ifPresent(reason ->
                    LOG.info("the mount is not handed over to the next daemon: {}", reason));
            return obstacle.isEmpty();
        } catch (IOException e) {
            LOG.warn("the mount is not handed over to the next daemon: {}", FailureText.of(e));
            return false;
        }
    }

    private boolean isPassed(KernelMount mount, BooleanSupplier isWaitingForDisk) {
        if (!mount.isAttached()) {
            return false; // the guard would not find it
        }
        try {
            Optional<byte[]> passed;
            boolean wasWaiting;
            do {
                wasWaiting = isWaitingForDisk.getAsBoolean();
                passed = mount.pass();
            } while (passed.isEmpty()
                    && !isKept
                    && (wasWaiting || isWaitingForDisk.getAsBoolean()));
            if (passed.isPresent()) {
                write(waiting, passed.get());
                return isKept || ServiceNotice.keep(mount.descriptor());
            }
            if (isKept) {
                LOG.info("a file operation is still unanswered after 5 s: the next daemon has it");
                Libc.exit(0); // at once: stopping the engine would answer it with an error
            }
            LOG.warn(
                    "the mount is not handed over to the next daemon: a file operation is still unanswered after 5 s");
        } catch (IOException | RuntimeException e) {
            LOG.warn("the mount is not handed over to the next daemon: {}", FailureText.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    static void write(Path to, byte[] passed) throws IOException {
        Files.createDirectories(to.getParent());
        DurableFiles.replace(to, passed, FileTree.OWNER_FILE);
    }
}
