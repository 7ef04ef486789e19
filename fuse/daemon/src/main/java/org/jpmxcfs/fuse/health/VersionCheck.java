package org.jpmxcfs.fuse.health;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.health.HealthReport.Level;
import org.jpmxcfs.fuse.machine.systemd.Installation;
import org.jpmxcfs.fuse.machine.systemd.Installation.Release;
import org.jpmxcfs.fuse.machine.systemd.RunningProgram;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.ProgramVersion;

/**
 * Reports a daemon that is older than the installed program. Each upgrade passes through that
 * state, so it is only a remark at first.
 */
final class VersionCheck {
    private static final Duration UPGRADE_MAX = Duration.ofHours(1);

    private VersionCheck() {}

    /** Returns the verdict with that finding, if it is due. */
    static Health addTo(Health health, NodeStatus.Daemon daemon) {
        long pid = daemon.processId();
        Optional<String> unit =
                Stream.of(ServiceUnit.NAME, ServiceUnit.OBSERVER)
                        .filter(name -> ServiceUnit.runs(name, pid))
                        .findFirst();
        Optional<Release> newer =
                RunningProgram.of(pid).flatMap(running -> newerIn(running.installation(), daemon));
        if (newer.isPresent()) {
            DataDirectory data = new DataDirectory(Path.of(daemon.dataDir()));
            String restart =
                    DaemonCommands.ofProcess(pid, Path.of(daemon.mountPoint()), data).restart();
            return add(health, daemon.version(), newer.get(), restart, Instant.now());
        }
        newer = unit.flatMap(_ -> newerIn(Installation.PACKAGE, daemon));
        if (newer.isPresent()) {
            String install =
                    "'%s %s'"
                            .formatted(
                                    Installation.PACKAGE.program(),
                                    unit.get().equals(ServiceUnit.NAME)
                                            ? "service install"
                                            : "observe --install");
            return add(health, daemon.version(), newer.get(), install, Instant.now());
        }
        return health;
    }

    private static Optional<Release> newerIn(Installation installation, NodeStatus.Daemon daemon) {
        return installation
                .release()
                .filter(release -> ProgramVersion.isOlder(daemon.version(), release.version()));
    }

    static Health add(Health health, String running, Release newer, String command, Instant now) {
        Duration age = Duration.between(newer.installTime(), now).abs();
        return health.with(
                age.compareTo(UPGRADE_MAX) < 0 ? Level.OK : Level.WARNING,
                "the daemon has version %s, which is older than the installed %s: run %s"
                        .formatted(running, newer.version(), command));
    }
}
