package org.jpmxcfs.fuse.node;

import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.mount.virtual.HiddenFile;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Author;

/**
 * The hidden file {@code .jpmxcfs}: the daemon's status as JSON for {@code jpmxcfs status}, and the
 * way for commands to reach the daemon.
 *
 * @param commands carries out a line that root has written; false when it means nothing, or cannot
 *     be done; null for a past state
 */
record StatusFile(Supplier<NodeStatus> status, Predicate<String> commands) implements HiddenFile {
    @Override
    public String name() {
        return MountPoints.STATUS_FILE;
    }

    @Override
    public byte[] content() {
        return StatusJson.bytes(status.get());
    }

    @Override
    public boolean isWritable() {
        return commands != null;
    }

    @Override
    public int write(byte[] bytes, Author by) {
        String line = new String(bytes, StandardCharsets.UTF_8).strip();
        return isWritable() && commands.test(line) ? bytes.length : -1;
    }
}
