package org.jpmxcfs.fuse.it.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;

/**
 * A Proxmox host with the units {@code pve-cluster} and {@code corosync}. It has network, name,
 * mounts and processes of its own. Its files are in memory, and vanish with its processes when it
 * is closed, or when the test's process ends.
 */
final class ProxmoxHost implements AutoCloseable {
    /** The program that {@code pve-cluster} runs. */
    enum Program {
        JPMXCFS,
        PMXCFS
    }

    static final String PVE_CLUSTER = "pve-cluster";
    static final String COROSYNC = "corosync";
    static final Path COROSYNC_CONF = Path.of("/etc/corosync/corosync.conf");

    private static final String OWN_UNIT = "/org/jpmxcfs/fuse/machine/systemd/jpmxcfs.service";
    // TimeoutStopSec of the unit of pmxcfs. Its IPC loop can miss the signal.
    private static final long PMXCFS_STOP_SECONDS_MAX = 10;

    private final Lan.Host host;
    private final Program program;
    private final Path log;
    private final Process namespaces;
    private final Path files;
    private final List<String> entering;
    private final List<String> startOrder;
    private final List<String> ownCommand;
    private final Map<String, String> activePids = new HashMap<>(); // by unit

    private ProxmoxHost(Lan.Host host, Program program, Path log) throws IOException {
        this.host = host;
        this.program = program;
        this.log = log;
        String unit = ownUnit();
        boolean isBeforeCorosync =
                program == Program.PMXCFS
                        || unit.lines()
                                .anyMatch(l -> l.startsWith("Before=") && l.contains(COROSYNC));
        startOrder =
                isBeforeCorosync ? List.of(PVE_CLUSTER, COROSYNC) : List.of(COROSYNC, PVE_CLUSTER);
        ownCommand = ownCommand(unit);
        List<String> command = new ArrayList<>(host.entering());
        command.addAll(
                List.of("unshare", "--mount", "--propagation=private", "--uts", "--pid", "--fork"));
        command.addAll(List.of("--mount-proc", "--kill-child", "sh", "-c", setUp()));
        namespaces =
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
        BufferedReader reader = namespaces.inputReader(StandardCharsets.UTF_8);
        assertEquals("ready", reader.readLine(), this::log);
        long init = namespaces.children().findFirst().orElseThrow().pid();
        files = Path.of("/proc/" + init + "/root");
        entering = new ArrayList<>(host.entering());
        entering.addAll(List.of("nsenter", "--target=" + init, "--mount", "--uts", "--pid", "--"));
    }

    /**
     * A host as its installation leaves it, on which nothing runs.
     *
     * @param root a directory for its log
     */
    static ProxmoxHost install(Lan.Host host, Program program, Path root) throws IOException {
        return new ProxmoxHost(host, program, root.resolve("node" + host.number() + ".log"));
    }

    String name() {
        return "node" + host.number();
    }

    String address() {
        return host.address();
    }

    Lan.Host lan() {
        return host;
    }

    /** A file of this host, by its absolute path there. */
    Path file(Path path) {
        return files.resolve(path.toString().substring(1));
    }

    /** A path in its {@code /etc/pve}. */
    Path pve(String path) {
        return file(Path.of("/etc/pve", path));
    }

    /** Runs a command on it. */
    CommandRun run(String... command) {
        return CommandRun.of(CommandRun.LIMIT, entering(command));
    }

    /** {@code systemctl start}: in the order of the units, with what they want. */
    void start(String... units) throws IOException {
        List<String> wanted = Arrays.asList(units);
        for (String unit : startOrder) {
            if (wanted.contains(unit) || wanted.contains(PVE_CLUSTER)) {
                startUnit(unit);
            }
        }
    }

    /** {@code systemctl stop}: in the opposite order. */
    void stop(String... units) throws IOException {
        List<String> wanted = Arrays.asList(units);
        for (int i = startOrder.size() - 1; i >= 0; i--) {
            if (wanted.contains(startOrder.get(i))) {
                stopUnit(startOrder.get(i));
            }
        }
    }

    /** {@code systemctl restart}: all are stopped before the first is started. */
    void restart(String... units) throws IOException {
        stop(units);
        start(units);
    }

    /** Starts {@code pmxcfs -l}; returns when it serves. */
    void startLocally() throws IOException {
        if (program == Program.PMXCFS) {
            run(peer(), "-l").requireSuccess();
        } else {
            launchOwn(List.of(pmxcfsCommand(), "-l", "-f"));
        }
    }

    /** {@code killall}: it does not wait for their end. */
    void killAll(String processName) throws IOException {
        List<String> pids = new ArrayList<>();
        try (var processes = Files.newDirectoryStream(file(Path.of("/proc")), "[0-9]*")) {
            for (Path process : processes) {
                if (Files.readString(process.resolve("comm")).strip().equals(processName)) {
                    pids.add(process.getFileName().toString());
                }
            }
        }
        assertTrue(!pids.isEmpty(), () -> "no process is named " + processName);
        for (String pid : pids) {
            run("kill", pid).requireSuccess();
        }
    }

