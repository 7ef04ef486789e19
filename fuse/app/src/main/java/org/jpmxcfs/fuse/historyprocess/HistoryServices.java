package org.jpmxcfs.fuse.historyprocess;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.LinkRequests;
import org.jpmxcfs.fuse.control.LinkRequests.Role;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.health.LostTree;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.git.baseline.BaselineMonitor;
import org.jpmxcfs.fuse.history.mail.AlertMail;
import org.jpmxcfs.fuse.history.mail.DailyMail;
import org.jpmxcfs.fuse.history.mail.Sendmail;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.history.syslog.ActionKind;
import org.jpmxcfs.fuse.history.syslog.ChangeReporter;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.view.JournalFollower;
import org.jpmxcfs.fuse.http.api.ApiContext;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;
import org.jpmxcfs.fuse.proxmox.check.TreeCheck;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.tab.HistoryTab;
import org.jpmxcfs.fuse.tab.TabRequests;
import org.jpmxcfs.fuse.tab.TabWatch;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Tree;
import tools.jackson.databind.node.ObjectNode;

/** Builds the services of the history process, gives each request its handler, and stops them. */
final class HistoryServices {
    private static final Path PLACE_OF_SYSTEM = Path.of("/etc/pve");

    private final LinkRequests.Begin settings;
    private final Path place;
    private final DaemonClient daemon;
    private final Handlers handlers;
    private final JournalFollower tree;
    private final SequencedFiles files;
    private final HistoryService.Resident history;
    private final TreeCheck findings;
    private final TabWatch tabWatch;
    private final Optional<BaselineMonitor> baseline;
    private final Optional<ChangeReporter> reporter;
    private final Optional<DailyMail> mail;
    private final Optional<AlertMail> alerts;
    private final Optional<WebUi> web;

    private volatile Optional<NodeStatus.Baseline> baselineStatus = Optional.empty();

    HistoryServices(
            LinkRequests.Begin settings, DaemonClient daemon, Handlers handlers, NodeView.Host host)
            throws IOException {
        this.settings = settings;
        this.place = Path.of(settings.place());
        this.daemon = daemon;
        this.handlers = handlers;
        DataDirectory data = new DataDirectory(Path.of(settings.dataDir()));

        history =
                HistoryService.resident(
                        data,
                        daemon::appliedIndex,
                        daemon::hasLastingChangeAfter,
                        () -> Optional.of(daemon.status()));
        tree = history.tree();
        files = new SequencedFiles(tree::caughtUp, daemon::submit);
        findings = new TreeCheck(tree::caughtUp, settings.nodeName());

        LinkRequests.Options options = settings.options();
        StateFiles states =
                new StateFiles(
                        query -> history.read(ProgressListener.NONE, it -> it.readPast(query)));
        baseline =
                given(options.baseline())
                        .map(path -> new BaselineMonitor(Path.of(path), tree::files, states));
        reporter = options.syslog().isEmpty() ? Optional.empty() : Optional.of(reporter());
        MailSource source = new MailSource(settings, daemon, history, tree, findings);
        mail = given(options.dailyMail()).map(LocalTime::parse).map(source::mailAt);
        alerts = options.alert().isEmpty() ? Optional.empty() : Optional.of(alertMail());
        web = options.webAddress().isEmpty() ? Optional.empty() : Optional.of(webUi());

        addHandlers(host);
        tabWatch =
                new TabWatch(
                        LinkRequests.TAB_SCRIPT,
                        addTabHandlers()::periods,
                        this::lastingChanges,
                        daemon::renewAnnouncement,
                        System::nanoTime,
                        TabWatch.RUN_MAX);
    }

    private static Optional<String> given(String option) {
        return Optional.of(option).filter(value -> !value.isEmpty());
    }

    /** The constants that the daemon has named; it cannot know their types. */
    private static <E> Set<E> named(E[] constants, Function<E, String> label, List<String> labels) {
        return Stream.of(constants)
                .filter(constant -> labels.contains(label.apply(constant)))
                .collect(Collectors.toSet());
    }

    private ChangeReporter reporter() throws IOException {
        return new ChangeReporter(
                settings.nodeName(),
                settings.role() == Role.OBSERVER,
                Path.of(settings.options().syslog()),
                named(ActionKind.values(), ActionKind::label, settings.options().syslogActions()),
                history,
                daemon::appliedIndex,
                daemon::hasLastingChangeAfter,
                settings.startIndex(),
                new Subscription());
    }

    private AlertMail alertMail() throws IOException {
        return new AlertMail(
                named(ChangeMark.values(), ChangeMark::label, settings.options().alert()),
                new AlertMail.Source(
                        settings.nodeName(),
                        history,
                        daemon::appliedIndex,
                        daemon::hasLastingChangeAfter,
                        settings.startIndex()),
                new Subscription(),
                Clock.system(ZoneId.systemDefault()),
                Sendmail.OF_SYSTEM);
    }

