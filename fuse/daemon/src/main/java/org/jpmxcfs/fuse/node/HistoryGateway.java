package org.jpmxcfs.fuse.node;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.LinkRequests;
import org.jpmxcfs.fuse.control.LinkRequests.Report;
import org.jpmxcfs.fuse.control.LinkRequests.Role;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.control.StartingException;
import org.jpmxcfs.fuse.machine.logging.LogSetup;
import org.jpmxcfs.fuse.machine.systemd.ServiceNotice;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;

/**
 * What the daemon asks of its history process, and how long each question may wait. A thread of the
 * mount only ever gets the last answer.
 */
final class HistoryGateway implements AutoCloseable {
    /** With alerts, a change starts the process within this time. */
    private static final Duration ALERT_START_WITHIN = Duration.ofSeconds(2);

    /** For a start on a busy machine. */
    private static final Duration READY_WITHIN = Duration.ofSeconds(30);

    /** The launcher waits 2 s for a command, and the tab as long for its answer. */
    private static final Duration BRIEFLY = Duration.ofMillis(1_800);

    /** For the start, and again for the answer: both are within the limit of the request. */
    private static final Duration VIEW_WITHIN = Duration.ofSeconds(7);

    /** What systemd has meant for the daemon alone. */
    private static final List<String> OWN_VARIABLES =
            List.of("NOTIFY_SOCKET", "LISTEN_PID", "LISTEN_FDS", "LISTEN_FDNAMES");

    private final NodeConfig config;
    private final HistorySupervisor supervisor;
    private final CheckResults checks;

    /**
     * A gateway whose process is not started yet.
     *
     * @param startIndex the applied index before clients can change anything
     * @param forChild answers the requests of the process
     */
    HistoryGateway(NodeConfig config, long startIndex, Handlers forChild, HistoryDemand demand) {
        this.config = config;
        LinkRequests.Begin begin =
                new LinkRequests.Begin(
                        config.nodeName(),
                        config.data().path().toAbsolutePath().toString(),
                        config.place().toString(),
                        role(config),
                        startIndex,
                        LogSetup.usesSystemLog(),
                        ServiceNotice.isAwaited(),
                        options(config.services()));
        supervisor =
                new HistorySupervisor(
                        changed -> HistoryChild.start(command(), begin, forChild, changed),
                        isRunning -> hasWork(demand, isRunning),
                        hasAlerts()
                                ? new HistorySupervisor.Urgency(
                                        demand::hasNewChange, ALERT_START_WITHIN)
                                : HistorySupervisor.Urgency.NONE,
                        HistorySupervisor.Times.USUAL);
        checks = new CheckResults(supervisor);
    }

    private boolean hasWork(HistoryDemand demand, boolean isRunning) {
        return demand.look(isRunning || isAlwaysNeeded()) || isAlwaysNeeded();
    }

    private static Role role(NodeConfig config) {
        if (config.mount().isPresent()) {
            return Role.NODE;
        }
        return config.observed().isPresent() ? Role.OBSERVER : Role.WITHOUT_MOUNT;
    }

    private static LinkRequests.Options options(NodeConfig.Services wanted) {
        return new LinkRequests.Options(
                wanted.web().map(address -> address.getAddress().getHostAddress()).orElse(""),
                wanted.web().map(InetSocketAddress::getPort).orElse(0),
                wanted.baseline().map(Path::toAbsolutePath).map(Path::toString).orElse(""),
                wanted.syslog().map(Path::toAbsolutePath).map(Path::toString).orElse(""),
                wanted.dailyMail().map(LocalTime::toString).orElse(""),
                wanted.syslogActions(),
                wanted.alert());
    }

    /**
     * The launcher sets the limits, and finds Java and the jars that are installed now. The process
     * inherits no descriptor but its standard streams.
     */
    private static ProcessBuilder command() throws UserException {
        String launcher = System.getProperty("jpmxcfs.launcher");
        if (launcher == null) {
            throw new UserException("the daemon was not started through the jpmxcfs launcher");
        }
        ProcessBuilder builder =
                new ProcessBuilder(launcher, "--history-process")
                        .directory(new File("/"))
                        .redirectError(
                                LogSetup.usesSystemLog()
                                        ? ProcessBuilder.Redirect.DISCARD
                                        : ProcessBuilder.Redirect.INHERIT);
        OWN_VARIABLES.forEach(builder.environment()::remove);
        return builder;
    }

