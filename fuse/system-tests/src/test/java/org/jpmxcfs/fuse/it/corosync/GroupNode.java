package org.jpmxcfs.fuse.it.corosync;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.testing.Until;

/** A node whose daemon takes part in a Corosync cluster, whosever program that is. */
public interface GroupNode extends AutoCloseable {
    /** Its Corosync. */
    CorosyncDaemon corosync();

    /** A path on its mount. */
    Path path(String path);

    /** The daemon. */
    ProcessHandle process() throws IOException;

    /** Starts the daemon; returns when its mount answers. */
    void start() throws IOException;

    /** See {@link org.jpmxcfs.fuse.it.Daemon#startThrough}. */
    void startThrough(List<String> wrapper);

    /** Stops the daemon in good order. */
    void stop() throws IOException;

    /** {@code kill -9} of the daemon. */
    void kill() throws IOException;

    /** Removes the tree of a node that is stopped: the next start gets it from the others. */
    void forget() throws IOException;

    @Override
    void close() throws IOException;

    /** Returns when the lowest node has written the id, so that no test meets this change. */
    default void awaitClusterId() {
        Until.holds("the cluster has an id", () -> path("cluster-id").toFile().length() == 21);
    }
}
