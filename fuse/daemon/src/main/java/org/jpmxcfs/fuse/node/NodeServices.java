package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.control.ControlServer;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.LinkRequests;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.health.Health;
import org.jpmxcfs.fuse.health.HealthCheck;
import org.jpmxcfs.fuse.health.HealthReport.Level;
import org.jpmxcfs.fuse.health.JavaCheck;
import org.jpmxcfs.fuse.http.MetricsServer;
import org.jpmxcfs.fuse.http.RetriedServer;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.mount.Binding;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.ops.ChmodPolicy;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.fuse.mount.virtual.ClusterLogFile;
import org.jpmxcfs.fuse.mount.virtual.DebugFile;
import org.jpmxcfs.fuse.mount.virtual.GuestsFile;
import org.jpmxcfs.fuse.mount.virtual.MembersFile;
import org.jpmxcfs.fuse.mount.virtual.RrdFile;
import org.jpmxcfs.fuse.mount.virtual.VersionFile;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.ObservedFiles;
import org.jpmxcfs.fuse.proxmox.author.RequestUsers;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.fuse.trial.TrialWatch;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.MutationCodec;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.ipc.IpcService;
import org.jpmxcfs.transport.ipc.qb.QbConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a daemon offers: the mount and the interface for Proxmox's tools, its socket, metrics, the
 * end of trials, and its history process. A node without a mount has no interface for tools either.
 */
final class NodeServices extends NodePart {
    private static final Logger LOG = LoggerFactory.getLogger(NodeServices.class);

    /** How long a status for the socket waits for the part of the history process. */
    private static final Duration REPORT_WITHIN = Duration.ofMillis(500);

    private final long startMillis;
    private final NodeConfig config;
    private final NodeStorage storage;
    private final NodeEngine engine;
    private final Processes processes;
    private final TrialWatch trials;
    private final ChangeSignal changes;
    private final HistoryGateway history;
    private final Optional<RetriedServer> metrics;
    private final Handlers handlers = new Handlers();
    private final ControlServer control;
    private Optional<ToolsServer> tools = Optional.empty();

    /**
     * Creates the services of a node; {@link #start} makes them available.
     *
     * @param notices receives what an administrator should know, a paragraph each
     */
    NodeServices(
            NodeConfig config,
            long startMillis,
            NodeStorage storage,
            NodeEngine engine,
            Processes processes,
            Consumer<String> notices) {
        this.config = config;
        this.startMillis = startMillis;
        this.storage = storage;
        this.engine = engine;
        this.processes = processes;
        trials =
                new TrialWatch(
                        engine,
                        engine.patientFiles(),
                        () -> OpenPast.upTo(config.data(), storage.tree().appliedIndex()));
        changes = new ChangeSignal(() -> storage.tree().appliedIndex());
        HistoryDemand demand = historyDemand();
        history =
                new HistoryGateway(
                        config, storage.tree().appliedIndex(), historyHandlers(demand), demand);
        metrics =
                config.services()
                        .metrics()
                        .map(address ->
                                new RetriedServer(
                                        "metrics-start",
                                        MetricsServer.url(address),
                                        () -> serveMetrics(address),
                                        notices));
        addHandlers();
        control = new ControlServer(DaemonSockets.of(config.place()), handlers);
    }

    private HistoryDemand historyDemand() {
        ReportStore store = engine.newReportStore();
        return new HistoryDemand(
                () -> storage.tree().appliedIndex(),
                index -> storage.materializer().hasLastingChangeAfter(index),
                config.services().dailyMail(),
                Optional.of(
                                new HistoryDemand.Tab(
                                        LinkRequests.TAB_SCRIPT, HistoryDemand.PACKAGE_LIST, store))
                        .filter(tab -> isOfSystem()),
                Clock.systemDefaultZone());
    }

