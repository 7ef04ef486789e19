package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.status.MemberReport;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.tree.ChecksumRestart;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.broadcast.StatusReceiver;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.raft.node.Alarm;
import org.jpmxcfs.transport.raft.node.ClusterSequencer;
import org.jpmxcfs.transport.raft.node.ClusterStatus;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What members publish beside the journal: reports about themselves, checksums and digests of their
 * states, and Proxmox's status entries. A member that finds its state outvoted joins again.
 *
 * <p>Events come on the loop thread. Any thread may ask and publish.
 */
final class MemberExchange {
    private static final Logger LOG = LoggerFactory.getLogger(MemberExchange.class);

    // Keys of what members publish; those of status entries begin with the last one.
    private static final String REPORT_KEY = "r";
    private static final String CHECKSUMS_KEY = "c";
    private static final String DIGEST_KEY = "d";
    private static final char STATUS = 's';

    /** Each member sends to all others in a round, so rounds are a second longer for this many. */
    private static final int MEMBERS_PER_SECOND = 16;

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10); // without news
    private static final long STATUS_MILLIS = 120; // after that time it has the newest indexes

    private final LinkIdentity identity;
    private final Materializer materializer;
    private final ClusterSequencer sequencer;
    private final MemberConfig config;
    private final WatchThread watch;
    private final Rejoin rejoin;
    private final Supplier<NettyLinks> links;
    private final MemberReports reports = new MemberReports();
    private final Divergence divergence;
    private final ClusterVerification verification;
    private final Alarm nextRound;
    private volatile StatusReceiver entries; // null before receiveInto()

    // Written by the watch thread.
    private volatile MemberReport announced = MemberReport.NONE;
    private volatile long announcedNanos;

    // For the loop thread.
    private int promptReports; // go out in each round, so that others compare the clocks
    private List<Integer> voters = List.of();

    /** Publishes nothing before the first {@link #round}. */
    MemberExchange(
            LinkIdentity identity,
            Materializer materializer,
            ClusterSequencer sequencer,
            MemberConfig config,
            ScheduledExecutorService loop,
            WatchThread watch,
            Rejoin rejoin,
            Supplier<NettyLinks> links) {
        this.identity = identity;
        this.materializer = materializer;
        this.sequencer = sequencer;
        this.config = config;
        this.watch = watch;
        this.rejoin = rejoin;
        this.links = links;
        this.nextRound = new Alarm(loop, this::round);
        this.divergence = new Divergence(identity.nodeId(), new Resync());
        materializer.repair().onFailure(divergence::onUnreadable);
        this.verification =
                new ClusterVerification(
                        identity.nodeId(),
                        materializer,
                        watch,
                        () -> loop.execute(this::publishDigest));
    }

    /** Passes the status entries of other members to these; before the links are opened. */
    void receiveInto(StatusEntries statusEntries) {
        entries = new StatusReceiver(statusEntries, id -> sequencer.status().nameOf(id));
    }

    void publishStatusEntry(String key, byte[] value) {
        if (StatusEntries.isSample(key)) {
            links.get().publishOnce(STATUS + key, value);
        } else {
            links.get().publish(STATUS + key, value);
        }
    }

    MemberReports reports() {
        return reports;
    }

    ClusterVerification verification() {
        return verification;
    }

    /** What this member says about itself now. */
    MemberReport ownReport(long timeMillis) {
        return ClusterFacts.report(
                timeMillis, sequencer, divergence.isDivergent(), identity, reports);
    }

    // --- events ---------------------------------------------------------------------------------

    /** Another member has published a value. */
    void received(int from, String key, byte[] value) {
        switch (key) {
            case REPORT_KEY -> reports.receive(from, sequencer.status().labelOf(from), value);
            case CHECKSUMS_KEY -> divergence.onReceived(from, value);
            case DIGEST_KEY -> verification.received(from, value);
            default -> {
                if (key.charAt(0) == STATUS && key.length() > 1) {
                    entries.receive(from, key.substring(1), value);
                }
            }
        }
    }

    void restarted(int member) {
        reports.forget(member);
        divergence.forget(member);
        verification.forget(member);
        entries.restarted(member);
    }

    void linkChanged(int member, boolean isUp) {
        reports.linkChanged(member, isUp);
        if (isUp) {
            promptReports = MemberReports.CLOCKS_COMPARED; // it may know nothing of this one
            // The member has got the newest report. While that is fresh, further links can wait.
            long nowNanos = System.nanoTime();
            nextRound.set(announcedNanos + roundNanos() / 8 - nowNanos, nowNanos);
        }
    }

    void statusChanged(ClusterStatus status) {
        voters = status.members().stream().filter(Member::voter).map(Member::id).toList();
        divergence.setVoters(voters);
        entries.namesChanged();
        watch.execute(this::publishNewQuorum);
    }

    /** This member has applied an entry. */
    void applied(Entry entry, Outcome outcome) {
        divergence.onApplied(entry.index(), materializer.tree().checksum());
        if (ChecksumRestart.isIn(entry)) {
            divergence.onRestarted();
        }
        verification.applied(entry);
        if (outcome.isDone() && materializer.tree().isSealed()) {
            // The others wait to hear that this member has applied the decision.
            watch.executeLater(this::publishReport, STATUS_MILLIS);
        }
    }

    /** A snapshot has replaced this member's state. */
    void replaced() {
        divergence.onReplaced();
        verification.replaced();
        rejoin.finish();
        watch.execute(this::publishNewQuorum);
    }

    /** The leader has other entries from this one on than this member has applied. */
    void contradicted(long fromIndex) {
        rejoin.changesLost(fromIndex);
        divergence.requestResync(
                "CRITICAL: this node has changes that the cluster lacks, from entry %d on, because a member lost power or was restored from an older copy: this node's tree is backed up in its data directory"
                        .formatted(fromIndex));
    }

    // --- each round -----------------------------------------------------------------------------

    /** Sends other members what is new, and compares the states; repeats while one is linked. */
    void round() {
        try {
            if (config.isReportDue()) {
                watch.execute(config::reportMembers);
            }
            if (isReportDue()) {
                promptReports = Math.max(0, promptReports - 1);
                watch.execute(this::publishReport);
            }
            divergence.compare();
            publishDigest();
            if (verification.isOutvoted(voters)) {
                divergence.onOutvoted(
                        "the contents of this node's tree differ from those of the majority",
                        verification.index());
            }
        } catch (RuntimeException e) {
            LOG.error("the trees of the nodes could not be compared; retrying", e);
        }
        if (reports.hasLinks()) {
            nextRound.set(roundNanos(), System.nanoTime());
        }
    }

    private long roundNanos() {
        return TimeUnit.SECONDS.toNanos(1 + Math.max(0, voters.size() - 1) / MEMBERS_PER_SECOND);
    }

    private void publishDigest() {
        if (sequencer.isQuorate() && !sequencer.isBehind()) {
            verification.answer().ifPresent(digest -> links.get().publish(DIGEST_KEY, digest));
        }
    }

    /** Whether this node has to say something else than at last, or has been silent for long. */
    private boolean isReportDue() {
        MemberReport last = announced;
        return promptReports > 0
                || System.nanoTime() - announcedNanos >= REPORT_NANOS
                || last.timeMillis() == null
                || !last.equals(ownReport(last.timeMillis()));
    }

    private void publishReport() {
        try {
            MemberReport report = ownReport(System.currentTimeMillis());
            announced = report;
            announcedNanos = System.nanoTime();
            links.get().publish(REPORT_KEY, StatusJson.bytes(report));
        } catch (RuntimeException e) {
            LOG.error("cannot send the status of this node to the other nodes", e);
        }
    }

    /** Others show this member as online by its quorum, so that news does not wait for a round. */
    void publishNewQuorum() {
        if (!Boolean.valueOf(sequencer.isQuorate()).equals(announced.quorate())) {
            publishReport();
        }
    }

    /** Replaces a wrong state by that of another member. */
    private final class Resync implements Divergence.Remedy {
        @Override
        public void publish(byte[] value) {
            links.get().publish(CHECKSUMS_KEY, value);
        }

        @Override
        public void resync() {
            rejoin.begin();
        }

        @Override
        public boolean isMajorityElsewhere() {
            return 2 * voters.stream().filter(reports::isOnline).count() > voters.size();
        }
    }
}
