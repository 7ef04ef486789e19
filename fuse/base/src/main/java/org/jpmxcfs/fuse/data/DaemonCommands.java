package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.DemoDirectory;
import org.jpmxcfs.fuse.machine.systemd.Diversion;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.log.util.ShellWord;

/** The commands that start and stop a daemon, as this machine runs it. Remedies quote them. */
public final class DaemonCommands {
    private static final Path ROOT = Path.of("/");
    private static final Path SYSTEM_MOUNT = Path.of("/etc/pve");

    private enum Launch {
        SERVICE,
        /** A Raft member on a Proxmox node, which pmxcfs must not serve. */
        SERVICE_NOT_INSTALLED,
        PMXCFS,
        MOUNT_BY_HAND,
        OBSERVER,
        OBSERVER_NOT_INSTALLED,
        OBSERVER_BY_HAND
    }

    private final Path root;
    private final Launch launch;
    private final Path mountPoint;
    private final DataDirectory data;

    private DaemonCommands(Path root, Launch launch, Path mountPoint, DataDirectory data) {
        this.root = root;
        this.launch = launch;
        this.mountPoint = mountPoint;
        this.data = data;
    }

    /** For the node of a data directory, whose daemon may be stopped. */
    public static DaemonCommands of(DataDirectory data) {
        return data.equals(DataDirectory.OF_SYSTEM)
                ? ofSystem(ROOT)
                : new DaemonCommands(ROOT, Launch.MOUNT_BY_HAND, advisedMountPoint(data), data);
    }

    /** A mount point beside a data directory, so that advice runs as printed. */
    private static Path advisedMountPoint(DataDirectory data) {
        return DemoDirectory.ofData(data.path())
                .map(demo -> demo.mountPoint(data.path().getFileName().toString()))
                .orElse(Path.of(data + "-mount"));
    }

    /** What a command needs to reach the running node: a space and an option, or nothing. */
    public String mountOption() {
        return mountPoint.equals(SYSTEM_MOUNT) ? "" : " --mount=" + ShellWord.of(mountPoint);
    }

    /** What a command needs to reach the stopped node: a space and an option, or nothing. */
    public String dataDirOption() {
        return data.equals(DataDirectory.usual()) ? "" : " --data-dir=" + ShellWord.of(data.path());
    }

    /** For the node at a mount point, whose daemon may be stopped. */
    public static DaemonCommands at(Path mountPoint) {
        return mountPoint.equals(SYSTEM_MOUNT)
                ? ofSystem(ROOT)
                : new DaemonCommands(ROOT, Launch.MOUNT_BY_HAND, mountPoint, DataDirectory.usual());
    }

    static DaemonCommands ofSystem(Path root) {
        Launch launch;
        if (new ServiceUnit(root, ServiceUnit.NAME).isEnabled()) {
            launch = Launch.SERVICE;
        } else if (ServiceUnit.hasPmxcfs(root)) {
            launch = isMember(root) ? Launch.SERVICE_NOT_INSTALLED : Launch.PMXCFS;
        } else {
            launch = Launch.MOUNT_BY_HAND;
        }
        return new DaemonCommands(root, launch, SYSTEM_MOUNT, DataDirectory.OF_SYSTEM);
    }

    private static boolean isMember(Path root) {
        Path directory = root.resolve(ROOT.relativize(DataDirectory.OF_SYSTEM.path()));
        return Files.isDirectory(new DataDirectory(directory).cluster());
    }

    /** For the pmxcfs of this machine. */
    public static DaemonCommands ofPmxcfs() {
        return new DaemonCommands(ROOT, Launch.PMXCFS, SYSTEM_MOUNT, DataDirectory.OF_SYSTEM);
    }

    /** For the observer of this machine, which may be stopped or not installed yet. */
    public static DaemonCommands ofObserver() {
        return ofObserver(ROOT, new Systemctl(ROOT).isRunning());
    }

    static DaemonCommands ofObserver(Path root, boolean hasSystemd) {
        Launch otherwise = hasSystemd ? Launch.OBSERVER_NOT_INSTALLED : Launch.OBSERVER_BY_HAND;
        boolean isInstalled = new ServiceUnit(root, ServiceUnit.OBSERVER).isEnabled();
        return new DaemonCommands(
                root,
                isInstalled ? Launch.OBSERVER : otherwise,
                SYSTEM_MOUNT,
                DataDirectory.OBSERVED);
    }

    /** For a daemon that runs: one may have been started by hand beside an installed unit. */
    public static DaemonCommands ofProcess(long pid, Path mountPoint, DataDirectory data) {
        Launch launch;
        if (ServiceUnit.runs(ServiceUnit.NAME, pid)) {
            launch = Launch.SERVICE;
        } else if (ServiceUnit.runs(ServiceUnit.OBSERVER, pid)) {
            launch = Launch.OBSERVER;
        } else {
            boolean isObserver = data.equals(DataDirectory.OBSERVED);
            launch = isObserver ? Launch.OBSERVER_BY_HAND : Launch.MOUNT_BY_HAND;
        }
        return new DaemonCommands(ROOT, launch, mountPoint, data);
    }

