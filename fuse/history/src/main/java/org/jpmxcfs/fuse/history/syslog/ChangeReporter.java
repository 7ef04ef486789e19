package org.jpmxcfs.fuse.history.syslog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.HistoryUnavailableException;
import org.jpmxcfs.fuse.history.service.SentPosition;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a message to a log server for each change that no other node reports, and on request for
 * tasks and logins. A thread of its own follows a {@link Subscription}, so no client waits, and
 * nothing is lost while the server is away or this process is not running.
 */
public final class ChangeReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeReporter.class);
    private static final Path SOCKET_OF_JOURNAL = Path.of("/run/systemd/journal/dev-log");
    private static final String FAILING = "changes cannot be reported, which is tried again: ";
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int BUSY_TRIES = 100;

    /** A stop does not wait for a view that is being built. */
    private static final Duration READ_WITHIN = Duration.ofSeconds(10);

    /**
     * Messages a second while it catches up. Of more than 10,000 in 30 s from one service,
     * systemd's journal drops the rest.
     */
    private static final int RATE_MAX = 250;

    /** The tasks and logins that were asked for, and how far they were sent. */
    private record Actions(ActionFeed feed, SentPosition position) {}

    private final String nodeName;
    private final boolean isForAllNodes;
    private final String socket;
    private final HistoryService history;
    private final LongSupplier appliedIndex;
    private final LongPredicate hasLastingChangeAfter;
    private final SentPosition position;
    private final Optional<Actions> actions;
    private final Subscription subscription;
    private final BackgroundTask task =
            new BackgroundTask(
                    "syslog",
                    FAILURE_NANOS,
                    this::follow,
                    (reason, cause) -> LOG.warn(FAILING + reason, cause));
    private volatile String obstacle = ""; // why changes wait

    /**
     * Continues after the last change that was sent. Close it before the history.
     *
     * @param isForAllNodes whether the other nodes report nothing themselves
     * @param actionKinds what to report besides changes
     * @param appliedIndex all entries up to it are final
     * @param hasLastingChangeAfter whether more than locks and the status of HA services has
     *     changed after an entry
     * @param startIndex the entry to begin after if no change was ever sent
     */
    public ChangeReporter(
            String nodeName,
            boolean isForAllNodes,
            Path socket,
            Set<ActionKind> actionKinds,
            HistoryService history,
            LongSupplier appliedIndex,
            LongPredicate hasLastingChangeAfter,
            long startIndex,
            Subscription subscription)
            throws IOException {
        this.subscription = subscription;
        this.nodeName = nodeName;
        this.isForAllNodes = isForAllNodes;
        this.socket = socket.toString();
        this.history = history;
        this.appliedIndex = appliedIndex;
        this.hasLastingChangeAfter = hasLastingChangeAfter;
        DataDirectory data = history.data();
        this.position = new SentPosition(data, data.syslogPosition(), startIndex);
        if (actionKinds.isEmpty()) {
            this.actions = Optional.empty();
        } else {
            Predicate<String> isOwnNode = node -> isForAllNodes || node.equals(nodeName);
            ActionFeed feed = new ActionFeed(data, actionKinds, isOwnNode, InstantSource.system());
            SentPosition sent = new SentPosition(data, data.syslogActionsPosition(), startIndex);
            this.actions = Optional.of(new Actions(feed, sent));
        }
    }

    public NodeStatus.Audit status() {
        String failure = task.trouble();
        return new NodeStatus.Audit(
                socket, position.get().index(), failure.isEmpty() ? obstacle : FAILING + failure);
    }

    public void start() {
        task.start();
    }

    /** Reports changes until this is closed. */
    private long follow() throws IOException {
        while (!task.isStopped()) {
            long messageCount = sendActions();
            if (position.isLookDue(!hasNothingToSend())) {
                messageCount += sendChanges(false);
            }
            task.recovered();
            task.rest(Math.max(POLL_NANOS, POLL_NANOS * messageCount / RATE_MAX));
        }
        sendChanges(true); // what came before the stop
        sendActions();
        return BackgroundTask.END;
    }

    private boolean hasNothingToSend() {
        return obstacle.isEmpty() && !position.isBehind(hasLastingChangeAfter);
    }

    /** Returns the number of messages that were sent, as {@link #sendActions} does. */
    private long sendChanges(boolean isLast) throws IOException {
        List<SyslogReport> reports;
        try {
            reports = history.read(READ_WITHIN, reader -> read(reader, isLast));
        } catch (HistoryUnavailableException unavailable) {
            obstacle = "changes are reported once the history answers: " + unavailable.getMessage();
            return 0;
        }
        obstacle = "";
        return sendAll(reports, position);
    }

    private long sendActions() throws IOException {
        if (actions.isEmpty()) {
            return 0;
        }
        SentPosition sent = actions.get().position();
        long last = appliedIndex.getAsLong();
        return sendAll(actions.get().feed().read(sent.get(), last, format()), sent);
    }

    private long sendAll(List<SyslogReport> reports, SentPosition sent) throws IOException {
        long messageCount = 0;
        for (SyslogReport report : reports) {
            messageCount += report.messages().size();
            if (!send(report, sent)) {
                // The rest is read again, since a redaction may come during the outage.
                awaitServer(report, sent);
                break;
            }
        }
        return messageCount;
    }

    private List<SyslogReport> read(HistoryReader reader, boolean isLast) throws IOException {
        long last = appliedIndex.getAsLong();
        Subscription.Batch batch =
                isLast
                        ? subscription.drain(reader, position.get(), last)
                        : subscription.poll(reader, position.get(), last);
        SyslogFormat format = format();
        List<SyslogReport> reports = new ArrayList<>();
        if (batch.gap().isPresent()) {
            Subscription.Gap gap = batch.gap().get();
            String message = format.gap("changes", gap.firstIndex(), gap.lastIndex());
            reports.add(SyslogReport.of(List.of(message), gap.next()));
        }
        List<Subscription.Delivery> own =
                batch.deliveries().stream().filter(one -> isOwn(one.change().head())).toList();
        if (!own.isEmpty()) {
            ChangeMessage messages = new ChangeMessage(format, reader.gaps());
            reports.addAll(reader.readSteps(steps -> reportsOf(own, messages, steps)));
        }
        reports.add(SyslogReport.of(List.of(), batch.next()));
        return reports;
    }

    private SyslogFormat format() throws IOException {
        return new SyslogFormat(nodeName, ProcessHandle.current().pid(), isOfJournal());
    }

    private static List<SyslogReport> reportsOf(
            List<Subscription.Delivery> deliveries, ChangeMessage format, LiveHistory steps)
            throws IOException {
        List<SyslogReport> reports = new ArrayList<>();
        for (Subscription.Delivery delivery : deliveries) {
            reports.add(SyslogReport.of(format.of(delivery.change(), steps), delivery.next()));
        }
        return reports;
    }

    /** Whether no other node reports it. A transfer changes only the tree of this node. */
    private boolean isOwn(ChangeHead head) {
        return isForAllNodes
                || head.origin() == 0
                || head.takeover().isPresent()
                || head.node().equals(nodeName)
                || head.node().equals(Integer.toUnsignedString(head.origin())); // it has no name
    }

    /** Returns false if the server does not take all messages. A busy one gets a second. */
    private boolean send(SyslogReport report, SentPosition sent) throws IOException {
        int failureCount = 0;
        while (!report.messages().isEmpty()) {
            if (Libc.sendDatagram(socket, report.messages().getFirst())) {
                report.messages().removeFirst();
                failureCount = 0;
            } else if (++failureCount == BUSY_TRIES || task.isStopped()) {
                return false;
            } else {
                task.rest(BUSY_NANOS);
            }
        }
        sent.advance(report.next());
        return true;
    }

    /** Waits until the server has taken a report, or this is closed. */
    private void awaitServer(SyslogReport report, SentPosition sent) throws IOException {
        if (task.isStopped()) {
            return;
        }
        obstacle = socket + " takes no messages; changes are reported once it does";
        LOG.warn(obstacle);
        while (!task.isStopped()) {
            task.rest(POLL_NANOS);
            if (Libc.sendDatagram(socket, report.messages().getFirst())) {
                report.messages().removeFirst();
                if (send(report, sent)) {
                    obstacle = "";
                    LOG.info("{} takes messages again", socket);
                    return;
                }
            }
        }
    }

    /** Whether systemd's journal reads the socket, also while it is away. */
    private boolean isOfJournal() throws IOException {
        Path path = Path.of(socket);
        return Files.isSymbolicLink(path)
                && path.resolveSibling(Files.readSymbolicLink(path)).equals(SOCKET_OF_JOURNAL);
    }

    @Override
    public void close() {
        task.close();
    }
}
