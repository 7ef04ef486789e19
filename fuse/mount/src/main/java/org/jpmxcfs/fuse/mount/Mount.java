package org.jpmxcfs.fuse.mount;

/** A mounted file system that is being served, independent of the binding. */
public interface Mount extends AutoCloseable {
    /** Waits until the mount is gone, because it was unmounted or closed. */
    void awaitGone() throws InterruptedException;

    /**
     * Detaches the mount and waits, for a bounded time, until the requests in progress are
     * answered.
     */
    @Override
    void close();
}
