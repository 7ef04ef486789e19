package org.jpmxcfs.fuse.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jpmxcfs.fuse.backup.BackupRecord;
import org.jpmxcfs.fuse.status.AuthorStatus;
import org.jpmxcfs.fuse.status.CorosyncStatus;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.log.util.Plural;

/** The problems of a node, found in its status and on its disk. */
public final class HealthReport {
    /** The levels of monitoring plugins, the worst last. */
    public enum Level {
        OK(0),
        WARNING(1),
        UNKNOWN(3),
        CRITICAL(2);

        private final int exitStatus;

        Level(int exitStatus) {
            this.exitStatus = exitStatus;
        }

        public int exitStatus() {
            return exitStatus;
        }
    }

    public record Finding(Level level, String text) {}

    // The status of HA services may wait ten minutes; longer means that nothing is written.
    private static final Duration LAG_MAX = Duration.ofMinutes(15);
    private static final long LAG_ENTRIES_MAX = 10_000;

    private static final Duration SYNC_MAX = Duration.ofSeconds(8);

    // Several times the longest sync window.
    private static final Duration UNSYNCED_MAX = Duration.ofSeconds(60);
    private static final long ROOM_WARNING_BYTES = 512L << 20;
    private static final long ROOM_CRITICAL_BYTES = 64L << 20;
    private static final int CERTIFICATE_WARNING_DAYS = 30;
    private static final int CERTIFICATE_CRITICAL_DAYS = 7;

    private final List<Finding> findings = new ArrayList<>();

    Level level() {
        return findings.stream().map(Finding::level).max(Level::compareTo).orElse(Level.OK);
    }

    List<Finding> findings() {
        return findings.stream().sorted((a, b) -> b.level().compareTo(a.level())).toList();
    }

    public Health verdict() {
        return new Health(level(), findings());
    }

    void addRoom(long usableBytes) {
        if (usableBytes < ROOM_WARNING_BYTES) {
            add(
                    usableBytes < ROOM_CRITICAL_BYTES ? Level.CRITICAL : Level.WARNING,
                    "%d MiB left on the disk".formatted(usableBytes >> 20));
        }
    }

    void addBackup(BackupRecord record, long nowSeconds) {
        record.warning(nowSeconds).ifPresent(text -> add(Level.WARNING, text));
        if (record.sharedDirectory() != null) {
            add(
                    Level.WARNING,
                    "another machine keeps backups in %s under this node's name: give each machine a directory of its own"
                            .formatted(record.sharedDirectory()));
        }
    }

    /**
     * Reports guests that run on this machine and have no configuration, as after {@code pvecm add
     * --force}: Proxmox shows them nowhere, and backs none of them up.
     */
    void addUnknownGuests(Collection<Long> ids) {
        if (!ids.isEmpty()) {
            add(
                    Level.CRITICAL,
                    "guests run here and have no configuration in the cluster: %s; see 'jpmxcfs node adopt --dry-run'"
                            .formatted(ids.toString().replaceAll("[\\[\\]]", "")));
        }
    }

    void addStatus(NodeStatus status, long nowSeconds) {
        status.troubles().forEach(text -> add(Level.CRITICAL, text));
        status.notes().forEach(text -> add(Level.WARNING, text));
        if (status.journal() != null
                && status.journal().runningSyncMillis() > SYNC_MAX.toMillis()) {
            add(
                    Level.WARNING,
                    "a sync of the journal has taken %d s so far: most likely the disk of the data directory hangs; see 'dmesg'"
                            .formatted(status.journal().runningSyncMillis() / 1_000));
        } else if (status.journal() != null
                && status.journal().oldestUnsyncedMillis() > UNSYNCED_MAX.toMillis()) {
            long seconds = status.journal().oldestUnsyncedMillis() / 1_000;
            add(Level.WARNING, "changes have waited for the disk for %d s".formatted(seconds));
        }
        if (status.database() != null && status.database().lagMillis() > LAG_MAX.toMillis()) {
            long seconds = status.database().lagMillis() / 1_000;
            add(Level.WARNING, "the database lags by %d s".formatted(seconds));
        }
        if (status.order().cluster() instanceof CorosyncStatus corosync) {
            addOverwritten(corosync, status.order().authors());
        }
        if (status.order().cluster() instanceof RaftStatus raft) {
            addLastDay(raft);
            if (Boolean.FALSE.equals(status.quorate()) && status.order().members().isEmpty()) {
                add(
                        Level.WARNING,
                        "no member has sent this node the tree yet: start the others; if they have removed this node or run 'cluster recover', see docs/nodes.md#let-a-member-join-again");
            }
        }
        if (status.tree() != null && status.tree().hasUnknownChecksum()) {
            addUnknownChecksum(status.order());
        }
        // A node without quorum gets no reports, so it cannot tell who sends them.
        if (status.order().authors() != null && !Boolean.FALSE.equals(status.quorate())) {
            addAuthors(status.order().authors());
        }
        List<OrderStatus.Member> members = status.order().members();
        members.forEach(member -> addMember(member, nowSeconds));
        long nodes = members.stream().filter(member -> member.kind() == null).count();
        if (nodes % 2 == 1 && members.stream().anyMatch(OrderStatus.Member::isWitness)) {
            add(
                    Level.WARNING,
                    "the cluster has a witness and %s: it helps only with an even number, so remove it with 'jpmxcfs cluster remove'"
                            .formatted(Plural.of(nodes, "node")));
        }
    }

