package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.materializer.views.Bookkeeping;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.OwnDiskSync;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.WaitLimit;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.cpg.ClusterMap;
import org.jpmxcfs.transport.corosync.cpg.Corosync;
import org.jpmxcfs.transport.corosync.cpg.CorosyncCallException;
import org.jpmxcfs.transport.corosync.cpg.QuorumTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of the groups of a Corosync cluster. One thread connects, reconnects after the end of
 * Corosync or of a membership, and keeps the time. The threads of the connections handle all input.
 *
 * <p>A change is sent to all members, and answered when it has come back and was applied here. It
 * cannot be withdrawn: after a timeout, all members may still apply it.
 */
final class CorosyncEngine implements Sequencer {
    private static final Logger LOG = LoggerFactory.getLogger(CorosyncEngine.class);
    private static final long CONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SEND_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long STOP_MILLIS = 10_000;

    private static final String NO_PROVIDER =
            "Corosync has no quorum provider, so this node is read-only: add 'quorum { provider:"
                    + " corosync_votequorum }' to corosync.conf, and restart Corosync on all nodes";

    private final Corosync corosync;
    private final GroupState tree;
    private final Journal journal;
    private final Durability durability;
    private final OwnDiskSync ownDisk;
    final FileGroupStatus groupStatus = new FileGroupStatus();
    private final ExecutorService digests =
            Executors.newSingleThreadExecutor(DaemonThreads.factory("corosync-digest"));
    final FileGroupDriver files;
    final StatusGroupDriver status;
    private final Thread thread =
            DaemonThreads.create("corosync", ClusterMap.STACK_BYTES, this::run);
    private final Semaphore wakeUps = new Semaphore(0); // the thread has something to do
    private QuorumTracker quorum; // by the thread
    private ClusterMap map; // by the thread
    private volatile boolean isStopping;
    private volatile boolean hasQuorumEnded;
    volatile boolean hasQuorum; // reported by Corosync; isQuorate() needs more than that
    volatile long ring; // number of the present membership; 0 before the first
    volatile Set<Integer> present = Set.of(); // ids of the nodes whose Corosync this one reaches
    volatile ConfiguredCluster cluster = ConfiguredCluster.UNKNOWN; // as Corosync runs it
    volatile List<ClusterMap.Member> members = List.of(); // empty while Corosync is not reached
    private volatile boolean hasProvider = true;
    volatile boolean isGone;
    private volatile Runnable quorumListener = () -> {};
    private boolean reportedQuorum; // to the listener; by the thread
    private String lastTrouble = ""; // by the thread

    CorosyncEngine(
            Corosync corosync,
            String nodeName,
            Journal journal,
            GroupState tree,
            Durability durability,
            LongSupplier pauseNanosMax) {
        this.corosync = corosync;
        this.tree = tree;
        this.status = new StatusGroupDriver(nodeName, wakeUps::release);
        this.files =
                new FileGroupDriver(
                        tree,
                        new FollowedTree(journal, tree),
                        digests,
                        wakeUps::release,
                        groupStatus,
                        pauseNanosMax);
        this.journal = journal;
        this.durability = durability;
        this.ownDisk = new OwnDiskSync(journal, index -> synced(index, Outcome.done()));
    }

    /** Begins to connect; returns at once. */
    void start(StatusEntries entries) {
        status.begin(entries);
        thread.start();
    }

    @Override
    public Outcome submit(Mutation mutation, Author by) {
        if (mutation instanceof Mutation.LogMessage message) {
            if (!Bookkeeping.includes(message.tag(), message.text())) {
                status.log(message); // sent to all nodes, and kept in this node's journal
            }
            return files.log(by, message);
        }
        if (isStopping) {
            return Outcome.refused(Refusal.IO_ERROR);
        }
        if (!isQuorate()) {
            return Outcome.refused(
                    Objects.requireNonNullElse(files.diskRefusal, Refusal.NO_QUORUM));
        }
        GroupState.Request request = tree.request(mutation);
        if (request.refusal() != null) {
            return Outcome.refused(request.refusal());
        }
        Outcome outcome = files.submit(request.changes(), by);
        if (outcome.count() > 0 && !(mutation instanceof Mutation.Write)) {
            outcome = Outcome.done(); // a file grows by a write of zeros, which has no author
        }
        return durability == Durability.ALWAYS && outcome.isDone()
                ? synced(journal.lastIndex(), outcome)
                : outcome;
    }

    @Override
    public Outcome sync(WaitLimit limit) {
        return ownDisk.await(journal.lastIndex(), limit);
    }

    private Outcome synced(long index, Outcome outcome) {
        try {
            journal.sync(index);
            return outcome;
        } catch (JournalException e) {
            return Outcome.refused(Refusal.IO_ERROR);
        }
    }

    @Override
    public boolean isWaiting() {
        return true;
    }

