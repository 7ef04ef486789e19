package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.audit.AuditTrail;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.cluster.adoption.AdoptionTask;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.StoredMember;
import org.jpmxcfs.fuse.cluster.observer.ObservedNode;
import org.jpmxcfs.fuse.cluster.ordering.Ordering;
import org.jpmxcfs.fuse.cluster.ordering.ReplaceableSequencer;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.cluster.ordering.SingleNode;
import org.jpmxcfs.fuse.cluster.ordering.TreeState;
import org.jpmxcfs.fuse.cluster.ordering.corosync.CorosyncMember;
import org.jpmxcfs.fuse.cluster.ordering.raft.ClusterMember;
import org.jpmxcfs.fuse.cluster.switchover.EngineConversion;
import org.jpmxcfs.fuse.cluster.switchover.SwitchoverAgent;
import org.jpmxcfs.fuse.cluster.switchover.SwitchoverFiles;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.StartDecision.Mode;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.http.metrics.NodeMetrics;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.fuse.status.MalformedJsonException;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.fuse.trial.TrialWatch;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Bookkeeping;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.broadcast.NodeAddress;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.LogLosses;
import org.jpmxcfs.transport.ipc.LogOutbox;
import org.jpmxcfs.transport.ipc.LogText;
import org.jpmxcfs.transport.raft.node.RollbackDetector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What gives the changes of a node their order: the engine in use, and its replacement while the
 * node runs. Also what a node sends to the others: status entries and lines of the cluster log.
 */