    /** Only Raft members compare their checksums, so elsewhere it is a remark. */
    private void addUnknownChecksum(OrderStatus order) {
        String unknown = "the checksum of the tree is unknown";
        if (order.cluster() instanceof RaftStatus) {
            add(
                    Level.WARNING,
                    "%s, so only 'jpmxcfs cluster status --verify' detects divergence; it restarts within seconds while this node has quorum"
                            .formatted(unknown));
        } else if (order.mode() != OrderStatus.Mode.PAST) {
            add(Level.OK, unknown + "; it restarts within seconds while this node takes changes");
        }
    }

    /** A node need not have an observer, and one that is stopped raises its own alarm. */
    private void addAuthors(AuthorStatus authors) {
        Level level = authors.trouble().isEmpty() ? Level.OK : Level.WARNING;
        authors.remarks().forEach(text -> add(level, text));
    }

    /** A remark, not a warning: what has ended needs no remedy now, and restarts cause both. */
    private void addLastDay(RaftStatus cluster) {
        int losses = Objects.requireNonNullElse(cluster.quorumLossesLastDay(), 0);
        int elections = Objects.requireNonNullElse(cluster.electionsLastDay(), 0);
        if (losses + elections > 0) {
            add(
                    Level.OK,
                    "%s and %s in the last day"
                            .formatted(
                                    Plural.of(elections, "election"),
                                    Plural.of(losses, "quorum outage")));
        }
    }

    /** Only the journal of the node that has made the changes can have them. */
    private void addOverwritten(CorosyncStatus cluster, AuthorStatus authors) {
        for (Map.Entry<String, Long> removed : cluster.overwrittenChanges().entrySet()) {
            String node = removed.getKey();
            String advice =
                    authors != null && authors.hasNeverReported(node)
                            ? "no observer is known there, so they may have to be made again"
                            : "see 'jpmxcfs history --superseded' there";
            add(
                    Level.WARNING,
                    "a merge has removed %s of %s: %s"
                            .formatted(Plural.of(removed.getValue(), "change"), node, advice));
        }
    }

    private void addMember(OrderStatus.Member member, long nowSeconds) {
        String name = member.name();
        if (!member.online()) {
            String why = member.refusal().orElse(member.linkTrouble());
            add(
                    Level.WARNING,
                    name
                            + (member.isWitness()
                                    ? ", the witness, is offline, so the loss of a node would stop the cluster"
                                    : " is offline")
                            + (why == null ? "" : ": " + why));
        }
        if (Boolean.TRUE.equals(member.report().divergent())) {
            add(Level.CRITICAL, name + " differs from the majority");
        }
        if (member.lag() != null && member.lag() > LAG_ENTRIES_MAX) {
            add(Level.WARNING, "%s lags by %d entries".formatted(name, member.lag()));
        }
        member.linkFaults().forEach(text -> add(Level.WARNING, text));
        member.clockTrouble().ifPresent(text -> add(Level.WARNING, text));
        Long certificateEnd = member.report().certificateEndTime();
        if (certificateEnd != null) {
            addCertificate(name, Duration.ofSeconds(certificateEnd - nowSeconds));
        }
    }

    private void addCertificate(String name, Duration left) {
        long days = left.toDays();
        if (days < CERTIFICATE_WARNING_DAYS) {
            String end = left.isNegative() ? "has expired" : "ends in " + Plural.of(days, "day");
            add(
                    days < CERTIFICATE_CRITICAL_DAYS ? Level.CRITICAL : Level.WARNING,
                    "the certificate of %s %s; restart jpmxcfs there, which renews it"
                            .formatted(name, end));
        }
    }

    public void add(Level level, String text) {
        findings.add(new Finding(level, text));
    }
}