    /** {@code config_version} that the Corosync of each present member runs, by its node's name. */
    Map<String, Long> configVersions() {
        return members.stream()
                .filter(ClusterMap.Member::isJoined)
                .collect(
                        Collectors.toMap(
                                member -> nameOf(member.nodeId()),
                                ClusterMap.Member::version,
                                Math::min));
    }

    @Override
    public Optional<String> trouble() {
        return Optional.of(groupStatus.trouble).filter(line -> !line.isEmpty());
    }

    /** Why Corosync gives this node no quorum, in one line; empty while it can. */
    String quorumTrouble() {
        if (isGone) {
            return "Corosync is not running on this node: start it with 'systemctl start corosync'";
        }
        return hasProvider ? "" : NO_PROVIDER;
    }

    /** Whether Corosync runs and has a quorum here, and this node has the cluster's tree. */
    @Override
    public boolean isQuorate() {
        return hasQuorum
                && !isStopping
                && !tree.joining.isPending()
                && files.isLargeEnough
                && groupStatus.trouble.isEmpty();
    }

    @Override
    public void onQuorumChange(Runnable listener) {
        quorumListener = listener;
    }

    /** This node's id; 0 until Corosync was reached for the first time. */
    int nodeId() {
        return files.link.nodeId;
    }

    /** Leaves the groups and ends all connections, within 10 s. */
    @Override
    public void close() {
        isStopping = true;
        files.abandonCallers();
        wakeUps.release();
        DaemonThreads.join(thread, STOP_MILLIS);
        files.close();
        digests.shutdownNow();
    }

    private void run() {
        try {
            while (!isStopping) {
                connect();
                boolean isSending = files.tick() | status.tick();
                boolean isJoining = tree.joining.isPending();
                if (isJoining && hasQuorum) {
                    files.settleJoin(present);
                }
                reportQuorum();
                boolean isSettled = isConnected() && !isJoining;
                long nanos = isSettled ? TICK_NANOS : CONNECT_NANOS;
                wakeUps.tryAcquire(isSending ? SEND_AGAIN_NANOS : nanos, TimeUnit.NANOSECONDS);
                wakeUps.drainPermits();
            }
        } catch (Throwable broken) {
            LOG.error(
                    "this node has stopped maintaining its connections to Corosync after an unexpected error; restart jpmxcfs",
                    broken);
        } finally {
            disconnect();
        }
    }

    private void reportQuorum() {
        boolean now = isQuorate();
        if (now != reportedQuorum) {
            reportedQuorum = now;
            quorumListener.run();
        }
    }

    private void connect() {
        files.link.closeDropped();
        status.link.closeDropped();
        if (hasQuorumEnded) {
            hasQuorumEnded = false;
            quorum = null;
        }
        try {
            followMap();
            if (quorum == null) {
                quorum = new QuorumTracker(corosync, new QuorumEvents());
                hasProvider = quorum.hasProvider();
                if (!hasProvider) {
                    LOG.error(NO_PROVIDER);
                }
            }
            files.link.connectIfDue(corosync);
            status.link.connectIfDue(corosync);
            isGone = false;
            lastTrouble = "";
        } catch (CorosyncCallException e) {
            isGone = e.isGone();
            if (!e.getMessage().equals(lastTrouble)) {
                lastTrouble = e.getMessage();
                LOG.warn("waiting for Corosync: {}", lastTrouble);
            }
        }
    }

    private void followMap() throws CorosyncCallException {
        if (map == null) {
            map = new ClusterMap(corosync);
        }
        try {
            if (map.refresh()) {
                cluster = map.cluster();
                members = map.members();
                status.configured(cluster);
            }
        } catch (CorosyncCallException ended) {
            map.close();
            map = null;
            members = List.of();
            throw ended;
        }
    }

    private boolean isConnected() {
        return quorum != null && map != null && files.link.isSettled() && status.link.isSettled();
    }

    private void disconnect() {
        files.link.close();
        status.link.close();
        if (quorum != null) {
            quorum.close();
        }
        if (map != null) {
            map.close();
        }
    }

    String nameOf(int id) {
        String name = cluster.nameOf(id);
        return name.isEmpty() ? "node " + Integer.toUnsignedString(id) : name;
    }

    private void setQuorate(boolean quorate) {
        if (hasQuorum != quorate) {
            LOG.info(
                    quorate
                            ? "the cluster has quorum: changes are accepted"
                            : "the cluster has no quorum: read-only");
        }
        // A client that sees quorum may write at once, so the group learns of quorum first.
        hasQuorum &= quorate;
        files.process(group -> group.setQuorate(quorate));
        hasQuorum = quorate;
        wakeUps.release();
    }

    private final class QuorumEvents implements QuorumTracker.Listener {
        @Override
        public void changed(boolean quorate, long newRing, List<Integer> nodeIds) {
            ring = newRing;
            present = Set.copyOf(nodeIds);
            setQuorate(quorate);
        }

        @Override
        public void lost(String reason) {
            setQuorate(false);
            hasQuorumEnded = true;
            wakeUps.release();
        }
    }
}
