package org.jpmxcfs.fuse.cli;

import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;

/** The status of a daemon, as far as it tells whether the node records. */
final class TestStatus {
    private TestStatus() {}

    static NodeStatus of(OrderStatus.Mode mode, boolean isQuorate, String trouble) {
        return of(OrderStatus.alone(mode), isQuorate, trouble);
    }

    static NodeStatus of(OrderStatus order, boolean isQuorate, String trouble) {
        return new NodeStatus(
                null, null, isQuorate, trouble, null, null, null, null, null, null, null, null,
                null, null, null, null, null, order);
    }
}