    /** The command that stops the daemon that serves a mount point, in quotes. */
    public static String stopAt(Path mountPoint) {
        DataDirectory data = DataDirectory.OF_SYSTEM; // no part of that command
        return DataDirLock.daemonAt(mountPoint)
                .map(daemon -> ofProcess(daemon.pid(), mountPoint, data))
                .orElse(new DaemonCommands(ROOT, Launch.MOUNT_BY_HAND, mountPoint, data))
                .stop();
    }

    /** Whether it is the service of a node with Proxmox's HA. */
    public boolean isNeededByHa() {
        return launch == Launch.SERVICE && haUnits().findAny().isPresent();
    }

    /** Whether pmxcfs is what this machine starts for the node. */
    public boolean isPmxcfs() {
        return launch == Launch.PMXCFS;
    }

    /** What will not work once this node uses Raft; empty unless it lacks {@code --divert}. */
    public Optional<String> raftWarning() throws IOException {
        if (launch == Launch.MOUNT_BY_HAND
                || !ServiceUnit.hasPmxcfs(root)
                || new Diversion(root, Diversion.QUORUM_TOOL).exists()) {
            return Optional.empty();
        }
        return Optional.of(
                "with Raft, 'pvecm status', 'pvecm nodes' and the tools that call them fail or show Corosync's quorum: run 'jpmxcfs service install --divert' on each node");
    }

    /** The command that starts it, in quotes. */
    public String start() {
        return quoted(startCommand());
    }

    /** The same under a node name that is not the host's. */
    public String startAs(String node) {
        String name = ShellWord.of(node);
        return quoted(
                launch == Launch.MOUNT_BY_HAND
                        ? startCommand() + " --node=" + name
                        : "hostname %s && %s".formatted(name, startCommand()));
    }

    private String startCommand() {
        Optional<DemoDirectory> demo = DemoDirectory.ofMount(mountPoint);
        if (demo.isPresent()) {
            return demo.get().startCommand();
        }
        return switch (launch) {
            case SERVICE -> "systemctl start " + withHa("jpmxcfs");
            case SERVICE_NOT_INSTALLED ->
                    "jpmxcfs service install --divert && systemctl start " + withHa("jpmxcfs");
            case PMXCFS -> "systemctl start " + withHa("pve-cluster");
            case MOUNT_BY_HAND ->
                    "jpmxcfs mount"
                            + (mountPoint.equals(SYSTEM_MOUNT)
                                    ? ""
                                    : " " + ShellWord.of(mountPoint))
                            + dataDirOption();
            case OBSERVER -> "systemctl start jpmxcfs-observe";
            case OBSERVER_NOT_INSTALLED -> "jpmxcfs observe --install";
            case OBSERVER_BY_HAND -> "jpmxcfs observe";
        };
    }

    /** The command that stops it, in quotes. */
    public String stop() {
        return quoted(stopCommand());
    }

    private String stopCommand() {
        return switch (launch) {
            case SERVICE, SERVICE_NOT_INSTALLED -> "systemctl stop " + withHa("jpmxcfs");
            case PMXCFS -> "systemctl stop " + withHa("pve-cluster");
            case MOUNT_BY_HAND -> "jpmxcfs umount " + ShellWord.of(mountPoint);
            case OBSERVER -> "systemctl stop jpmxcfs-observe";
            case OBSERVER_NOT_INSTALLED, OBSERVER_BY_HAND ->
                    "kill $(head -n 1 %s)".formatted(ShellWord.of(data.holder()));
        };
    }

    /** The command that restarts it, in quotes. */
    public String restart() {
        return quoted(restartCommand());
    }

    private String restartCommand() {
        return switch (launch) {
            case SERVICE -> "systemctl restart jpmxcfs";
            case PMXCFS -> "systemctl restart pve-cluster";
            case OBSERVER -> "systemctl restart jpmxcfs-observe";
            default -> stopCommand() + " && " + startCommand();
        };
    }

    /** The command that restarts it with one more option, in quotes. Stored options stay. */
    public String restartWith(String option) throws IOException {
        return quoted(
                switch (launch) {
                    case SERVICE ->
                            "jpmxcfs service install --with=\"%s\" && %s"
                                    .formatted(stored(ServiceUnit.NAME, option), restartCommand());
                    case OBSERVER ->
                            "jpmxcfs observe --install " + stored(ServiceUnit.OBSERVER, option);
                    default -> restartCommand() + " " + option;
                });
    }

    private String stored(String unit, String option) throws IOException {
        try {
            return (new ServiceUnit(root, unit).options() + " " + option).strip();
        } catch (AccessDeniedException onlyForRoot) {
            return "STORED_OPTIONS " + option;
        }
    }

    /** HA goes and comes with the daemon: its watchdog resets a node without the mount. */
    private String withHa(String unit) {
        return Stream.concat(Stream.of(unit), haUnits()).collect(Collectors.joining(" "));
    }

    private Stream<String> haUnits() {
        return ServiceUnit.HA.stream()
                .filter(unit -> new ServiceUnit(root, unit).isEnabled())
                .map(unit -> unit.replace(".service", ""));
    }

    private static String quoted(String command) {
        return "'" + command + "'";
    }
}