    /** The one handler of each request of the socket. */
    private void addHandlers() {
        addCommonHandlers(handlers);
        history.addRelays(handlers, new HealthShortcut(config, this::health)::answer);
        handlers.answer(Request.AllowLogin.class, this::allowLogin);
        handlers.carryOut(Request.MountReadOnly.class, this::mountReadOnly);
        handlers.carryOut(Request.Verify.class, request -> engine.ordering().verify());
        handlers.carryOut(Request.MoveLeader.class, request -> engine.ordering().moveLeader());
        handlers.carryOut(
                Request.Connect.class, request -> engine.ordering().connectAt(request.addresses()));
        handlers.answer(
                Request.CheckAddresses.class,
                request ->
                        new Request.Unreached(engine.ordering().obstaclesAt(request.addresses())));
    }

    /** What commands ask, whether they run in the history process or in one of their own. */
    private void addCommonHandlers(Handlers to) {
        to.carryOut(Request.Flush.class, request -> flush());
        to.carryOut(Request.AddLogLine.class, this::addLogLine);
        to.answer(Request.Status.class, request -> status(history.report(REPORT_WITHIN)));
        to.answer(Request.CheckHealth.class, request -> health());
    }

    /** The one handler of each request of the history process. */
    private Handlers historyHandlers(HistoryDemand demand) {
        Handlers link = new Handlers();
        addCommonHandlers(link);
        link.answer(
                LinkRequests.AwaitChange.class,
                request ->
                        new LinkRequests.Applied(
                                changes.awaitAfter(
                                        request.index(), Duration.ofMillis(request.waitMillis()))));
        link.answer(
                LinkRequests.HasLastingChange.class,
                request ->
                        new LinkRequests.Verdict(
                                storage.materializer().hasLastingChangeAfter(request.index())));
        link.answer(LinkRequests.CountLastingChanges.class, request -> lastingChanges());
        link.answer(
                LinkRequests.RenewAnnouncement.class,
                request -> new LinkRequests.Verdict(demand.renewAnnouncement()));
        link.carryOut(LinkRequests.CatchUp.class, request -> engine.ordering().catchUp());
        link.answer(LinkRequests.Submit.class, this::submit);
        link.answer(
                LinkRequests.ReadLog.class,
                request ->
                        new LinkRequests.LogLines(
                                storage.tree().clusterLog().newestForReaders(request.count())));
        link.answer(
                LinkRequests.ReadChangeTimes.class,
                request -> engine.metrics().orElseThrow().changeTimes());
        return link;
    }

    private LinkRequests.LastingChanges lastingChanges() {
        return new LinkRequests.LastingChanges(
                storage.materializer().lastingChangeCount(), engine.ordering().isUpToDate());
    }

    private Outcome submit(LinkRequests.Submit request) throws IOException {
        try {
            Mutation mutation = MutationCodec.decode(ByteBuffer.wrap(request.mutation()));
            return engine.sequencer().submit(mutation, request.by());
        } catch (MalformedException newer) {
            throw new RefusedException(
                    "the daemon cannot read the change: " + newer.getMessage(),
                    "restart the daemon if jpmxcfs was upgraded since its start");
        }
    }

    /**
     * Starts all services; the mount answers when this returns.
     *
     * @param lastWhileServing runs at a stop, just before the clients are no longer served
     */
    void start(Optional<NodeMount> mount, Runnable lastWhileServing) throws IOException {
        started(trials);
        if (mount.isPresent()) {
            serveFiles(mount.get());
        }

        started(control).start(mount.isPresent());
        storage.tree().listeners().add(trials);
        trials.start();
        if (metrics.isPresent()) {
            engine.metrics().orElseThrow().addStatus(this::status);
            started(metrics.get()).start();
        }
        if (mount.isPresent()) {
            mount.get().runFiles().ready();
            // A stop runs in reverse: the restart flag is written first, then IPC ends, then the
            // mount. So no client finds an empty directory and takes it for the cluster's tree.
            started(tools.get()::stopServing);
            started(mount.get().runFiles()::stopping);
        }
        started(lastWhileServing::run);
        storage.tree().listeners().add(changes);
        started(history).start(); // it stops first, while the mount still answers
    }

