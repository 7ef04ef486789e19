package org.jpmxcfs.fuse.cli.commands.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.backup.ArchiveReader;
import org.jpmxcfs.fuse.backup.Manifest;
import org.jpmxcfs.fuse.backup.NetworkPorts;
import org.jpmxcfs.fuse.backup.NodeRestore;
import org.jpmxcfs.fuse.backup.Part;
import org.jpmxcfs.fuse.backup.PrivateDirectory;
import org.jpmxcfs.fuse.backup.RestorePlan;
import org.jpmxcfs.fuse.cli.commands.service.NodeSwitch;
import org.jpmxcfs.fuse.cli.options.ArchiveOption;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.MachineNodeOption;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cli.options.PlanOptions;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.HiddenFiles;
import org.jpmxcfs.fuse.machine.systemd.HostName;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        description = {
            "Make this machine the node of a backup, and start it. It first shows what will"
                    + " change, and asks.",
            "A single node gets its tree back. A member of a cluster takes its place and gets the"
                    + " tree from the others; it waits for them, however long they are silent.",
            "Replaced files are kept. An interrupted restore can be run again."
        },
        footer = {
            "  jpmxcfs node restore /mnt/nas/node1.cms --dry-run",
            "  jpmxcfs node restore /mnt/nas/node1.cms --new-cluster=home",
            "  jpmxcfs node restore /mnt/nas/node1.cms --into=/root/old"
        })
final class NodeRestoreCommand extends PrintingCommand {
    private static final Duration READY_WITHIN = Duration.ofSeconds(60);

    private static final String COROSYNC_ENDED =
            "; Corosync has ended: if the cluster was changed since the backup, copy"
                    + " /etc/corosync/corosync.conf from another node, then 'systemctl restart"
                    + " corosync'";
    private static final String PARTS =
            "tree, corosync, name, ssh, settings, included, network, mounts, machine";

    @Mixin private ArchiveOption archive;

    @Option(
            names = "--only",
            paramLabel = "PART",
            split = ",",
            description = "Restore only these parts: " + PARTS + ".")
    private List<Part> only = List.of();

    @Option(
            names = "--with",
            paramLabel = "PART",
            split = ",",
            description =
                    "Also restore these parts, which are otherwise left alone: network, mounts, machine.")
    private List<Part> with = List.of();

    @Option(
            names = "--new-cluster",
            paramLabel = "NAME",
            description = {
                "If all nodes of the cluster are lost: begin a new one with this node"
                        + " and the tree of"
                        + " the backup.",
                "The other nodes then join it as new ones. Never use it while another node of the"
                        + " old cluster may still run."
            })
    private String newCluster;

    @Option(
            names = "--into",
            paramLabel = "DIR",
            description = "Only unpack the backup into this new directory.")
    private Path into;

    @Mixin private PlanOptions options;

    @Option(names = "--no-start", description = "Do not start the service afterwards.")
    private boolean isLeftStopped;

    @Mixin private DataDirOption dataDir;

    @Override
    protected void run() throws IOException {
        if (into != null) {
            requireAlone("--into", "--key", "--passphrase-file", "--yes", "--json");
            unpack(OutputFile.ofDirectory(into));
            return;
        }
        if (newCluster != null && !CorosyncConf.isClusterName(newCluster)) {
            throw new UserException(
                    "--new-cluster: a cluster's name has up to %d letters, digits and hyphens"
                            .formatted(CorosyncConf.CLUSTER_NAME_MAX));
        }
        DataDirectory data = MachineNodeOption.requireNoDemo(dataDir.directory());
        try (PrivateDirectory content = PrivateDirectory.in(data.path());
                ArchiveReader reader = archive.open()) {
            reader.copyTo(content.path());
            RestorePlan plan =
                    RestorePlan.of(
                            reader.manifest(), options.root(), wantedParts(), newCluster != null);
            show(plan, content.path(), data);
            if (!options.isDryRun()) {
                options.confirm(
                        "The old machine of "
                                + plan.manifest().node()
                                + " must be permanently off.");
                restore(plan, content.path(), data);
            }
        }
    }