final class NodeEngine extends NodePart
        implements SwitchoverAgent.Host, TrialWatch.Cluster, AuditTrail.Node {
    private static final Logger LOG = LoggerFactory.getLogger(NodeEngine.class);
    private static final int PRIORITY_WARNING = 4;
    private static final int PRIORITY_INFO = 6;
    private static final long LOG_WAIT_MILLIS_MAX = 1_000;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final long CLUSTER_ID_CHECK_NANOS = 10 * NANOS_PER_SECOND;

    private final NodeConfig config;
    private final NodeStorage storage;
    private final StatusEntries entries;
    private final Optional<AuditTrail.Relay> relay;
    private final ReplaceableSequencer sequencer;
    private final Optional<NodeMetrics> metrics;

    private final LogOutbox outbox;
    private final BackgroundTask clusterId =
            new BackgroundTask(
                    "cluster-id",
                    6 * CLUSTER_ID_CHECK_NANOS,
                    this::ensureClusterId,
                    (reason, failure) -> LOG.warn("{}; see 'jpmxcfs health'", reason));
    private final AtomicReference<MemberList> membership; // as last shown
    private volatile Mode mode;
    private volatile Optional<StoredMember> member; // of a cluster of its own engine
    private final Object restoring = new Object(); // its files, while it is a member
    private volatile Ordering ordering;
    private volatile Runnable beforeNextEngine = () -> {};

    /** It takes no changes before {@link #begin}. */
    NodeEngine(NodeConfig config, NodeStorage storage, Consumer<String> notices)
            throws IOException {
        this.config = config;
        this.storage = storage;
        mode = storage.mode();
        member = storage.member();
        completeSwitchover(notices);
        membership = new AtomicReference<>(MemberList.single(config.nodeName()));
        entries = new StatusEntries(nodeName(), () -> System.nanoTime() / NANOS_PER_SECOND);
        ordering = newOrdering(mode, member);
        started(() -> ordering.close()); // whichever is in use by then
        register(() -> ordering.stopSyncing());
        relay = ordering.newRelay(entries);
        sequencer = new ReplaceableSequencer(ordering.sequencer());
        metrics =
                config.services().isMeasured()
                        ? Optional.of(
                                new NodeMetrics(
                                        config.nodeName(),
                                        ProgramVersion.current(),
                                        storage.materializer()))
                        : Optional.empty();
        metrics.ifPresent(counted -> sequencer.onSubmit(counted::count));
        LogLosses losses = logLosses();
        register(losses);
        outbox = started(new LogOutbox(sequencer, losses));
    }

    /** The daemon's own lines do not count: each start without quorum has one that waits. */
    private LogLosses logLosses() {
        String text = "lines may be missing here: %s could not pass them on; see its syslog";
        return new LogLosses(
                config.data().unsentLogNote(),
                LogLine.gap(nodeName(), text.formatted(nodeName())),
                line ->
                        !line.tag().equals(LogLine.DAEMON_TAG)
                                && !Bookkeeping.includes(line.tag(), line.text()));
    }

    private String nodeName() {
        return Names.ofText(config.nodeName());
    }

    /** Begins to take part in the order. */
    void begin() throws IOException {
        ordering.begin(entries);
        if (mode == Mode.SINGLE && storage.tree().isSealed()) {
            // There are no other nodes to decide on an engine with.
            sequencer.submit(new Mutation.Delete(Location.of(Tree.SEAL)), Processes.self());
        }
    }

    /**
     * Writes the start of this node to the cluster log, and a missing {@code cluster-id}. A member
     * waits for quorum first.
     */
    void announce() {
        if (mode == Mode.MEMBER) {
            ordering.awaitQuorum(); // not for Corosync, which may start only after this node
        }
        // The message is ordered, so what is served after it is no older than what this node served
        // before it stopped. Without quorum only the old state is available.
        Mutation.LogMessage message = logMessage(PRIORITY_INFO, ordering.startLine());
        if (sequencer.submit(message, Processes.self()).refusal() == Refusal.NO_QUORUM) {
            offer(message);
        }
        outbox.start();
        clusterId.attempt();
    }

    // A cluster checks again and again: members of older versions let clients remove the file.
    private long ensureClusterId() throws IOException {
        Ordering now = ordering; // its seed is not valid for the next engine
        if (!storage.tree().isSealed()) {
            ClusterIdFile.ensure(storage::tree, now.sequencer(), now::clusterIdSeed);
        }
        return ClusterIdFile.isDue(storage.tree()) ? NANOS_PER_SECOND : CLUSTER_ID_CHECK_NANOS;
    }

    /** Begins with what changes the node's place in its cluster, and must not delay clients. */
    void follow() {
        started(
                        new ChecksumKeeper(
                                nodeName(),
                                storage::tree,
                                sequencer,
                                () -> ordering.status(),
                                System::nanoTime))
                .start();
        if (mode == Mode.MEMBER) {
            renewAuthority();
            int pid = (int) ProcessHandle.current().pid();
            Author by = new Author(0, Author.NO_LOGIN, pid, Programs.ADOPTION);
            started(AdoptionTask.of(config.data(), nodeName(), patientFiles().by(by))).start();
        }
        if (member.filter(stored -> stored.identity().kind() != Kind.NODE).isPresent()) {
            return; // Proxmox must not see it, and it is removed before the engine changes
        }
        if (mode == Mode.MEMBER || mode == Mode.COROSYNC) {
            started(
                            new SwitchoverAgent(
                                    config.nodeName(),
                                    config.data(),
                                    storage.journal(),
                                    storage.materializer(),
                                    sequencer,
                                    this))
                    .start();
            started(clusterId).start();
        }
        // A name server may be slow.
        DaemonThreads.create("node-address", this::publishAddress).start();
    }

    private void publishAddress() {
        NodeAddress.first(Libc.addresses(nodeName()))
                .ifPresentOrElse(
                        address -> entries.set("nodeip", Names.toBytes(address + '\0')),
                        () ->
                                LOG.info(
                                        "no address of node {} is known; a cluster needs one: add"
                                                + " 'ADDRESS {}' to /etc/hosts",
                                        nodeName(),
                                        nodeName()));
    }

    // --- for the other parts --------------------------------------------------------------------

    /** Takes changes, whichever engine is in use. */
    Sequencer sequencer() {
        return sequencer;
    }

    /** The status entries that reach the other nodes, for one thread. */
    ReportStore newReportStore() {
        return ordering.newReportStore(entries);
    }

    /** Counts and times the changes; empty if no service uses them. */
    Optional<NodeMetrics> metrics() {
        return metrics;
    }

    /** Messages of this node for the cluster log. */
    LogOutbox outbox() {
        return outbox;
    }

    /** Whether only this node changes the tree. */
    boolean isSingle() {
        return ordering instanceof SingleNode;
    }

    /**
     * Whether the next process finds out which changes were made if this one is killed. The changes
     * of a Corosync cluster have no numbers that nodes of pmxcfs would remember.
     */
    boolean remembersChanges() {
        return mode == Mode.SINGLE || mode == Mode.MEMBER;
    }

    /** Sets what runs before another engine takes over while the node runs. */
    void beforeNextEngine(Runnable action) {
        beforeNextEngine = action;
    }

    /** The tree's files, whose changes wait for the cluster. */
    SequencedFiles patientFiles() {
        return storage.files(sequencer).patiently(LockSupport::parkNanos);
    }

    /** Writes the files that make the node a member, if they are missing. */
    void restoreMembership() throws IOException {
        synchronized (restoring) {
            if (member.isPresent()) {
                member.get().restore(config.data());
            }
        }
    }

    /**
     * The members. They stay as they were while another engine takes over, and the version goes on.
     */
    MemberList membership() {
        boolean isChanging = sequencer.holds();
        return membership.updateAndGet(last -> {
            MemberList now = ordering.membership();
            boolean isKept = last.cluster() != null && (isChanging || now.cluster() == null);
            return isKept ? last : now.after(last);
        });
    }

    /** At most so many lines of the cluster log, the newest first. */
    List<LogLine> newestLogLines(int count) {
        return ordering.log()
                .map(lines -> lines.stream().filter(line -> !line.isBookkeeping()).limit(count))
                .map(lines -> lines.map(storage.audit()::redacted).toList())
                .orElseGet(() -> storage.tree().clusterLog().newestForReaders(count));
    }

    /** Adds a user's line to the cluster log of all nodes. */
    void addLogLine(int priority, String text, Author by) throws IOException {
        Mutation.LogMessage line =
                new Mutation.LogMessage(
                        priority,
                        by.pid(),
                        nodeName(),
                        LogText.name(Names.ofText(new AuthorText().user(by))),
                        "jpmxcfs",
                        LogText.message(Names.ofText(text)));
        if (ordering.passOn(line)) {
            return;
        }
        Outcome outcome = sequencer.submit(line, by);
        if (!outcome.isDone()) {
            throw new RefusedException(
                    "the line may not have been written to the cluster log: "
                            + readOnlyReason().orElse("the journal does not accept new entries"),
                    "see 'jpmxcfs health'");
        }
    }

    /**
     * Why changes are refused, for people; empty while they are accepted. Waits some seconds for
     * quorum.
     */
    Optional<String> readOnlyReason() {
        if (mode == Mode.COROSYNC) {
            ordering.awaitQuorum();
        }
        if (isQuorate()) {
            return Optional.empty();
        }
        String trouble = ordering.status().inCluster().map(OrderStatus.Cluster::trouble).orElse("");
        return Optional.of(
                "read-only: " + (trouble.isEmpty() ? noQuorum(mode, clusterName()) : trouble));
    }

    /** Serving alone is no advice: a Raft member must join again, and another tree may be lost. */
    static String noQuorum(Mode mode, String cluster) {
        String remedy =
                mode == Mode.MEMBER
                        ? "this node is waiting for the other members; if this persists, see 'jpmxcfs cluster status' and docs/emergency.md"
                        : "see 'jpmxcfs cluster status' and docs/emergency.md";
        return "no quorum in cluster %s; %s".formatted(cluster, remedy);
    }

    private String clusterName() {
        return member.map(known -> known.identity().clusterName())
                .orElseGet(() -> Conf.in(storage.tree()).clusterName());
    }

    @Override
    public boolean isQuorate() {
        return ordering.sequencer().isQuorate();
    }

    @Override
    public void useConfig(byte[] corosyncConf) throws IOException {
        ordering.useConfig(corosyncConf);
    }

    @Override
    public boolean usesOtherConfig() {
        Conf host = config.machine().access().corosyncConf().map(Conf::ofHost).orElse(Conf.NONE);
        return mode == Mode.COROSYNC && host.isNewerThan(Conf.in(storage.tree()));
    }

    @Override
    public StatusEntries entries() {
        return entries;
    }

    @Override
    public Optional<AuditTrail.Relay> relay() {
        return relay;
    }

    @Override
    public SequencedFiles files() {
        return storage.files(sequencer);
    }

    @Override
    public void log(String line) {
        offer(logMessage(PRIORITY_INFO, line));
    }

    @Override
    public void warn(String line) {
        offer(logMessage(PRIORITY_WARNING, line));
    }

    private void offer(Mutation.LogMessage message) {
        outbox.offer(message, Processes.self(), LOG_WAIT_MILLIS_MAX);
    }

    private Mutation.LogMessage logMessage(int priority, String line) {
        int pid = (int) ProcessHandle.current().pid();
        String text = Names.ofText(line);
        String whole = text.substring(0, Math.min(text.length(), Limits.LOG_TEXT_BYTES_MAX));
        return new Mutation.LogMessage(
                priority, pid, nodeName(), "root", LogLine.DAEMON_TAG, whole);
    }

    // --- engines --------------------------------------------------------------------------------

    private Ordering newOrdering(Mode next, Optional<StoredMember> stored) throws IOException {
        if (config.observed().isPresent()) {
            return new ObservedNode(
                    config.nodeName(),
                    config.data(),
                    storage.journal(),
                    storage.materializer(),
                    config.observed().get(),
                    new PmxcfsCalls(config.place()));
        }
        if (config.engine() != Engine.LOCAL
                && (stored.isPresent() || storage.lostMembership().isEmpty())) {
            Optional<String> cluster = stored.map(known -> known.identity().clusterName());
            MembershipNote.of(config).ifPresent(note -> note.update(cluster));
        }
        Optional<Path> hostConfig = config.machine().access().corosyncConf();
        return switch (next) {
            case MEMBER ->
                    new ClusterMember(
                            renewed(stored.orElseThrow()),
                            storage.journal(),
                            storage.materializer(),
                            config.data(),
                            config.storage().durability(),
                            hostConfig,
                            openRollbackDetector(stored.get()));
            case COROSYNC, DETACHED ->
                    new CorosyncMember(
                            config.nodeName(),
                            config.data(),
                            storage.journal(),
                            storage.materializer(),
                            config.storage().durability(),
                            hostConfig.orElse(Path.of(MachineAccess.COROSYNC_CONF)),
                            detachment(next, hostConfig),
                            storage.lostMembership());
            default ->
                    new SingleNode(
                            config.nodeName(),
                            storage.journal(),
                            new TreeState(storage.materializer()),
                            config.storage().durability());
        };
    }

    /** Why a node of a Corosync cluster takes no part in it; empty if it does. */
    private static Optional<String> detachment(Mode mode, Optional<Path> hostConfig) {
        if (hostConfig.isEmpty()) {
            return Optional.of(
                    "the tree belongs to a Corosync cluster, but a daemon with a non-default data directory does not connect to Corosync: use --local to mount this data standalone, or --engine=corosync to take part in the cluster");
        }
        return mode == Mode.DETACHED
                ? Optional.of(
                        "config.db and %s belong to different clusters: stop the daemon, delete the file that belongs to the wrong cluster, and start the daemon again"
                                .formatted(hostConfig.get()))
                : Optional.empty();
    }

    private StoredMember renewed(StoredMember stored) throws IOException {
        return stored.renewedIfDue(
                config.data(), new ClusterAuthority(storage.files(null))); // only read
    }

    private RollbackDetector openRollbackDetector(StoredMember stored) throws IOException {
        String file = stored.notesName();
        return RollbackDetector.open(
                config.machine().runDir().resolve("jpmxcfs").resolve(file),
                config.machine().stateDir().resolve(file + ".stopped"),
                stored.directory().resolve("noted-outside"),
                storage.journal(),
                stored.marks().isNewcomer());
    }

    private void renewAuthority() {
        try {
            if (new ClusterAuthority(files()).renewIfDue()) {
                LOG.info("renewed the CA certificate of the cluster");
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot renew the CA certificate of the cluster; the next start will retry: {}",
                    e.getMessage());
        }
    }

    /** Finishes a change of the engine that was decided before this node stopped. */
    private void completeSwitchover(Consumer<String> notices) throws IOException {
        if (!storage.tree().isSealed() || (mode != Mode.COROSYNC && mode != Mode.MEMBER)) {
            return;
        }
        SequencedFiles files = storage.files(null); // only read
        EngineConversion conversion =
                new EngineConversion(
                        config.nodeName(),
                        config.data(),
                        storage.journal(),
                        storage.materializer());
        try {
            conversion.carryOut(new SwitchoverFiles(files).decision().orElseThrow(), null);
        } catch (UserException | MalformedJsonException e) {
            notices.accept(
                    "the engine switch cannot finish, and all changes are blocked until it does: "
                            + e.getMessage());
        }
        member = StoredMember.of(config.data(), config.nodeName());
        mode = modeOf(member);
    }

    private static Mode modeOf(Optional<StoredMember> stored) {
        return stored.isPresent() ? Mode.MEMBER : Mode.COROSYNC;
    }

    @Override
    public Engine engine() {
        return mode == Mode.MEMBER ? Engine.NETTY : Engine.COROSYNC;
    }

    @Override
    public boolean mayUseCorosync() {
        return config.machine().access().corosyncConf().isPresent();
    }

    @Override
    public Ordering ordering() {
        return ordering;
    }

    @Override
    public void replaceEngine(SwitchoverAgent.Conversion conversion) throws IOException {
        beforeNextEngine.run();
        synchronized (restoring) {
            member = Optional.empty();
        }
        ordering.close();
        conversion.run();
        Optional<StoredMember> stored = StoredMember.of(config.data(), config.nodeName());
        Ordering next = newOrdering(modeOf(stored), stored);
        try {
            next.begin(entries);
        } catch (IOException e) {
            next.close();
            throw e;
        }
        member = stored;
        mode = modeOf(stored);
        ordering = next;
        sequencer.replace(next.sequencer());
    }
}
