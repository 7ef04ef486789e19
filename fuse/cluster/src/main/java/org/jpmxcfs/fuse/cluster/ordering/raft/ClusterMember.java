package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.firewall.PortRules;
import org.jpmxcfs.fuse.cluster.membership.AddressProposals;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.membership.HostConfig;
import org.jpmxcfs.fuse.cluster.membership.MemberAddresses;
import org.jpmxcfs.fuse.cluster.membership.MemberEnrolment;
import org.jpmxcfs.fuse.cluster.membership.NewAddresses;
import org.jpmxcfs.fuse.cluster.membership.StoredMember;
import org.jpmxcfs.fuse.cluster.ordering.ClusterOrdering;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.MemberReport;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Mutation.VerificationAsked;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.LinkTable;
import org.jpmxcfs.transport.netty.LinkSettings;
import org.jpmxcfs.transport.netty.LoopThread;
import org.jpmxcfs.transport.netty.NettyLinks;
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
 * A member of a Raft cluster: starts, connects and stops its parts, follows corosync.conf, and says
 * how it is. {@link MemberExchange} has what members tell each other beside the journal, {@link
 * Rejoin} the replacement of a wrong state.
 */
public final class ClusterMember extends ClusterOrdering {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMember.class);
    private static final long ADDRESS_MILLIS = 5_000; // normally there is quorum by then

    /** A node that joins reads older versions of corosync.conf first, which do not name it yet. */
    private static final long REMOVAL_MILLIS = 3_000;

    private static final int ENROLMENT_THREADS = 2;
    private static final int ENROLMENT_QUEUE = 16;

    private final StoredMember stored;
    private final ClusterIdentity identity;
    private final ChronicleJournal journal;
    private final Materializer materializer;
    private final DataDirectory data;
    private final RollbackDetector rollback;

    private final LoopThread loop = new LoopThread("cluster");
    private final WatchThread watch = new WatchThread();
    private final ExecutorService enrolment =
            DaemonThreads.pool("enrolment", ENROLMENT_THREADS, ENROLMENT_QUEUE);

    private final MemberConfig config;
    private final MemberAddresses addresses;
    private final AddressProposals proposals;
    private final ClusterSequencer sequencer;
    private final SequencedFiles files;
    private final Rejoin rejoin;
    private final MemberExchange exchange;
    private volatile NettyLinks links; // null before begin() and after it failed
    private final SecondProcesses secondProcesses =
            new SecondProcesses(value -> links.publish(SecondProcesses.KEY, value));
    private String loggedRemoval = ""; // for the watch thread

    /**
     * Creates a member that has not begun; journal and materializer remain the caller's.
     *
     * @param data where journal and state are
     * @param hostConfig where corosync.conf is copied to, outside the mount; empty for nowhere
     * @param rollback opened with {@code journal}
     */
    public ClusterMember(
            StoredMember stored,
            ChronicleJournal journal,
            Materializer materializer,
            DataDirectory data,
            Durability durability,
            Optional<Path> hostConfig,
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
                        materializer::tree,
                        watch,
                        hostConfig.map(HostConfig::new),
                        new HostConfig(data.appliedCorosyncConf()),
                        this::named,
                        this::follow);
        MemberState state = new MemberState(materializer, data, this::applied, this::replaced);
        this.addresses = new MemberAddresses(stored, data, () -> links, watch);
        this.proposals = new AddressProposals(nodeId, addresses, () -> links, this::labelOf);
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
        this.rejoin =
                new Rejoin(
                        stored.marks(),
                        journal,
                        materializer,
                        data,
                        state,
                        sequencer,
                        watch,
                        config::reportMembers);
        this.exchange =
                new MemberExchange(
                        identity.link(),
                        materializer,
                        sequencer,
                        config,
                        loop.executor(),
                        watch,
                        rejoin,
                        () -> links);
    }

    // --- start and stop -------------------------------------------------------------------------

    @Override
    public void begin(StatusEntries statusEntries) throws IOException {
        rejoin.resume();
        super.begin(statusEntries);
        exchange.receiveInto(statusEntries);
        Events events = new Events();
        links =
                NettyLinks.evenIfPortIsTaken(
                        loop,
                        identity.link(),
                        stored.listenAt(),
                        LinkSettings.defaults(),
                        events,
                        newEnrolment());
        links.keepHostNamesIn(stored.directory().resolve("hosts"));
        statusEntries.publishTo(exchange::publishStatusEntry);
        sequencer.setTargets(this::targetOf);
        sequencer.start(links, events);
        materializer.tree().listeners().add(config);
        watch.execute(config::follow);
        watch.executeLater(this::warnOfAddress, ADDRESS_MILLIS);
        loop.executor().execute(exchange::round);
    }

    private void follow(List<Member> members) {
        config.current().ifPresent(addresses::follow);
        sequencer.setWantedMembers(members);
        watch.executeLater(this::warnOfRemoval, REMOVAL_MILLIS);
    }

    private void warnOfRemoval() {
        String trouble = facts().removalTrouble();
        if (!trouble.isEmpty() && !trouble.equals(loggedRemoval)) {
            LOG.warn(trouble);
        }
        loggedRemoval = trouble;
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
        return sequencer.trouble().isEmpty()
                && exclusionTrouble().isEmpty()
                && 2 * failed < others.size() + 1;
    }

    @Override
    public void stopSyncing() {
        // Where the cluster has decided to use another engine, this one needs no further leader.
        if (links != null && !materializer.tree().isSealed()) {
            sequencer.transferLeadership();
        }
    }

    /** Hands leadership over where possible, then stops; waits for a write that is under way. */
    @Override
    public void close() {
        materializer.tree().listeners().remove(config);
        enrolment.shutdownNow();
        watch.close();
        stopSyncing();
        sequencer.close();
        if (links != null) {
            exchange.publishNewQuorum(); // or the others would take the stop for a stall
            links.close();
        }
        loop.close();
        if (journal.isHandedOver()) {
            return;
        }
        try {
            journal.sync(journal.lastIndex()); // a power failure must not take it behind the record
            rollback.stopped();
        } catch (JournalException e) {
            LOG.debug("the next start takes this stop for a kill", e);
        }
    }

    // --- changes and commands -------------------------------------------------------------------

    @Override
    public Sequencer sequencer() {
        return sequencer;
    }

    /**
     * The member to which a mutation moves a guest, since a migration continues there at once. It
     * is 0 for other mutations.
     */
    private int targetOf(Mutation mutation) {
        if (!(mutation instanceof Mutation.Rename rename)) {
            return 0;
        }
        String node = nodeOfGuest(rename.from()).isEmpty() ? "" : nodeOfGuest(rename.to());
        if (node.isEmpty()) {
            return 0;
        }
        return sequencer.status().members().stream()
                .filter(member -> member.name().equals(node))
                .mapToInt(Member::id)
                .filter(id -> id != identity.link().nodeId())
                .findFirst()
                .orElse(0);
    }

    private String nodeOfGuest(Location at) {
        String path = materializer.tree().pathOf(at);
        GuestPath guest = path == null ? null : GuestPath.parse(path);
        return guest == null ? "" : guest.node();
    }

    @Override
    public long keptFrom(long index) {
        sequencer.allowDropUpTo(index - 1);
        // A reader may still have needed released entries when the engine dropped them.
        return Math.min(index, stored.marks().mark().index() + 1);
    }

    /** A follower keeps entries, too: it may lead when a member returns. */
    @Override
    public long sharedIndex() {
        return exchange.reports()
                .appliedByAll(
                        sequencer.status().members().stream()
                                .map(Member::id)
                                .filter(id -> id != identity.link().nodeId())
                                .toList());
    }

    @Override
    public boolean withholdUpTo(long index) {
        sequencer.withholdUpTo(index);
        return stored.marks().mark().index() >= index;
    }

    /** The journal begins after the segments that are lost. */
    @Override
    public void stateRestored() {
        sequencer.allowDropUpTo(journal.firstIndex() - 1);
    }

    /** {@inheritDoc} All members have the same seed, so any node may write. */
    @Override
    public Optional<String> clusterIdSeed() {
        boolean hasTree = config.current().isPresent();
        return identity.kind() == Kind.NODE && hasTree && sequencer.isQuorate()
                ? Optional.of(identity.link().clusterId())
                : Optional.empty();
    }

    @Override
    public void verify() throws RefusedException {
        Outcome outcome = sequencer.submit(new VerificationAsked());
        if (!outcome.isDone()) {
            throw refusalOfVerification(outcome.refusal());
        }
    }

    @Override
    public void connectAt(Map<String, String> wanted) throws RefusedException {
        Optional<CorosyncConf> current = config.current();
        if (current.isEmpty()) {
            throw new RefusedException(
                    "this node has no valid corosync.conf yet", "'jpmxcfs health' says why");
        }
        proposals.propose(new NewAddresses(wanted), current.get());
    }

    @Override
    public List<String> obstaclesAt(Map<String, String> wanted) throws RefusedException {
        return proposals.obstacles(new NewAddresses(wanted));
    }

    @Override
    public void moveLeader() throws RefusedException {
        LeaderMove.requirePossible(sequencer.status(), this::isLinked);
        if (!sequencer.transferLeadership()) {
            throw new RefusedException(
                    "no other member has caught up in time to take over as leader",
                    "try again when 'jpmxcfs cluster status' shows no lag");
        }
    }

    /** {@inheritDoc} Of the file, only the addresses are used. */
    @Override
    public void useConfig(byte[] corosyncConf) throws IOException {
        addresses.fallBackOn(CorosyncConf.parse(corosyncConf));
    }

    // --- status ---------------------------------------------------------------------------------

    private Map<Integer, LinkStatus> linkStatus() {
        NettyLinks present = links;
        return present == null ? Map.of() : present.status();
    }

    private boolean isLinked(int member) {
        LinkStatus link = linkStatus().get(member);
        return link != null && link.isUp();
    }

    private Optional<String> exclusionTrouble() {
        return Optional.ofNullable(links).flatMap(NettyLinks::exclusionTrouble);
    }

    @Override
    public OrderStatus status() {
        return facts().asStatus();
    }

    private ClusterFacts facts() {
        ClusterStatus now = sequencer.status();
        return new ClusterFacts(
                identity,
                now,
                config.current(),
                linkStatus(),
                exchange.reports(),
                exchange.verification(),
                exchange.ownReport(System.currentTimeMillis()),
                trouble(),
                sequencer.warning().orElse(""),
                fencingRisk(now.members()),
                sequencer.quorumLossesLastDay(),
                sequencer.electionsLastDay());
    }

    private String fencingRisk(List<Member> members) {
        LinkTable table = config.current().map(CorosyncConf::links).orElse(LinkTable.EMPTY);
        try {
            return members.stream()
                    .filter(member -> member.id() == identity.link().nodeId())
                    .map(self -> PortRules.risk(files::read, self, members, table))
                    .collect(Collectors.joining());
        } catch (UncheckedIOException | IllegalStateException damaged) {
            return ""; // the rest of the status is needed even more
        }
    }

    private String trouble() {
        NettyLinks present = links;
        String ofRejoin = rejoin.trouble();
        if (!ofRejoin.isEmpty()) {
            return ofRejoin;
        }
        String ofConfig = config.trouble();
        if (present == null || !ofConfig.isEmpty()) {
            return ofConfig;
        }
        String ofAddress = addressTrouble();
        return exclusionTrouble()
                .or(() -> Optional.of(ofAddress).filter(text -> !text.isEmpty()))
                .or(() -> secondProcesses.warning(this::isLinked))
                .or(present::listenTrouble)
                .or(present::dateTrouble)
                .orElse("");
    }

    private String addressTrouble() {
        return sequencer.isQuorate() || exclusionTrouble().isPresent()
                ? ""
                : addresses.trouble(identity.link().nodeName(), linkStatus().values());
    }

    private String labelOf(int member) {
        return sequencer.status().labelOf(member);
    }

    @Override
    protected Configured configured() {
        return config.current()
                .map(conf ->
                        new Configured(
                                conf.clusterName(),
                                conf.configVersion(),
                                shownMembers()
                                        .filter(member -> member.kind() == Kind.NODE)
                                        .map(this::shown)
                                        .toList()))
                .orElse(Configured.NONE);
    }

    /**
     * The configured members, and the voters whose removal waits. HA would fence a node that is not
     * shown, and so end the quorum.
     */
    private Stream<Member> shownMembers() {
        List<Member> configured = config.members();
        Set<Integer> configuredIds =
                configured.stream().map(Member::id).collect(Collectors.toSet());
        Stream<Member> waiting =
                sequencer.status().committedMembers().stream()
                        .filter(Member::voter)
                        .filter(voter -> !configuredIds.contains(voter.id()));
        return Stream.concat(configured.stream(), waiting);
    }

    /** A configured member, with its present name until it has started with the next one. */
    private Member named(Member configured) {
        String present = sequencer.status().nameOf(configured.id());
        boolean isSelf = configured.id() == identity.link().nodeId();
        String runsAs =
                isSelf
                        ? identity.link().nodeName()
                        : exchange.reports()
                                .of(configured.id())
                                .map(MemberReport::runsAs)
                                .orElse(null);
        return present.isEmpty() || configured.name().equals(runsAs)
                ? configured
                : configured.withName(present);
    }

    /** As in pmxcfs, a node is online for itself also without quorum. */
    private MemberList.Member shown(Member member) {
        boolean isSelf = member.id() == identity.link().nodeId();
        boolean isOnline = isSelf || exchange.reports().isPresumedOnline(member.id());
        return new MemberList.Member(member.name(), member.id(), isOnline, member.address());
    }

    // --- events ---------------------------------------------------------------------------------

    private void applied(Entry entry, Outcome outcome) {
        exchange.applied(entry, outcome);
    }

    private void replaced() {
        loop.executor().execute(exchange::replaced);
    }

    /** Logs what happens in the cluster, and passes it on; on the loop thread. */
    private final class Events implements ClusterListener, LinkListener {
        private ClusterStatus last; // null before the first

        @Override
        public void received(int from, Message message) {
            sequencer.received(from, message);
        }

        @Override
        public void published(int from, String key, byte[] value) {
            switch (key) {
                case AddressProposals.PROPOSAL_KEY -> proposals.onProposal(from, value);
                case AddressProposals.ANSWER_KEY -> proposals.onAnswer(from, value);
                case SecondProcesses.KEY -> secondProcesses.onPublished(from, value);
                default -> exchange.received(from, key, value);
            }
        }

        @Override
        public void restarted(int member) {
            exchange.restarted(member);
            secondProcesses.onRestarted(member);
        }

        @Override
        public void duplicated(int member, String warning) {
            secondProcesses.onNoticed(member, warning);
        }

        @Override
        public void contradicted(long fromIndex) {
            exchange.contradicted(fromIndex);
        }

        @Override
        public void changed(int member, boolean isUp) {
            sequencer.changed(member, isUp);
            exchange.linkChanged(member, isUp);
            LOG.info(
                    "node {} is {}",
                    sequencer.status().labelOf(member),
                    isUp ? "online" : "offline");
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
                LOG.info(
                        "node {} is the Raft leader (term {})",
                        status.labelOf(status.leader()),
                        status.term());
            }
            if (!status.trouble().isEmpty() && (last == null || last.trouble().isEmpty())) {
                LOG.error("this node is not participating in the cluster: {}", status.trouble());
            }
            if (last != null && !status.committedMembers().equals(last.committedMembers())) {
                watch.executeLater(ClusterMember.this::warnOfRemoval, REMOVAL_MILLIS);
            }
            last = status;
            exchange.statusChanged(status);
        }
    }
}
