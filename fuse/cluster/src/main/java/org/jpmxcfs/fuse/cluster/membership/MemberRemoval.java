package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * Removes a member from a running cluster, unless the quorum needs its vote.
 *
 * <p>The leader holds back such a removal by itself, however corosync.conf was changed. This check
 * comes first, so that no removal waits in the file and takes effect days later.
 *
 * @param order the present status of this node's engine
 * @param commitWithin how long the cluster may take to commit a removal
 */
public record MemberRemoval(
        MembershipFile file, Polling.Look<OrderStatus, IOException> order, Duration commitWithin) {
    private static final Duration COMMIT_WITHIN = Duration.ofSeconds(30);

    /** A removed node learns of the commit when the others refuse its next connection. */
    private static final Duration REFUSED_WITHIN = Duration.ofSeconds(10);

    public MemberRemoval(MembershipFile file, Polling.Look<OrderStatus, IOException> order) {
        this(file, order, COMMIT_WITHIN);
    }

    /** Returns when the removal is committed. It also completes one that was interrupted. */
    public void remove(String node) throws IOException {
        remove(node, CorosyncConf::withoutNode);
    }

    /** Like {@link #remove}, but leaves the node's section for {@code pvecm delnode}. */
    public void separate(String node) throws IOException {
        remove(node, CorosyncConf::withSeparated);
    }

    private void remove(String node, MembershipFile.Removal edit) throws IOException {
        CorosyncConf before = file.read();
        requireSpareVote(node, before);
        Optional<OrderStatus.Member> self =
                self(order.take()).filter(member -> member.name().equals(node));
        // During a renaming, corosync.conf already has the next name.
        String listedName =
                self.flatMap(member -> before.member((int) member.id()))
                        .map(Member::name)
                        .orElse(node);
        if (before.member(listedName).isEmpty() && order.take().hasMember(node)) {
            requireCommit(node);
            return;
        }
        MembershipFile.Change removal =
                present -> {
                    requireSpareVote(node, present); // another removal may have come first
                    return file.without(listedName, present, edit);
                };
        if (self.isPresent()) {
            file.changeAsLastWrite(node, removal);
        } else {
            file.change(removal);
        }
        if (!awaitCommit(node)) {
            throw revert(listedName, before, edit);
        }
    }

    /** Whether this node is a Raft member with quorum, and another node would remain. */
    public boolean canRemoveSelf() throws IOException {
        OrderStatus now = order.take();
        return now.mode() == OrderStatus.Mode.RAFT
                && now.cluster().quorate()
                && self(now).isPresent()
                && now.members().stream().anyMatch(other -> !other.self() && other.kind() == null);
    }

    /** Waits for the outcome if this node's removal has begun, as by an interrupted command. */
    public void awaitPendingRemoval(String self) throws IOException {
        Polling.await(REFUSED_WITHIN, () -> !canRemoveSelf() || !isUnlisted(self));
    }

    private boolean isUnlisted(String node) throws IOException {
        try {
            return file.read().member(node).isEmpty();
        } catch (UserException unreadable) {
            return false;
        }
    }

    private static Optional<OrderStatus.Member> self(OrderStatus status) {
        return status.members().stream().filter(OrderStatus.Member::self).findAny();
    }

    /** Why {@link #remove} would refuse now, with the remedy. */
    public Optional<String> refusal(String node) throws IOException {
        try {
            requireSpareVote(node, file.read());
            return Optional.empty();
        } catch (UserException refused) {
            return Optional.of(refused.getMessage());
        }
    }

    /**
     * A member that leaves without its removal, and so stays a voter for the nodes that remain.
     *
     * @param others the names of the other voters
     */
    public record AbsentVoter(String node, List<String> others) {
        /** Empty if this corosync.conf is unreadable, gives it no vote, or has no other node. */
        public static Optional<AbsentVoter> of(String node, byte[] corosyncConf) {
            CorosyncConf conf;
            try {
                conf = CorosyncConf.parse(corosyncConf);
            } catch (CorosyncException unreadable) {
                return Optional.empty();
            }
            if (conf.member(node).filter(Member::voter).isEmpty()
                    || conf.nodes().stream().allMatch(other -> other.name().equals(node))) {
                return Optional.empty();
            }
            List<String> others =
                    conf.members().stream()
                            .filter(Member::voter)
                            .map(Member::name)
                            .filter(name -> !name.equals(node))
                            .toList();
            return Optional.of(new AbsentVoter(node, others));
        }

        /** Whether the others have no quorum even if all of them run. */
        public boolean endsQuorum() {
            return !hasQuorum(others.size() + 1, 1);
        }

        /** The consequence and its remedy, in one line. */
        public String warning() {
            return "%s is still a voter in its corosync.conf, and %s %s no quorum without it: first run 'jpmxcfs cluster remove %1$s' while the cluster has quorum"
                    .formatted(
                            node,
                            String.join(", ", others),
                            endsQuorum() ? "would have" : "may have");
        }
    }

    private static boolean hasQuorum(int voterCount, int offlineCount) {
        return 2 * offlineCount < voterCount;
    }

    /** Waits until a node that corosync.conf no longer lists has ceased to be a member. */
    public void requireCommit(String node) throws IOException {
        if (!awaitCommit(node)) {
            throw new UserException(stillMember(node));
        }
    }

    private boolean awaitCommit(String node) throws IOException {
        return Polling.await(commitWithin, () -> !order.take().hasMember(node));
    }

    /** Removing a voter that is offline, or a member without a vote, never costs the quorum. */
    private void requireSpareVote(String node, CorosyncConf conf) throws IOException {
        List<OrderStatus.Member> voters =
                order.take().members().stream()
                        .filter(member -> Boolean.TRUE.equals(member.voter()))
                        .toList();
        if (voters.stream().noneMatch(voter -> voter.name().equals(node) && voter.online())) {
            return;
        }
        List<OrderStatus.Member> remaining =
                voters.stream()
                        .filter(voter -> !voter.name().equals(node))
                        .filter(voter -> conf.member((int) voter.id()).isPresent())
                        .toList();
        List<String> offline =
                remaining.stream()
                        .filter(voter -> !voter.online())
                        .map(OrderStatus.Member::name)
                        .toList();
        if (!offline.isEmpty() && !hasQuorum(remaining.size(), offline.size())) {
            throw new UserException(
                    "%s is not removed, because the quorum needs its vote while %s %s offline: first start or remove %2$s"
                            .formatted(
                                    node,
                                    String.join(", ", offline),
                                    offline.size() == 1 ? "is" : "are"));
        }
    }

    /** Lists the node again, as after a failure of another member that this node noticed late. */
    private UserException revert(String node, CorosyncConf before, MembershipFile.Removal edit) {
        try {
            file.change(present -> {
                if (!Arrays.equals(present.toBytes(), edit.of(before, node).toBytes())) {
                    throw new UserException("corosync.conf has changed meanwhile");
                }
                return CorosyncConf.parse(
                        ConfigVersion.successor(before.toBytes(), present.toBytes()));
            });
        } catch (IOException notReverted) {
            return new UserException(stillMember(node), notReverted);
        }
        return new UserException(
                "%s is not removed, because too few other members have confirmed that within %d s; corosync.conf lists it again: see 'jpmxcfs cluster status'"
                        .formatted(node, commitWithin.toSeconds()));
    }

    private String stillMember(String node) {
        return "%s was removed from corosync.conf, but is still a member after %d s: keep it running, and see 'jpmxcfs health'"
                .formatted(node, commitWithin.toSeconds());
    }
}
