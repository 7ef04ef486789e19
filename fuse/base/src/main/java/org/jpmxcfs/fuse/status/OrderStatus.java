package org.jpmxcfs.fuse.status;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Optional;

/**
 * The engine that orders a node's changes, and its state.
 *
 * @param cluster the cluster as this node sees it; null for a single node
 * @param members the members of that cluster; empty for a single node
 * @param authors which nodes report their users; null unless Corosync connects several nodes
 * @param pmxcfs null unless the node is an observer; read it by {@link NodeStatus#pmxcfsState}
 */
public record OrderStatus(
        Mode mode,
        Cluster cluster,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Member> members,
        @JsonInclude(JsonInclude.Include.NON_NULL) AuthorStatus authors,
        @JsonInclude(JsonInclude.Include.NON_NULL) PmxcfsState pmxcfs) {
    /** What orders the changes. Programs rely on the names in JSON. */
    public enum Mode {
        /** The node itself. */
        @JsonProperty("local")
        LOCAL,
        @JsonProperty("cluster")
        RAFT,
        @JsonProperty("corosync")
        COROSYNC,
        /** A running pmxcfs, which the node follows. */
        @JsonProperty("observer")
        OBSERVER,
        /** Nothing: it is a past state. */
        @JsonProperty("past")
        PAST,
        /** Something that only the version of the daemon knows. */
        @JsonProperty("")
        @JsonEnumDefaultValue
        UNKNOWN
    }

    public OrderStatus {
        mode = mode == null ? Mode.UNKNOWN : mode;
        members = members == null ? List.of() : List.copyOf(members);
    }

    public OrderStatus(Mode mode, Cluster cluster, List<Member> members) {
        this(mode, cluster, members, null, null);
    }

    public OrderStatus with(Optional<AuthorStatus> exchange) {
        return new OrderStatus(mode, cluster, members, exchange.orElse(null), pmxcfs);
    }

    public static OrderStatus ofObserver(PmxcfsState pmxcfs) {
        return new OrderStatus(Mode.OBSERVER, null, List.of(), null, pmxcfs);
    }

    /** A node without a cluster, or a past state. */
    public static OrderStatus alone(Mode mode) {
        return new OrderStatus(mode, null, List.of());
    }

    /**
     * Whether this Raft member reaches neither a majority of the voters nor another member that
     * leads. It can then commit nothing, although it stays quorate until its lease ends.
     */
    public boolean isCutOff() {
        if (!(cluster instanceof RaftStatus raft)) {
            return false;
        }
        List<Member> voters = members.stream().filter(it -> Boolean.TRUE.equals(it.voter)).toList();
        List<Member> reached = voters.stream().filter(Member::isReached).toList();
        return !voters.isEmpty()
                && 2 * reached.size() <= voters.size()
                && reached.stream().noneMatch(it -> !it.self && it.name.equals(raft.leader()));
    }

    /** The cluster as one member sees it: what both engines know. */
    @JsonTypeInfo(
            use = JsonTypeInfo.Id.NAME,
            include = JsonTypeInfo.As.EXISTING_PROPERTY,
            property = "engine",
            defaultImpl = RaftStatus.class)
    @JsonSubTypes(@JsonSubTypes.Type(value = CorosyncStatus.class, name = CorosyncStatus.ENGINE))
    public sealed interface Cluster permits RaftStatus, CorosyncStatus {
        String name();

        /** The {@code config_version} of corosync.conf. */
        long configVersion();

        boolean quorate();

        /** What this node is at present, in the engine's words. */
        String role();

        /** Why this node takes no part; empty while it does. */
        String trouble();

        /** Grows with each comparison of all trees; 0 before the first. */
        long verifiedIndex();

        /** That the loss of one node may reboot all, and what to do about it; normally empty. */
        String fencingRisk();

        default boolean isCorosync() {
            return this instanceof CorosyncStatus;
        }
    }

    /** What a member without a mount is there for. */
    public enum Kind {
        @JsonProperty("witness")
        WITNESS,
        @JsonProperty("standby")
        STANDBY,
        /** Something that only the version of the daemon knows. */
        @JsonProperty("unknown")
        @JsonEnumDefaultValue
        UNKNOWN
    }

    /**
     * A member as another one sees it; unknown values are null.
     *
     * @param id its node id, never negative
     * @param address its address; empty if unknown
     * @param self whether this is the reporting node
     * @param voter whether it counts for a majority
     * @param online whether it is linked with this node and takes changes; true for this node
     * @param roundTripMicros round-trip time of a message; 0 if unknown
     * @param report the state that it has announced
     * @param lag number of committed entries that it has not applied
     * @param digestIndex entry of the newest digest that it has announced; null for none
     * @param digest that digest, in hexadecimal digits
     * @param clockAheadMillis how far its clock is ahead of this node's, at least; negative if it
     *     is behind
     * @param linkTrouble why this node cannot reach it; null if unknown, or if it can
     * @param kind null for a node with a mount
     * @param links its addresses in the order of priority, and their state; none with Corosync
     */
    public record Member(
            String name,
            long id,
            String address,
            Integer port,
            boolean self,
            Boolean voter,
            boolean online,
            @Measured(Unit.MICROS) Long roundTripMicros,
            @JsonUnwrapped MemberReport report,
            Long lag,
            Long digestIndex,
            String digest,
            @Measured(Unit.MILLIS) Long clockAheadMillis,
            String linkTrouble,
            Kind kind,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Link> links) {
        /** Times of files are whole seconds, and locks live for 120. */
        private static final long CLOCK_DIFFERENCE_MILLIS_MAX = 2_000;

        public Member {
            report = report == null ? MemberReport.NONE : report;
            links = links == null ? List.of() : List.copyOf(links);
        }

        /** A member of which only this is known. */
        public static Member of(
                String name,
                long id,
                String address,
                boolean self,
                boolean online,
                Long clockAheadMillis,
                String linkTrouble) {
            return new Member(
                    name,
                    id,
                    address,
                    null,
                    self,
                    null,
                    online,
                    null,
                    null,
                    null,
                    null,
                    null,
                    clockAheadMillis,
                    linkTrouble,
                    null,
                    List.of());
        }

        /** One line for each link that is down or drops large packets, if the member is online. */
        public List<String> linkFaults() {
            return links.stream()
                    .filter(link -> online && (link.trouble() != null || link.dropsLargePackets()))
                    .map(link -> link.describe(name))
                    .toList();
        }

        /** That its clock and this node's differ by more than they may, and by how much. */
        public Optional<String> clockTrouble() {
            return clockTrouble(name, clockAheadMillis);
        }

        public static Optional<String> clockTrouble(String name, Long aheadMillis) {
            if (aheadMillis == null || Math.abs(aheadMillis) <= CLOCK_DIFFERENCE_MILLIS_MAX) {
                return Optional.empty();
            }
            String where = aheadMillis > 0 ? "ahead" : "behind";
            long seconds = Math.abs(aheadMillis) / 1_000;
            return Optional.of("the clock of %s is %d s %s".formatted(name, seconds, where));
        }

        /** Whether its daemon answers this node, also if it takes no changes. */
        public boolean isLinked() {
            return online || report.quorate() != null;
        }

        /** A link is up a moment before the member's first report arrives on it. */
        private boolean isReached() {
            return isLinked() || links.stream().anyMatch(link -> Boolean.TRUE.equals(link.up()));
        }

        /** Why it is offline although its daemon answers; otherwise empty. */
        public Optional<String> refusal() {
            if (online || !isLinked()) {
                return Optional.empty();
            }
            return Optional.of(
                    report.trouble() == null
                            ? "it has no quorum; run 'jpmxcfs cluster status' there"
                            : report.trouble());
        }

        /** Whether it votes without being a node of Proxmox. */
        public boolean isWitness() {
            return kind == Kind.WITNESS;
        }

        boolean hasDigestOf(long index) {
            return digestIndex != null && digestIndex == index;
        }
    }

    /**
     * One of the redundant links to a member.
     *
     * @param link its number in corosync.conf
     * @param address null if the member has none on this link
     * @param up whether it connects this node with the member; null if this node does not use it
     * @param trouble why it is down; null if it is not, or that is not known yet
     * @param dropsLargePackets whether it is up, and has a smaller MTU than the interfaces
     */
    public record Link(
            int link,
            String address,
            Boolean up,
            String trouble,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean dropsLargePackets) {
        private String describe(String member) {
            if (dropsLargePackets) {
                return "link %d to %s (%s) drops large packets, which Raft avoids and other programs do not: give all interfaces and switches of that network the same MTU"
                        .formatted(link, member, address);
            }
            return address == null
                    ? "%s is not on link %d: %s".formatted(member, link, trouble)
                    : "link %d to %s (%s) is down: %s".formatted(link, member, address, trouble);
        }
    }

    public Optional<Cluster> inCluster() {
        return Optional.ofNullable(cluster);
    }

    public boolean hasMember(String name) {
        return members.stream().anyMatch(member -> member.name().equals(name));
    }

    /** Members that are online; a node without a cluster is one. */
    public long onlineCount() {
        return cluster == null ? 1 : members.stream().filter(Member::online).count();
    }

    /** Whether a comparison newer than that of entry {@code previous} has come to its end. */
    public boolean isVerifiedAfter(long previous) {
        if (cluster == null || cluster.verifiedIndex() <= previous) {
            return false;
        }
        // With Corosync a member whose tree differs leaves the group by itself.
        return cluster.isCorosync()
                || members.stream()
                        .filter(Member::online)
                        .allMatch(member -> member.hasDigestOf(cluster.verifiedIndex()));
    }

    /** Whether no two members were found to differ in the newest comparison. */
    public boolean isAlike() {
        if (cluster == null || cluster.verifiedIndex() == 0) {
            return true;
        }
        if (cluster instanceof CorosyncStatus corosync) {
            return !Boolean.FALSE.equals(corosync.verification().verificationEqual());
        }
        return members.stream()
                        .filter(member -> member.hasDigestOf(cluster.verifiedIndex()))
                        .map(Member::digest)
                        .distinct()
                        .count()
                <= 1;
    }
}
