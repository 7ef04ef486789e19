package org.jpmxcfs.fuse.node;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A part of a node. It owns what it has started, and stops that in reverse order. */
abstract class NodePart implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodePart.class);

    private final Deque<AutoCloseable> started = new ArrayDeque<>(); // guarded by this

    final synchronized <T extends AutoCloseable> T started(T part) {
        started.push(part);
        return part;
    }

    /** Stops one part before the others, unless everything is stopped already. */
    final synchronized void stop(AutoCloseable part) {
        if (started.remove(part)) {
            close(part);
        }
    }

    /** Stops everything; a second caller, such as a signal handler, waits until that is done. */
    @Override
    public synchronized void close() {
        while (!started.isEmpty()) {
            close(started.pop());
        }
    }

    private static void close(AutoCloseable part) {
        try {
            part.close();
        } catch (StoreException known) {
            LOG.error("while stopping: {}", known.getMessage());
        } catch (Exception e) {
            LOG.error("{} did not stop cleanly", part.getClass().getSimpleName(), e);
        }
    }
}
