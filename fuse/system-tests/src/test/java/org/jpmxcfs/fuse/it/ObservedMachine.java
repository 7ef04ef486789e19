package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.materializer.tree.TreeDifference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The machine {@code node1} for an observer or a node, with mounts, a network and a host name of
 * its own. Its {@code /var/lib} is {@code lib} in the test's directory.
 */
public final class ObservedMachine implements AutoCloseable {
    private static final JsonMapper JSON = JsonDefaults.builder().build();

    private final Path root;
    private final Process namespaces;
    private final List<Process> started = new ArrayList<>();

    public ObservedMachine(Path root) throws IOException {
        this.root = root;
        Daemon.installLauncher();
        for (String directory :
                List.of("below", "run", "etc", "lib/rrdcached/db", "lib/pve-cluster")) {
            Files.createDirectories(root.resolve(directory));
        }
        Files.createDirectories(Path.of("/etc/pve"));
        Files.createDirectories(Path.of("/etc/corosync"));
        Files.writeString(root.resolve("hosts"), "127.0.0.1 localhost\n10.77.0.1 node1\n");
        String script =
                """
                set -e
                hostname node1
                ip link set lo up
                ip addr add 10.77.0.1/32 dev lo
                # Where no daemon of this machine runs, a command would use the mount of another test.
                findmnt -ln -o TARGET -t fuse,fuse.jpmxcfs | xargs -r -d '\\n' umount -c --lazy 2>/dev/null || true
                mount --bind "$0/etc" /etc/corosync
                mount --bind "$0/hosts" /etc/hosts
                mount --bind "$0/lib" /var/lib
                mount --bind "$0/below" /etc/pve
                mount --bind "$0/run" /run
                echo ready
                exec sleep infinity
                """;
        namespaces =
                new ProcessBuilder(
                                "unshare",
                                "--mount",
                                "--net",
                                "--uts",
                                "--propagation",
                                "private",
                                "sh",
                                "-c",
                                script,
                                root.toString())
                        .redirectErrorStream(true)
                        .start();
        started.add(namespaces);
        assertEquals("ready", namespaces.inputReader().readLine());
    }

    /** A path below its {@code /etc/pve}. */
    Path served(String path) {
        return path("/etc/pve").resolve(path);
    }

    /** The path by which the test reaches an absolute path of the machine. */
    public Path path(String absolute) {
        return Path.of("/proc/" + namespaces.pid() + "/root" + absolute);
    }

    /** The command that runs another one on this machine. */
    public List<String> command(String... command) {
        List<String> whole =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--target=" + namespaces.pid(),
                                "--mount",
                                "--net",
                                "--uts"));
        whole.addAll(List.of(command));
        return whole;
    }

    public CommandRun run(String... command) {
        return CommandRun.of(CommandRun.LIMIT, command(command));
    }

    /** Starts a program that ends with the machine. Its output goes to the test's directory. */
    public Process start(List<String> command, String logName) throws IOException {
        Process process =
                new ProcessBuilder(command(command.toArray(String[]::new)))
                        .redirectErrorStream(true)
                        .redirectOutput(root.resolve(logName).toFile())
                        .start();
        started.add(process);
        return process;
    }

    CommandRun tryJpmxcfs(String... arguments) {
        return run(launcher(arguments).toArray(String[]::new));
    }

    /** The output of a command that must succeed. */
    public String jpmxcfs(String... arguments) {
        return tryJpmxcfs(arguments).requireSuccess().out();
    }

    List<JsonNode> history(String argument) throws IOException {
        List<JsonNode> changes = new ArrayList<>();
        for (String line : jpmxcfs("history", argument, "--json").lines().toList()) {
            changes.add(JSON.readTree(line));
        }
        return changes;
    }

    /** Starts an observer, and waits until it records. */
    public Process observe(String... options) throws IOException {
        List<String> command = launcher("observe");
        command.addAll(Daemon.HISTORY_ON_REQUEST);
        command.addAll(List.of(options));
        Process observer = start(command, "observer.log");
        Path log = root.resolve("observer.log");
        Until.holds(
                "observing",
                () -> !observer.isAlive() || Files.readString(log).contains("observing /etc/pve"));
        assertTrue(observer.isAlive(), Files.readString(log));
        return observer;
    }

    /** Waits until the observer has all commits. It holds each back while it awaits the author. */
    void awaitRecorded() throws IOException {
        long version;
        try (DatabaseReader theirs = DatabaseReader.openEdited(copyOfDatabase())) {
            version = theirs.loadEdited(new ArrayList<>()).version();
        }
        Until.holds("version " + version + " is recorded", () -> recordedVersion() == version);
    }

    private long recordedVersion() throws IOException {
        return JSON.readTree(jpmxcfs("status", "/etc/pve", "--json")).at("/tree/version").asLong();
    }

    private Path copyOfDatabase() throws IOException {
        Path live = root.resolve("live.db");
        LiveDatabase.copy(root.resolve("lib/pve-cluster/config.db"), live);
        return live;
    }

    /** Stops an observer, and compares its database with that of pmxcfs. */
    void assertSameRowsAfterStopping(Process observer) throws Exception {
        Path live = copyOfDatabase();
        observer.destroy();
        assertEquals(0, observer.waitFor());
        try (DatabaseReader theirs = DatabaseReader.openEdited(live);
                DatabaseReader ours =
                        DatabaseReader.openEdited(root.resolve("lib/jpmxcfs/observed/config.db"))) {
            assertTrue(
                    TreeDifference.of(
                                    theirs.loadEdited(new ArrayList<>()),
                                    ours.loadEdited(new ArrayList<>()))
                            .isEmpty());
        }
    }

    @Override
    public void close() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            Workplace.awaitEnd(process.toHandle());
        }
    }

    private static List<String> launcher(String... arguments) {
        List<String> command = new ArrayList<>(List.of(Daemon.launcher().toString()));
        command.addAll(List.of(arguments));
        return command;
    }
}
