package org.jpmxcfs.fuse.it.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;

/** A node under test: a Corosync, and a daemon that takes part in its cluster. */
public final class CorosyncNode implements GroupNode {
    private final CorosyncDaemon corosync;
    private final Daemon daemon;
    private String ipcOption = "--no-ipc";

    /**
     * A node whose daemon is not started.
     *
     * @param root the directory of the node, where its Corosync is already
     */
    public CorosyncNode(CorosyncDaemon corosync, Path root) throws IOException {
        this(corosync, root, Cluster.SMALL);
    }

    /**
     * The same.
     *
     * @param javaOptions for the Java virtual machine of its daemon
     */
    public CorosyncNode(CorosyncDaemon corosync, Path root, String javaOptions) throws IOException {
        this.corosync = corosync;
        String name = "node" + corosync.host().number();
        daemon = Daemon.member(root, corosync.host().entering(), name);
        daemon.setEnvironment("JPMXCFS_JAVA_OPTS", javaOptions);
    }

    @Override
    public CorosyncDaemon corosync() {
        return corosync;
    }

    public Daemon daemon() {
        return daemon;
    }

    @Override
    public Path path(String path) {
        return daemon.mount(path);
    }

    /** From its next start on, the daemon serves IPC under this name. */
    public void serveIpc(String service) {
        ipcOption = "--ipc-service=" + service;
    }

    /** Starts the daemon and does not wait. */
    public void launch() throws IOException {
        // Its corosync.conf says which engine. As the service does, it lets nobody who writes while
        // nothing is mounted keep it from starting.
        daemon.launchInForeground(ipcOption, "--move-stray");
    }

    @Override
    public ProcessHandle process() throws IOException {
        return daemon.process();
    }

    @Override
    public void start() throws IOException {
        launch();
        daemon.awaitMounted();
    }

    @Override
    public void startThrough(List<String> wrapper) {
        daemon.startThrough(wrapper);
    }

    /** Starts it without the others; returns when its mount answers. */
    void startAlone() throws IOException {
        daemon.startInForeground("--no-ipc", "--engine=local");
    }

    @Override
    public void stop() throws IOException {
        try {
            assertEquals(0, daemon.terminate(), daemon::foregroundErr);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void kill() throws IOException {
        daemon.kill();
    }

    @Override
    public void forget() throws IOException {
        Workplace.empty(daemon.data());
    }

    /** Sends the daemon a signal, by its name without SIG. */
    void signal(String signal) throws IOException {
        CommandRun.of("kill", "-" + signal, "" + process().pid()).requireSuccess();
    }

    /** What it says of itself. */
    NodeStatus status() {
        try {
            return daemon.status();
        } catch (IOException e) {
            throw new AssertionError(e + "\n" + daemon.foregroundErr(), e);
        }
    }

    /** Whether it takes changes at once. */
    public boolean isReady() {
        NodeStatus status = status();
        return status.quorate() && status.order().cluster().role().equals("synced");
    }

    /** How many daemons it sees. */
    public long onlineCount() {
        return status().order().onlineCount();
    }

    /** Version of its tree. */
    long treeVersion() {
        return status().tree().version();
    }

    /** {@code cluster status} with these options. */
    CommandRun clusterStatus(String option) {
        return InProcess.run("cluster", "status", option, path("").toString());
    }

    @Override
    public void close() throws IOException {
        daemon.close();
    }
}