    private void unpack(Path target) throws IOException {
        if (Files.exists(target)) {
            throw new UserException(target + " exists already; name a new directory");
        }
        Files.createDirectories(target.getParent());
        try (PrivateDirectory content = PrivateDirectory.in(target.getParent());
                ArchiveReader reader = archive.open()) {
            reader.copyTo(content.path());
            DurableFiles.move(content.path(), target);
        }
        if (options.json.isWanted()) {
            Facts.printJson(Facts.object().put("into", target.toString()), out);
        }
        options.messages()
                .printf("%s: unpacked; to look into the tree:%n", target)
                .printf(
                        "  jpmxcfs mount /mnt/old --local --no-ipc --data-dir=%s%n",
                        ShellWord.of(target))
                .flush();
    }

    private Set<Part> wantedParts() {
        Set<Part> wanted = EnumSet.noneOf(Part.class);
        if (only.isEmpty()) {
            Arrays.stream(Part.values()).filter(part -> !part.isOnRequest()).forEach(wanted::add);
        }
        wanted.addAll(only);
        wanted.addAll(with);
        return wanted;
    }

    private record Answer(String node, String time, List<String> changes, List<String> warnings) {}

    private void show(RestorePlan plan, Path content, DataDirectory data) throws IOException {
        Manifest manifest = plan.manifest();
        List<String> changes = new ArrayList<>(plan.lines(data.path()));
        List<String> warnings = new ArrayList<>(plan.warnings());
        String host = hostAfter(plan);
        if (isThisMachine() && !host.equals(NodeNameOption.ofHost())) {
            changes.add(
                    0,
                    "the running machine is renamed from %s to %s"
                            .formatted(NodeNameOption.ofHost(), host));
        }
        if (needsNodeName(plan)) {
            warnings.add(
                    "the host name %s is not the node's name, by which Proxmox finds the node: write %s into /etc/hostname, unless the node ran with --node"
                            .formatted(host, manifest.node()));
        }
        if (plan.changesTree()) {
            HiddenFiles.describe(
                            Path.of(Manifest.DATABASE),
                            HiddenFiles.in(content.resolve(Manifest.DATABASE), false),
                            "after the restore, 'jpmxcfs db repair' puts them into the tree")
                    .ifPresent(warnings::add);
        }
        plan.historyLoss().ifPresent(changes::add);
        if (options.json.isWanted()) {
            Facts.print(new Answer(manifest.node(), manifest.time(), changes, warnings), true, out);
        } else {
            out.printf("this machine becomes %s:%n", ArchiveText.origin(manifest));
            changes.forEach(line -> out.println("  " + line));
            warnings.forEach(line -> out.println("warning: " + line));
        }
        out.flush();
    }

    private boolean isThisMachine() {
        return options.root().equals(Path.of("/"));
    }

    /** The name of the running machine after the restore, up to its first dot. */
    private static String hostAfter(RestorePlan plan) throws UserException {
        return plan.setsHostName()
                ? plan.manifest().host().split("\\.", 2)[0]
                : NodeNameOption.ofHost();
    }

    /** Whether a daemon that takes its name from the host would not be the restored node. */
    private boolean needsNodeName(RestorePlan plan) throws UserException {
        return plan.changesTree()
                && (plan.setsHostName() || isThisMachine())
                && !hostAfter(plan).equals(plan.manifest().node());
    }

