package org.jpmxcfs.log.model;

/**
 * Where a member is reached on one link. A link is one of the redundant networks of a cluster.
 *
 * @param link number of the link: N of {@code ringN_addr} in corosync.conf
 * @param host IP address or host name
 */
public record LinkAddress(int link, String host, int port) {
    /** Most links of a cluster, as in Corosync. */
    public static final int LINKS_MAX = 8;

    public LinkAddress {
        if (link < 0 || link >= LINKS_MAX) {
            throw new IllegalArgumentException("there is no link " + link);
        }
    }

    /** The address that the journal has of a member, as its only link. */
    public static LinkAddress of(Member member) {
        return new LinkAddress(0, member.address(), member.port());
    }
}
