package org.jpmxcfs.fuse.cli.commands.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jpmxcfs.fuse.author.UserNames;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.http.access.OpenSecrets;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.DemoDirectory;
import org.jpmxcfs.fuse.machine.MountAccess;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Flock;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "demo",
        description = {
            "Start a cluster of three nodes on this machine.",
            "The nodes are mounted at DIR/node1 to DIR/node3, listen only on loopback, and keep all"
                    + " their files in DIR. Run the command again to start the nodes that are down."
        },
        footer = {
            "  jpmxcfs cluster demo /tmp/demo --web",
            "  jpmxcfs cluster demo /tmp/demo --stop"
        })
final class ClusterDemoCommand extends PrintingCommand {
    /** The path of a socket has at most 106 bytes, of which 27 are below the directory. */
    private static final int PATH_BYTES_MAX = 79;

    @Parameters(
            paramLabel = "DIR",
            description = "A new or empty directory, or that of an earlier demo.")
    private Path directory;

    @Option(names = "--stop", description = "Stop and unmount all nodes. Their data is kept.")
    private boolean shouldStop;

    @Option(
            names = "--web",
            description =
                    "Let node3 serve the web UI on loopback, and print a link that logs you in.")
    private boolean wantsWeb;

    @Mixin private JsonOption json;

    /** A stopped demo has no leader and no nodes. Only {@code --web} gives a login link. */
    private record DemoState(
            String directory,
            String leader,
            List<DemoNode> nodes,
            @JsonInclude(JsonInclude.Include.NON_NULL) String loginUrl) {}

    private record DemoNode(String name, String mountPoint, String dataDir, long processId) {
        static DemoNode of(NodeStatus status) {
            NodeStatus.Daemon daemon = status.daemon();
            return new DemoNode(
                    daemon.node(), daemon.mountPoint(), daemon.dataDir(), daemon.processId());
        }
    }

    @Override
    protected void run() throws IOException {
        DemoDirectory demo =
                new DemoDirectory(MountPoints.withoutLinks(directory.toAbsolutePath().normalize()));
        requireOwn(demo);
        if (!shouldStop) {
            MountAccess.require();
        }
        DemoCluster cluster = new DemoCluster(demo, wantsWeb, this::note);
        if (!demo.exists()) {
            boolean hadNodes = cluster.stopDeletedNodes();
            if (shouldStop) {
                if (!hadNodes) {
                    throw new UserException(
                            demo.path() + " holds no demo; 'jpmxcfs status' lists the mounts");
                }
                printStopped(demo, "The remaining nodes of a deleted demo are unmounted.");
                return;
            }
            requireSuitable(demo);
            create(demo);
        }
        Flock lock =
                Flock.tryTakePrivate(demo.runDir().resolve("command.lock"))
                        .orElseThrow(() ->
                                new UserException(
                                        demo.path()
                                                + ": another 'cluster demo' command is running; wait until that command has ended"));
        try {
            if (shouldStop) {
                cluster.stop();
                printStopped(
                        demo,
                        "The demo is stopped. To delete its data: rm -r "
                                + ShellWord.of(demo.path()));
            } else {
                start(demo, cluster);
            }
        } finally {
            lock.close();
        }
    }

    /** Ctrl-C does not reach the daemons, which have their own sessions. */
    private void start(DemoDirectory demo, DemoCluster cluster) throws IOException {
        String advice =
                "interrupted, but the started nodes keep running; repeat the command, or stop them with: %s cluster demo %s --stop"
                        .formatted(program(), ShellWord.of(demo.path()));
        AtomicBoolean isStarting = new AtomicBoolean(true);
        Runnable onExit =
                () -> {
                    if (isStarting.get()) {
                        note(advice);
                    }
                };
        Runtime.getRuntime().addShutdownHook(new Thread(onExit, "interrupted"));
        try {
            List<NodeStatus> statuses = cluster.start();
            print(
                    demo,
                    statuses,
                    wantsWeb ? Optional.of(cluster.awaitLoginLink()) : Optional.empty());
        } finally {
            isStarting.set(false);
        }
    }

    private void printStopped(DemoDirectory demo, String line) {
        json.text().println(line);
        json.print(new DemoState(demo.path().toString(), null, List.of(), null));
    }

    private static void requireOwn(DemoDirectory demo) throws UserException {
        int owner = DaemonUser.ownerOf(demo.runDir()).orElse(DaemonUser.CURRENT.uid());
        if (owner != DaemonUser.CURRENT.uid()) {
            throw new UserException(
                    "%s holds the demo of %s; run the command as that user, or name a new directory"
                            .formatted(demo.path(), UserNames.nameOrId(owner)));
        }
    }

