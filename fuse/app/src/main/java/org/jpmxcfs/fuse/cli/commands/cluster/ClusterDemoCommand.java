package org.jpmxcfs.fuse.cli.commands.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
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
import org.jpmxcfs.fuse.machine.ShellWord;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.log.util.FileTree;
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
    private static final int SOCKET_PATH_BYTES_MAX = 106;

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
        if (!demo.exists()) {
            if (shouldStop) {
                throw new UserException(
                        demo.path() + " holds no demo; 'jpmxcfs status' lists the mounts");
            }
            requireSuitable(demo);
            create(demo);
        }
        int lock =
                Libc.lockPrivate(demo.runDir().resolve("command.lock"))
                        .orElseThrow(
                                () ->
                                        new UserException(
                                                demo.path()
                                                        + ": another 'cluster demo' command is running; wait until that command has ended"));
        try {
            DemoCluster cluster = new DemoCluster(demo, wantsWeb, this::note);
            if (shouldStop) {
                cluster.stop();
                json.text()
                        .println(
                                "The demo is stopped. To delete its data: rm -r "
                                        + ShellWord.of(demo.path()));
                json.print(new DemoState(demo.path().toString(), null, List.of(), null));
            } else {
                List<NodeStatus> statuses = cluster.start();
                print(
                        demo,
                        statuses,
                        wantsWeb ? Optional.of(cluster.awaitLoginLink()) : Optional.empty());
            }
        } finally {
            Libc.close(lock);
        }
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
        String socket = demo.socket(DemoDirectory.NODES.get(0)).toString();
        if (socket.getBytes(StandardCharsets.UTF_8).length > SOCKET_PATH_BYTES_MAX) {
            throw refusal(path, "is too long a path for the sockets of the nodes");
        }
        if (socket.chars().anyMatch(Character::isISOControl)) {
            throw refusal(path, "has a control character in its name");
        }
        if (path.startsWith(NodeConfig.Mount.POINT_OF_SYSTEM)
                || path.startsWith(DataDirectory.OF_SYSTEM.path())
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
        if (!DaemonUser.CURRENT.owns(path)
                || ((int) Files.getAttribute(path, "unix:mode") & 0022) != 0) {
            throw refusal(path, "is writable by other users");
        }
        Files.createDirectories(demo.runDir(), mode);
    }

    private static UserException refusal(Path path, String reason) {
        return new UserException(
                "%s %s; name a new directory for the demo".formatted(path, reason));
    }

    private void print(DemoDirectory demo, List<NodeStatus> statuses, Optional<String> link)
            throws UserException {
        String leader = ((RaftStatus) statuses.get(statuses.size() - 1).order().cluster()).leader();
        if (json.isWanted()) {
            json.print(
                    new DemoState(
                            demo.path().toString(),
                            leader,
                            statuses.stream().map(DemoNode::of).toList(),
                            link.orElse(null)));
            return;
        }
        List<String> followers =
                DemoDirectory.NODES.stream().filter(node -> !node.equals(leader)).toList();
        out.print(
                """
                Three nodes are running in %1$s, and %2$s is the leader. Try:
                  # Write on one node, and read on another.
                  echo one > %1$s/%2$s/hello
                  cat %1$s/%4$s/hello
                  # Kill the leader. The other two nodes still accept writes.
                  kill -9 $(cat %1$s/%2$s.pid)
                  echo two > %1$s/%4$s/hello
                  %5$s cluster status --mount=%1$s/%4$s
                  # Kill a second node. Without quorum, a write fails after up to 10 s.
                  kill -9 $(cat %1$s/%3$s.pid)
                  echo three > %1$s/%4$s/refused
                  # Restart the killed nodes, which catch up. Then stop all nodes.
                  %5$s cluster demo %1$s
                  cat %1$s/%2$s/hello
                  %5$s cluster demo %1$s --stop
                """
                        .formatted(
                                ShellWord.of(demo.path()),
                                leader,
                                followers.get(0),
                                followers.get(1),
                                program()));
        link.ifPresent(
                url ->
                        out.printf(
                                "Watch the nodes in the web UI. This link works once, within %d minutes:%n  %s%n",
                                OpenSecrets.CODE_VALID.toMinutes(), url));
    }

    /** The word that starts this program in a shell. In a clone it is not on the PATH. */
    private static String program() throws UserException {
        Path launcher = ServiceUnit.launcher();
        Optional<Path> onPath = ProgramRun.onPath("jpmxcfs").map(MountPoints::resolved);
        return onPath.equals(Optional.of(launcher)) ? "jpmxcfs" : ShellWord.of(launcher);
    }
}