    /** See {@link HistoryGateway#awaitServices}. */
    Optional<String> awaitHistoryServices() {
        return history.awaitServices();
    }

    /** Serves the tree to Proxmox's tools, which wait for the mount before they connect. */
    private void serveFiles(NodeMount mount) throws IOException {
        VirtualFiles files = computedFiles();
        MachineAccess access = config.machine().access();
        ToolsServer server = started(new ToolsServer());
        if (access.archivesSamples()) {
            server.archive(engine.entries());
        }
        tools = Optional.of(server);
        IpcView view =
                new IpcView(storage::tree, engine::newestLogLines, files, engine.sequencer());
        access.ipcService()
                .ifPresent(name ->
                        server.serve(
                                QbConfig.named(name, mount.gid()),
                                new IpcService(
                                        Names.ofText(config.nodeName()),
                                        view,
                                        engine.entries(),
                                        engine.outbox(),
                                        processes)));
        RequestUsers users =
                started(
                        new RequestUsers(
                                RequestUsers.ACCESS_LOG,
                                Names.ofText(config.nodeName()),
                                storage::tree,
                                () -> engine.membership().members(),
                                InstantSource.system(),
                                (line, by) -> engine.outbox().offer(line, by, 0)));
        users.start();
        processes.passWorkersTo(users::changed);
        TreeOperations operations =
                new TreeOperations(
                        storage::tree,
                        engine.sequencer(),
                        processes,
                        files,
                        config.nodeName(),
                        mount.gid(),
                        config.mount().get().chmod());
        if (config.engine() == Engine.LOCAL) {
            operations.allowRemovalOfClusterId();
        }
        started(mount.mount(operations, engine, storage));
    }

    private VirtualFiles computedFiles() {
        return new VirtualFiles(
                List.of(
                        new VersionFile(
                                startMillis / 1000,
                                () -> engine.membership().version(),
                                storage::tree,
                                engine.entries(),
                                ObservedFiles.unknown()),
                        new MembersFile(engine::membership),
                        new GuestsFile(() -> storage.tree().guests()),
                        new ClusterLogFile(engine::newestLogLines),
                        new RrdFile(() -> Names.toBytes(engine.entries().samplesText())),
                        new DebugFile(),
                        new CheckFile(
                                history.checks(),
                                () -> storage.materializer().lastingChangeCount()),
                        new StatusFile(this::status)));
    }

    private Health health() {
        history.report(Duration.ZERO); // first, so that a freeze shows after the next wait
        long changeCount = storage.materializer().lastingChangeCount();
        Optional<LinkRequests.Checked> checked = history.checks().awaitCheck(changeCount);
        long findingCount = checked.map(LinkRequests.Checked::count).orElse(0L);
        LinkRequests.Report report = history.report(REPORT_WITHIN);
        Health health =
                HealthCheck.of(
                        status(report),
                        isOfSystem(),
                        storage.files(null),
                        findingCount,
                        checked.map(LinkRequests.Checked::lostTree));
        long pid = ProcessHandle.current().pid();
        health =
                JavaCheck.addTo(
                        health, DaemonCommands.ofProcess(pid, config.place(), config.data()));
        Optional<String> checkTrouble = history.checks().trouble();
        if (checkTrouble.isPresent()) {
            health = health.with(Level.WARNING, checkTrouble.get());
        } else if (checked.isEmpty()) {
            health = health.with(Level.OK, "the configuration is not checked yet");
        } else if (checked.get().changeCount() < changeCount) {
            health = health.with(Level.OK, "the newest changes are not checked yet");
        }
        if (report.defectCount() > 0) { // it has no remedy, so it raises no alarm
            health =
                    health.with(
                            Level.OK,
                            "journal entries that the history could not parse, and shows only as changed lines: %d; please report the errors in the log"
                                    .formatted(report.defectCount()));
        }
        return report.tabTrouble().isEmpty()
                ? health
                : health.with(Level.WARNING, report.tabTrouble());
    }

