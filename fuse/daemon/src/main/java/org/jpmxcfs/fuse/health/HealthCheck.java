package org.jpmxcfs.fuse.health;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.jpmxcfs.fuse.backup.BackupRecord;
import org.jpmxcfs.fuse.cluster.rename.NodeRename;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.health.HealthReport.Level;
import org.jpmxcfs.fuse.proxmox.ObservedFiles;
import org.jpmxcfs.fuse.proxmox.RunningGuests;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/** Collects what the verdict on a node rests on: its status, its files and its machine. */
public final class HealthCheck {
    private HealthCheck() {}

    /**
     * Judges a node whose daemon has answered.
     *
     * @param isOfSystem whether Proxmox on this machine uses it
     * @param findings the number of those of {@code jpmxcfs check}; 0 if it is unknown
     * @param lostTree see {@link LostTree#warning}
     */
    public static Health of(
            NodeStatus status,
            boolean isOfSystem,
            SharedFiles tree,
            long findings,
            Optional<String> lostTree) {
        HealthReport report = new HealthReport();
        DataDirectory data = new DataDirectory(Path.of(status.daemon().dataDir()));
        report.addStatus(status, Instant.now().getEpochSecond());
        // A node without quorum may still get the tree from the others.
        if (!Boolean.FALSE.equals(status.quorate())) {
            lostTree.ifPresent(text -> report.add(Level.WARNING, text));
        }
        if (!addUnfinished(report, data) && isOfSystem) {
            addUnknownGuests(report, tree);
        }
        status.order().inCluster().ifPresent(cluster -> addSeparatedNodes(report, cluster, tree));
        if (isOfSystem) {
            ProxmoxRelease.hint().ifPresent(hint -> report.add(Level.OK, hint));
            addObservedFiles(report);
        }
        if (findings > 0) { // most are old, so they raise no alarm
            report.add(
                    Level.OK,
                    "findings in the configuration: %d, see 'jpmxcfs check'".formatted(findings));
        }
        addMachine(report, data);
        Health health = report.verdict();
        return isOfSystem ? VersionCheck.addTo(health, status.daemon()) : health;
    }

    /** Judges a node whose daemon cannot be asked, for this reason. */
    public static Health withoutDaemon(Level level, String reason, DataDirectory data) {
        HealthReport report = new HealthReport();
        report.add(level, reason);
        addMachine(report, data);
        return report.verdict();
    }

    private static void addUnknownGuests(HealthReport report, SharedFiles tree) {
        try {
            SortedSet<Long> running = RunningGuests.on(Path.of("/"));
            if (!running.isEmpty()) {
                GuestIds known = GuestIds.of(tree);
                running.removeIf(id -> known.holder(id).isPresent());
                report.addUnknownGuests(running);
            }
        } catch (IOException unreadable) {
            // This user may not see the processes or the tree, or a guest has just ended.
        }
    }

    /** With Raft such a node has no vote, and so is only worth a remark. */
    private static void addSeparatedNodes(
            HealthReport report, OrderStatus.Cluster cluster, SharedFiles tree) {
        try {
            byte[] conf = tree.readIfFile(CorosyncConf.PATH).orElse(new byte[0]);
            for (String node : CorosyncConf.separatedNodesIn(conf)) {
                report.add(
                        cluster.isCorosync() ? Level.WARNING : Level.OK,
                        "corosync.conf still lists the separated node %s: run 'jpmxcfs node remove %s'"
                                .formatted(Printable.line(node), ShellWord.of(node)));
            }
        } catch (IOException unreadable) {
            // This user may not read the tree.
        }
    }

    private static void addObservedFiles(HealthReport report) {
        List<String> unknown = ObservedFiles.unknown();
        if (!unknown.isEmpty()) {
            report.add(
                    Level.OK,
                    "Proxmox's tools have files that this version does not know, and does not check: %s"
                            .formatted(String.join(", ", unknown)));
        }
    }

    /** Returns whether guests are still to come into the cluster. */
    private static boolean addUnfinished(HealthReport report, DataDirectory data) {
        try {
            NodeRename.warning(data).ifPresent(text -> report.add(Level.WARNING, text));
            if (NodeRecord.of(data).hasPendingGuests()) {
                report.add(Level.WARNING, NodeRecord.Adoption.PENDING);
                return true;
            }
        } catch (IOException unreadable) {
            // Only root may read the data directory.
        }
        return false;
    }

    /** Adds what the machine says, whether or not a daemon is at work. */
    private static void addMachine(HealthReport report, DataDirectory data) {
        try {
            report.addRoom(Files.getFileStore(data.path()).getUsableSpace());
        } catch (IOException absent) {
            // Then no daemon serves it either, which is reported already.
        }
        if (data.equals(DataDirectory.OF_SYSTEM)) {
            BackupRecord.read(BackupRecord.OF_SYSTEM)
                    .ifPresent(record -> report.addBackup(record, Instant.now().getEpochSecond()));
        }
    }
}