    private WebUi webUi() throws IOException {
        InetAddress host = InetAddress.getByName(settings.options().webAddress());
        return new WebUi(
                new InetSocketAddress(host, settings.options().webPort()),
                new ApiContext(
                        settings.nodeName(),
                        history.data(),
                        tree::caughtUp,
                        daemon::awaitChangeAfter,
                        daemon::hasLastingChangeAfter,
                        files,
                        daemon::newestLogLines,
                        handlers,
                        findings::json,
                        daemon::changeTimes,
                        history,
                        this::proxmoxApi));
    }

    private Optional<ProxmoxApi> proxmoxApi() {
        return ProxmoxApi.of(place).map(api -> settings.isInUnit() ? api.outsideSandbox() : api);
    }

    private void addHandlers(NodeView.Host host) {
        handlers.answer(Request.Status.class, daemon.link()::ask);
        handlers.answer(Request.CheckHealth.class, daemon.link()::ask);
        handlers.answer(Request.Flush.class, daemon.link()::ask);
        handlers.answer(Request.AddLogLine.class, daemon.link()::ask);
        boolean hasMount = settings.role() == Role.NODE;
        handlers.answer(
                Request.Run.class,
                host.of(
                        new NodeView(
                                place,
                                hasMount,
                                history.data(),
                                () -> settings.role() != Role.OBSERVER || daemon.catchUp(),
                                tree::files,
                                findings,
                                history,
                                handlers)));
        handlers.answer(Request.UpdateView.class, _ -> history.updateView());
        handlers.answer(LinkRequests.Check.class, this::check);
        handlers.answer(LinkRequests.Admit.class, this::admit);
    }

    private HistoryTab addTabHandlers() {
        HistoryTab tab =
                new HistoryTab(
                        settings.nodeName(),
                        history,
                        files,
                        () -> HistoryTab.Notes.of(daemon.status()),
                        () -> UndoPlan.numberedBy(daemon.status()),
                        HistoryTab.WORK_MAX);
        handlers.answer(TabRequests.ListChanges.class, tab::changes);
        handlers.answer(
                TabRequests.ListBlame.class, request -> tab.blame(request.user(), request.guest()));
        handlers.answer(TabRequests.PlanUndo.class, tab::undo);
        handlers.answer(TabRequests.PlanWholeUndo.class, tab::plan);
        handlers.answer(TabRequests.EndUndo.class, tab::endUndo);
        handlers.answer(
                TabRequests.ListFindings.class,
                request ->
                        HistoryTab.findings(request.user(), () -> Findings.of(findings.faults())));
        return tab;
    }

    /** A view that is rebuilt covers other periods for a while, without any change. */
    private Optional<LinkRequests.LastingChanges> lastingChanges() {
        return history.viewTrouble().isEmpty()
                ? Optional.of(daemon.lastingChanges())
                : Optional.empty();
    }

    private LinkRequests.Checked check(LinkRequests.Check request) throws IOException {
        Findings found = Findings.of(findings.faults());
        ObjectNode json = StatusJson.tree(found);
        Optional<String> lostTree = lostTree();
        lostTree.ifPresent(warning -> json.put("lostTree", warning));
        return new LinkRequests.Checked(
                found.count(), StatusJson.text(json), request.changeCount(), lostTree.orElse(null));
    }

    private Optional<String> lostTree() {
        Tree present = tree.caughtUp();
        try {
            return LostTree.isPossible(present)
                    ? history.read(
                            ProgressListener.NONE,
                            reader -> reader.readPast(past -> LostTree.warning(present, past)))
                    : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty(); // a damaged history has its own warning
        }
    }

    private Request.WebAddress admit(LinkRequests.Admit request) throws RefusedException {
        return web.orElseThrow().allowLogin(request.codeHash(), request.user());
    }

    void start() {
        history.start();
        reporter.ifPresent(ChangeReporter::start);
        mail.ifPresent(DailyMail::start);
        alerts.ifPresent(AlertMail::start);
        web.ifPresent(served -> served.server().start());
        if (place.equals(PLACE_OF_SYSTEM)) {
            tabWatch.start();
        }
    }

    /** See {@link LinkRequests.AskReport}. It never waits. */
    LinkRequests.Report report(boolean isForUser) {
        if (isForUser) {
            baselineStatus = baseline.map(BaselineMonitor::status);
        }
        return new LinkRequests.Report(
                history.viewTrouble(),
                history.defectCount(),
                tabWatch.warning().orElse(""),
                baselineStatus.orElse(null),
                reporter.map(ChangeReporter::status).orElse(null),
                web.map(served -> served.server().status()).orElse(null),
                mail.map(DailyMail::status).orElse(null),
                alerts.map(AlertMail::status).orElse(null));
    }

    /** Finishes what would otherwise be late or repeated. The daemon kills the rest. */
    void close() {
        web.ifPresent(served -> served.server().close());
        reporter.ifPresent(ChangeReporter::close);
        mail.ifPresent(DailyMail::close);
        alerts.ifPresent(AlertMail::close);
        history.close();
    }
}
