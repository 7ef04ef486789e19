package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.AddressRange;
import org.jpmxcfs.log.model.LinkAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of a member that does not listen on all: its own in corosync.conf, and the one in
 * its data directory, which it needs before it has that file and behind address translation.
 */
final class ListenAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(ListenAddresses.class);

    private final ClusterFiles files;
    private String stored;
    private boolean followsConfig; // the stored address is one of corosync.conf, or was

    /**
     * Begins with the stored address.
     *
     * @param joinedAt the address with which the node became a member
     */
    ListenAddresses(ClusterFiles files, String stored, String joinedAt) {
        this.files = files;
        this.stored = stored;
        this.followsConfig = stored.equals(joinedAt);
    }

    /**
     * The IP addresses and host names to listen on. Replaces the stored address if the node has
     * moved away from it.
     *
     * @param own this node's addresses in corosync.conf
     * @param tried those that it may get
     */
    Set<String> update(List<LinkAddress> own, List<LinkAddress> tried) {
        List<String> hosts = own.stream().map(LinkAddress::host).toList();
        if (hosts.contains(stored)) {
            followsConfig = true;
        } else if (followsConfig || AddressRange.isOfAnotherMachine(stored)) {
            hosts.stream()
                    .filter(ListenAddresses::isOfThisMachine)
                    .findFirst()
                    .ifPresent(this::store);
        }
        Set<String> all = new LinkedHashSet<>(List.of(stored));
        all.addAll(hosts);
        tried.forEach(address -> all.add(address.host()));
        return all;
    }

    private void store(String address) {
        try {
            files.listenOn(address);
            stored = address;
            followsConfig = true;
        } catch (IOException e) {
            LOG.warn("cannot save the address on which this node listens: {}", e.getMessage());
        }
    }

    private static boolean isOfThisMachine(String host) {
        return AddressRange.address(host).filter(AddressRange::isOfThisMachine).isPresent();
    }
}
