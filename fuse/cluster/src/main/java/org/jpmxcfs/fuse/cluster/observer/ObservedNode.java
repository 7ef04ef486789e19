package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.audit.AuditTrail;
import org.jpmxcfs.fuse.cluster.ordering.LogRecorder;
import org.jpmxcfs.fuse.cluster.ordering.Ordering;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.cluster.ordering.UnsharedLines;
import org.jpmxcfs.fuse.cluster.ordering.authors.AuthorExchange;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClusterNodes;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DiskLimits;
import org.jpmxcfs.fuse.data.PlannedStop;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.fuse.machine.systemd.ServiceJobs;
import org.jpmxcfs.fuse.proxmox.author.RequestUsers;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.PmxcfsState;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.qb.StatusClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The order of a node that observes pmxcfs: it is that in which pmxcfs changes its database. What
 * is submitted here is done through the mount of pmxcfs, like the changes of any program.
 */
public final class ObservedNode implements Ordering, Sequencer {
    private static final Logger LOG = LoggerFactory.getLogger(ObservedNode.class);

    /** Longer than any commit waits for its notice; also finds a database that was replaced. */
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** One change causes several notices. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Each attempt to catch up copies the database. */
    private static final long BEHIND_CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** What is left of the disk belongs to pmxcfs and to the system. */
    private static final long FREE_BYTES_MIN = DiskLimits.LEFT_TO_PMXCFS_BYTES;

    private final MemberList membership;
    private final DataDirectory data;
    private final Path database;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final PmxcfsCalls pmxcfs;
    private final MountedChanges mounted;
    private final LogCopier logCopier;
    private final RequestUsers requests;
    private final ChangeAuthors authors;
    private final ObservedTree observed;
    private final ProgressCheck comparison;
    private final ReportStore reports;
    private final ClusterNodes nodes;
    private final AuthorExchange exchange;
    private final LongSupplier nanoClock;
    private final BackgroundTask task =
            new BackgroundTask("observer", RETRY_NANOS, this::look, this::report);
    private WatchService notices; // null before the start
    private StatusClient logClient; // by the copier; null until it is needed
    private long lookedNanos; // at the mount
    private long checkedNanos;
    private volatile Optional<Lag> lag = Optional.empty();

    /** A file that pmxcfs has changed, while the tree stays at this version. */
    private record Lag(String file, long version) {}

    /**
     * Observes nothing before {@link #begin}. The data directory is this node's own; the database
     * is that of pmxcfs.
     */
    public ObservedNode(
            String nodeName,
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            Path database,
            PmxcfsCalls pmxcfs) {
        this(
                nodeName,
                data,
                journal,
                materializer,
                database,
                pmxcfs,
                new ReportStore.OfPmxcfs(pmxcfs),
                System::nanoTime);
    }

    /**
     * The same with other reports, and another clock for the intervals between its looks at the
     * mount.
     */
    ObservedNode(
            String nodeName,
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            Path database,
            PmxcfsCalls pmxcfs,
            ReportStore reports,
            LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.lookedNanos = nanoClock.getAsLong();
        this.checkedNanos = lookedNanos;
        this.membership = MemberList.single(nodeName);
        this.data = data;
        this.database = database;
        this.journal = journal;
        this.materializer = materializer;
        this.pmxcfs = pmxcfs;
        this.mounted = new MountedChanges(pmxcfs, materializer::tree);
        this.comparison = new ProgressCheck(pmxcfs, materializer::tree);
        PeerLog log = new PeerLog(pmxcfs);
        this.requests =
                new RequestUsers(
                        RequestUsers.ACCESS_LOG,
                        Names.ofText(nodeName),
                        materializer::tree,
                        new PeerMembers(pmxcfs)::read,
                        InstantSource.system(),
                        this::name);
        this.reports = reports;
        ClaimLedger ledger = new ClaimLedger(nodeName, materializer, System::nanoTime);
        this.nodes = ledger.nodes();
        this.exchange = new AuthorExchange(ledger, this::name);
        this.authors = new ChangeAuthors(pmxcfs, materializer::tree, nodes, log, requests);
        this.observed =
                new ObservedTree(
                        database,
                        data.path().resolve("observed.db"),
                        journal,
                        materializer,
                        authors,
                        ledger,
                        exchange,
                        InstantSource.system(),
                        "no observer was running");
        LogRecorder recorder =
                new LogRecorder(data, materializer.tree().clusterLog(), line -> true, this::append);
        UnsharedLines unshared =
                new UnsharedLines(
                        Names.ofText(nodeName),
                        () -> materializer.tree().clusterLog(),
                        this::sendToPmxcfs);
        this.logCopier = new LogCopier(log, this::dumpLog, recorder, unshared, nanoClock);
    }

