package org.jpmxcfs.fuse.cli.commands.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.backup.ArchiveReader;
import org.jpmxcfs.fuse.backup.Manifest;
import org.jpmxcfs.fuse.backup.NodeFiles;
import org.jpmxcfs.fuse.backup.RestorePlan;
import org.jpmxcfs.fuse.backup.RestorePlan.FileChange;
import org.jpmxcfs.fuse.cli.options.ArchiveOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.MachineNodeOption;
import org.jpmxcfs.fuse.cli.options.NodeMountOption;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.PlanOptions;
import org.jpmxcfs.fuse.cli.options.RootOption;
import org.jpmxcfs.fuse.cli.text.CommandGroup;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cluster.membership.MemberRemoval;
import org.jpmxcfs.fuse.cluster.separation.NodeRemoval;
import org.jpmxcfs.fuse.cluster.separation.NodeSeparation;
import org.jpmxcfs.fuse.cluster.separation.Obstacle;
import org.jpmxcfs.fuse.cluster.separation.Obstacle.Risk;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.OrderStatus.Cluster;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code jpmxcfs node}, and those of its commands that are short. */
@Command(
        name = "node",
        description = "Back up, restore, separate or rename a node; adopt its guests.",
        subcommands = {
            NodeBackupCommand.class,
            NodeRestoreCommand.class,
            NodeAdoptCommand.class,
            NodeRenameCommand.class
        },
        footer = {
            "  old$ jpmxcfs node backup /mnt/nas/node1.cms",
            "  new$ jpmxcfs node restore /mnt/nas/node1.cms"
        })
public final class NodeCommand extends CommandGroup {
    /** The obstacles that an administrator accepts when a node leaves a cluster. */
    private static final class AcceptOption {
        @Option(
                names = "--accept",
                paramLabel = "RISK",
                split = ",",
                description =
                        "Continue although the plan names this obstacle: shared-storage, ha-guests,"
                                + " qdevice, quorum-loss.")
        private Set<Risk> risks = Set.of();
    }

    @Command(
            name = "show",
            description = {
                "Check a file of 'jpmxcfs node backup', list what is in it, and compare it with this"
                        + " machine.",
                "Nothing is changed."
            },
            footer = "  jpmxcfs node show /root/node1.cms")
    void show(@Mixin ArchiveOption archive, @Mixin RootOption system, @Mixin JsonOption json)
            throws IOException {
        Manifest manifest;
        try (ArchiveReader reader = archive.open()) {
            manifest = reader.manifest();
            reader.check();
        }
        ObjectNode object = manifest.toJson();
        ArrayNode compared = object.putArray("comparedFiles");
        for (FileChange change : RestorePlan.compare(manifest, system.path())) {
            compared.addObject()
                    .put("path", change.path())
                    .put("state", change.state().name().toLowerCase(Locale.ROOT));
        }
        otherPackages(manifest, system.path()).forEach(object.putArray("otherPackages")::add);
        if (!json.isWanted()) {
            out().printf(
                            "the backup is intact: %s, with %s%n",
                            ArchiveText.origin(manifest), manifest.tree().inWords());
            object.retain("program", "otherNodes", "address", "comparedFiles", "otherPackages");
            object.properties()
                    .removeIf(field -> !field.getValue().isString() && field.getValue().isEmpty());
        }
        Facts.print(object, json.isWanted(), out());
    }

    private static List<String> otherPackages(Manifest manifest, Path root) throws IOException {
        Map<String, String> here = new HashMap<>();
        for (String line : NodeFiles.packages(root)) {
            here.put(line.substring(0, line.indexOf(' ')), line.substring(line.indexOf(' ') + 1));
        }
        List<String> lines = new ArrayList<>();
        for (String line : manifest.packages()) {
            String[] words = line.split(" ", 2);
            String version = here.getOrDefault(words[0], "not installed");
            if (words.length == 2 && !version.equals(words[1])) {
                lines.add(line + ", here " + version);
            }
        }
        return lines;
    }

    @Command(
            name = "separate",
            description = {
                "Take this node out of its cluster, with its guests, which keep running. It first shows"
                        + " what will change, and asks.",
                "What belongs to other nodes is removed here and kept in a copy. An interrupted"
                        + " separation can be run again.",
                "Leave the service running: a Raft member first removes itself from the members,"
                        + " and refuses if the quorum needs its vote.",
                "Afterwards, run 'jpmxcfs node remove' on another node."
            },
            footer = {
                "  jpmxcfs node separate --dry-run",
                "  jpmxcfs node separate --accept=shared-storage"
            })
    void separate(
            @Mixin AcceptOption accepted,
            @Mixin PlanOptions options,
            @Mixin MachineNodeOption dataDir,
            @Mixin NodeNameOption node)
            throws IOException {
        DataDirectory data = dataDir.directory();
        NodeSeparation separation =
                new NodeSeparation(options.root(), data, Instant.now(), options::say);
        Optional<Path> mountPoint = DataDirLock.mountPoint(data);
        NodeSeparation.Plan plan =
                mountPoint.isPresent()
                        ? plan(separation, LiveMount.served(mountPoint.get()))
                        : separation.plan(node.nameIn(data));
        TreeServices services = TreeServices.of(options.root(), data);
        if (plan.isOfCluster() || options.json.isWanted()) {
            show(plan, accepted, options);
        }
        if (!plan.isOfCluster()) {
            options.say(
                    "%s is in no cluster: nothing to do; 'jpmxcfs node remove NAME' removes what another node has left"
                            .formatted(plan.node()));
            // So an interruption after the last change has left it.
            if (mountPoint.isEmpty() && services.areManaged() && !options.isDryRun()) {
                services.start();
                options.say("the service was stopped, and is started");
            }
            return;
        }
        plan.warning().ifPresent(warning -> err().println("warning: " + warning));
        if (options.isDryRun()) {
            return;
        }
        Obstacle.requireAccepted(plan.obstacles(), accepted.risks);
        options.confirm(plan.node() + " will share nothing with the other nodes.");
        // After a failure the node serves alone or as before, or is removed and read-only.
        services.startAfter(() -> {
            // A daemon that is no service is refused below, so it must stay a member.
            if (mountPoint.isPresent() && services.areManaged()) {
                MemberRemoval removal = LiveMount.at(mountPoint.get()).memberRemoval();
                if (removal.canRemoveSelf()) {
                    services.stop(ServiceUnit.HA); // it needs quorum to close its watchdog
                    separation.removeMember(plan.node(), removal, accepted.risks);
                }
            }
            services.stop();
            services.stop(TreeServices.COROSYNC);
            separation.run(plan.node(), accepted.risks);
        });
        if (!services.areManaged()) {
            err().println("start it with " + DaemonCommands.of(data).start());
        }
        options.say(
                "%s is a node of its own now; if other nodes are left, run 'jpmxcfs node remove %s' on one of them, or 'pvecm delnode %2$s' if it runs pmxcfs"
                        .formatted(plan.node(), ShellWord.of(plan.node())));
    }

