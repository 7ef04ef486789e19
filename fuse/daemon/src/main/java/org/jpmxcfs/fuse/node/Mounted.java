package org.jpmxcfs.fuse.node;

import org.jpmxcfs.log.util.UserException;

/** Something that serves a mount: the node itself, or one of its past states. */
public interface Mounted extends AutoCloseable {
    /**
     * Waits until the file system is unmounted, from outside or by {@link #close}.
     *
     * @throws UserException if the kernel has ended the mount
     */
    void awaitStop() throws UserException;

    /**
     * Unmounts and stops everything. Any thread; a second caller, such as a signal handler, waits
     * until that is done.
     */
    @Override
    void close();
}