    // --- following pmxcfs -----------------------------------------------------------------------

    @Override
    public void begin(StatusEntries entries) throws IOException {
        notices = database.getFileSystem().newWatchService();
        database.getParent()
                .register(
                        notices,
                        StandardWatchEventKinds.ENTRY_CREATE,
                        StandardWatchEventKinds.ENTRY_MODIFY);
        Instant now = Instant.now();
        Instant written = Instant.ofEpochMilli(database.toFile().lastModified());
        if (PlannedStop.take(data, written, comparison.startOfPmxcfs().orElse(now), now)) {
            observed.resumeAfterPlannedStop();
            logCopier.resumeAfterPlannedStop();
        }
        exchange.start(reports);
        authors.writers().followMount();
        try {
            follow();
        } catch (IOException later) {
            report(FailureText.of(later), later);
        }
        task.start();
        requests.start();
        logCopier.start();
    }

    /** Waits for a change of the database, and follows it. */
    private long look() throws IOException {
        try {
            // A user is named only when it is certain that no further save has been made.
            long waitNanos = requests.isLooking() ? RequestUsers.LOOK_NANOS : LOOK_NANOS;
            WatchKey key = notices.poll(waitNanos, TimeUnit.NANOSECONDS);
            if (key != null) {
                key.pollEvents();
                key.reset();
            }
        } catch (InterruptedException | ClosedWatchServiceException stopped) {
            return BackgroundTask.END;
        }
        follow();
        if (nanoClock.getAsLong() - lookedNanos >= LOOK_NANOS) {
            lookedNanos = nanoClock.getAsLong();
            pmxcfs.state(); // for a status that is asked while pmxcfs is slow
            authors.writers().followMount();
            checkProgress();
        }
        return PAUSE_NANOS;
    }

    /** Catches up if pmxcfs has moved on unnoticed. If that fails, it is a trouble. */
    private void checkProgress() throws IOException {
        if (nanoClock.getAsLong() - checkedNanos
                < (lag.isEmpty() ? CHECK_NANOS : BEHIND_CHECK_NANOS)) {
            return;
        }
        checkedNanos = nanoClock.getAsLong();
        long version = materializer.tree().version();
        Optional<String> file = comparison.differingFile();
        if (comparison.haveReportsChanged()) {
            exchange.refresh();
        }
        follow();
        if (file.isEmpty() || materializer.tree().version() != version) {
            lag = Optional.empty();
            return;
        }
        if (lag.isEmpty()) {
            LOG.warn("{} has changed unnoticed: reading {} again", file.get(), database);
        }
        lag = Optional.of(new Lag(file.get(), version));
        observed.miss("changed unnoticed");
        follow();
    }

    private byte[] dumpLog() throws IOException {
        if (logClient == null) {
            logClient = StatusClient.forLog(ReportStore.OfPmxcfs.SERVICE);
        }
        try (StatusClient.Connection connection = pmxcfs.connect(logClient)) {
            return connection.dumpLog();
        }
    }

    private boolean append(long timeSeconds, Mutation.LogMessage line) throws IOException {
        return hasSpace() && observed.append(timeSeconds * 1000, line, Author.UNKNOWN).isDone();
    }

    /** Logs a line through pmxcfs, so that all nodes get it. It is recorded like any other. */
    private void sendToPmxcfs(Mutation.LogMessage line) throws IOException {
        try (StatusClient.Connection connection =
                pmxcfs.connect(new StatusClient(ReportStore.OfPmxcfs.SERVICE))) {
            connection.log(line);
        } catch (IOException e) {
            throw new RefusedException(
                    "pmxcfs has not confirmed the line: " + FailureText.of(e),
                    "see 'systemctl status pve-cluster'");
        }
    }

    @Override
    public boolean passOn(Mutation.LogMessage line) throws IOException {
        sendToPmxcfs(line);
        return true;
    }

    /** The words of pmxcfs would report a restart of that program. */
    @Override
    public String startLine() {
        return "starting the observer";
    }

    @Override
    public ReportStore newReportStore(StatusEntries entries) {
        return new ReportStore.OfPmxcfs(pmxcfs);
    }

    @Override
    public Optional<AuditTrail.Relay> newRelay(StatusEntries entries) {
        return Optional.of(
                new HashRelay(entries, newReportStore(entries), () -> nodes.others().values()));
    }

    @Override
    public boolean isUpToDate() {
        return trouble().isEmpty();
    }