    void start() {
        Duration delay = config.services().historyDelay();
        supervisor.startAfter(isAlwaysNeeded() || hasAlerts() ? Duration.ZERO : delay);
    }

    private boolean hasAlerts() {
        return !config.services().alert().isEmpty();
    }

    private boolean isAlwaysNeeded() {
        NodeConfig.Services wanted = config.services();
        return wanted.web().isPresent()
                || wanted.syslog().isPresent()
                || wanted.baseline().isPresent();
    }

    /** Waits for the services that options ask for, and returns why one is missing. */
    Optional<String> awaitServices() {
        if (!isAlwaysNeeded()) {
            return Optional.empty();
        }
        try {
            supervisor.require(READY_WITHIN);
            return Optional.ofNullable(report(Duration.ZERO).web())
                    .map(NodeStatus.Server::trouble)
                    .filter(trouble -> !trouble.isEmpty());
        } catch (IOException missing) {
            return Optional.of(missing.getMessage());
        }
    }

    // --- requests of the socket -----------------------------------------------------------------

    /**
     * Passes these requests of the daemon's socket on.
     *
     * @param shortcut runs the commands that need no history process
     */
    void addRelays(Handlers socket, Function<Request.Run, Optional<Request.Output>> shortcut) {
        socket.answerOrRelay(Request.Run.class, shortcut, this::run);
        socket.relay("update-view", line -> relay(line, VIEW_WITHIN));
        for (String name :
                List.of(
                        "tab-changes",
                        "tab-blame",
                        "tab-undo",
                        "tab-plan",
                        "tab-undo-end",
                        "tab-findings")) {
            socket.relay(name, line -> supervisor.relay(line, BRIEFLY));
        }
    }

    private byte[] relay(byte[] line, Duration limit) throws IOException {
        return supervisor.require(limit).relay(line, limit);
    }

    private byte[] run(byte[] line) throws IOException {
        if (supervisor.ready().isEmpty()) {
            supervisor.require(BRIEFLY);
            throw new StartingException(); // the launcher's time is used up, so it asks again
        }
        return relay(line, BRIEFLY);
    }

    Request.WebAddress allowLogin(String codeHash, Author user) throws IOException {
        if (config.services().web().isEmpty()) {
            throw new RefusedException(
                    "the daemon serves no web UI", "start it with the option --web");
        }
        return supervisor.require(READY_WITHIN).ask(new LinkRequests.Admit(codeHash, user));
    }

    // --- status and findings --------------------------------------------------------------------

    NodeStatus.HistoryProcess status() {
        return supervisor.status();
    }

    /** Asks for a report, and returns the newest one after {@code wait} at most. */
    Report report(Duration wait) {
        Optional<Report> report = supervisor.ready().flatMap(child -> child.report(wait));
        String trouble = status().trouble();
        return report.filter(_ -> trouble.isEmpty()).orElseGet(() -> withoutProcess(trouble));
    }

    private Report withoutProcess(String trouble) {
        NodeConfig.Services wanted = config.services();
        return new Report(
                "",
                supervisor.retired().map(HistoryChild::defectCount).orElse(0L),
                "",
                wanted.baseline()
                        .map(path -> new NodeStatus.Baseline(path.toString(), null, trouble))
                        .orElse(null),
                wanted.syslog()
                        .map(path -> new NodeStatus.Audit(path.toString(), 0, trouble))
                        .orElse(null),
                wanted.web().map(_ -> new NodeStatus.Server("", trouble)).orElse(null),
                wanted.dailyMail()
                        .map(time -> new NodeStatus.Mail(time.toString(), trouble))
                        .orElse(null),
                hasAlerts()
                        ? new NodeStatus.Alert(wanted.alert(), !trouble.isEmpty(), trouble)
                        : null);
    }

    CheckResults checks() {
        return checks;
    }

    @Override
    public void close() {
        supervisor.close();
    }
}
