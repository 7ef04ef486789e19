package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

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

    public MemberRemoval(MembershipFile file, Polling.Look<OrderStatus, IOException> order) {
        this(file, order, COMMIT_WITHIN);
    }

    /** Returns when the removal is committed. It also completes one that was interrupted. */
    public void remove(String node) throws IOException {
        CorosyncConf before = file.read();
        requireSpareVote(node, before);
        if (before.member(node).isEmpty() && order.take().hasMember(node)) {
            requireCommit(node);
            return;
        }
        file.change(
                present -> {
                    requireSpareVote(node, present); // another removal may have come first
                    return file.without(node, present);
                });
        if (!awaitCommit(node)) {
            throw revert(node, before);
        }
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
        if (!offline.isEmpty() && 2 * offline.size() >= remaining.size()) {
            throw new UserException(
                    "%s is not removed, because the quorum needs its vote while %s %s offline: first start or remove %2$s"
                            .formatted(
                                    node,
                                    String.join(", ", offline),
                                    offline.size() == 1 ? "is" : "are"));
        }
    }

    /** Lists the node again, as after a failure of another member that this node noticed late. */
    private UserException revert(String node, CorosyncConf before) {
        try {
            file.change(
                    present -> {
                        if (!Arrays.equals(present.toBytes(), before.withoutNode(node).toBytes())) {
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
