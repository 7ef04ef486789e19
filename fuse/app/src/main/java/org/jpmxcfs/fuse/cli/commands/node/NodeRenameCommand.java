package org.jpmxcfs.fuse.cli.commands.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.cli.options.FinalSync;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.MachineNodeOption;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.PlanOptions;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.rename.NodeRename;
import org.jpmxcfs.fuse.cluster.separation.Obstacle;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.machine.systemd.HostName;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "rename",
        description = {
            "Give this node another name, in the tree and on its machine. It first shows what will"
                    + " change, and asks.",
            "Its guests must be off. An interrupted renaming can be run again. It also finishes one"
                    + " that was begun by hand in /etc/hostname."
        },
        footer = "  jpmxcfs node rename pve1 berlin1")
final class NodeRenameCommand extends PrintingCommand {
    private static final Duration LOADED_WITHIN = Duration.ofSeconds(60);

    @Parameters(index = "0", paramLabel = "OLD", description = "Present name of this node.")
    private String from;

    @Parameters(index = "1", paramLabel = "NEW", description = "Its new name.")
    private String to;

    @Mixin private PlanOptions options;
    @Mixin private MachineNodeOption dataDir;

    @Override
    protected void run() throws IOException {
        NodeNameOption.require(from, "OLD");
        NodeNameOption.require(to, "NEW");
        if (from.equals(to)) {
            throw new UserException(from + " is both names: give another one as NEW");
        }
        DataDirectory data = dataDir.directory();
        NodeRename rename = new NodeRename(from, to, options.root(), data, options::say);
        TreeServices services = TreeServices.of(options.root(), data);
        Optional<LiveMount> mount = mount(data);
        if (mount.isEmpty() && !options.isDryRun() && ClusterFiles.in(data).isCertified(to)) {
            // An interruption has left it stopped, and it must run to show what is left to do.
            services.start();
            mount = mount(data);
        }
        Optional<SharedFiles> mounted = mount.map(live -> new MountedFiles(live.point()));
        NodeRename.Plan plan =
                mounted.isPresent()
                        ? rename.plan(
                                mounted.get(),
                                NodeState.isMember(data)
                                        ? mount.get().status().order().members()
                                        : List.of())
                        : rename.plan();
        List<String> changes = new ArrayList<>(plan.lines());
        boolean isServed =
                changes.isEmpty() && mount.filter(live -> nameOf(live).equals(to)).isPresent();
        if (isServed && rename.isInterrupted()) {
            changes.add("Proxmox's services: restart as " + to);
        } else if (changes.isEmpty()) {
            if (isServed || !rename.hasChangedMachine()) {
                throw new UserException(
                        "nothing has the name %s: 'ls /etc/pve/nodes' shows the names that the tree has"
                                .formatted(from));
            }
            // So an interruption after the last change has left it.
            changes.add("the service: starts as " + to);
        }
        show(plan, changes);
        if (options.isDryRun()) {
            return;
        }
        Obstacle.requireAccepted(plan.obstacles(), Set.of());
        if (plan.isMember() && plan.changesTree() && mounted.isEmpty()) {
            throw NodeRename.notRunning(from, data);
        }
        options.confirm("Backups and monitoring may know this node as " + from + ".");
        if (isServed) {
            services.start();
            services.restartNamed();
        } else {
            rename(data, rename, services, mounted.filter(tree -> plan.isMember()));
        }
        rename.end();
        options.say(from + " is " + to + " now");
    }

    private static String nameOf(LiveMount mount) {
        return mount.status().daemon().node();
    }

    private Optional<LiveMount> mount(DataDirectory data) throws UserException {
        Optional<Path> mountPoint = DataDirLock.mountPoint(data);
        if (mountPoint.isEmpty()) {
            return Optional.empty();
        }
        LiveMount mount = LiveMount.served(mountPoint.get());
        if (!List.of(from, to).contains(nameOf(mount))) {
            throw new UserException("this node is %s, not %s".formatted(nameOf(mount), from));
        }
        return Optional.of(mount);
    }

    /** Waits until the cluster knows the new name; {@code otherwise} is the reason and a remedy. */
    private void awaitName(DataDirectory data, String otherwise) throws IOException {
        Path mountPoint = DataDirLock.mountPoint(data).orElseThrow();
        if (!Polling.await(
                LOADED_WITHIN, () -> LiveMount.at(mountPoint).status().order().hasMember(to))) {
            throw new UserException(
                    "corosync.conf has the name %s, but after %d s %s"
                            .formatted(to, LOADED_WITHIN.toSeconds(), otherwise));
        }
    }

    private void show(NodeRename.Plan plan, List<String> changes) {
        ObjectNode facts = Facts.object().put("from", from).put("to", to);
        options.show(facts, from + " becomes " + to + ":", changes, plan.obstacles(), Set.of());
    }

    private void rename(
            DataDirectory data,
            NodeRename rename,
            TreeServices services,
            Optional<SharedFiles> shared)
            throws IOException {
        boolean isOwnEngine = NodeState.isMember(data);
        services.startAfter(() -> {
            services.stop(ServiceUnit.HA);
            if (shared.isPresent()) {
                rename.changeSharedTree(shared.get());
                FinalSync.sync(
                        DataDirLock.mountPoint(data).orElseThrow(),
                        err,
                        "see 'jpmxcfs health', then run this again to finish the renaming");
            }
            if (shared.isPresent() && !isOwnEngine) {
                // This node makes all load corosync.conf, so it must not stop before.
                awaitName(
                        data,
                        "Corosync has not loaded it: see 'journalctl -u corosync', then run this again");
            }
            services.stop();
            if (shared.isEmpty()) {
                rename.changeStoppedTree();
            }
            if (NodeNameOption.storedIn(data).isPresent()) {
                NodeNameOption.store(data, to);
            }
            rename.changeMachine();
            // With --node, a node has another name than its machine.
            if (options.root().equals(Path.of("/")) && NodeNameOption.ofHost().equals(from)) {
                HostName.set(to);
            }
        });
        services.restartNamed();
        if (services.areManaged() && isOwnEngine) {
            awaitName(data, "the cluster has not taken it: see 'jpmxcfs cluster status'");
        }
        if (!services.areManaged()) {
            err.println(
                    shared.isPresent()
                            ? "it has its new name after "
                                    + mount(data)
                                            .map(LiveMount::commands)
                                            .orElse(DaemonCommands.of(data))
                                            .restart()
                            : "start it with " + DaemonCommands.of(data).start());
        }
    }
}