    private void restore(RestorePlan plan, Path content, DataDirectory data) throws IOException {
        Path root = options.root();
        Systemctl systemctl = new Systemctl(root);
        boolean isService =
                plan.changesTree() && systemctl.isRunning() && data.equals(DataDirectory.OF_SYSTEM);
        TreeServices services = new TreeServices(root, isService, "jpmxcfs");
        services.stop(ServiceUnit.HA);
        services.stop(List.of(ServiceUnit.ALIAS, ServiceUnit.NAME));
        services.stop(TreeServices.COROSYNC);
        try {
            new NodeRestore(content, root, data, Instant.now(), options::say)
                    .run(plan, Optional.ofNullable(newCluster));
        } catch (IOException e) {
            if (!isService) {
                throw e;
            }
            throw new UserException(
                    FailureText.of(e)
                            + "; the service is stopped: remove the cause, and run this again",
                    e);
        }
        Set<Part> restored = restored(plan);
        if (isThisMachine()) {
            // Also what an interrupted restoration has written already.
            if (plan.setsHostName()) {
                HostName.set(plan.manifest().host());
            }
            if (needsNodeName(plan)) {
                NodeNameOption.store(
                        data, plan.manifest().node()); // the service of a member needs it
            }
            if (restored.contains(Part.SSH) && systemctl.isRunning()) {
                systemctl.run("try-restart", "ssh.service");
            }
        }
        List<String> missing =
                restored.contains(Part.NETWORK) ? NetworkPorts.missing(root) : List.of();
        if (!missing.isEmpty()) {
            options.say(
                    "warning: this machine has no network port %s, which /etc/network/interfaces names: write the names that 'ip link' shows there before the next boot"
                            .formatted(String.join(", ", missing)));
        }
        if (isService && !isLeftStopped) {
            services.startAfter(this::installService);
            if (plan.setsHostName()) {
                services.restartNamed();
            }
            options.say(outcome(plan, systemctl));
        } else if (plan.changesTree()) {
            DaemonCommands daemon = DaemonCommands.of(data);
            String node = plan.manifest().node();
            options.say(
                    "start it with "
                            + (needsNodeName(plan) ? daemon.startAs(node) : daemon.start()));
        }
    }

    private static Set<Part> restored(RestorePlan plan) {
        return plan.files().stream()
                .filter(change -> change.state() != RestorePlan.State.NO_FILE)
                .map(change -> change.file().part())
                .collect(Collectors.toSet());
    }

    /** With the diversion, no recipe starts pmxcfs on what may be a member of a Raft cluster. */
    private void installService() throws UserException {
        try (NodeSwitch units = new NodeSwitch(options.root(), this::note)) {
            units.install(Optional.empty(), ServiceUnit.hasPmxcfs(options.root()))
                    .run(options::say);
            options.say("installed " + ServiceUnit.NAME);
        } catch (IOException e) {
            throw new UserException(
                    "everything is restored, but the service could not be installed (%s): run 'jpmxcfs service install --divert && systemctl start jpmxcfs'"
                            .formatted(FailureText.of(e)),
                    e);
        }
    }

    private static boolean acceptsChanges() {
        try {
            LiveMount mount = LiveMount.at(NodeConfig.Mount.POINT_OF_SYSTEM);
            return !Boolean.FALSE.equals(mount.status().quorate());
        } catch (UserException notYet) {
            return false;
        }
    }

    /** Waits a while until the node accepts changes, and says how it is. */
    private static String outcome(RestorePlan plan, Systemctl systemctl) throws IOException {
        Manifest manifest = plan.manifest();
        if (Polling.await(READY_WITHIN, NodeRestoreCommand::acceptsChanges)) {
            return "%s serves %s again"
                    .formatted(manifest.node(), NodeConfig.Mount.POINT_OF_SYSTEM);
        }
        if (plan.tree() != RestorePlan.TreeSource.CLUSTER) {
            return manifest.node() + " accepts no changes yet: see 'jpmxcfs health'";
        }
        String waits =
                "%s waits for the other nodes of cluster %s (%s), and accepts no changes before it has their tree: see 'jpmxcfs health'"
                        .formatted(
                                manifest.node(),
                                manifest.cluster(),
                                String.join(", ", manifest.otherNodes()));
        boolean hasCorosyncEnded =
                manifest.kind() == Manifest.Kind.COROSYNC
                        && systemctl.run("is-active", "corosync.service").status() != 0;
        return hasCorosyncEnded ? waits + COROSYNC_ENDED : waits;
    }
}
