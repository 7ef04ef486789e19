package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.cli.options.Converters;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.MountPointOption;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.ServiceOptions;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DataOwner;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.StorageSettings;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.DemoDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.machine.logging.LogSetup;
import org.jpmxcfs.fuse.machine.systemd.ServiceNotice;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.machine.systemd.StartProgress;
import org.jpmxcfs.fuse.machine.systemd.Systemctl;
import org.jpmxcfs.fuse.mount.Binding;
import org.jpmxcfs.fuse.mount.ops.ChmodPolicy;
import org.jpmxcfs.fuse.node.MachineAccess;
import org.jpmxcfs.fuse.node.Mounted;
import org.jpmxcfs.fuse.node.Node;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.fuse.node.PastNode;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.Durability;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code jpmxcfs mount}: the daemon. It stays in the foreground; without {@code -f} the launcher
 * starts it in a session of its own and waits for the line that says that the mount answers.
 */
@Command(
        name = "mount",
        abbreviateSynopsis = true,
        description = {
            "Mount the file system; return when it answers.",
            "On a witness or standby of a cluster, serve the cluster without a mount.",
            "Only the machine's own daemon, at /etc/pve or else with the default data directory,"
                    + " serves Proxmox's tools and uses Corosync, unless an option asks for it.",
            "A user other than root gets a private mount, whose default data directory is%n~/.local/state/jpmxcfs/data."
        },
        footer = {
            "  jpmxcfs mount /mnt/pve",
            "  jpmxcfs mount /tmp/pve --data-dir=/tmp/pve-data --node=test --local -f",
            "  jpmxcfs mount /mnt/then --at='yesterday 9:00'",
            "  jpmxcfs mount /mnt/tree --read-only"
        })
public final class MountCommand extends PrintingCommand {
    private static final Logger LOG = LoggerFactory.getLogger(MountCommand.class);

    @Mixin private MountPointOption mountPoint;
    @Mixin private DataDirOption dataDir;

