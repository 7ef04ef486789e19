package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.status.MemberReport;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.MutationCodec;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.LinkTable;
import org.jpmxcfs.transport.raft.core.Role;
import org.jpmxcfs.transport.raft.node.ClusterSequencer;
import org.jpmxcfs.transport.raft.node.ClusterStatus;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.LinkStatus;

/**
 * The state of the cluster as this node knows it at one moment, for {@code cluster status}.
 *
 * @param config corosync.conf as last applied
 * @param links the connections to other members, by node id
 * @param own this node's report about itself
 * @param configTrouble what an administrator can do for this node, as for its corosync.conf,
 *     address, clock or disk; otherwise empty
 * @param warning a fault despite which this node takes part; normally empty
 * @param fencingRisk that HA may reboot nodes, and what to do about it; normally empty
 */
record ClusterFacts(
        ClusterIdentity identity,
        ClusterStatus status,
        Optional<CorosyncConf> config,
        Map<Integer, LinkStatus> links,
        MemberReports reports,
        ClusterVerification verification,
        MemberReport own,
        String configTrouble,
        String warning,
        String fencingRisk,
        int quorumLossesLastDay,
        int electionsLastDay) {
    private static final String REMOVED =
            "this node was removed from the cluster; stop it and make it a standalone node with 'jpmxcfs cluster leave --to-local'";

    OrderStatus asStatus() {
        RaftStatus cluster =
                new RaftStatus(
                        identity.clusterName(),
                        config.map(CorosyncConf::configVersion).orElse(0L),
                        status.quorate(),
                        status.nameOf(status.leader()),
                        role(status),
                        status.term(),
                        trouble(),
                        verification.index(),
                        fencingRisk,
                        identity.link().clusterId(),
                        quorumLossesLastDay,
                        electionsLastDay);
        long committed = newestCommitted();
        return new OrderStatus(
                OrderStatus.Mode.RAFT,
                cluster,
                members().stream().map(member -> statusOf(member, committed)).toList());
    }

    static MemberReport report(
            long timeMillis,
            ClusterSequencer sequencer,
            boolean isDivergent,
            LinkIdentity identity,
            MemberReports reports) {
        ClusterStatus status = sequencer.status();
        return new MemberReport(
                role(status),
                status.term(),
                status.lastIndex(),
                status.committedIndex(),
                status.appliedIndex(),
                !status.doubtful(),
                isDivergent,
                TimeUnit.MILLISECONDS.toSeconds(identity.certificate().getNotAfter().getTime()),
                MutationCodec.VERSION,
                timeMillis,
                ProgramVersion.current(),
                identity.nodeName(),
                switch (status.doubt()) {
                    case NONE -> null;
                    case UNSYNCED -> MemberReport.POWER_FAILURE;
                    case ANYTHING -> MemberReport.OLDER_DATA;
                },
                status.quorate() && status.waitedInVain() ? missing(status, reports) : null,
                sequencer.isQuorate(),
                sequencer.trouble().orElse(null),
                true,
                CorosyncConf.NODES_MAX);
    }

    /** The voters that were not heard since this node started; null if there are none. */
    private static String missing(ClusterStatus status, MemberReports reports) {
        return names(
                status.members().stream()
                        .filter(member -> member.voter() && member.id() != status.self())
                        .filter(member -> reports.of(member.id()).isEmpty()));
    }

    private static String names(Stream<Member> members) {
        String names = members.map(Member::name).sorted().collect(Collectors.joining(", "));
        return names.isEmpty() ? null : names;
    }

    private String trouble() {
        if (own.divergent()) {
            return configTrouble.isEmpty() ? Divergence.TROUBLE : configTrouble;
        }
        return Stream.of(removalTrouble(), status.trouble(), configTrouble, doubtTrouble(), warning)
                .filter(trouble -> !trouble.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** The others may refuse a removed node before it has learned of the commit. */
    private boolean isRemoved() {
        boolean isUnlisted =
                config.filter(conf -> conf.member(status.self()).isEmpty()).isPresent();
        boolean isMember =
                status.membersUntilRemoved().stream()
                        .anyMatch(member -> member.id() == status.self());
        return isUnlisted && (!isMember || links.values().stream().anyMatch(LinkStatus::isRefused));
    }

    /** That this node was removed, or that the removal of a voter waits; normally empty. */
    String removalTrouble() {
        if (config.isEmpty()) {
            return "";
        }
        if (isRemoved()) {
            return REMOVED;
        }
        Predicate<Member> isListed = member -> config.get().member(member.id()).isPresent();
        List<Member> voters = status.membersUntilRemoved().stream().filter(Member::voter).toList();
        String unlisted = names(voters.stream().filter(isListed.negate()));
        String awaited =
                names(
                        voters.stream()
                                .filter(isListed)
                                .filter(voter -> voter.id() != status.self())
                                .filter(voter -> !reports.isOnline(voter.id())));
        return unlisted == null || awaited == null
                ? ""
                : "corosync.conf no longer lists %s, but the quorum needs each running voter, so the removal waits for %s: keep %1$s running, and start or remove %2$s; to cancel the removal, restore corosync.conf (see 'jpmxcfs history corosync.conf')"
                        .formatted(unlisted, awaited);
    }

    /** Why no leader can be elected after a power failure, or what was lost; normally empty. */
    private String doubtTrouble() {
        if (status.quorate()) {
            return status.members().stream()
                    .filter(member -> isLinked(member) && reportOf(member).wentOnWithout() != null)
                    .map(member -> wentOn(member.name(), reportOf(member).wentOnWithout()))
                    .findFirst()
                    .orElse("");
        }
        String awaited =
                names(members().stream().filter(member -> member.voter() && !isLinked(member)));
        String unpowered = inDoubt(MemberReport.POWER_FAILURE);
        String outdated = inDoubt(MemberReport.OLDER_DATA);
        if (awaited != null && outdated != null) {
            return "%s may lack changes, because its data was repaired, restored from an older copy or newly created; only %s may have these changes: start jpmxcfs there, or, if that node is lost permanently, see 'jpmxcfs cluster recover --help'"
                    .formatted(outdated, awaited);
        }
        return awaited == null || unpowered == null
                ? ""
                : "%s lost power, and %s may have newer changes: if the latter is not back within a minute, the majority continues without it"
                        .formatted(unpowered, awaited);
    }

    private static String wentOn(String name, String missing) {
        return "%s lost power, and the cluster continued without %s: changes without fsync from the last 20 ms before the power failure may be lost (30 s for locks and HA status); the log of %s will list the lost changes when that node returns"
                .formatted(name, missing, missing);
    }

    private String inDoubt(String doubt) {
        return names(
                members().stream()
                        .filter(member -> isLinked(member))
                        .filter(member -> doubt.equals(reportOf(member).doubt())));
    }

    private boolean isLinked(Member member) {
        LinkStatus link = links.get(member.id());
        return member.id() == status.self() || (link != null && link.isUp());
    }

    private MemberReport reportOf(Member member) {
        return member.id() == status.self()
                ? own
                : reports.of(member.id()).orElse(MemberReport.NONE);
    }

    private static String role(ClusterStatus status) {
        return status.role() == Role.PRE_CANDIDATE
                ? "trial candidate" // the term of the status since its first version
                : status.role().name().toLowerCase(Locale.ROOT);
    }

    /** The members in effect; before any are known, those of the configuration. */
    private List<Member> members() {
        boolean isRemoved = isRemoved();
        List<Member> present =
                status.membersUntilRemoved().stream()
                        .filter(member -> !isRemoved || member.id() != status.self())
                        .toList();
        return present.isEmpty() ? config.map(CorosyncConf::members).orElse(List.of()) : present;
    }

    private OrderStatus.Member statusOf(Member member, long committed) {
        boolean isSelf = member.id() == status.self();
        LinkStatus link = links.get(member.id());
        boolean isLinked = isLinked(member);
        long roundTrip = isLinked && !isSelf ? link.roundTripNanos() : 0;
        MemberReport report = reportOf(member);
        Optional<ClusterVerification.Result> verified = verification.of(member.id());
        return new OrderStatus.Member(
                member.name(),
                Integer.toUnsignedLong(member.id()),
                member.address(),
                member.port(),
                isSelf,
                member.voter(),
                isSelf || reports.isOnline(member.id()),
                TimeUnit.NANOSECONDS.toMicros(roundTrip),
                isLinked ? report : report.ofAbsent(),
                report.appliedIndex() == null
                        ? null
                        : Math.max(0, committed - report.appliedIndex()),
                verified.map(ClusterVerification.Result::index).orElse(null),
                verified.map(ClusterVerification.Result::digest).orElse(null),
                isLinked && !isSelf ? reports.clockAheadMillis(member.id()) : null,
                isLinked || link == null || link.fault().isEmpty() ? null : link.fault(),
                switch (member.kind()) {
                    case NODE -> null;
                    case WITNESS -> OrderStatus.Kind.WITNESS;
                    case STANDBY -> OrderStatus.Kind.STANDBY;
                },
                LinkFacts.of(
                        member, config.map(CorosyncConf::links).orElse(LinkTable.EMPTY), link));
    }

    private long newestCommitted() {
        long newest = status.committedIndex();
        for (Member member : status.members()) {
            long known = reports.of(member.id()).map(MemberReport::committedIndex).orElse(0L);
            newest = Math.max(newest, known);
        }
        return newest;
    }
}
