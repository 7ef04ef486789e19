package org.jpmxcfs.fuse.it.corosync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.Assumptions;

/**
 * A daemon of pmxcfs, whose program the variable {@code JPMXCFS_PEER} of the environment names. Its
 * paths are fixed, so it has mounts and a host name of its own; what it serves is seen through its
 * process.
 */
public final class PeerDaemon implements GroupNode {
    public static final String VARIABLE = "JPMXCFS_PEER";
    private static final long STOP_SECONDS_MAX = 10;

    private final CorosyncDaemon corosync;
    private final Lan.Host host;
    private final Path data;
    private final Path root;
    private final Path nowhere;
    private volatile Path mount; // nowhere unless it is served: below it is that of this machine
    private List<String> wrapper = List.of();
    private Process process;

    /**
     * A daemon that is not started.
     *
     * @param corosync the Corosync of its node
     * @param root the directory of its node, whose database it shares with this program's daemon
     */
    public PeerDaemon(CorosyncDaemon corosync, Path root) throws IOException {
        this.corosync = corosync;
        this.host = corosync.host();
        this.data = Files.createDirectories(root.resolve("data"));
        this.root = Files.createDirectories(root.resolve("peer"));
        this.nowhere = this.root.resolve("not-served");
        this.mount = nowhere;
    }

    /** Whether a program of a peer is named. */
    public static boolean isNamed() {
        return System.getenv(VARIABLE) != null;
    }

    /** Skips the test where no program of a peer is named. */
    public static void require() {
        Assumptions.assumeTrue(isNamed(), "needs a pmxcfs in " + VARIABLE);
    }

    @Override
    public CorosyncDaemon corosync() {
        return corosync;
    }

    @Override
    public void start() throws IOException {
        for (String directory : List.of("run", "etc", "rrd/db", "below")) {
            Files.createDirectories(root.resolve(directory));
        }
        Files.copy(
                corosync.config(),
                root.resolve("etc/corosync.conf"),
                StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(
                root.resolve("hosts"),
                "127.0.0.1 localhost\n" + host.address() + " node" + host.number() + "\n");
        for (String point : List.of("/etc/pve", "/var/lib/pve-cluster", "/var/lib/rrdcached")) {
            Files.createDirectories(Path.of(point));
        }
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(host.entering());
        command.addAll(
                List.of("unshare", "--mount", "--uts", "--propagation", "private", "sh", "-c"));
        command.add(script());
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(root.resolve("log").toFile())
                        .start();
        Path served = Path.of("/proc/" + process.pid() + "/root/etc/pve");
        Until.holds("the peer serves: " + output(), () -> Files.exists(served.resolve(".members")));
        mount = served;
    }

    @Override
    public void startThrough(List<String> wrapper) {
        this.wrapper = wrapper;
    }

    @Override
    public Path path(String path) {
        return mount.resolve(path);
    }

    @Override
    public ProcessHandle process() {
        return process.toHandle(); // the launcher has become it
    }

    /**
     * {@inheritDoc}
     *
     * <p>As the unit of pmxcfs does it: the loop that serves its local clients can lose its timer,
     * and then never hears that it is to end.
     */
    @Override
    public void stop() {
        mount = nowhere;
        process.destroy();
        try {
            if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
                kill();
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void kill() {
        mount = nowhere;
        process.destroyForcibly();
        Workplace.awaitEnd(process.toHandle());
    }

    @Override
    public void forget() throws IOException {
        Workplace.empty(data);
    }

    /** The command line that runs a program on its machine, for as long as it serves. */
    List<String> beside(String... command) {
        List<String> whole =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--target=" + process.pid(),
                                "--mount",
                                "--net",
                                "--uts"));
        whole.addAll(List.of(command));
        return whole;
    }

    /** What it has written. */
    String output() throws IOException {
        return Files.readString(root.resolve("log"));
    }

    @Override
    public void close() {
        if (process != null) {
            kill();
        }
    }

    private String script() {
        return """
        set -e
        hostname node%1$d
        mount --bind '%4$s' /var/lib/pve-cluster
        mount --bind '%2$s/etc' /etc/corosync
        mount --bind '%2$s/hosts' /etc/hosts
        mount --bind '%2$s/rrd' /var/lib/rrdcached
        mount --bind '%2$s/below' /etc/pve
        mount -o remount,bind,ro /etc/pve
        mount --bind '%2$s/run' /run
        exec '%3$s' -f
        """
                .formatted(host.number(), root, System.getenv(VARIABLE), data);
    }
}
