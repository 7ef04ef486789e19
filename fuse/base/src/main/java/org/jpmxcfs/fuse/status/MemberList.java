package org.jpmxcfs.fuse.status;

import java.util.List;

/**
 * The membership at one moment.
 *
 * @param version increases with every change of the other values
 * @param cluster name of the cluster; null on a node without a cluster
 * @param clusterVersion {@code config_version} of corosync.conf
 */
public record MemberList(
        String nodeName,
        long version,
        String cluster,
        long clusterVersion,
        boolean isQuorate,
        List<Member> members) {
    /**
     * One member of the cluster.
     *
     * @param address IP address as text, or null if it is unknown
     */
    public record Member(String name, int id, boolean isOnline, String address) {}

    /** A node without a cluster. */
    public static MemberList single(String nodeName) {
        return new MemberList(nodeName, 0, null, 0, true, List.of());
    }

    /** This membership with the next version, or {@code last} if only the version differs. */
    public MemberList after(MemberList last) {
        return withVersion(last.version).equals(last) ? last : withVersion(last.version + 1);
    }

    private MemberList withVersion(long number) {
        return new MemberList(nodeName, number, cluster, clusterVersion, isQuorate, members);
    }
}
