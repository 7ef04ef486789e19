package org.jpmxcfs.fuse.cli.commands;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.backup.BackupRecord;
import org.jpmxcfs.fuse.cli.commands.HealthReport.Level;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.MountPointOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.cluster.rename.NodeRename;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.files.GuestIds;
import org.jpmxcfs.fuse.data.files.MountedFiles;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.fuse.proxmox.ConfigCheck.Findings;
import org.jpmxcfs.fuse.proxmox.FindingsFile;
import org.jpmxcfs.fuse.proxmox.ObservedFiles;
import org.jpmxcfs.fuse.proxmox.RunningGuests;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "health",
        description = {
            "Print one line for monitoring: quorum, lag, errors, disk, certificates, clocks, backups.",
            "Exit status: 0 all is well, 1 warning, 2 critical (also when nothing is mounted),"
                    + " 3 unknown (this user may not read the status)."
        },
        footer = "  jpmxcfs health /etc/pve --json")
public final class HealthCommand extends PrintingCommand {
    @Mixin private MountPointOption mountPoint;
    @Mixin private DataDirOption dataDir;
    @Mixin private JsonOption json;

    @Override
    protected void run() {
        HealthReport report = new HealthReport();
        DataDirectory data = dataDir.directory();
        try {
            LiveMount mount = LiveMount.at(mountPoint.path());
            data = mount.data();
            add(report, mount, new MountedFiles(mount.point()), findings(mount.point()));
        } catch (UserException failed) {
            report.add(
                    LiveMount.isDenied(failed) ? Level.UNKNOWN : Level.CRITICAL,
                    failed.getMessage());
        }
        addMachine(report, data);
        print(report, json.isWanted(), Terminal.ofOutput(), out);
        exitStatus = report.level().exitStatus();
    }

    /** Prints the same inside the daemon of a mount, and returns the exit status. */
    static int answer(
            LiveMount mount, SharedFiles tree, Findings findings, boolean asJson, PrintWriter out) {
        HealthReport report = new HealthReport();
        add(report, mount, tree, Optional.of(findings));
        addMachine(report, mount.data());
        print(report, asJson, Terminal.PLAIN, out);
        return report.level().exitStatus();
    }

    private static void add(
            HealthReport report, LiveMount mount, SharedFiles tree, Optional<Findings> findings) {
        report.addStatus(mount.status(), Instant.now().getEpochSecond());
        boolean isOfSystem = mount.point().equals(NodeConfig.Mount.POINT_OF_SYSTEM);
        if (!addUnfinished(report, mount.data()) && isOfSystem) {
            addUnknownGuests(report, tree);
        }
        if (isOfSystem) {
            addObservedFiles(report);
        }
        long count =
                findings.stream()
                        .flatMap(found -> found.findings().stream())
                        .filter(finding -> !finding.hint())
                        .count();
        if (count > 0) { // most are old, so they raise no alarm
            report.add(
                    Level.OK,
                    "findings in the configuration: %d, see 'jpmxcfs check'".formatted(count));
        }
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

    private static void addObservedFiles(HealthReport report) {
        List<String> unknown = ObservedFiles.unknown();
        if (!unknown.isEmpty()) {
            report.add(
                    Level.OK,
                    "Proxmox's tools have files that this version does not know, and does not check: %s"
                            .formatted(String.join(", ", unknown)));
        }
    }

    private static Optional<Findings> findings(Path mountPoint) {
        try { // the daemon keeps them as long as nothing changes
            byte[] json = Files.readAllBytes(mountPoint.resolve(FindingsFile.NAME));
            return Optional.of(StatusJson.read(json, Findings.class));
        } catch (IOException unreadable) {
            // This user may not read it, or a past state or an older daemon has none.
            return Optional.empty();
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

    private static void print(
            HealthReport report, boolean asJson, Terminal terminal, PrintWriter out) {
        if (asJson) {
            Facts.printJson(json(report), out);
            return;
        }
        String reasons =
                report.findings().stream()
                        .map(HealthReport.Finding::text)
                        .collect(Collectors.joining("; "));
        String level = report.level().name();
        String shown =
                switch (report.level()) {
                    case OK -> terminal.green(level);
                    case WARNING, UNKNOWN -> terminal.yellow(level);
                    case CRITICAL -> terminal.red(level);
                };
        out.println(shown + ": " + (reasons.isEmpty() ? "serving" : reasons));
    }

    private record Answer(HealthReport.Level level, List<HealthReport.Finding> reasons) {}

    static ObjectNode json(HealthReport report) {
        return StatusJson.tree(new Answer(report.level(), report.findings()));
    }
}
