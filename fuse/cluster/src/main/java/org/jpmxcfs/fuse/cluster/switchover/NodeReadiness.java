package org.jpmxcfs.fuse.cluster.switchover;

/**
 * The answer of a node to a {@link SwitchoverRequest}.
 *
 * @param id that of the request
 * @param trouble why this node cannot change its engine, in one line; empty if it can
 * @param lastIndex newest entry of its journal
 */
public record NodeReadiness(String id, String trouble, long lastIndex) {
    public boolean isReady() {
        return trouble.isEmpty();
    }
}