    private boolean hasSpace() {
        return data.path().toFile().getUsableSpace() >= FREE_BYTES_MIN;
    }

    /**
     * After a failure, only the task tries again: that may copy the database, and ends a trouble.
     */
    @Override
    public void catchUp() throws IOException {
        String trouble = task.trouble();
        if (!trouble.isEmpty()) {
            throw new IOException(trouble);
        }
        follow();
    }

    private void follow() throws IOException {
        if (!hasSpace()) {
            observed.miss("changed while the disk was full");
            journal.finishSegmentEnd(); // retention can free only segments that have ended
            throw new IOException(
                    "recording is paused: less than %d MB of the disk are free; free some space"
                            .formatted(FREE_BYTES_MIN >> 20));
        }
        observed.follow();
    }

    private void name(Mutation.LogMessage line, Author by) {
        try {
            observed.name(line, by);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void name(LateAuthor late) throws IOException {
        observed.name(late, Names.ofText(membership.nodeName()));
    }

    private void report(String reason, Exception failure) {
        LOG.warn("changes are not recorded now, trying again: {}", reason, failure);
    }

    @Override
    public MemberList membership() {
        return membership;
    }

    @Override
    public OrderStatus status() {
        PmxcfsState state = pmxcfs.state();
        boolean isAhead = state.isReadable() && ownTrouble().isPresent();
        return OrderStatus.ofObserver(isAhead ? PmxcfsState.AHEAD : state)
                .with(exchange.status(node -> true));
    }

    // --- changes --------------------------------------------------------------------------------

    @Override
    public Sequencer sequencer() {
        return this;
    }

    @Override
    public Outcome submit(Mutation mutation, Author by) {
        try {
            Location at = ObservedTree.changedBy(mutation);
            if (at == null) {
                return observed.append(System.currentTimeMillis(), mutation, by);
            }
            String path = Objects.toString(materializer.tree().pathOf(at), "");
            authors.submitting(path, by);
            try {
                Outcome outcome = mounted.make(mutation);
                follow(); // so that the caller finds its change in this tree
                return outcome;
            } finally {
                authors.submitted(path);
            }
        } catch (IOException e) {
            LOG.warn("a change was not made: {}", FailureText.of(e));
            return Outcome.refused(Refusal.IO_ERROR);
        }
    }

    @Override
    public boolean isQuorate() {
        return pmxcfs.state() == PmxcfsState.WRITABLE;
    }

    /** A lost quorum hides no other trouble: by itself, it leaves the tree equal to pmxcfs's. */
    @Override
    public Optional<String> trouble() {
        PmxcfsState state = pmxcfs.state();
        Optional<String> own = ownTrouble();
        return state == PmxcfsState.NO_QUORUM && own.isPresent()
                ? Optional.of(own.get() + "; also, pmxcfs has no quorum")
                : state.trouble().or(() -> own);
    }

    private Optional<String> ownTrouble() {
        return Optional.of(task.trouble()).filter(reason -> !reason.isEmpty()).or(this::lagText);
    }

    private Optional<String> lagText() {
        return lag.filter(behind -> behind.version == materializer.tree().version())
                .map(behind ->
                        "changes are not recorded: pmxcfs has changed %s, and %s does not show it; check --database, or run 'systemctl restart pve-cluster'"
                                .formatted(behind.file, database));
    }

    @Override
    public boolean isWaiting() {
        return true;
    }

    /** Syslog stops before this does, and is to have the users of the last changes, too. */
    @Override
    public void prepareStop() {
        pmxcfs.prepareStop();
        exchange.awaitSettled();
    }

    private void noteStopIfPlanned() {
        try {
            if (ServiceJobs.isObserverStopPlanned() && task.trouble().isEmpty()) {
                PlannedStop.note(data, Instant.now());
            }
        } catch (IOException e) {
            LOG.warn("the gap of this restart may cause an alert: {}", FailureText.of(e));
        }
    }

    /** Those that came during the last round would otherwise belong to the gap of this stop. */
    private void recordLastChanges() {
        try {
            observed.applyWaiting();
        } catch (IOException e) {
            LOG.warn("the last changes are recorded at the next start: {}", FailureText.of(e));
        }
    }

    @Override
    public void close() {
        noteStopIfPlanned();
        try {
            if (notices != null) {
                notices.close(); // ends the wait of the task
            }
            task.close();
            recordLastChanges();
            logCopier.close();
            exchange.close();
            authors.close();
            requests.close();
            observed.close();
        } catch (IOException e) {
            LOG.debug("the files of pmxcfs were only read", e);
        }
    }
}
