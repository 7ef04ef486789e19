package org.jpmxcfs.fuse.cli.commands.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.fuse.proxmox.Reference;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;

/** The services of this machine that keep the tree or act on it, for commands that stop them. */
final class TreeServices {
    private static final List<String> TREE =
            List.of(ServiceUnit.ALIAS, ServiceUnit.NAME, "rrdcached.service");

    static final List<String> COROSYNC = List.of("corosync.service");

    private final Systemctl systemctl;
    private final boolean isManaged;
    private final String service; // keeps the tree

    /** Without {@code isManaged}, systemd does not run them here, and they are left alone. */
    TreeServices(Path root, boolean isManaged, String service) {
        systemctl = new Systemctl(root);
        this.isManaged = isManaged;
        this.service = service;
    }

    /** Finds out whether systemd runs the daemon of a data directory. */
    static TreeServices of(Path root, DataDirectory data) throws IOException {
        boolean isManaged =
                new Systemctl(root).isRunning()
                        && data.equals(DataDirectory.OF_SYSTEM)
                        && new ServiceUnit(root, ServiceUnit.NAME).file().isPresent();
        return new TreeServices(
                root, isManaged, isOfPmxcfs(data) ? ServiceUnit.ALIAS : ServiceUnit.NAME);
    }

    /** Whether this machine has the program installed, but its node runs pmxcfs. */
    private static boolean isOfPmxcfs(DataDirectory data) throws IOException {
        return !NodeState.isMember(data)
                && DataDirLock.mountPoint(data).isEmpty()
                && ServiceUnit.hasPmxcfs(Path.of("/"))
                && !ServiceUnit.isInPlaceOfPmxcfs();
    }

    boolean areManaged() {
        return isManaged;
    }

    /**
     * Stops all but Corosync, without which the others may have no quorum. A unit may not exist:
     * whether the tree is free is seen by its lock.
     */
    void stop() throws IOException {
        stop(ServiceUnit.HA);
        stop(TREE);
    }

    void stop(List<String> units) throws IOException {
        if (isManaged) {
            for (String unit : units) {
                systemctl.run("stop", unit);
            }
        }
    }

    /**
     * Starts them again, also those that an interrupted command has stopped. One call of systemctl
     * starts all, so that HA follows even if this command is killed meanwhile.
     */
    void start() throws IOException {
        if (!isManaged) {
            return;
        }
        List<String> start = units();
        start.add(0, "start");
        systemctl.run(start.toArray(String[]::new));
        if (systemctl.run("is-active", service).status() != 0) {
            throw new UserException(
                    "%s does not start: see 'journalctl -u %1$s', then run 'systemctl start %1$s'"
                            .formatted(service));
        }
    }

    /** The service that keeps the tree, and those of HA that the machine starts at boot. */
    private List<String> units() throws IOException {
        List<String> units = new ArrayList<>(List.of(service));
        for (String unit : ServiceUnit.HA) {
            if (isManaged && systemctl.run("is-enabled", unit).status() == 0) {
                units.add(unit);
            }
        }
        return units;
    }

    @FunctionalInterface
    interface Work {
        void run() throws IOException;
    }

    /** Does some work and starts them again, also after a failure. */
    void startAfter(Work work) throws IOException {
        try {
            work.run();
        } catch (IOException | RuntimeException failed) {
            try {
                start();
            } catch (IOException unstarted) {
                // The first failure may be the reason of the second.
                throw new UserException(
                        FailureText.of(failed) + "; then " + FailureText.of(unstarted), failed);
            }
            throw failed;
        }
        start();
    }

    /** Restarts those that run and know the node by its name. */
    void restartNamed() throws IOException {
        if (isManaged) {
            for (String unit : Reference.SERVICES) {
                systemctl.run("try-restart", unit);
            }
        }
    }
}
