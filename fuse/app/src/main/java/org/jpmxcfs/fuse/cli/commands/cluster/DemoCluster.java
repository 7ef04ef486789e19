package org.jpmxcfs.fuse.cli.commands.cluster;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.cli.options.Converters;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.LoginLink;
import org.jpmxcfs.fuse.cli.text.ErrorLines;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.DemoDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.ProcessArguments;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.ipc.RunningProcess;
import picocli.CommandLine;

/** Starts and stops the nodes of a demo, with the commands that an administrator would type. */
final class DemoCluster {
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);
    private static final String FIRST = DemoDirectory.NODES.get(0);

    /** It is not the first leader, so its web UI shows the loss of that one. */
    static final String WEB_NODE = DemoDirectory.NODES.get(2);

    private final DemoDirectory demo;
    private final boolean wantsWeb;
    private final Consumer<String> progress;
    private final Map<String, ProcessHandle> daemons = new HashMap<>();
    private final List<Integer> ports = new ArrayList<>();

    /** The caller holds the lock of the demo while it starts or stops an existing one. */
    DemoCluster(DemoDirectory demo, boolean wantsWeb, Consumer<String> progress) {
        this.demo = demo;
        this.wantsWeb = wantsWeb;
        this.progress = progress;
    }

    /** Starts the nodes that are down. Returns the status of each node, once all can vote. */
    List<NodeStatus> start() throws IOException {
        if (Files.notExists(demo.completeMarker())) {
            create();
        }
        if (wantsWeb && statusOf(WEB_NODE).filter(now -> now.web() != null).isEmpty()) {
            stop(WEB_NODE); // the web UI is an option of the start
        }
        for (String node : DemoDirectory.NODES) {
            mountIfDown(node);
        }
        List<NodeStatus> statuses = new ArrayList<>();
        for (String node : DemoDirectory.NODES) {
            statuses.add(awaitVoters(node, DemoDirectory.NODES.size()));
        }
        return statuses;
    }

    /** Waits for the web UI, whose process has a low priority, and returns a login link. */
    String awaitLoginLink() throws IOException {
        Polling.await(
                WAIT_MAX, () -> statusOf(WEB_NODE).filter(DemoCluster::servesWeb).isPresent());
        return LoginLink.of(demo.mountPoint(WEB_NODE));
    }

    private static boolean servesWeb(NodeStatus status) {
        return status.web() != null && !status.web().url().isEmpty();
    }

    /** Stops all daemons, and detaches the mounts of killed ones. The data is kept. */
    void stop() throws IOException {
        for (String node : DemoDirectory.NODES) {
            stop(node);
        }
    }

    /**
     * Removes what {@code rm -r} leaves of a demo: daemons and dead mounts. Returns whether there
     * were any. A running node that no demo has started is left alone.
     */
    boolean stopDeletedNodes() throws IOException {
        boolean hasFound = false;
        for (String node : DemoDirectory.NODES) {
            Path point = demo.mountPoint(node);
            boolean isLeftOver =
                    daemonOf(node)
                            .map(daemon -> isStartedFor(node, daemon))
                            .orElseGet(() -> isOwnDeadMount(point));
            if (isLeftOver) {
                stop(node);
                MountPoints.remove(point);
                hasFound = true;
            }
        }
        return hasFound;
    }

    private static boolean isOwnDeadMount(Path point) {
        return MountPoints.isOurs(point)
                && MountPoints.userAt(point).equals(Optional.of(DaemonUser.CURRENT.uid()))
                && MountPoints.isDead(point);
    }

    private void stop(String node) throws IOException {
        Optional<ProcessHandle> running = daemonOf(node);
        if (running.isPresent()) {
            ProcessHandle daemon = running.get();
            daemon.destroy();
            if (!Polling.await(WAIT_MAX, () -> !RunningProcess.isThere(daemon.pid()))) {
                throw new UserException(
                        "%s has not stopped within %d s; run 'kill -9 %d', then repeat this command"
                                .formatted(node, WAIT_MAX.toSeconds(), daemon.pid()));
            }
        }
        if (MountPoints.isOurs(demo.mountPoint(node))) {
            MountPoints.detach(demo.mountPoint(node));
        }
        Files.deleteIfExists(demo.pidFile(node));
    }

    /** Discards what an interrupted run has left, since an invitation works only once. */
    private void create() throws IOException {
        stop();
        for (String node : DemoDirectory.NODES) {
            FileTree.delete(demo.data(node));
        }
        runOnNewNode(FIRST, "create", "demo", "--node=" + FIRST);
        mountIfDown(FIRST);
        awaitVoters(FIRST, 1);
        for (String node : DemoDirectory.NODES.subList(1, DemoDirectory.NODES.size())) {
            String token = run(List.of("invite", node, "--mount=" + demo.mountPoint(FIRST)));
            runOnNewNode(node, "join", token);
        }
        DurableFiles.replace(demo.completeMarker(), new byte[0]);
    }

    private void runOnNewNode(String node, String... command) throws IOException {
        int port = LoopbackPort.free(ports);
        ports.add(port);
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of(dataDirOption(node), "--address=127.0.0.1", "--port=" + port));
        run(words);
    }

    /** Runs a {@code cluster} command in this process, which saves a start of Java. */
    private String run(List<String> words) throws UserException {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status =
                Converters.register(new CommandLine(new ClusterCommand()))
                        .setOut(new PrintWriter(out))
                        .setErr(new PrintWriter(err))
                        .setExecutionExceptionHandler(new ErrorLines())
                        .execute(words.toArray(String[]::new));
        if (status != 0) {
            throw new UserException(
                    "the demo's 'cluster %s' failed (%s); try again with '%s'"
                            .formatted(
                                    words.getFirst(), err.toString().strip(), demo.startCommand()));
        }
        return out.toString().strip();
    }

    private void mountIfDown(String node) throws IOException {
        Optional<ProcessHandle> running = daemonOf(node);
        ProcessHandle daemon = running.isPresent() ? running.get() : mount(node);
        daemons.put(node, daemon);
        Files.writeString(demo.pidFile(node), daemon.pid() + "\n");
    }

    /** In the foreground, a daemon neither writes to the system log nor makes a class archive. */
    private ProcessHandle mount(String node) throws IOException {
        progress.accept("starting " + node);
        ProcessBuilder daemon =
                new ProcessBuilder(
                                "setsid",
                                ServiceUnit.launcher().toString(),
                                "mount",
                                demo.mountPoint(node).toString(),
                                dataDirOption(node),
                                runDirOption(),
                                "--node=" + node, // the host may be renamed
                                "--no-ipc",
                                "--foreground")
                        .directory(demo.path().toFile())
                        .redirectInput(new File("/dev/null"))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(demo.log(node).toFile()));
        if (wantsWeb && node.equals(WEB_NODE)) {
            daemon.command()
                    .add("--web=127.0.0.1:" + LoopbackPort.keptIn(demo.webPortFile(), ports));
        }
        daemon.environment().remove("NOTIFY_SOCKET"); // it would act as the machine's service
        daemon.environment().put("JPMXCFS_CRASH_DIR", demo.runDir().resolve("crashes").toString());
        return daemon.start().toHandle();
    }

    private String dataDirOption(String node) {
        return "--data-dir=" + demo.data(node);
    }

    private String runDirOption() {
        return "--run-dir=" + demo.runDir();
    }

    /** The node's daemon, also while it starts. A PID file could name another process by now. */
    private Optional<ProcessHandle> daemonOf(String node) {
        Optional<ProcessHandle> serving = DataDirLock.daemonAt(demo.mountPoint(node));
        if (serving.isPresent()) {
            return serving;
        }
        // The launcher's subshells have its arguments, too.
        return ProcessHandle.allProcesses()
                .filter(DaemonUser.CURRENT::runs)
                .filter(process -> isStartedFor(node, process))
                .filter(process ->
                        process.parent().filter(parent -> isStartedFor(node, parent)).isEmpty())
                .findFirst();
    }

    private boolean isStartedFor(String node, ProcessHandle process) {
        List<String> options =
                List.of(Names.ofText(dataDirOption(node)), Names.ofText(runDirOption()));
        try {
            return Processes.sharesMounts(process.pid())
                    && Collections.indexOfSubList(ProcessArguments.of(process.pid()), options) >= 0;
        } catch (IOException ended) {
            return false;
        }
    }

    private NodeStatus awaitVoters(String node, int count) throws IOException {
        Optional<NodeStatus> status =
                Polling.until(
                        WAIT_MAX,
                        () -> statusOf(node).filter(now -> hasVoters(now, count)),
                        Optional::isPresent);
        return status.orElseThrow(() ->
                new UserException(
                        "%s is not connected to all nodes after %d s; see %s, and stop the demo with '%s --stop'"
                                .formatted(
                                        node,
                                        WAIT_MAX.toSeconds(),
                                        demo.log(node),
                                        demo.startCommand())));
    }

    private static boolean hasVoters(NodeStatus status, int count) {
        return status.quorate()
                && status.order().cluster() instanceof RaftStatus raft
                && DemoDirectory.NODES.stream().anyMatch(node -> node.equals(raft.leader()))
                && status.order().members().stream()
                                .filter(member ->
                                        member.online() && Boolean.TRUE.equals(member.voter()))
                                .count()
                        >= count;
    }

    /** Empty while the node starts. Fails if any daemon has ended. */
    private Optional<NodeStatus> statusOf(String node) throws IOException {
        for (Map.Entry<String, ProcessHandle> daemon : daemons.entrySet()) {
            if (!RunningProcess.isThere(daemon.getValue().pid())) {
                throw failureOf(daemon.getKey());
            }
        }
        try {
            return Optional.of(LiveMount.at(demo.mountPoint(node)).status());
        } catch (UserException starting) {
            return Optional.empty();
        }
    }

    private UserException failureOf(String node) throws IOException {
        String log = new String(Files.readAllBytes(demo.log(node)), StandardCharsets.UTF_8).strip();
        String lastLine = log.substring(log.lastIndexOf('\n') + 1).replaceFirst("^jpmxcfs: ", "");
        return new UserException(
                "%s did not start (%s); see %s, then run '%s' again, or add --stop to stop the other nodes"
                        .formatted(node, lastLine, demo.log(node), demo.startCommand()));
    }
}
