package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.firewall.PortRules;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.membership.HostConfig;
import org.jpmxcfs.fuse.cluster.membership.MemberEnrolment;
import org.jpmxcfs.fuse.cluster.membership.StoredMember;
import org.jpmxcfs.fuse.cluster.ordering.ClusterOrdering;
import org.jpmxcfs.fuse.cluster.ordering.TreeState;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.files.SequencedFiles;
import org.jpmxcfs.fuse.mount.virtual.MembersFile;
import org.jpmxcfs.fuse.status.MemberReport;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.model.Mutation.VerificationAsked;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.broadcast.StatusReceiver;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;
import org.jpmxcfs.transport.netty.LinkSettings;
import org.jpmxcfs.transport.netty.LoopThread;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.raft.node.Alarm;
import org.jpmxcfs.transport.raft.node.ClusterConfig;
import org.jpmxcfs.transport.raft.node.ClusterListener;
import org.jpmxcfs.transport.raft.node.ClusterSequencer;
import org.jpmxcfs.transport.raft.node.ClusterStatus;
import org.jpmxcfs.transport.raft.node.LinkListener;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.jpmxcfs.transport.raft.node.NodeEnvironment;
import org.jpmxcfs.transport.raft.node.RollbackDetector;
import org.jpmxcfs.transport.raft.wire.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a cluster of this program's own. It owns the sequencer and the links to other
 * members, follows corosync.conf, exchanges status values, and replaces its state by that of
 * another member if it turns out to be wrong.
 */