    private boolean isOfSystem() {
        return config.place().equals(NodeConfig.Mount.POINT_OF_SYSTEM);
    }

    private Request.WebAddress allowLogin(Request.AllowLogin request) throws IOException {
        Author user = processes.of(DaemonUser.CURRENT.uid(), request.processId(), () -> "");
        return history.allowLogin(request.codeHash(), user);
    }

    private void addLogLine(Request.AddLogLine request) throws IOException {
        if (request.priority() < 0 || request.priority() >= LogLine.PRIORITIES.size()) {
            throw new RefusedException(
                    request.priority() + " is not a syslog priority", "give 0 to 7");
        }
        Author user = processes.of(DaemonUser.CURRENT.uid(), request.processId(), () -> "");
        engine.addLogLine(request.priority(), request.text(), user);
    }

    private void flush() throws RefusedException {
        try {
            storage.materializer().flush();
        } catch (IOException failed) {
            throw new RefusedException(
                    "the newest changes cannot be written to the database: "
                            + FailureText.of(failed),
                    "'jpmxcfs db export' can still export these changes from the journal");
        }
    }

    /** Shows the tree also there, until that is unmounted or the node stops. */
    private void mountReadOnly(Request.MountReadOnly request) throws IOException {
        Path point = Path.of(request.mountPoint());
        if (!point.isAbsolute()) {
            throw new RefusedException(point + " is a relative path", "give an absolute path");
        }
        NodeConfig.Mount settings =
                new NodeConfig.Mount(
                        point, request.group(), ChmodPolicy.STRICT, false, Binding.AUTO);
        ReadOnlyMount mount =
                started(
                        ReadOnlyMount.of(
                                settings,
                                ChangeScope.ELSEWHERE,
                                storage::tree,
                                computedFiles(),
                                config.nodeName()));
        DaemonThreads.create(
                        "read-only-mount",
                        () -> {
                            mount.awaitStop();
                            stop(mount);
                        })
                .start();
        LOG.info("{}: mounted read-only", point);
    }

    private Runnable serveMetrics(InetSocketAddress address) throws IOException {
        return MetricsServer.start(address, engine.metrics().get(), this::status)::close;
    }

    /** The present status, with the last report of the history process. It never waits for that. */
    private NodeStatus status() {
        return status(history.report(Duration.ZERO));
    }

    private NodeStatus status(LinkRequests.Report report) {
        long runMillis = System.currentTimeMillis() - startMillis;
        return new NodeStatus(
                new NodeStatus.Daemon(
                        config.nodeName(),
                        ProgramVersion.current(),
                        config.place().toString(),
                        config.data().toString(),
                        ProcessHandle.current().pid(),
                        startMillis / 1000,
                        config.storage().durability().name().toLowerCase(Locale.ROOT),
                        config.mount().isPresent()),
                null,
                engine.isQuorate(),
                engine.ordering().sequencer().trouble().orElse(""),
                storage.treeStatus(),
                storage.journalStatus(runMillis, report.viewTrouble()),
                storage.databaseStatus(runMillis),
                tools.map(ToolsServer::status).orElse(NodeStatus.Ipc.NONE),
                trialStatus(),
                report.baseline(),
                report.audit(),
                report.web(),
                metrics.map(RetriedServer::status).orElse(null),
                control.status(),
                report.mail(),
                report.alert(),
                history.status(),
                engine.ordering().status());
    }

    private NodeStatus.Trial trialStatus() {
        return trials.pending()
                .map(pending ->
                        new NodeStatus.Trial(
                                pending.trial().user(),
                                pending.trial().node(),
                                pending.left().toSeconds(),
                                pending.trial().paths(),
                                pending.changed()))
                .orElse(null);
    }
}
