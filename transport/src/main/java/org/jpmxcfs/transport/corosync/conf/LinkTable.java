package org.jpmxcfs.transport.corosync.conf;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;

/**
 * The addresses of a cluster's members on its links.
 *
 * @param byMember by node id, each list in the order of priority
 */
public record LinkTable(Map<Integer, List<LinkAddress>> byMember) {
    public static final LinkTable EMPTY = new LinkTable(Map.of());

    public LinkTable {
        byMember = Map.copyOf(byMember);
    }

    /** The addresses of a member; none if it is unknown. */
    public List<LinkAddress> of(int nodeId) {
        return byMember.getOrDefault(nodeId, List.of());
    }

    /** The addresses of a member; if it is unknown, the one that it has in the journal. */
    public List<LinkAddress> of(Member member) {
        return byMember.getOrDefault(member.id(), List.of(LinkAddress.of(member)));
    }

    public Optional<LinkAddress> find(int nodeId, int link) {
        return of(nodeId).stream().filter(address -> address.link() == link).findFirst();
    }

    List<LinkAddress> all() {
        return byMember.values().stream().flatMap(List::stream).toList();
    }

    /** The links on which any member has an address, ascending. */
    public List<Integer> numbers() {
        return all().stream().map(LinkAddress::link).distinct().sorted().toList();
    }

    /**
     * The addresses at which a member dials the others: for each of them, the addresses on the
     * links that both have. If two members share no link, a router may still connect them, so all
     * addresses are tried.
     */
    public Map<Integer, List<LinkAddress>> seenFrom(int nodeId) {
        Map<Integer, List<LinkAddress>> seen = new HashMap<>();
        byMember.forEach((other, addresses) -> {
            List<LinkAddress> shared =
                    addresses.stream()
                            .filter(address -> find(nodeId, address.link()).isPresent())
                            .toList();
            seen.put(other, shared.isEmpty() ? addresses : shared);
        });
        return seen;
    }
}