    @Mixin private NodeNameOption node;
    @Mixin private ServiceOptions services;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            defaultValue = NodeConfig.Mount.DEFAULT_GROUP,
            description = "Group that may read the files (default: ${DEFAULT-VALUE}).")
    private String group;

    @Option(
            names = {"-l", "--local"},
            description = "Run as a single node, even when the tree holds a corosync.conf.")
    private boolean local;

    // Not a YesOption: a daemon never asks, and only this one case needs the option.
    @Option(
            names = "--yes",
            description =
                    "Allow --local on this machine's Raft member, which must then leave its cluster"
                            + " and join again.")
    private boolean mayExpelMember;

    @Option(
            names = "--engine",
            paramLabel = "auto|corosync|raft|local",
            defaultValue = "auto",
            description =
                    "What orders changes: Corosync, Raft,"
                            + " or this node alone; auto chooses by the data directory"
                            + " (default: ${DEFAULT-VALUE}).")
    private Engine engine;

    @Option(
            names = "--durability",
            paramLabel = "batch|always",
            defaultValue = "batch",
            description =
                    "When writes are synced to disk: with 'always' before each call"
                            + " returns; with 'batch' before fsync returns, and otherwise within 20 ms"
                            + " (default:"
                            + " ${DEFAULT-VALUE}).")
    private Durability durability;

    @Option(
            names = "--sync-window",
            paramLabel = "DURATION",
            converter = Converters.ToSyncWindow.class,
            description =
                    "With 'batch': let the sync wait this long for any file that is written"
                            + " again within a minute. By default only locks and the status of HA"
                            + " wait, for 30 s; 20ms turns that off too.")
    private Duration syncWindow = StorageSettings.DEFAULT.syncWindow();

    @Option(
            names = "--binding",
            paramLabel = "auto|kernel|libfuse",
            defaultValue = "auto",
            description =
                    "Interface to the kernel: 'kernel' for its own protocol, with caching, or "
                            + "'libfuse'; 'kernel' needs root and Linux 6.6, and 'auto' prefers it (default: ${DEFAULT-VALUE}).")
    private Binding binding;

    @Option(
            names = "--flush-delay",
            paramLabel = "DURATION",
            defaultValue = "1m",
            converter = Converters.ToFlushDelay.class,
            description =
                    "How far config.db may lag behind the journal during continuous changes"
                            + " (default: ${DEFAULT-VALUE}; ten times that for locks and the status"
                            + " of HA). It catches up 10 s after the last change, or after this time"
                            + " if that is shorter. 'log' and 'db export' do not lag.")
    private Duration flushDelay;

    @Option(
            names = "--chmod",
            paramLabel = "strict|ignore",
            defaultValue = "strict",
            description =
                    "Answer to a chmod or chown that the path does not allow: 'strict' refuses it, "
                            + "'ignore' reports success and changes nothing, for programs such as rsync and "
                            + "tar (default: ${DEFAULT-VALUE}).")
    private ChmodPolicy chmod;

    @Option(
            names = "--move-stray",
            description =
                    "Move files found in the mount point to the data directory, and mount; see"
                            + " 'jpmxcfs stray'. Without this option, mounting fails if the directory is not empty.")
    private boolean movesStrayFiles;

    @Option(names = "--no-ipc", description = "Do not serve Proxmox's tools on this machine.")
    private boolean noIpc;

    @Option(
            names = "--ipc-service",
            paramLabel = "NAME",
            description =
                    "Serve IPC under this name (default: "
                            + MachineAccess.IPC_SERVICE
                            + ", which Proxmox's tools use, for the machine's own daemon; otherwise none).")
    private Optional<String> ipcService = Optional.empty();

    @Option(
            names = "--at",
            paramLabel = "CHANGE|TIME",
            description =
                    "Show the past, read-only, beside the live mount: after this change, or"
                            + " at this time, "
                            + TimeText.EXAMPLES)
    private Moment at;

    @Option(
            names = "--read-only",
            description =
                    "Add a read-only mount of the running node's tree, until it is"
                            + " unmounted or the node stops; also on a witness or standby.")
    private boolean isReadOnly;

    @Option(
            names = "--corosync-conf",
            paramLabel = "FILE",
            description =
                    "In a cluster, keep a copy of the mount's corosync.conf here, if that directory"
                            + " exists, and allow the use of Corosync (default: "
                            + MachineAccess.COROSYNC_CONF
                            + " for the machine's own daemon or with --engine=corosync; otherwise none).")
    private Optional<Path> corosyncConf = Optional.empty();

    @Option(names = "--run-dir", paramLabel = "DIR", hidden = true)
    private Path runDir = DaemonUser.CURRENT.runDir();

    @Option(
            names = "--boot-id-file",
            paramLabel = "FILE",
            defaultValue = "/proc/sys/kernel/random/boot_id",
            hidden = true)
    private Path bootIdFile;

    @Option(names = "--detached", hidden = true, description = "Started by the launcher.")
    private boolean detached;

    @Override
    protected void run() throws IOException {
        requireNoOtherNodeInDemo();
        if (isReadOnly && at == null) {
            mountReadOnly();
            return;
        }
        NodeConfig config = config();
        requireNoExpulsion(config);
        if (detached) {
            LogSetup.useSystemLog();
        }
        LogSetup.setDebug(services.isDebug());
        HeapLimit.begin();
        try (StopOnSignal stop = StopOnSignal.begin()) {
            if (at == null) {
                serveNode(config, stop);
            } else {
                servePast(config, stop);
            }
        } catch (IOException reason) {
            if (detached) {
                LOG.error("not mounted: {}", FailureText.of(reason));
            }
            throw reason;
        }
    }

    /** A demo would take any node at one of its mount points for its own. */
    private void requireNoOtherNodeInDemo() throws UserException {
        Path point = mountPoint.path();
        Optional<DemoDirectory> demo = DemoDirectory.ofMount(point);
        if (demo.isEmpty()) {
            return;
        }
        Path ownData = MountPoints.resolved(demo.get().data(point.getFileName().toString()));
        if (!ownData.equals(MountPoints.resolved(dataDir.forDaemon().path()))) {
            throw new UserException(
                    "%s belongs to a demo; start its node with '%s'"
                            .formatted(point, demo.get().startCommand()));
        }
    }

    /** The refusal has the exit status of a misuse, after which systemd does not start again. */
    private void requireNoExpulsion(NodeConfig config) throws IOException {
        if (at == null
                && config.engine() == Engine.LOCAL
                && !mayExpelMember
                && MachineMember.isUsed(config.data(), config.place())) {
            throw misuse(
                    "%s belongs to a Raft member, which --local would expel from its cluster even if nothing is written: if the quorum is lost permanently, run 'jpmxcfs cluster recover --force-new-cluster' on one node; to read the files, start the node as usual, and use its mount or 'jpmxcfs mount DIR --read-only'; to expel the member, give --yes"
                            .formatted(config.data()));
        }
    }

    private void mountReadOnly() throws IOException {
        DataDirectory data = dataDir.orOfMount();
        Path point = mountPoint.path();
        Optional<Path> served = DataDirLock.mountPoint(data);
        if (served.isEmpty()) {
            throw new UserException(
                    "%s: no node runs with this data directory; start it with %s"
                            .formatted(data, DaemonCommands.of(data).start()));
        }
        LiveMount running = LiveMount.at(served.get());
        if (point.equals(running.point())) {
            throw new UserException(
                    point + ": this is the main mount point of the node; name another directory");
        }
        MountPoints.clear(point, DaemonCommands::stopAt);
        MountPoints.requireEmpty(point);
        Optional<Path> outer = MountPoints.holding(MountPoints.resolved(point.getParent()));
        if (outer.isPresent()) {
            throw new UserException(
                    "%s is inside the mount %s; choose a mount point outside that mount"
                            .formatted(point, outer.get()));
        }
        running.ask(new Request.MountReadOnly(point.toString(), group));
        String line =
                "mounted on %s: read-only, node %s, data in %s"
                        .formatted(point, running.status().daemon().node(), data);
        out.println(detached ? line : "jpmxcfs: " + line);
        out.flush();
    }

    private void serveNode(NodeConfig config, StopOnSignal stop) throws UserException {
        Node node = start(config);
        storeName(config);
        if (detached) {
            // In the foreground, the log has shown them already.
            node.notices().forEach(notice -> err.println("jpmxcfs: " + notice));
            if (!local && mountPoint.path().equals(NodeConfig.Mount.POINT_OF_SYSTEM)) {
                mentionService();
            }
            err.flush();
        }
        serve(node, config, stop, node::readOnlyReason);
    }

    private Node start(NodeConfig config) throws UserException {
        DataOwner owner = new DataOwner(config.data());
        // The machine's own node must start whoever owns its files, as pmxcfs does.
        if (!config.place().equals(NodeConfig.Mount.POINT_OF_SYSTEM)) {
            owner.requireNotLockedOut();
        }
        try {
            return Node.start(config, new StartProgress(this::notifyLauncher));
        } catch (UserException failure) {
            throw owner.explain(failure);
        }
    }

    /** In the foreground, the log shows the progress. */
    private void notifyLauncher(String progress) {
        if (detached) {
            note(progress);
        }
    }

    private void mentionService() {
        if (ServiceUnit.isInPlaceOfPmxcfs()) {
            note(
                    "mounted without the options of the installed service; to use them: jpmxcfs umount && systemctl start jpmxcfs");
        } else if (new Systemctl(Path.of("/")).isRunning()) {
            note(
                    "this mount is lost at the next reboot; to mount at every boot: jpmxcfs service install");
        }
    }

    /** Serves until it is unmounted. The remark comes last, so that it delays no client. */
    private void serve(
            Mounted mounted,
            NodeConfig config,
            StopOnSignal stop,
            Supplier<Optional<String>> remark)
            throws UserException {
        try (Mounted running = mounted) {
            stop.started(running);
            announce(config, remark);
            running.awaitStop();
        }
    }

    private void servePast(NodeConfig config, StopOnSignal stop) throws IOException {
        DataDirectory data = DataDirOption.requireJournal(dataDir.orOfMount());
        Moment moment = NodeHistory.resolve(data, reading(), at);
        try (OpenPast open = OpenPast.of(data);
                PastState then = pastState(open, moment, NodeHistory.of(data).recording())) {
            serve(PastNode.start(config, then.tree()), config, stop, Optional::empty);
        }
    }

    private PastState pastState(OpenPast open, Moment wanted, RecordingCheck recording)
            throws IOException {
        PastMoment moment = open.locate(wanted, recording);
        moment.warningsOfDirectory("").forEach(this::note);
        try (ProgressLine progress = reading()) {
            return open.at(moment.index(), progress);
        }
    }

    private NodeConfig config() throws UserException {
        Engine chosen = local ? Engine.LOCAL : engine;

        DataDirectory data = at == null ? dataDir.forDaemon() : dataDir.orOfMount();
        Optional<Path> point =
                at == null && !ClusterFiles.hasMount(data)
                        ? Optional.empty()
                        : Optional.of(mountPoint.path());
        if (!DaemonUser.CURRENT.isRoot()
                && point.equals(Optional.of(NodeConfig.Mount.POINT_OF_SYSTEM))) {
            throw new UserException(
                    "/etc/pve: only root may mount here; name a directory of your own, as in 'jpmxcfs mount ~/pve'");
        }
        MachineAccess.Asked asked =
                new MachineAccess.Asked(
                        chosen, corosyncConf.map(Path::toAbsolutePath), ipcService, noIpc);
        return new NodeConfig(
                nodeName(data),
                chosen,
                data,
                new StorageSettings(
                        durability,
                        services.history(),
                        syncWindow,
                        flushDelay,
                        services.writeMethod()),
                mountPoint.path(),
                point.map(
                        path -> new NodeConfig.Mount(path, group, chmod, movesStrayFiles, binding)),
                Optional.empty(),
                services.config(),
                new NodeConfig.Machine(
                        runDir.toAbsolutePath(),
                        bootIdFile.toAbsolutePath(),
                        MachineAccess.of(point, data, asked)));
    }

    /** Proxmox finds the node at /etc/pve by host name; only a Raft member has a fixed name. */
    private String nodeName(DataDirectory data) throws UserException {
        boolean followsHost =
                mountPoint.path().equals(NodeConfig.Mount.POINT_OF_SYSTEM)
                        && Files.notExists(data.cluster());
        return followsHost ? node.name() : node.orStoredIn(data);
    }

    private static void storeName(NodeConfig config) {
        try {
            NodeNameOption.store(config.data(), config.nodeName());
        } catch (IOException failed) {
            LOG.warn(
                    "the node name cannot be stored ({}); pass --node again at the next start",
                    FailureText.of(failed));
        }
    }

    private void announce(NodeConfig config, Supplier<Optional<String>> remark) {
        String line =
                "%s: node %s, data in %s"
                        .formatted(
                                config.mount().isPresent()
                                        ? "mounted on " + mountPoint.path()
                                        : "serving the cluster without a mount",
                                config.nodeName(),
                                config.data());
        ServiceNotice.ready(line);
        String text = line + remark.get().map(more -> "; " + more).orElse("");
        out.println(detached ? text : "jpmxcfs: " + text);
        out.flush();
        if (detached) {
            Libc.detach();
        }
    }
}
