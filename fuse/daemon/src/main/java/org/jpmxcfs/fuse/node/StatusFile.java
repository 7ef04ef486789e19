package org.jpmxcfs.fuse.node;

import java.util.function.Supplier;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.mount.virtual.HiddenFile;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;

/**
 * The hidden file {@code .jpmxcfs}: the daemon's status as JSON. It marks a mount of this program,
 * and serves those who cannot use the socket: other users than root, and readers of a past state.
 */
record StatusFile(Supplier<NodeStatus> status) implements HiddenFile {
    @Override
    public String name() {
        return MountPoints.STATUS_FILE;
    }

    @Override
    public byte[] content() {
        return StatusJson.bytes(status.get());
    }
}