    private static NodeSeparation.Plan plan(NodeSeparation separation, LiveMount mount)
            throws IOException {
        return separation.plan(mount.status().daemon().node(), mount.memberRemoval());
    }

    private static void show(NodeSeparation.Plan plan, AcceptOption accepted, PlanOptions options) {
        ObjectNode facts = Facts.object().put("node", plan.node()).put("cluster", plan.cluster());
        plan.guests().forEach(facts.putArray("guests")::add);
        String cluster = plan.cluster().isEmpty() ? "its cluster" : "cluster " + plan.cluster();
        String guests =
                plan.guests().isEmpty()
                        ? ""
                        : " with its guests " + String.join(", ", plan.guests());
        String title = "%s leaves %s, and serves alone%s:".formatted(plan.node(), cluster, guests);
        options.show(facts, title, plan.lines(), plan.obstacles(), accepted.risks);
    }

    @Command(
            name = "remove",
            description = {
                "Remove another node that is permanently off, or was separated: from the cluster, with its"
                        + " files, jobs, HA rules and SSH keys. It first shows what will change, and asks.",
                "The removed files are kept in a copy. An interrupted removal can be run again."
            },
            footer = "  jpmxcfs node remove node3")
    void remove(
            @Parameters(index = "0", paramLabel = "NODE", description = "Name of the node.")
                    String node,
            @Mixin NodeMountOption mountPoint,
            @Mixin AcceptOption accepted,
            @Mixin PlanOptions options)
            throws IOException {
        NodeNameOption.require(node, "NODE");
        LiveMount mount = LiveMount.served(mountPoint.path());
        NodeRemoval removal = removal(node, mount);
        boolean isNamed = !removal.lines().isEmpty();
        if (isNamed && !options.isDryRun()) {
            requireQuorum(mount);
        }
        if (isNamed || options.json.isWanted()) {
            show(node, removal, accepted, options);
        }
        if (!isNamed) {
            options.say("nothing names " + node + ": nothing to do");
        }
        if (!isNamed || options.isDryRun()) {
            return;
        }
        Obstacle.requireAccepted(removal.obstacles(), accepted.risks);
        options.confirm("The machine of " + node + " must be permanently off, or separated.");
        // Meanwhile guests may have been moved away, and the node may have come back.
        mount = LiveMount.at(mount.point());
        removal = removal(node, mount);
        Obstacle.requireAccepted(removal.obstacles(), accepted.risks);
        KeptFiles replaced = new KeptFiles(options.root(), Instant.now());
        removal.run(replaced);
        if (mount.status().order().mode() == OrderStatus.Mode.RAFT) {
            mount.memberRemoval().requireCommit(node);
        }
        options.say(
                "%s is removed; copies of its files are in %s, and 'jpmxcfs restore nodes/%s --at=%s' brings them back"
                        .formatted(
                                node,
                                replaced.directory(),
                                ShellWord.of(node),
                                EntryArgument.of(mount.status().tree().appliedIndex())));
    }

    private static NodeRemoval removal(String node, LiveMount mount) throws IOException {
        return NodeRemoval.of(
                node, mount.status().daemon().node(), mount.files(), mount.status().order());
    }

    private static void requireQuorum(LiveMount mount) throws UserException {
        if (!Boolean.FALSE.equals(mount.status().quorate())) {
            return;
        }
        boolean isCorosync =
                mount.status().order().inCluster().filter(Cluster::isCorosync).isPresent();
        throw new UserException(
                "the cluster has no quorum, so nothing can be changed: "
                        + (isCorosync
                                ? "if the missing nodes are permanently off, run 'pvecm expected 1' first"
                                : "start more nodes; if they are lost permanently, see 'jpmxcfs cluster recover --help'"));
    }

    private static void show(
            String node, NodeRemoval removal, AcceptOption accepted, PlanOptions options) {
        ObjectNode facts = Facts.object().put("node", node);
        ArrayNode guests = facts.putArray("guests");
        removal.guests().forEach(guest -> guests.add(Long.toString(guest.id())));
        String title =
                node
                        + (guests.isEmpty()
                                ? " is removed:"
                                : " is removed, and this cluster forgets its guests; to keep one, first"
                                        + " move its configuration to another node:");
        options.show(facts, title, removal.lines(), removal.obstacles(), accepted.risks);
    }
}
