package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.control.ControlServer;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.files.SequencedFiles;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.health.Health;
import org.jpmxcfs.fuse.health.HealthCheck;
import org.jpmxcfs.fuse.history.KeptPast;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.baseline.BaselineMonitor;
import org.jpmxcfs.fuse.history.mail.DailyMail;
import org.jpmxcfs.fuse.history.syslog.ChangeReporter;
import org.jpmxcfs.fuse.history.trial.TrialWatch;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.http.MetricsServer;
import org.jpmxcfs.fuse.http.api.ApiContext;
import org.jpmxcfs.fuse.http.metrics.NodeMetrics;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.mount.Binding;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.author.Processes;
import org.jpmxcfs.fuse.mount.author.RequestUsers;
import org.jpmxcfs.fuse.mount.ops.ChmodPolicy;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.fuse.mount.virtual.ClusterLogFile;
import org.jpmxcfs.fuse.mount.virtual.DebugFile;
import org.jpmxcfs.fuse.mount.virtual.GuestsFile;
import org.jpmxcfs.fuse.mount.virtual.MembersFile;
import org.jpmxcfs.fuse.mount.virtual.RrdFile;
import org.jpmxcfs.fuse.mount.virtual.VersionFile;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.fuse.proxmox.ObservedFiles;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.proxmox.check.FindingsFile;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.tab.HistoryTab;
import org.jpmxcfs.fuse.tab.TabWatch;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.transport.ipc.IpcService;
import org.jpmxcfs.transport.ipc.qb.QbConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node offers: the mount and the interface for Proxmox's tools, the page, metrics, reports
 * to a log server and by mail, and the end of trials. A node without a mount has no interface for
 * tools either.
 */
final class NodeServices extends NodePart {
    private static final Logger LOG = LoggerFactory.getLogger(NodeServices.class);
    private static final int ROOT = 0;

