package org.jpmxcfs.log.util;

import java.io.IOException;

/**
 * Something that syncs files without a request. A process cannot end during a sync, which may take
 * minutes on a busy disk. So a daemon stops these syncs before a restart, while it still serves its
 * clients.
 */
@FunctionalInterface
public interface BackgroundSync {
    /**
     * Waits for a running sync, however long it takes, and begins no further one in the background.
     * Requests are still served afterwards, and a {@code close} still stores everything.
     */
    void stopSyncing() throws IOException;
}
