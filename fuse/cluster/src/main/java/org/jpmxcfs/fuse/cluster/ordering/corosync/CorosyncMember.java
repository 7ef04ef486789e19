package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.membership.HostConfig;
import org.jpmxcfs.fuse.cluster.ordering.ClusterOrdering;
import org.jpmxcfs.fuse.cluster.ordering.LogRecorder;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.cluster.ordering.UnsharedLines;
import org.jpmxcfs.fuse.cluster.ordering.authors.AuthorExchange;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.status.CorosyncStatus;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.NodeLoss;
import org.jpmxcfs.transport.corosync.cpg.Corosync;
import org.jpmxcfs.transport.corosync.cpg.CorosyncCallException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a node in a Corosync cluster: the engine, the distribution of corosync.conf, and the
 * exchange of status values.
 */
public final class CorosyncMember extends ClusterOrdering {
    private static final Logger LOG = LoggerFactory.getLogger(CorosyncMember.class);
    private static final long COPYING_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int TURN_COUNT = 8;
    private static final long LOG_COPY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Materializer materializer;
    private final Optional<String> detachment;
    private final Optional<String> lostMembership;
    private final GroupState state;
    private final Corosync corosync;
    private final CorosyncEngine engine;
    private final Path hostConfig;
    private final ConfigReload configuration;
    private final ScheduledExecutorService watch =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("corosync-watch"));
    private final OwnEngineWatch ownEngine;
    private final AuthorExchange authors;
    private final LogRecorder logRecorder;
    private final UnsharedLines unshared;
    private final BackgroundTask logCopy =
            new BackgroundTask(
                    "log-copy",
                    LOG_COPY_NANOS,
                    this::copyLog,
                    (reason, failure) ->
                            LOG.warn(
                                    "cannot record the cluster log in the journal, retrying: {}",
                                    reason));
    private List<LogLine> copiedRing = List.of(); // by that task

    // A retry must write the same id: a change that has timed out may still be applied.
    private final String clusterIdSeed = UUID.randomUUID().toString();

    /**
     * Creates a member that has not begun; journal and materializer remain the caller's.
     *
     * @param hostConfig the file from which this machine's Corosync reads its configuration
     * @param detachment why it takes no part, stays read-only, and leaves {@code hostConfig}
     *     unchanged; empty to take part
     * @param lostMembership what to do if the tree never comes, because this node was a Raft member
     * @throws IOException if Corosync's libraries are missing
     */
    public CorosyncMember(
            String nodeName,
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            Durability durability,
            Path hostConfig,
            Optional<String> detachment,
            Optional<String> lostMembership)
            throws IOException {
        super(nodeName);
        this.materializer = materializer;
        this.detachment = detachment;
        this.lostMembership = lostMembership;
        ClaimLedger ledger = new ClaimLedger(nodeName, materializer, System::nanoTime);
        this.state =
                new GroupState(
                        materializer,
                        ledger,
                        new JoiningTree(data, journal, materializer),
                        this::isOwnEnginePossible);
        this.corosync = libraries();
        this.engine =
                new CorosyncEngine(
                        corosync,
                        Names.ofText(nodeName),
                        journal,
                        state,
                        durability,
                        this::pauseNanosMax);
        this.authors =
                new AuthorExchange(
                        ledger,
                        new AuthorExchange.Sink() {
                            @Override
                            public void add(LateAuthor late) {
                                addAll(new ArrayDeque<>(List.of(late)));
                            }

                            @Override
                            public void addAll(Queue<LateAuthor> unstored) {
                                engine.files.name(unstored, Names.ofText(nodeName));
                            }
                        });
        // The lines of this node enter its journal when they are logged, with their authors.
        this.logRecorder =
                new LogRecorder(
                        data,
                        materializer.tree().clusterLog(),
                        LogRecorder.notLoggedBy(
                                Names.ofText(nodeName),
                                materializer.tree().clusterLog(),
                                Instant.now().getEpochSecond()),
                        engine.files::copyLine);
        this.unshared =
                new UnsharedLines(
                        Names.ofText(nodeName),
                        () -> materializer.tree().clusterLog(),
                        line -> engine.submit(line, Author.UNKNOWN));
        this.ownEngine = new OwnEngineWatch(engine, watch, state::isEngineChanging);
        this.hostConfig = hostConfig;
        this.configuration =
                new ConfigReload(
                        new HostConfig(hostConfig),
                        materializer::tree,
                        engine::nodeId,
                        engine::configVersions,
                        corosync::reloadConfiguration,
                        (task, millis) -> watch.schedule(task, millis, TimeUnit.MILLISECONDS));
    }

    private long pauseNanosMax() {
        return configuration.pauseNanosMax();
    }

    private boolean isOwnEnginePossible() {
        return ownEngine.isPossible();
    }

    @Override
    public Sequencer sequencer() {
        return engine;
    }

    @Override
    public void begin(StatusEntries statusEntries) throws IOException {
        super.begin(statusEntries);
        if (detachment.isPresent()) {
            return;
        }
        state.index(); // digests every file now, so that no other node waits for it later
        configuration.follow();
        materializer.tree().listeners().add(configuration);
        engine.status.onReport(authors::refresh);
        engine.status.onNamesChange(authors::refresh);
        engine.start(statusEntries);
        authors.start(new ReportStore.OfDaemon(statusEntries));
        watch.execute(ownEngine::look);
        logCopy.start();
    }

    private long copyLog() throws IOException {
        List<LogLine> ring = engine.status.log();
        if (!ring.equals(copiedRing)) {
            List<LogLine> oldestFirst = new ArrayList<>(ring);
            Collections.reverse(oldestFirst);
            unshared.check(oldestFirst);
            if (logRecorder.record(oldestFirst)) {
                copiedRing = ring;
            }
        }
        return LOG_COPY_NANOS;
    }

    @Override
    protected boolean isReady() {
        return detachment.isPresent() || engine.files.isReady();
    }

    /** Like pmxcfs, it shows no address that a node has not announced. */
    @Override
    protected Configured configured() {
        Set<Integer> online = engine.status.online;
        ConfiguredCluster cluster = engine.cluster;
        List<MemberList.Member> members =
                cluster.nodes().stream()
                        .map(node ->
                                new MemberList.Member(
                                        node.name(), node.id(), online.contains(node.id()), null))
                        .toList();
        return members.isEmpty()
                ? Configured.NONE
                : new Configured(cluster.name(), cluster.version(), members);
    }

    @Override
    public Optional<List<LogLine>> log() {
        return Optional.of(engine.status.log());
    }

    @Override
    public Optional<String> clusterIdSeed() {
        List<Integer> configured =
                engine.cluster.nodes().stream().map(ConfiguredCluster.Node::id).toList();
        List<Integer> group = engine.files.readyMembers();
        return writesClusterId(engine.nodeId(), group, engine.present, configured)
                ? Optional.of(clusterIdSeed)
                : Optional.empty();
    }

    /**
     * The rule of pmxcfs: the lowest node of a group that has all nodes which Corosync reports, and
     * a majority of the configured ones. Quorum is not enough, since a QDevice or {@code pvecm
     * expected} can give it to nodes that have not seen the id.
     */
    static boolean writesClusterId(
            int self, List<Integer> group, Set<Integer> present, List<Integer> configured) {
        return group.indexOf(self) == 0
                && group.containsAll(present)
                && 2 * configured.stream().filter(present::contains).count() > configured.size();
    }

    @Override
    public void verify() throws RefusedException {
        if (!engine.files.isReady()) {
            throw refusalOfVerification(sequencer().isQuorate() ? Refusal.BUSY : Refusal.NO_QUORUM);
        }
        engine.files.process(group -> group.verify());
    }

    @Override
    public void moveLeader() throws RefusedException {
        throw new RefusedException(
                "this cluster uses Corosync, which has no leader to move",
                "any node can be stopped without moving a leader first");
    }

    @Override
    public void useConfig(byte[] corosyncConf) throws IOException {
        if (detachment.isPresent()) {
            return;
        }
        long running = engine.cluster.version();
        new HostConfig(hostConfig).replace(corosyncConf);
        // Each reload makes all members read their copies. Two reloads while the copies differ can
        // end the quorum permanently, so all get time to copy, and then reload in turns.
        LockSupport.parkNanos(COPYING_NANOS + engine.nodeId() % TURN_COUNT * TURN_NANOS);
        try {
            if (engine.cluster.version() == running) {
                corosync.reloadConfiguration();
            }
        } catch (CorosyncCallException e) {
            throw new IOException("Corosync has not read " + hostConfig + ": " + e.getMessage(), e);
        }
    }

    @Override
    public boolean fillJournal(long lastIndex) {
        return engine.files.fillJournal(lastIndex);
    }

    /** Lets the cluster compare this node's tree, as after any start. */
    @Override
    public void stateRestored() {
        engine.files.rejoin(
                "files in this node's data directory were deleted and have been recreated");
    }

    @Override
    public OrderStatus status() {
        MemberList membership = membership();
        FileGroupStatus known = engine.groupStatus;
        Optional<NodeLoss> loss = configuration.nodeLoss();
        CorosyncStatus cluster =
                new CorosyncStatus(
                        Objects.requireNonNullElse(membership.cluster(), ""),
                        membership.clusterVersion(),
                        engine.isQuorate(),
                        known.mode.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        trouble(known),
                        known.verificationCount,
                        known.verification(engine::nameOf),
                        known.synchronisation,
                        known.overwrittenChanges(engine::nameOf),
                        engine.ring,
                        loss.map(NodeLoss::blockedMillis).orElse(null),
                        loss.map(NodeLoss::fencingRisk).orElse(""));
        return new OrderStatus(
                        OrderStatus.Mode.COROSYNC,
                        cluster,
                        membership.members().stream()
                                .map(member -> statusOf(member, membership.clusterVersion()))
                                .toList())
                .with(authors.status(engine.status.online::contains));
    }

    private String trouble(FileGroupStatus known) {
        if (detachment.isPresent()) {
            return detachment.get();
        }
        if (lostMembership.isPresent() && state.joining.isPending()) {
            return lostMembership.get();
        }
        if (engine.isGone) {
            return engine.quorumTrouble()
                    + "; if Corosync exits immediately, %s is older than on the other nodes: copy it from one of them first, or, if they have removed this node, run 'jpmxcfs node separate'"
                            .formatted(hostConfig);
        }
        return Stream.of(known.trouble, engine.quorumTrouble(), configTrouble())
                .filter(line -> !line.isEmpty())
                .findFirst()
                .orElse("");
    }

    private OrderStatus.Member statusOf(MemberList.Member member, long version) {
        return OrderStatus.Member.of(
                member.name(),
                Integer.toUnsignedLong(member.id()),
                Objects.requireNonNullElse(member.address(), ""),
                member.id() == engine.nodeId(),
                member.isOnline(),
                member.isOnline() ? engine.status.clockAheadSeconds(member.id()) * 1_000L : null,
                member.isOnline() ? null : outdated(member.id(), version));
    }

    /** A Corosync that starts with an older file than the others have ends itself. */
    private String outdated(int id, long version) {
        return engine.members.stream()
                .filter(member -> member.nodeId() == id && !member.isJoined())
                .filter(member -> member.version() < version)
                .findFirst()
                .map(member ->
                        "Corosync on that node had config_version %d and the cluster has %d: copy %s to that node, then start Corosync there"
                                .formatted(member.version(), version, hostConfig))
                .orElse(null);
    }

    /** Why corosync.conf of the tree is not followed; empty when it is. */
    private String configTrouble() {
        if (!ownEngine.trouble().isEmpty()) {
            return ownEngine.trouble();
        }
        return state.joining.isPending()
                ? "this node has no tree yet, and is read-only until it has received the tree from another node"
                : configuration.trouble();
    }

    @Override
    public void close() {
        logCopy.close();
        authors.close();
        engine.close(); // early: while it applies entries, a listener uses the watch thread
        materializer.tree().listeners().remove(configuration);
        watch.shutdownNow();
    }

    private static Corosync libraries() throws IOException {
        try {
            return Corosync.load();
        } catch (CorosyncCallException missing) {
            throw new IOException(
                    missing.getMessage() + "; or run this node standalone with --local", missing);
        }
    }
}
