package org.jpmxcfs.transport.ipc;

import java.util.Optional;

/**
 * The state of a node that the IPC service reads. Every method may be called by any thread, must
 * return soon, and does not throw for names that are not there.
 */
public interface ClusterView {
    /**
     * The guests of one moment.
     *
     * @param ids their numbers, ascending
     * @param states for each a number that differs after every change of its configuration
     */
    record Guests(long[] ids, long[] states) {}

    /** Precedes a read of the tree. Unlike the other methods, it waits if this node is behind. */
    default void awaitCurrent() {}

    byte[] versionText();

    byte[] membersText();

    byte[] guestListText();

    /**
     * The cluster log in the form of {@code .clusterlog}, newest message first.
     *
     * @param count maximum number of messages, at least 1
     * @param user only messages of this user; empty for all
     */
    byte[] logText(int count, String user);

    /**
     * The content of a file of the tree; empty for a directory, a link, a computed file and a path
     * that leads nowhere.
     *
     * @param path from the root, with single slashes, in the form of {@link
     *     org.jpmxcfs.log.model.Names}; any bytes, any length
     */
    Optional<byte[]> read(String path);

    Guests guests();

    boolean hasGuest(long guest);

    Optional<byte[]> guestConfig(long guest);
}
