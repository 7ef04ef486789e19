package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.corosync.conf.LinkTable;
import org.jpmxcfs.transport.raft.node.LinkStatus;

/** The state of each link to a member, for {@code cluster status} and {@code health}. */
final class LinkFacts {
    private LinkFacts() {}

    /**
     * The links of a member in the order of priority, and then those that it lacks.
     *
     * @param status this node's connections to it; null if there are none, as to itself
     */
    static List<OrderStatus.Link> of(Member member, LinkTable table, LinkStatus status) {
        List<OrderStatus.Link> links = new ArrayList<>();
        table.of(member).forEach(address -> links.add(stateOf(address, status)));
        // A witness is often in another place, and has one network only.
        if (member.kind() == Member.Kind.NODE && !table.of(member.id()).isEmpty()) {
            for (int link : table.numbers()) {
                if (table.find(member.id(), link).isEmpty()) {
                    String why =
                            "corosync.conf has no ring%d_addr for this member; add one with 'jpmxcfs cluster set-addresses'"
                                    .formatted(link);
                    links.add(new OrderStatus.Link(link, null, false, why, false));
                }
            }
        }
        return links;
    }

    private static OrderStatus.Link stateOf(LinkAddress address, LinkStatus status) {
        Optional<LinkStatus.Path> path =
                Optional.ofNullable(status).stream()
                        .flatMap(known -> known.paths().stream())
                        .filter(one -> one.address().link() == address.link())
                        .findFirst();
        boolean isUp = path.filter(one -> one.isUp() && one.address().equals(address)).isPresent();
        if (path.isEmpty()) {
            return new OrderStatus.Link(address.link(), address.host(), null, null, false);
        }
        String fault = path.get().fault();
        return new OrderStatus.Link(
                address.link(),
                address.host(),
                isUp,
                isUp || fault.isEmpty() ? null : fault,
                isUp && path.get().dropsLargePackets());
    }
}
