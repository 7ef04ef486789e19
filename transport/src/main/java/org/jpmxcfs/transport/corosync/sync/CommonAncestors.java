package org.jpmxcfs.transport.corosync.sync;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The version up to which other nodes had this node's tree, so that lost changes can be named.
 *
 * <p>A state shows that two trees are equal. They stay equal while both nodes are members. Only the
 * changes just before a node was cut off may not have reached it: Corosync delivers a message as
 * soon as it has its place in the order. If another node had this node's changes and has lost them
 * to a third one, that node names them.
 */
public final class CommonAncestors {
    /**
     * A stretch in which two trees separated.
     *
     * @param sureVersion up to here they were the same; 0 if nothing is known
     * @param lastVersion behind this one, they had no change in common
     */
    public record Fork(long sureVersion, long lastVersion) {
        private static final Fork UNKNOWN = new Fork(0, 0);

        /** Whether the other tree may or may not have had this version in common. */
        public boolean isUnsure(long version) {
            return version > sureVersion && version <= lastVersion;
        }
    }

    private final Map<Integer, Fork> forks = new HashMap<>(); // by node

    /** A state has shown that the trees of these nodes are this node's at this version. */
    public void same(Collection<Integer> nodes, long version) {
        separated(nodes, version, version);
    }

    /**
     * Records nodes that have left and had this node's tree.
     *
     * @param sureVersion version of this tree up to which all changes had certainly reached them
     * @param version present version of this tree
     */
    public void separated(Collection<Integer> nodes, long sureVersion, long version) {
        nodes.forEach(node -> {
            long known = Math.max(sureVersion, fork(node).sureVersion);
            forks.put(node, new Fork(Math.min(known, version), version));
        });
    }

    public Fork fork(int node) {
        return forks.getOrDefault(node, Fork.UNKNOWN);
    }

    /**
     * Where a tree that all these nodes have separated from this one: the latest of their forks.
     */
    public Fork latestFork(Collection<Integer> nodes) {
        long sure = nodes.stream().mapToLong(node -> fork(node).sureVersion).max().orElse(0);
        long last = nodes.stream().mapToLong(node -> fork(node).lastVersion).max().orElse(0);
        return new Fork(sure, last);
    }
}