    /** Whether {@code /etc/pve/local} shows quorum, which Proxmox's tools look at. */
    boolean isWritable() throws IOException {
        try {
            return Files.getPosixFilePermissions(pve("local"), LinkOption.NOFOLLOW_LINKS)
                    .contains(PosixFilePermission.OWNER_WRITE);
        } catch (NoSuchFileException notMounted) {
            return false;
        }
    }

    void awaitWritable() {
        Until.holds(() -> name() + " shows quorum: " + log(), this::isWritable);
    }

    /** The {@code config_version} that its Corosync runs with; empty if it does not run. */
    String runningVersion() {
        CommandRun asked = run("corosync-cmapctl", "-g", "totem.config_version");
        return asked.status() == 0 ? asked.out().replaceAll(".*= *", "").strip() : "";
    }

    /** What its daemons have written. */
    String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Switches it off for good: its processes are killed and its disk is lost. */
    @Override
    public void close() throws IOException {
        namespaces.getOutputStream().close(); // which its first process waits for
        try {
            namespaces.waitFor();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private String setUp() {
        return """
        set -e
        hostname node%1$d
        for directory in /run /dev/shm /var/lib; do mount -t tmpfs tmpfs $directory; done
        mkdir -p /run/lock /var/lib/pve-cluster /var/lib/corosync /var/lib/rrdcached/db
        cp -a /etc /var/lib/etc
        mount --bind /var/lib/etc /etc
        mkdir -p /etc/pve /etc/corosync
        rm -f /etc/corosync/*.conf /etc/corosync/authkey
        printf '127.0.0.1 localhost\\n%2$s node%1$d\\n' >/etc/hosts
        echo node%1$d >/etc/hostname
        echo ready
        cat
        """
                .formatted(host.number(), host.address());
    }

    private void startUnit(String unit) throws IOException {
        if (isActive(unit)) {
            return;
        }
        if (unit.equals(COROSYNC)) {
            if (Files.notExists(file(COROSYNC_CONF))) {
                return; // the condition of the unit
            }
            launch(List.of("corosync", "-f"));
            Until.holds(() -> "corosync runs: " + log(), () -> Files.exists(pidFile(unit)));
        } else if (program == Program.PMXCFS) {
            run(peer()).requireSuccess(); // which returns when its child serves
        } else {
            launchOwn(ownCommand);
        }
        activePids.put(unit, Files.readString(pidFile(unit)).strip());
    }

    private void stopUnit(String unit) throws IOException {
        if (!isActive(unit)) {
            return;
        }
        String pid = activePids.get(unit);
        run("kill", pid).requireSuccess();
        boolean isPmxcfs = program == Program.PMXCFS && unit.equals(PVE_CLUSTER);
        long killNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PMXCFS_STOP_SECONDS_MAX);
        Until.holds(
                () -> unit + " has stopped: " + log(),
                () -> {
                    if (isPmxcfs && System.nanoTime() - killNanos > 0) {
                        run("kill", "-9", pid);
                    }
                    return !isActive(unit);
                });
    }

    private boolean isActive(String unit) {
        String pid = activePids.get(unit);
        return pid != null && Files.exists(file(Path.of("/proc", pid)));
    }

    private Path pidFile(String unit) {
        return file(Path.of("/run", unit + ".pid"));
    }

    private void launchOwn(List<String> command) throws IOException {
        int seen = log().length();
        Process daemon = launch(command);
        Until.holds(
                "mounted",
                () -> {
                    boolean isMounted = log().indexOf("jpmxcfs: mounted on /etc/pve", seen) >= 0;
                    assertTrue(isMounted || daemon.isAlive(), this::log);
                    return isMounted;
                });
    }

    private Process launch(List<String> command) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(entering(command.toArray(String[]::new)))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().put("JPMXCFS_JAVA_OPTS", Cluster.SMALL);
        return builder.start();
    }

    private List<String> entering(String... command) {
        List<String> all = new ArrayList<>(entering);
        all.addAll(Arrays.asList(command));
        return all;
    }

    /** This program under the name of the original. */
    private String pmxcfsCommand() throws IOException {
        Path link = Path.of("/run/pmxcfs");
        if (Files.notExists(file(link), LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(file(link), Daemon.installLauncher());
        }
        return link.toString();
    }

    private static String peer() {
        return System.getenv(PeerDaemon.VARIABLE);
    }

    private static String ownUnit() throws IOException {
        try (InputStream unit = ProxmoxHost.class.getResourceAsStream(OWN_UNIT)) {
            return new String(unit.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<String> ownCommand(String unit) throws IOException {
        String line =
                unit.lines().filter(l -> l.startsWith("ExecStart=")).findFirst().orElseThrow();
        List<String> words = new ArrayList<>(List.of(line.replace("ExecStart=", "").split(" ")));
        words.set(0, Daemon.installLauncher().toString());
        words.removeIf(word -> word.startsWith("$"));
        words.addAll(Daemon.HISTORY_ON_REQUEST);
        return words;
    }
}
