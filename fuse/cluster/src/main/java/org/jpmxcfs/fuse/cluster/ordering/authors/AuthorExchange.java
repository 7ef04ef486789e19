package org.jpmxcfs.fuse.cluster.ordering.authors;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.fuse.status.AuthorStatus;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the report of this node and reads those of the others, in rounds on a thread of its
 * own. No change waits for it, and it sleeps while the {@link ClaimLedger} has nothing to do.
 */
public final class AuthorExchange implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorExchange.class);

    /** Precedes each round. It collects the steps of a save, and limits the rate of reports. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The average rate of reports. pmxcfs sends them on the thread that serves all its clients. */
    private static final long BYTES_PER_SECOND = 16 << 10;

    /** What this time allows may be sent at once, so a single change never waits. */
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(8);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The user of an API request is usually named after two seconds. */
    private static final Duration SETTLED_WITHIN = Duration.ofSeconds(3);

    /** The same time in rounds, which take longer on a busy machine. */
    private static final long SETTLING_ROUNDS = SETTLED_WITHIN.toNanos() / PAUSE_NANOS;

    private static final Duration EXPLAINED_WITHIN = Duration.ofSeconds(15);
    private static final Duration CLOSED_WITHIN = Duration.ofSeconds(2);
    private static final byte[] NO_REPORT = {};

    private final ClaimLedger ledger;
    private final ClusterNodes nodes;
    private final Sink journal;
    private final BackgroundTask task =
            new BackgroundTask("author-reports", RETRY_NANOS, this::run, AuthorExchange::report);
    private final AtomicBoolean isRoundDue = new AtomicBoolean(true);
    private final AtomicBoolean isRefreshDue = new AtomicBoolean(true);
    private final Set<Integer> changedNodes = ConcurrentHashMap.newKeySet(); // with unread reports
    private final AtomicLong roundCount = new AtomicLong();
    private final Map<Integer, byte[]> received = new HashMap<>(); // by the thread
    private final Queue<LateAuthor> unstored = new ArrayDeque<>(); // by the thread
    private byte[] published; // null before the first report; by the thread
    private long paidNanos = System.nanoTime(); // when the rate allows all that was sent
    private volatile ReportStore store; // null before the start
    private volatile boolean isClosing;
    private volatile boolean isClosed;

    /** Adds late authors to the journal of this node. */
    @FunctionalInterface
    public interface Sink {
        void add(LateAuthor late) throws IOException;

        /** Takes each author from the queue once it is added. They may share a write. */
        default void addAll(Queue<LateAuthor> unstored) throws IOException {
            for (; !unstored.isEmpty(); unstored.remove()) {
                add(unstored.element());
            }
        }
    }

    /** What a caller must keep doing while it waits. */
    @FunctionalInterface
    public interface Activity {
        void run() throws IOException;
    }

    public AuthorExchange(ClaimLedger ledger, Sink journal) {
        this.ledger = ledger;
        this.nodes = ledger.nodes();
        this.journal = journal;
        ledger.onChange(this::wake);
    }

    public void start(ReportStore reports) {
        store = reports;
        task.start();
    }

    /** Reads all reports in the next round, because one of them may have changed. */
    public void refresh() {
        isRefreshDue.set(true);
        wake();
    }

    /** Reads the report of one node in the next round, because it has changed. */
    public void refresh(int node) {
        changedNodes.add(node);
        wake();
    }

    private void wake() {
        if (!isRoundDue.getAndSet(true)) {
            task.wake();
        }
    }

    private long run() throws IOException {
        long startNanos = System.nanoTime();
        for (long left = PAUSE_NANOS; left > 0 && !isClosing; ) {
            task.rest(left);
            left = PAUSE_NANOS - (System.nanoTime() - startNanos);
        }
        if (isClosing) {
            publishStop();
            return BackgroundTask.END;
        }
        isRoundDue.set(false);
        if (nodes.others().isEmpty()) {
            return BackgroundTask.UNTIL_WOKEN;
        }
        exchange();
        roundCount.incrementAndGet();
        boolean isDone = ledger.awaitedNodes().isEmpty() && !ledger.hasNews();
        return isDone ? BackgroundTask.UNTIL_WOKEN : 0;
    }

    private void exchange() throws IOException {
        boolean isRefresh = isRefreshDue.getAndSet(false) || published == null;
        try {
            Map<Integer, String> others = nodes.others();
            List<String> names = new ArrayList<>();
            if (isRefresh) {
                names.add(nodes.ownName());
            } else {
                Set<Integer> due = new HashSet<>(changedNodes);
                due.addAll(ledger.awaitedNodes());
                others.keySet().retainAll(due);
            }
            changedNodes.removeAll(others.keySet()); // before the read, so that no change is missed
            names.addAll(others.values());
            Map<String, byte[]> values =
                    names.isEmpty() ? Map.of() : store.read(AuthorReport.KEY, names);
            others.forEach((id, name) -> receive(id, name, values.getOrDefault(name, NO_REPORT)));
            publish(isRefresh ? values.getOrDefault(nodes.ownName(), NO_REPORT) : published);
            unstored.addAll(ledger.takeAuthors());
            if (!unstored.isEmpty()) {
                journal.addAll(unstored);
            }
        } catch (IOException e) {
            isRefreshDue.set(true);
            throw e;
        }
    }

    private void receive(int node, String name, byte[] value) {
        if (!Arrays.equals(received.put(node, value), value)) {
            ledger.receive(node, decode(name, value));
        }
    }

    private static Optional<AuthorReport> decode(String node, byte[] value) {
        try {
            return value.length == 0 ? Optional.empty() : Optional.of(AuthorReport.decode(value));
        } catch (MalformedException e) {
            LOG.warn(
                    "ignoring a message from node {} about the authors of its changes: {}",
                    node,
                    e.getMessage());
            return Optional.empty();
        }
    }

    /** Publishes news, or the same report again if pmxcfs has lost it in a restart. */
    private void publish(byte[] stored) throws IOException {
        if (published == null) {
            decode(nodes.ownName(), stored).ifPresent(ledger::resume);
        }
        long debtNanos = Math.max(0, paidNanos - System.nanoTime());
        if ((ledger.hasNews() && debtNanos < BURST_NANOS) || !Arrays.equals(stored, published)) {
            published = ledger.takeReport(true).encode();
            if (!Arrays.equals(stored, published)) {
                store.publish(AuthorReport.KEY, published);
                long costNanos = TimeUnit.SECONDS.toNanos(published.length) / BYTES_PER_SECOND;
                paidNanos = System.nanoTime() + debtNanos + costNanos;
            }
        }
    }

    private void publishStop() {
        try {
            if (published != null) {
                store.publish(AuthorReport.KEY, ledger.takeReport(false).encode());
                store.withdrawPeriods();
            }
        } catch (IOException e) {
            LOG.debug("cannot notify the other nodes that this node is stopping", e);
        } finally {
            isClosed = true;
        }
    }

    private static void report(String reason, Exception failure) {
        LOG.warn(
                "cannot exchange the authors of changes with the other nodes, retrying: {}",
                reason,
                failure);
    }

    /** Which of some nodes report their authors; empty if no other node is among them. */
    public Optional<AuthorStatus> status(IntPredicate isWanted) {
        List<AuthorStatus.Source> sources =
                nodes.others().entrySet().stream()
                        .filter(node -> isWanted.test(node.getKey()))
                        .map(node ->
                                new AuthorStatus.Source(
                                        node.getValue(), ledger.stateOf(node.getKey())))
                        .toList();
        return sources.isEmpty() || store == null
                ? Optional.empty()
                : Optional.of(new AuthorStatus(sources, task.trouble()));
    }

    /**
     * The parts of a gap that the other nodes have claimed. Their reports arrive together with the
     * tree, so this waits some rounds for them.
     *
     * @param meanwhile runs repeatedly during the wait
     */
    public List<Gap.Part> explain(Tree present, Tree wanted, Activity meanwhile)
            throws IOException {
        if (store == null || nodes.others().isEmpty()) {
            return List.of();
        }
        Gap gap = new Gap(present, wanted);
        if (gap.isEmpty()) {
            return List.of();
        }
        awaitReports(() -> gap.isExplainedBy(ledger.reports()), meanwhile);
        return gap.parts(ledger.reports());
    }

    /**
     * The tasks and programs that the other nodes have claimed a step for between two trees,
     * without the services of Proxmox, which save files at each boot. It waits as {@link #explain}
     * does.
     */
    public List<String> editorsBetween(Tree present, Tree wanted, Activity meanwhile)
            throws IOException {
        if (store == null || nodes.others().isEmpty()) {
            return List.of();
        }
        awaitReports(() -> !editorsBetween(present, wanted).isEmpty(), meanwhile);
        return editorsBetween(present, wanted);
    }

    private List<String> editorsBetween(Tree present, Tree wanted) {
        return ledger.reports().values().stream()
                .flatMap(report -> report.claims().stream())
                .filter(it -> present.version() < it.version() && it.version() <= wanted.version())
                .map(Claim::by)
                .filter(by -> by.isTask() || !Programs.isAnyOfProxmox(by))
                .map(by -> by.isTask() ? "a task" : "a save by " + by.program())
                .distinct()
                .toList();
    }

    private void awaitReports(BooleanSupplier areEnough, Activity meanwhile) throws IOException {
        long lastRound = roundCount.get() + SETTLING_ROUNDS;
        Polling.await(
                EXPLAINED_WITHIN,
                () -> {
                    refresh();
                    meanwhile.run();
                    return roundCount.get() >= lastRound
                            || !task.trouble().isEmpty()
                            || areEnough.getAsBoolean();
                });
    }

    /** Waits up to 3 s for the authors of the last steps, which the next process cannot name. */
    public void awaitSettled() {
        Polling.await(SETTLED_WITHIN, ledger::isSettled);
    }

    /** Tells the others that this node stops reporting. A frozen pmxcfs delays this by 2 s. */
    @Override
    public void close() {
        isClosing = true;
        task.wake();
        Polling.await(CLOSED_WITHIN, () -> isClosed || store == null);
    }
}
