package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jpmxcfs.log.util.BackgroundSync;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A part of a node. It owns what it has started, and stops that in reverse order. */
abstract class NodePart implements BackgroundSync, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodePart.class);

    private final Deque<AutoCloseable> started = new ArrayDeque<>(); // guarded by this

    private final Deque<BackgroundSync> syncing = new ArrayDeque<>(); // guarded by this

    final synchronized <T extends AutoCloseable> T started(T part) {
        started.push(part);
        if (part instanceof BackgroundSync sync) {
            register(sync);
        }
        return part;
    }

    /** Registers what syncs in the background, and is not {@link #started} here. */
    final synchronized void register(BackgroundSync sync) {
        syncing.push(sync);
    }

    /**
     * Stops the syncs in the reverse order of the start, as {@link #close} does. A part starts
     * after those through which it syncs, so the journal comes last. Parts that are closed already
     * are included: a close waits only for a limited time.
     */
    @Override
    public final synchronized void stopSyncing() {
        for (BackgroundSync sync : syncing) {
            try {
                sync.stopSyncing();
            } catch (IOException e) {
                LOG.warn("while stopping: {}", e.getMessage());
            }
        }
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
