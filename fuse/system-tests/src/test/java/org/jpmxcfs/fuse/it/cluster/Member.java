package org.jpmxcfs.fuse.it.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.CommandRun;
import tools.jackson.databind.JsonNode;

/** A node of a cluster under test: a host in the network, and the daemon that runs there. */
public final class Member implements AutoCloseable {
    /** The option that names the service for local clients, which every network has its own of. */
    static final String IPC_SERVICE = "--ipc-service=";

    private final Lan.Host host;
    private final Daemon daemon;
    private final String[] options;

    /**
     * A node that is not started.
     *
     * @param root a directory that is not there yet
     * @param javaOptions for the Java virtual machine of its daemon
     * @param options for each start of its daemon; it serves local clients only where one of them
     *     begins with {@link #IPC_SERVICE}
     */
    Member(Lan.Host host, Path root, String javaOptions, String... options) throws IOException {
        this.host = host;
        boolean isServing = Stream.of(options).anyMatch(o -> o.startsWith(IPC_SERVICE));
        this.options =
                isServing
                        ? options
                        : Stream.concat(Stream.of(options), Stream.of("--no-ipc"))
                                .toArray(String[]::new);
        daemon = Daemon.member(root, host.entering(), "node" + host.number());
        daemon.setEnvironment("JPMXCFS_JAVA_OPTS", javaOptions);
    }

    int number() {
        return host.number();
    }

    public String name() {
        return "node" + host.number();
    }

    /** Its host in the network. */
    public Lan.Host host() {
        return host;
    }

    /** The program that runs there. */
    public Daemon daemon() {
        return daemon;
    }

    /** A path on its mount. */
    public Path path(String path) {
        return daemon.mount(path);
    }

    /** Starts it; returns when the mount answers. */
    public void start() throws IOException {
        daemon.startInForeground(options);
    }

    /** Starts it and does not wait for the mount. */
    void launch() throws IOException {
        daemon.launchInForeground(options);
    }

    /** Waits until the mount answers after a {@link #launch}. */
    void awaitMounted() {
        daemon.awaitMounted();
    }

    boolean isRunning() {
        return daemon.runsInForeground();
    }

    /** {@code kill -9}. */
    void kill() throws IOException {
        daemon.kill();
    }

    /** Stops it in good order; returns when it has ended. */
    public void stop() throws Exception {
        int status = daemon.terminate();
        if (status != 0) {
            throw new AssertionError(
                    name() + " ended with " + status + ": " + daemon.foregroundErr());
        }
    }

    /** Sends a signal, by its name without SIG, to a process. */
    public static void signal(ProcessHandle process, String signal) {
        CommandRun.of("kill", "-" + signal, "" + process.pid()).requireSuccess();
    }

    /** What it says of itself. */
    NodeStatus status() {
        try {
            return daemon.status();
        } catch (IOException e) {
            throw new AssertionError(name() + ": " + e + "\n" + daemon.foregroundErr(), e);
        }
    }

    /** The token of an invitation of the node with this name. */
    String invite(String name, String... options) {
        String[] all = Stream.concat(Stream.of(name), Stream.of(options)).toArray(String[]::new);
        CommandRun invited = command("invite", all).requireSuccess();
        return invited.out().lines().findFirst().orElseThrow();
    }

    /** Whether a comparison on demand finds so many members online that have the same state. */
    public boolean findsAlike(int count) throws IOException {
        CommandRun compared = clusterStatus("--verify", "--json");
        if (compared.status() != 0) {
            return false; // there may be no leader at this moment
        }
        JsonNode members = StatusJson.parse(compared.out()).get("members");
        Set<String> digests = new HashSet<>();
        members.forEach(member -> digests.add(member.path("digest").asString()));
        return members.size() == count && digests.size() == 1 && !digests.contains("");
    }

    /** {@code cluster status} with these options. */
    CommandRun clusterStatus(String... options) {
        return command("status", options);
    }

    /** A cluster command on its mount, with these arguments before the mount point. */
    CommandRun command(String command, String... arguments) {
        List<String> all = new ArrayList<>(List.of("cluster", command));
        all.addAll(List.of(arguments));
        all.add(path("").toString());
        return CommandRun.answered(() -> InProcess.run(all.toArray(String[]::new)));
    }

    /** A command on its data directory, from its host but without a start of Java. */
    CommandRun runOnData(String... arguments) {
        return CommandRun.answered(() -> host.runOnData(daemon.data(), arguments));
    }

    /** Whether it takes changes. */
    boolean isQuorate() {
        return status().quorate();
    }

    /** Whether it takes changes without a wait: its quorum outlasts a leader. */
    boolean hasLeader() {
        return status().order().cluster() instanceof RaftStatus raft && raft.hasLeader();
    }

    /** Whether it puts the changes of all into order. */
    boolean isLeader() {
        return status().order().cluster().role().equals("leader");
    }

    /** What two nodes have in common exactly when they hold the same tree. */
    String state() {
        NodeStatus.Tree tree = status().tree();
        return tree.version() + " " + tree.checksum();
    }

    @Override
    public void close() throws IOException {
        daemon.close();
    }
}