    private static void requireSuitable(DemoDirectory demo) throws IOException {
        Path path = demo.path();
        if (path.toString().getBytes(StandardCharsets.UTF_8).length > PATH_BYTES_MAX) {
            throw refusal(
                    path,
                    "is too long for the nodes' sockets: the limit is %d bytes"
                            .formatted(PATH_BYTES_MAX));
        }
        if (path.toString().chars().anyMatch(Character::isISOControl)) {
            throw refusal(path, "has a control character in its name");
        }
        if (path.startsWith(NodeConfig.Mount.POINT_OF_SYSTEM)
                || path.startsWith(DataDirectory.OF_SYSTEM.path())
                || DataDirectory.around(demo.data()).isPresent()
                || MountPoints.above(path).filter(MountPoints::isOurs).isPresent()) {
            throw refusal(path, "is in the mount or the data directory of a node");
        }
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw refusal(path, "is not a directory");
        }
        if (!FileTree.isEmpty(path)) {
            throw refusal(path, "is not empty, and holds no demo");
        }
    }

    /**
     * The daemons write files with known names here, so no other user may place links among them.
     */
    private static void create(DemoDirectory demo) throws IOException {
        Path path = demo.path();
        var mode =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x"));
        try {
            Files.createDirectories(path, mode);
        } catch (AccessDeniedException denied) {
            throw refusal(path, "cannot be created by this user");
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
        if (!DaemonUser.CURRENT.owns(path)
                || permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
            throw refusal(path, "is writable by other users");
        }
        // Debian 13 gives users the umask 002.
        if (permissions.remove(PosixFilePermission.GROUP_WRITE)) {
            Files.setPosixFilePermissions(path, permissions);
            requireSuitable(demo); // the group could add a file until now
        }
        Files.createDirectories(demo.runDir(), mode);
    }

    private static UserException refusal(Path path, String reason) {
        return new UserException(
                "%s %s; name a new directory for the demo".formatted(path, reason));
    }

    private void print(DemoDirectory demo, List<NodeStatus> statuses, Optional<String> link)
            throws UserException {
        String leader = ((RaftStatus) statuses.getLast().order().cluster()).leader();
        if (json.isWanted()) {
            json.print(
                    new DemoState(
                            demo.path().toString(),
                            leader,
                            statuses.stream().map(DemoNode::of).toList(),
                            link.orElse(null)));
            return;
        }
        boolean hasWeb = statuses.stream().anyMatch(status -> status.web() != null);
        out.print(suggestions(demo, leader, hasWeb, program()));
        link.ifPresent(url ->
                out.printf(
                        "Watch the nodes in the web UI. This link works once, within %d minutes:%n  %s%n",
                        OpenSecrets.CODE_VALID.toMinutes(), url));
    }

    /** Commands to try. They never kill the node that serves the web UI. */
    static String suggestions(DemoDirectory demo, String leader, boolean hasWeb, String program) {
        boolean sparesLeader = hasWeb && leader.equals(DemoCluster.WEB_NODE);
        String first = sparesLeader ? DemoDirectory.NODES.getFirst() : leader;
        List<String> others =
                DemoDirectory.NODES.stream().filter(node -> !node.equals(first)).toList();
        return """
        Three nodes are running in %1$s, and %6$s is the leader. Try:
          # Write on one node, and read on another.
          echo one > %1$s/%2$s/hello
          cat %1$s/%4$s/hello
          # Kill %7$s. The other two nodes still accept writes.
          kill -9 $(cat %1$s/%2$s.pid)
          echo two > %1$s/%4$s/hello
          %5$s cluster status --mount=%1$s/%4$s
          # Kill a second node. Without quorum, a write fails after up to 10 s.
          kill -9 $(cat %1$s/%3$s.pid)
          echo three > %1$s/%4$s/refused
          # Restart the killed nodes, which catch up. Then stop all nodes.
          %5$s cluster demo %1$s%8$s
          cat %1$s/%2$s/hello
          %5$s cluster demo %1$s --stop
        """
                .formatted(
                        ShellWord.of(demo.path()),
                        first,
                        others.get(0),
                        others.get(1),
                        program,
                        leader,
                        sparesLeader ? "a node" : "the leader",
                        hasWeb ? " --web" : "");
    }

    /** The word that starts this program in a shell. In a clone it is not on the PATH. */
    private static String program() throws UserException {
        Path launcher = ServiceUnit.launcher();
        Optional<Path> onPath = ProgramRun.onPath("jpmxcfs").map(MountPoints::resolved);
        return onPath.equals(Optional.of(launcher)) ? "jpmxcfs" : ShellWord.of(launcher);
    }
}
