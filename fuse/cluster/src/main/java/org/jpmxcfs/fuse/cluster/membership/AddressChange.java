package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.firewall.PortRules;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.RaftStatus;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Gives members of a Raft cluster new addresses, without a moment in which they lack a connection.
 * The members first try the addresses ({@link AddressProposals}), which also restores the quorum of
 * a cluster that has moved. Only then does corosync.conf change.
 *
 * @param files the tree; empty on a member without a mount, which can only rejoin a cluster that
 *     has the addresses already
 * @param within limit for each of the waits
 * @param notices receives lines for the user
 */
public record AddressChange(
        Daemon daemon, Optional<SharedFiles> files, Duration within, Consumer<String> notices) {
    private static final int NAMED_OBSTACLES_MAX = 20;

    /** The daemon of the member on which the change is made. */
    public interface Daemon {
        OrderStatus status() throws IOException;

        /** See {@link AddressProposals#propose}. */
        void propose(Map<String, String> addresses) throws IOException;

        /** See {@link AddressProposals#obstacles}. */
        List<String> obstacles(Map<String, String> addresses) throws IOException;
    }

    /** The state of the cluster while the addresses are tried. */
    private record Check(OrderStatus status, List<String> obstacles) {}

    /**
     * Returns when the cluster has quorum, and this node reaches each member that is online at its
     * new address.
     *
     * @param isForced whether to write addresses at which a member is not reached
     */
    public void carryOut(NewAddresses wanted, boolean isForced) throws IOException {
        OrderStatus before = daemon.status();
        if (before.inCluster().filter(cluster -> !cluster.isCorosync()).isEmpty()) {
            throw new UserException(
                    "this node is not in a Raft cluster; with Corosync, change /etc/corosync/corosync.conf on each node, raise its config_version, and restart Corosync");
        }
        daemon.propose(wanted.byName());
        try {
            notices.accept("connecting to the members at their new addresses");
            if (files.isPresent() && hasLeader(before)) {
                openFirewall(files.get(), wanted, before);
            }
            OrderStatus checked = check(wanted, isForced);
            if (files.isPresent()) {
                new MembershipFile(files.get()).change(wanted::applyTo);
            }
            awaitEffect(wanted, checked);
            for (OrderStatus.Member member : checked.members()) {
                if (!member.isLinked()) {
                    notices.accept(
                            "%s is offline, and was not checked; if it stays offline after its start, run the same command there"
                                    .formatted(member.name()));
                }
            }
        } finally {
            daemon.propose(Map.of());
        }
    }

    private static void openFirewall(SharedFiles tree, NewAddresses wanted, OrderStatus status)
            throws IOException {
        CorosyncConf conf = new MembershipFile(tree).read();
        for (OrderStatus.Member member : status.members()) {
            if (member.self()) {
                PortRules.writeLocked(tree, wanted.in(conf).of((int) member.id()));
            }
        }
    }

    private OrderStatus check(NewAddresses wanted, boolean isForced) throws IOException {
        awaitQuorum();
        Check check =
                Polling.until(
                        within,
                        () -> new Check(daemon.status(), daemon.obstacles(wanted.byName())),
                        now -> now.obstacles().isEmpty() && offline(now.status()).isEmpty());
        if (!check.obstacles().isEmpty() && !isForced) {
            throw new UserException(
                    "%s; corosync.conf is unchanged: check the addresses and the firewall, or use --force for a member that can only make outgoing connections"
                            .formatted(summary(check.obstacles())));
        }
        check.obstacles().forEach(notices);
        return check.status();
    }

    private static String summary(List<String> obstacles) {
        int count = Math.min(obstacles.size(), NAMED_OBSTACLES_MAX);
        String named = String.join("; ", obstacles.subList(0, count));
        return count < obstacles.size()
                ? named + "; and %d more".formatted(obstacles.size() - count)
                : named;
    }

    private void awaitQuorum() throws IOException {
        if (!Polling.await(within.multipliedBy(2), () -> hasLeader(daemon.status()))) {
            throw new UserException(
                    "no quorum at the new addresses within %d s, and corosync.conf is unchanged; offline: %s; start jpmxcfs there, and check the addresses and the firewall"
                            .formatted(within.toSeconds() * 2, offline(daemon.status())));
        }
    }

    private static boolean hasLeader(OrderStatus status) {
        return status.cluster() instanceof RaftStatus raft && raft.hasLeader();
    }

    private static String offline(OrderStatus status) {
        return status.members().stream()
                .filter(member -> !member.isLinked())
                .map(OrderStatus.Member::name)
                .collect(Collectors.joining(", "));
    }

    private void awaitEffect(NewAddresses wanted, OrderStatus checked) throws IOException {
        String missing =
                Polling.until(
                        within, () -> missing(wanted, checked, daemon.status()), String::isEmpty);
        if (!missing.isEmpty()) {
            throw new UserException(
                    files.isPresent()
                            ? "corosync.conf has the new addresses, but %s; see 'jpmxcfs cluster status'"
                                    .formatted(missing)
                            : "the cluster does not use these addresses, and this member cannot edit corosync.conf without a mount: run the command on a node that has one");
        }
    }

    /** What is not as wanted yet; empty if everything is. */
    private static String missing(NewAddresses wanted, OrderStatus checked, OrderStatus now) {
        for (OrderStatus.Member member : now.members()) {
            boolean wasLinked =
                    checked.members().stream()
                            .anyMatch(earlier -> earlier.id() == member.id() && earlier.isLinked());
            for (Map.Entry<Integer, String> address : wanted.of(member.name()).entrySet()) {
                Optional<OrderStatus.Link> link =
                        member.links().stream()
                                .filter(one -> one.link() == address.getKey())
                                .filter(one -> address.getValue().equals(one.address()))
                                .findFirst();
                if (link.isEmpty()) {
                    return "this node does not use the new addresses yet";
                }
                if (wasLinked && (!member.isLinked() || Boolean.FALSE.equals(link.get().up()))) {
                    return member.name() + " is not connected at " + address.getValue();
                }
            }
        }
        return hasLeader(now) ? "" : "the cluster has no quorum";
    }
}
