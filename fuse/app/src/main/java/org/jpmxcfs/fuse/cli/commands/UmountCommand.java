package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import jnr.constants.platform.Errno;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeMountOption;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.machine.MountAccess;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.ipc.RunningProcess;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "umount",
        customSynopsis = "jpmxcfs umount [-hV] [--lazy] [MOUNTPOINT]",
        description = "Unmount, and wait until the daemon has stored everything and stopped.",
        footer = "  jpmxcfs umount /mnt/pve")
public final class UmountCommand extends PrintingCommand {
    private static final Duration LEAVE_WITHIN = Duration.ofSeconds(5);
    private static final Duration STOP_BY_ITSELF_WITHIN = Duration.ofSeconds(1);
    private static final Duration STOP_WITHIN = Duration.ofMinutes(10);

    @Mixin private NodeMountOption mountPoint;

    @Option(
            names = "--lazy",
            description = "Unmount also while programs use it; they keep what they have open.")
    private boolean lazy;

    @Override
    protected void run() throws IOException {
        Path path = mountPoint.path();
        boolean isMissing = !MountPoints.isOurs(path) && Files.notExists(path);
        if (isMissing || isOfAnotherKind(path)) {
            // A witness has no mount, and commands find it at this path, which need not exist.
            Errno otherwise = isMissing ? Errno.ENOENT : Errno.EINVAL;
            awaitEnd(path, answering(path).orElseThrow(() -> failure(path, otherwise)));
            return;
        }
        // Its open files show the daemon, and only its answer that of a past state.
        Optional<ProcessHandle> atWork = DataDirLock.daemonAt(path);
        if (atWork.isEmpty() && (isOfPmxcfs(path) || isObserved(path))) {
            throw new UserException(
                    "%s: pmxcfs is mounted here, not jpmxcfs; stop it with %s"
                            .formatted(path, DaemonCommands.ofPmxcfs().stop()));
        }
        Optional<ProcessHandle> daemon = atWork.isPresent() ? atWork : answering(path);
        // While it runs, its control group says whether it is the service.
        Optional<DaemonCommands> neededByHa =
                daemon.map(it -> DaemonCommands.ofProcess(it.pid(), path, DataDirectory.OF_SYSTEM))
                        .filter(DaemonCommands::isNeededByHa);
        unmount(path);
        neededByHa.ifPresent(service ->
                note(
                        "this stops the service, and HA resets a node with HA guests after a minute without %s; start it again with %s"
                                .formatted(path, service.start())));
        if (daemon.isPresent()) {
            awaitEnd(path, daemon.get());
        }
    }

    private static boolean isOfPmxcfs(Path path) {
        return path.equals(NodeConfig.Mount.POINT_OF_SYSTEM)
                && DataDirLock.isTakenByPmxcfs(DataDirectory.OF_SYSTEM);
    }

    private static boolean isObserved(Path path) {
        try {
            return DaemonSockets.hasDaemon(path) && LiveMount.at(path).isObserved();
        } catch (UserException deadOrLate) {
            return false;
        }
    }

    // A disk, a /tmp in memory, or nothing. The real path is that of a link to a mount.
    private static boolean isOfAnotherKind(Path path) {
        try {
            return !MountPoints.isOurs(path) && !MountPoints.isOurs(path.toRealPath());
        } catch (IOException missingOrDead) {
            return false;
        }
    }

    // Proxmox's services read the mount every few seconds, and leave soon. If the mount has ended
    // meanwhile, a further attempt would unmount a volume below it.
    private void unmount(Path path) throws IOException {
        AtomicReference<Errno> trouble = new AtomicReference<>();
        Polling.await(
                LEAVE_WITHIN,
                () -> {
                    boolean hasEnded = trouble.get() != null && isOfAnotherKind(path);
                    trouble.set(hasEnded ? null : MountAccess.unmount(path, lazy));
                    return trouble.get() != Errno.EBUSY;
                });
        if (trouble.get() != null) {
            throw failure(path, trouble.get());
        }
    }

    // Without an answer in time, the request is still inside the mount and keeps it busy. A dead
    // daemon needs no wait.
    private Optional<ProcessHandle> answering(Path path) throws UserException {
        try {
            NodeStatus.Daemon daemon = LiveMount.at(path).status().daemon();
            // The path may be a bind mount; the daemon then continues to serve its own mount.
            Path served = Path.of(daemon.mountPoint());
            boolean isHere = served.equals(path) || served.equals(path.toRealPath());
            return isHere && Processes.isOfThisProgram(daemon.processId())
                    ? ProcessHandle.of(daemon.processId())
                    : Optional.empty();
        } catch (IOException failed) {
            if (failed instanceof UserException known && LiveMount.isLate(known) && !lazy) {
                throw known;
            }
            return Optional.empty();
        }
    }

    // A container or service that was started with a copy of all mounts still has this one, and the
    // daemon would serve it until they end, so it gets a signal. A large tree on a slow disk takes
    // time to store, so this waits.
    private static void awaitEnd(Path path, ProcessHandle daemon) throws IOException {
        if (Polling.await(STOP_BY_ITSELF_WITHIN, () -> !RunningProcess.isThere(daemon.pid()))) {
            return;
        }
        daemon.destroy();
        if (Polling.await(STOP_WITHIN, () -> !RunningProcess.isThere(daemon.pid()))) {
            return;
        }
        throw new UserException(
                "%s is unmounted, but its daemon (process %d) has not stopped within %d s; 'kill -KILL %2$d' ends it, and its next start takes the changes from the journal"
                        .formatted(path, daemon.pid(), STOP_WITHIN.toSeconds()));
    }

    private static UserException failure(Path path, Errno trouble) {
        return new UserException(
                switch (trouble) {
                    case EINVAL ->
                            path + ": nothing is mounted here; 'jpmxcfs status' lists the mounts";
                    case ENOENT -> path + " does not exist";
                    case EPERM, EACCES ->
                            path
                                    + ": only root and the user who mounted it may unmount it; run it as root";
                    case EBUSY ->
                            "%s is in use: leave it with 'cd /', end the programs that 'fuser -vm %s' shows, or unmount with --lazy"
                                    .formatted(path, ShellWord.of(path));
                    default -> path + ": " + trouble.description();
                });
    }
}