public final class ClusterMember extends ClusterOrdering {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMember.class);

    // Keys of what members publish; those of status entries begin with the last one.
    private static final String REPORT_KEY = "r";
    private static final String CHECKSUMS_KEY = "c";
    private static final String DIGEST_KEY = "d";
    private static final char STATUS = 's';

    private static final long EXCHANGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10); // without news
    private static final long ADDRESS_MILLIS = 5_000; // normally there is quorum by then
    private static final long REJOIN_MILLIS = 5_000; // after a failure
    private static final long STATUS_MILLIS = 120; // after that time it has the newest indexes
    private static final long STOP_MILLIS_MAX = 5_000;
    private static final int ENROLMENT_THREADS = 2;
    private static final int ENROLMENT_QUEUE = 16;

    private final StoredMember stored;
    private final ClusterIdentity identity;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final DataDirectory data;
    private final RollbackDetector rollback;

    private final LoopThread loop = new LoopThread("cluster");
    // Runs tasks that take longer than the loop may wait.
    private final ExecutorService watch =
            Executors.newSingleThreadExecutor(DaemonThreads.factory("cluster-watch"));
    private final ExecutorService enrolment =
            DaemonThreads.pool("enrolment", ENROLMENT_THREADS, ENROLMENT_QUEUE);

    private final Alarm nextExchange = new Alarm(loop.executor(), this::exchange);
    private final MemberReports reports = new MemberReports();
    private final MemberConfig config;
    private final Divergence divergence;
    private final ClusterVerification verification;
    private final MemberState state;
    private final ClusterSequencer sequencer;
    private final SequencedFiles files;
    private volatile MemberReport announced = MemberReport.NONE;
    private volatile long announcedNanos;
    private volatile int promptReports; // go out each second, so that others compare the clocks
    private volatile NettyLinks links; // null before begin() and after it failed
    private volatile String rejoinTrouble = ""; // why the state cannot be given up yet
    private boolean hasLostChanges; // that the cluster lacks; watch thread only

    /**
     * Creates a member that has not begun; journal and materializer remain the caller's.
     *
     * @param data where journal and state are
     * @param hostConfig where corosync.conf is copied to, outside the mount
     * @param rollback opened with {@code journal}
     */
    public ClusterMember(
            StoredMember stored,
            ChronicleJournal journal,
            Materializer materializer,
            DataDirectory data,
            Durability durability,
            Path hostConfig,
            RollbackDetector rollback) {
        super(stored.identity().link().nodeName());
        this.stored = stored;
        this.identity = stored.identity();
        this.journal = journal;
        this.materializer = materializer;
        this.data = data;
        this.rollback = rollback;
        int nodeId = identity.link().nodeId();
        this.config =
                new MemberConfig(
                        nodeId,
                        materializer::tree,
                        this::runOnWatchThread,
                        new HostConfig(hostConfig),
                        new HostConfig(stored.directory().resolve("corosync.conf")),
                        this::named,
                        this::follow);
        this.divergence = new Divergence(nodeId, new Resync());
        materializer.repair().onFailure(divergence::onUnreadable);
        this.verification =
                new ClusterVerification(
                        nodeId, materializer, watch, digest -> links.publish(DIGEST_KEY, digest));
        this.state = new MemberState();
        this.sequencer =
                new ClusterSequencer(
                        ClusterConfig.of(nodeId, stored.directory(), durability),
                        journal,
                        state,
                        stored.marks(),
                        rollback,
                        loop.executor(),
                        NodeEnvironment.ofMachine());
        this.files = new SequencedFiles(materializer::tree, sequencer);
    }

    // --- start and stop -------------------------------------------------------------------------

    @Override
    public void begin(StatusEntries statusEntries) throws IOException {
        resumeRejoin();
        super.begin(statusEntries);
        Events events = new Events(statusEntries);
        links =
                new NettyLinks(
                        loop,
                        identity.link(),
                        stored.listenAt(),
                        LinkSettings.defaults(),
                        events,
                        newEnrolment());
        statusEntries.publishTo((key, value) -> links.publish(STATUS + key, value));
        sequencer.start(links, events);
        materializer.tree().listeners().add(config);
        runOnWatchThread(config::follow);
        runLater(this::warnOfAddress, ADDRESS_MILLIS);
        loop.executor().execute(this::exchange);
    }

    private void follow(List<Member> members) {
        sequencer.setWantedMembers(members);
        for (Member member : members) {
            if (member.id() == identity.link().nodeId()) {
                try {
                    stored.movedTo(data, member.address());
                } catch (IOException e) {
                    LOG.warn("the address to listen on is not stored: {}", e.getMessage());
                }
            }
        }
    }

    private void warnOfAddress() {
        String trouble = addressTrouble();
        if (!trouble.isEmpty()) {
            LOG.warn(trouble);
        }
    }

    private MemberEnrolment newEnrolment() {
        return new MemberEnrolment(
                files.patiently(LockSupport::parkNanos),
                () -> materializer.tree().ledger().origins(),
                identity.link(),
                InstantSource.system(),
                enrolment);
    }

    @Override
    protected boolean isReady() {
        return sequencer.isQuorate();
    }

    @Override
    protected boolean isConnecting() {
        Map<Integer, LinkStatus> others = linkStatus();
        long failed = others.values().stream().filter(link -> !link.fault().isEmpty()).count();
        return sequencer.trouble().isEmpty() && 2 * failed < others.size() + 1;
    }

    /** Hands leadership over where possible, then stops; within some seconds. */
    @Override
    public void close() {
        materializer.tree().listeners().remove(config);
        watch.shutdownNow();
        enrolment.shutdownNow();
        DaemonThreads.drain(watch, STOP_MILLIS_MAX);
        // Where the cluster has decided to use another engine, this one needs no further leader.
        if (links != null && !materializer.tree().isSealed()) {
            sequencer.transferLeadership();
        }
        sequencer.close();
        rollback.stopped();
        if (links != null) {
            links.close();
        }
        loop.close();
    }

    private void runLater(Runnable task, long millis) {
        try {
            loop.executor().schedule(() -> runOnWatchThread(task), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopping) {
            LOG.debug("this node is stopping", stopping);
        }
    }

    private void runOnWatchThread(Runnable task) {
        try {
            watch.execute(task);
        } catch (RejectedExecutionException stopping) {
            LOG.debug("this node is stopping", stopping);
        }
    }

    // --- changes and commands -------------------------------------------------------------------

    @Override
    public Sequencer sequencer() {
        return sequencer;
    }

    @Override
    public long keptFrom(long index) {
        sequencer.allowDropUpTo(index - 1);
        // A reader may still have needed released entries when the engine dropped them.
        return Math.min(index, stored.marks().mark().index() + 1);
    }

    /** The journal begins after the segments that are lost. */
    @Override
    public void stateRestored() {
        sequencer.allowDropUpTo(journal.firstIndex() - 1);
    }

    @Override
    public void verify() throws RefusedException {
        Outcome outcome = sequencer.submit(new VerificationAsked());
        if (!outcome.isDone()) {
            throw refusalOfVerification(outcome.refusal());
        }
    }

    @Override
    public void connectAt(Map<String, String> addresses) throws RefusedException {
        Optional<CorosyncConf> current = config.current();
        if (current.isEmpty()) {
            throw new RefusedException(
                    "this node has no valid corosync.conf yet", "'jpmxcfs health' says why");
        }
        try {
            links.connectAt(current.get().withAddresses(addresses).members());
            LOG.info("connecting to other members at new addresses: {}", addresses);
        } catch (CorosyncException | IllegalStateException e) {
            throw new RefusedException(e.getMessage(), "");
        }
    }

    @Override
    public void moveLeader() throws RefusedException {
        Map<Integer, LinkStatus> linked = linkStatus();
        LeaderMove.requirePossible(
                sequencer.status(), id -> linked.containsKey(id) && linked.get(id).isUp());
        if (!sequencer.transferLeadership()) {
            throw new RefusedException(
                    "no other member has caught up in time to take over",
                    "try again when 'jpmxcfs cluster status' shows no lag");
        }
    }

    /** {@inheritDoc} Of the file, only the addresses of the other members are used. */
    @Override
    public void useConfig(byte[] corosyncConf) throws IOException {
        links.connectAt(CorosyncConf.parse(corosyncConf).members());
    }

    // --- status ---------------------------------------------------------------------------------

    private Map<Integer, LinkStatus> linkStatus() {
        NettyLinks present = links;
        return present == null ? Map.of() : present.status();
    }

    @Override
    public OrderStatus status() {
        ClusterStatus now = sequencer.status();
        return new ClusterFacts(
                        identity,
                        now,
                        config.current(),
                        linkStatus(),
                        reports,
                        verification,
                        reportOf(now, System.currentTimeMillis()),
                        trouble(),
                        fencingRisk(now.members()))
                .asStatus();
    }

    private String fencingRisk(List<Member> members) {
        try {
            return members.stream()
                    .filter(member -> member.id() == identity.link().nodeId())
                    .map(self -> PortRules.risk(files::read, self, members))
                    .collect(Collectors.joining());
        } catch (UncheckedIOException | IllegalStateException damaged) {
            return ""; // the rest of the status is needed even more
        }
    }

    private String trouble() {
        NettyLinks present = links;
        if (!rejoinTrouble.isEmpty()) {
            return rejoinTrouble;
        }
        String ofConfig = config.trouble();
        if (present == null || !ofConfig.isEmpty()) {
            return ofConfig;
        }
        String ofAddress = addressTrouble();
        return ofAddress.isEmpty() ? present.dateTrouble().orElse("") : ofAddress;
    }

    /** What to do if this machine has moved to another network; empty if it has not. */
    private String addressTrouble() {
        return config.members().stream()
                .filter(member -> member.id() == identity.link().nodeId())
                .filter(member -> !sequencer.isQuorate())
                .filter(member -> StoredMember.isOfAnotherMachine(member.address()))
                .map(
                        member ->
                                "%s, the address of %s in corosync.conf, is not on this machine: if the nodes have moved to another network, run 'jpmxcfs cluster set-addresses %2$s=ADDRESS ...' with the new address of each"
                                        .formatted(member.address(), member.name()))
                .collect(Collectors.joining());
    }

    @Override
    protected Configured configured() {
        Map<Integer, LinkStatus> linked = linkStatus();
        return config.current()
                .map(
                        conf ->
                                new Configured(
                                        conf.clusterName(),
                                        conf.configVersion(),
                                        config.members().stream()
                                                .filter(member -> member.kind() == Kind.NODE)
                                                .map(member -> shown(member, linked))
                                                .toList()))
                .orElse(Configured.NONE);
    }

    /** A configured member, with its present name until it has started with the next one. */
    private Member named(Member configured) {
        String present = sequencer.status().nameOf(configured.id());
        boolean isSelf = configured.id() == identity.link().nodeId();
        String runsAs =
                isSelf
                        ? identity.link().nodeName()
                        : reports.of(configured.id()).map(MemberReport::runsAs).orElse(null);
        return present.isEmpty() || configured.name().equals(runsAs)
                ? configured
                : configured.withName(present);
    }

    private MembersFile.Member shown(Member member, Map<Integer, LinkStatus> linked) {
        LinkStatus link = linked.get(member.id());
        boolean isSelf = member.id() == identity.link().nodeId();
        boolean isOnline = isSelf || (link != null && link.isUp());
        return new MembersFile.Member(member.name(), member.id(), isOnline, member.address());
    }

    // --- exchange with other members ------------------------------------------------------------

    /** Receives what happens in the cluster, and what other members publish. */
    private final class Events implements ClusterListener, LinkListener {
        private final StatusReceiver entries;
        private ClusterStatus last; // null before the first

        Events(StatusEntries entries) {
            this.entries = new StatusReceiver(entries, id -> sequencer.status().nameOf(id));
        }

        @Override
        public void received(int from, Message message) {
            sequencer.received(from, message);
        }

        @Override
        public void published(int from, String key, byte[] value) {
            switch (key) {
                case REPORT_KEY -> reports.receive(from, nameFor(from), value);
                case CHECKSUMS_KEY -> divergence.onReceived(from, value);
                case DIGEST_KEY -> verification.received(from, value);
                default -> {
                    if (key.charAt(0) == STATUS && key.length() > 1) {
                        entries.receive(from, key.substring(1), value);
                    }
                }
            }
        }

        @Override
        public void restarted(int member) {
            reports.forget(member);
            divergence.forget(member);
            verification.forget(member);
            entries.restarted(member);
        }

        @Override
        public void contradicted(long fromIndex) {
            runOnWatchThread(() -> logLostChanges(fromIndex));
            divergence.requestResync(
                    "CRITICAL: this node has changes that the cluster lacks, from entry %d on, after an older copy of a data directory or a power failure: its state is kept beside the database"
                            .formatted(fromIndex));
        }

        @Override
        public void changed(int member, boolean isUp) {
            sequencer.changed(member, isUp);
            if (isUp) {
                promptReports = MemberReports.CLOCKS_COMPARED; // it may know nothing of this one
                nextExchange.set(0, System.nanoTime());
            }
            LOG.info("node {} is {}", nameFor(member), isUp ? "online" : "offline");
        }

        @Override
        public void changed(ClusterStatus status) {
            if (last == null || status.quorate() != last.quorate()) {
                LOG.info(
                        status.quorate()
                                ? "the cluster has quorum: changes are accepted"
                                : "the cluster has no quorum: read-only");
            }
            if (status.leader() != 0 && (last == null || status.leader() != last.leader())) {
                LOG.info("node {} leads in term {}", nameFor(status.leader()), status.term());
            }
            if (!status.trouble().isEmpty() && (last == null || last.trouble().isEmpty())) {
                LOG.error("this node takes no part in the cluster: {}", status.trouble());
            }
            divergence.setMembers(status.members().stream().map(Member::id).toList());
            last = status;
            entries.namesChanged();
        }

        private String nameFor(int member) {
            String name = sequencer.status().nameOf(member);
            return name.isEmpty() ? "with id " + Integer.toUnsignedLong(member) : name;
        }
    }

    /**
     * Sends other members what is new, and compares the states: each second while one is linked.
     */
    private void exchange() {
        try {
            if (config.isReportDue()) {
                runOnWatchThread(config::reportMembers);
            }
            if (isReportDue()) {
                promptReports = Math.max(0, promptReports - 1);
                runOnWatchThread(this::publishReport);
            }
            divergence.compare();
            if (verification.isOutvoted(sequencer.status().members().size())) {
                divergence.requestResync(
                        "the contents of this node's state differ from those of the majority as of entry "
                                + verification.index());
            }
        } catch (RuntimeException e) {
            LOG.error("the states of the nodes could not be compared; it is tried again", e);
        }
        if (linkedCount() > 0) {
            nextExchange.set(EXCHANGE_NANOS, System.nanoTime());
        }
    }

    private long linkedCount() {
        return linkStatus().values().stream().filter(LinkStatus::isUp).count();
    }

    /** Whether this node has to say something else than at last, or has been silent for long. */
    private boolean isReportDue() {
        MemberReport last = announced;
        return promptReports > 0
                || System.nanoTime() - announcedNanos >= REPORT_NANOS
                || last.timeMillis() == null
                || !last.equals(reportOf(sequencer.status(), last.timeMillis()));
    }

    private void publishReport() {
        try {
            MemberReport report = reportOf(sequencer.status(), System.currentTimeMillis());
            announced = report;
            announcedNanos = System.nanoTime();
            links.publish(REPORT_KEY, StatusJson.bytes(report));
        } catch (RuntimeException e) {
            LOG.error("the report of this node was not sent to the other nodes", e);
        }
    }

    private MemberReport reportOf(ClusterStatus status, long timeMillis) {
        return ClusterFacts.report(
                timeMillis, status, divergence.isDivergent(), identity.link(), reports);
    }

    // --- the state, and its replacement ---------------------------------------------------------

    /** The tree of this member and the base of its journal; each new state is compared. */
    private final class MemberState extends TreeState {
        private volatile boolean isInvalidated; // still readable, until a snapshot replaces it

        MemberState() {
            super(materializer);
        }

        @Override
        public Outcome apply(Entry entry) {
            Outcome outcome = super.apply(entry);
            divergence.onApplied(entry.index(), materializer.tree().checksum());
            verification.applied(entry);
            if (outcome.isDone() && materializer.tree().isSealed()) {
                // The others wait to hear that this member has applied the decision.
                runLater(ClusterMember.this::publishReport, STATUS_MILLIS);
            }
            return outcome;
        }

        @Override
        public long appliedIndex() {
            return isInvalidated ? 0 : super.appliedIndex();
        }

        /**
         * {@inheritDoc}
         *
         * <p>If a crash leaves no base, the next start writes one.
         */
        @Override
        public void install(Path file, long index) throws IOException {
            super.install(file, index);
            isInvalidated = false;
            loop.executor()
                    .execute(
                            () -> {
                                divergence.onReplaced();
                                sequencer.suspend("");
                            });
            materializer.baseLock().lock();
            try {
                Files.deleteIfExists(data.base());
                copyTo(data.base());
            } finally {
                materializer.baseLock().unlock();
            }
        }
    }

    /** Replaces a wrong state by that of another member. */
    private final class Resync implements Divergence.Remedy {
        @Override
        public void publish(byte[] value) {
            links.publish(CHECKSUMS_KEY, value);
        }

        @Override
        public void resync() {
            sequencer.suspend(Divergence.TROUBLE);
            runOnWatchThread(ClusterMember.this::rejoin);
        }

        @Override
        public boolean isMajorityElsewhere() {
            return 2 * linkedCount() > sequencer.status().members().size();
        }
    }

    private void logLostChanges(long fromIndex) {
        hasLostChanges = true;
        Set<String> paths = new TreeSet<>();
        try (JournalReader lost = journal.reader(Math.max(fromIndex, journal.firstIndex()))) {
            Tree tree = materializer.tree();
            for (Entry entry = lost.next();
                    entry != null && entry.index() <= materializer.tree().appliedIndex();
                    entry = lost.next()) {
                paths.addAll(Replayer.pathsOf(entry, tree));
            }
        } catch (IOException e) {
            LOG.error("the changes that are lost cannot be listed: {}", e.getMessage());
        }
        paths.forEach(path -> LOG.error("lost, as the cluster lacks it: a change of {}", path));
    }

    /** Invalidates journal and state, and takes part as a node that has just joined. */
    private void rejoin() {
        try {
            if (hasLostChanges) {
                keepState();
            }
            sequencer.halt();
            invalidateState();
            sequencer.restart();
            config.reportMembers();
            rejoinTrouble = "";
        } catch (IOException | RuntimeException e) {
            String trouble =
                    "this node needs the state of another one, and cannot store it yet: "
                            + e.getMessage();
            if (!trouble.equals(rejoinTrouble)) {
                LOG.error("{}; it is tried again", trouble);
                rejoinTrouble = trouble;
            }
            runLater(this::rejoin, REJOIN_MILLIS); // each step can be repeated
        }
    }

    /** Copies the database, because an administrator may need the lost changes. */
    private void keepState() throws IOException {
        Path kept = DatedCopy.nameOf(data.database(), Instant.now());
        materializer.copyTo(kept);
        LOG.warn(
                "the state that this node gives up is kept as {}; 'jpmxcfs db import' into an empty --data-dir opens it",
                kept);
        hasLostChanges = false;
    }

    private void invalidateState() throws IOException {
        state.isInvalidated = true;
        stored.marks().rejoin();
        journal.restartAt(1);
    }

    /** Invalidates the state again if the node stopped before it had another member's snapshot. */
    private void resumeRejoin() throws IOException {
        if (stored.marks().isGivenUp(materializer.tree().appliedIndex())) {
            LOG.warn(
                    "this node has given up its state, and that of another one has not come yet: it"
                            + " takes no changes until then, and what it serves may be outdated");
            invalidateState();
        }
    }
}