    private final long startMillis;
    private final NodeConfig config;
    private final NodeStorage storage;
    private final NodeEngine engine;
    private final Processes processes;
    private final FindingsFile findings;
    private final TrialWatch trials;
    private final KeptPast past;
    private final Optional<BaselineMonitor> baseline;
    private final Optional<ChangeReporter> reporter;
    private final Optional<DailyMail> mail;
    private final Optional<Page> page;
    private final Optional<RetriedServer> metrics;
    private final TabWatch tabWatch = new TabWatch(TabWatch.SCRIPT);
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
            NodeView.Host host,
            Consumer<String> notices)
            throws IOException {
        this.config = config;
        this.startMillis = startMillis;
        this.storage = storage;
        this.engine = engine;
        this.processes = processes;
        findings = new FindingsFile(storage::tree, config.nodeName());
        trials =
                new TrialWatch(
                        engine,
                        engine.patientFiles(),
                        () -> OpenPast.upTo(config.data(), storage.tree().appliedIndex()));
        past =
                new KeptPast(
                        config.data(), () -> storage.tree().appliedIndex(), KeptPast.USUAL_TIME);
        NodeConfig.Services wanted = config.services();
        baseline = wanted.baseline().map(path -> new BaselineMonitor(path, engine.files()));
        reporter =
                wanted.syslog().isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                new ChangeReporter(
                                        config.nodeName(),
                                        config.observed().isPresent(),
                                        wanted.syslog().get(),
                                        config.data(),
                                        storage.journal(),
                                        storage::tree));
        mail = wanted.dailyMail().map(new MailSource(config, storage, engine)::mailAt);
        page = wanted.web().map(address -> new Page(address, apiContext(), notices));
        metrics =
                wanted.metrics()
                        .map(
                                address ->
                                        new RetriedServer(
                                                "metrics-start",
                                                MetricsServer.url(address),
                                                () -> serveMetrics(address),
                                                notices));
        addHandlers(host);
        control = new ControlServer(DaemonSockets.of(config.place()), handlers);
    }

    /** The one handler of each request. */
    private void addHandlers(NodeView.Host host) {
        SharedFiles tree = new SequencedFiles(storage::tree, null);
        boolean hasMount = config.mount().isPresent();
        handlers.answer(
                Request.Run.class,
                host.of(
                        new NodeView(
                                config.place(), hasMount, config.data(), tree, past, handlers)));
        handlers.answer(Request.CheckHealth.class, request -> health(tree));
        handlers.answer(Request.Status.class, request -> status());
        handlers.answer(Request.AllowLogin.class, this::allowLogin);
        handlers.answer(Request.UpdateView.class, request -> storage.view().update());
        handlers.carryOut(Request.Flush.class, request -> flush());
        handlers.carryOut(Request.MountReadOnly.class, this::mountReadOnly);
        handlers.carryOut(Request.Verify.class, request -> engine.ordering().verify());
        handlers.carryOut(Request.MoveLeader.class, request -> engine.ordering().moveLeader());
        handlers.carryOut(
                Request.Connect.class, request -> engine.ordering().connectAt(request.addresses()));
        handlers.answer(
                Request.CheckAddresses.class,
                request ->
                        new Request.Unreached(engine.ordering().obstaclesAt(request.addresses())));
        addTabHandlers(tree);
        handlers.requireComplete();
    }

    private void addTabHandlers(SharedFiles tree) {
        HistoryTab tab =
                new HistoryTab(
                        config.nodeName(),
                        config.data(),
                        tree,
                        this::viewForTab,
                        HistoryTab.WORK_MAX);
        handlers.answer(
                Request.ListForTab.class, request -> tab.changes(request.user(), request.query()));
        handlers.answer(
                Request.PlanForTab.class,
                request -> tab.undo(request.user(), request.guest(), request.change()));
        handlers.answer(
                Request.CheckForTab.class,
                request ->
                        HistoryTab.findings(
                                request.user(),
                                () -> StatusJson.read(findings.content(), Findings.class)));
    }

    /** An observer that has lost track may take a guest for the earlier one with its id. */
    private HistoryView viewForTab(ProgressListener progress) throws IOException {
        if (config.observed().isPresent() && engine.ordering().sequencer().trouble().isPresent()) {
            throw new RefusedException(
                    "the history on %s is not up to date".formatted(config.nodeName()),
                    "see 'jpmxcfs health' there");
        }
        return storage.view().open(progress);
    }

    /** Starts all services; the mount answers when this returns. */
    void start(Optional<NodeMount> mount) throws IOException {
        started(trials);
        baseline.ifPresent(this::started);
        reporter.ifPresent(this::started);
        if (mount.isPresent()) {
            serveFiles(mount.get());
        }
        started(past).start();
        started(control).start(mount.isPresent());
        // Work that reads the journal must not delay clients.
        reporter.ifPresent(ChangeReporter::start);
        storage.tree().listeners().add(trials);
        trials.start();
        mail.ifPresent(daily -> started(daily).start());
        if (metrics.isPresent()) {
            engine.metrics().orElseThrow().addStatus(this::status);
            started(metrics.get()).start();
        }
        page.map(Page::server).ifPresent(server -> started(server).start());
        if (mount.isPresent()) {
            mount.get().runFiles().ready();
            // A stop runs in reverse: the restart flag is written first, then IPC ends, then the
            // mount. So no client finds an empty directory and takes it for the cluster's tree.
            started(tools.get()::stopServing);
            started(mount.get().runFiles()::stopping);
        }
        if (isOfSystem()) {
            started(tabWatch).start(); // stops first: its script would wait for an ended IPC
        }
    }

    /** Serves the tree to Proxmox's tools, which wait for the mount before they connect. */
    private void serveFiles(NodeMount mount) throws IOException {
        VirtualFiles files = computedFiles();
        ToolsServer server = started(new ToolsServer(engine.entries()));
        tools = Optional.of(server);
        IpcView view = new IpcView(storage::tree, engine::newestLogLines, files);
        config.services()
                .ipcService()
                .ifPresent(
                        name ->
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
                                InstantSource.system(),
                                (line, by) -> engine.outbox().offer(line, by, 0)));
        users.start();
        processes.passWorkersTo(users);
        TreeOperations operations =
                new TreeOperations(
                        storage::tree,
                        engine.sequencer(),
                        processes,
                        files,
                        config.nodeName(),
                        mount.gid(),
                        config.mount().get().chmod());
        started(mount.mount(operations, engine, storage.tree().listeners()));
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
                        findings,
                        new StatusFile(this::status)));
    }

    private Health health(SharedFiles tree) {
        Health health =
                HealthCheck.of(
                        status(),
                        isOfSystem(),
                        tree,
                        StatusJson.find(findings.content(), Findings.class));
        return tabWatch.warning().map(health::withWarning).orElse(health);
    }

    private boolean isOfSystem() {
        return config.place().equals(NodeConfig.Mount.POINT_OF_SYSTEM);
    }

    private Request.WebAddress allowLogin(Request.AllowLogin request) throws RefusedException {
        if (page.isEmpty()) {
            throw new RefusedException(
                    "the daemon serves no web UI", "start it with the option --web");
        }
        Author user = processes.of(ROOT, request.processId(), () -> "");
        return page.get().allowLogin(request.codeHash(), user);
    }

    private void flush() throws RefusedException {
        try {
            storage.materializer().flush();
        } catch (IOException failed) {
            throw new RefusedException(
                    "the newest changes cannot be written to the database: "
                            + FailureText.of(failed),
                    "'jpmxcfs db backup' has them from the journal");
        }
    }

    /** Shows the tree also there, until that is unmounted or the node stops. */
    private void mountReadOnly(Request.MountReadOnly request) throws IOException {
        Path point = Path.of(request.mountPoint());
        if (!point.isAbsolute()) {
            throw new RefusedException(point + " is a relative path", "give an absolute one");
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

    private ApiContext apiContext() {
        NodeMetrics measured = engine.metrics().orElseThrow();
        return new ApiContext(
                config.nodeName(),
                config.data(),
                storage::tree,
                engine.files(),
                engine::newestLogLines,
                handlers,
                findings::content,
                measured::changeTimes,
                storage.view()::open,
                () -> ProxmoxApi.of(config.place()));
    }

    /** The present status of the node. Any thread. */
    private NodeStatus status() {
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
                storage.journalStatus(runMillis),
                storage.databaseStatus(runMillis),
                tools.map(ToolsServer::status).orElse(new NodeStatus.Ipc("", 0, 0)),
                trialStatus(),
                baseline.map(BaselineMonitor::status).orElse(null),
                reporter.map(ChangeReporter::status).orElse(null),
                page.map(served -> served.server().status()).orElse(null),
                metrics.map(RetriedServer::status).orElse(null),
                control.status(),
                mail.map(DailyMail::status).orElse(null),
                engine.ordering().status());
    }

    private NodeStatus.Trial trialStatus() {
        return trials.pending()
                .map(
                        pending ->
                                new NodeStatus.Trial(
                                        pending.trial().user(),
                                        pending.trial().node(),
                                        pending.left().toSeconds(),
                                        pending.trial().paths(),
                                        pending.changed()))
                .orElse(null);
    }
}
