package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeMountOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.health.Health;
import org.jpmxcfs.fuse.health.HealthCheck;
import org.jpmxcfs.fuse.health.HealthReport.Level;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Finding;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "health",
        description = {
            "Print one line for monitoring.",
            "It checks quorum, lag, errors, disk, certificates, clocks and backups.",
            "Exit status: 0 all is well, 1 warning, 2 critical (also when nothing is mounted),"
                    + " 3 unknown (this user may not read the status)."
        },
        footer = "  jpmxcfs health --mount=/etc/pve --json")
public final class HealthCommand extends PrintingCommand implements ReadingCommand {
    @Mixin private NodeMountOption mountPoint;
    @Mixin private DataDirOption dataDir;
    @Mixin private JsonOption json;

    private String activity = ""; // of the daemon, once it has answered

    @Override
    protected void run() {
        Health health = health();
        print(health, json.isWanted(), Terminal.ofOutput(), out);
        exitStatus = health.level().exitStatus();
    }

    private Health health() {
        boolean isOfSystem = false;
        try {
            Path point = mountPoint.path();
            isOfSystem = point.equals(NodeConfig.Mount.POINT_OF_SYSTEM);
            return LiveMount.unlessBlocked(point, () -> healthOf(LiveMount.at(point)));
        } catch (UserException failed) {
            Level level = LiveMount.isDenied(failed) ? Level.UNKNOWN : Level.CRITICAL;
            String reason = (isOfSystem ? failedUnit() : "") + failed.getMessage();
            return HealthCheck.withoutDaemon(level, reason, dataDir.directory());
        }
    }

    /** The beginning of a reason if the unit of the daemon has failed; otherwise empty. */
    private static String failedUnit() {
        Path root = Path.of("/");
        return Stream.of(ServiceUnit.NAME, ServiceUnit.OBSERVER)
                .filter(unit -> new ServiceUnit(root, unit).isEnabled())
                .filter(new Systemctl(root)::hasFailed)
                .map("%s has failed: see 'journalctl -u %1$s'; "::formatted)
                .findFirst()
                .orElse("");
    }

    private Health healthOf(LiveMount mount) throws UserException {
        activity = mount.activity();
        if (mount.takesRequests()) {
            return mount.ask(new Request.CheckHealth());
        }
        // Another user than root sees less, but needs an answer, too.
        LastCheck check = lastCheck(mount.point());
        return HealthCheck.of(
                mount.status(),
                mount.point().equals(NodeConfig.Mount.POINT_OF_SYSTEM),
                new MountedFiles(mount.point()),
                new Findings(check.findings()).count(),
                Optional.ofNullable(check.lostTree()));
    }

    /** The content of {@link MountPoints#CHECK_FILE}. */
    private record LastCheck(List<Finding> findings, String lostTree) {}

    private static LastCheck lastCheck(Path mountPoint) {
        try {
            byte[] json = Files.readAllBytes(mountPoint.resolve(MountPoints.CHECK_FILE));
            return StatusJson.read(json, LastCheck.class);
        } catch (IOException unreadable) {
            // This user may not read it, or a past state has none.
            return new LastCheck(List.of(), null);
        }
    }

    private void print(Health health, boolean asJson, Terminal terminal, PrintWriter out) {
        if (asJson) {
            Facts.printJson(StatusJson.tree(health), out);
            return;
        }
        String level = health.level().name();
        String shown =
                switch (health.level()) {
                    case OK -> terminal.green(level);
                    case WARNING, UNKNOWN -> terminal.yellow(level);
                    case CRITICAL -> terminal.red(level);
                };
        out.println(shown + ": " + health.text(activity));
    }
}
