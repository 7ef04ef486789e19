package org.jpmxcfs.transport;

import java.util.function.Supplier;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;

/**
 * Identifies the users behind the requests of this machine's processes. Proxmox's daemons work for
 * many users in turn; their messages over the local IPC name the user. Safe to use from any thread.
 */
public interface Authors {
    Authors NONE = (uid, pid, path) -> Author.UNKNOWN;

    /**
     * The author of a change; {@link Author#UNKNOWN} if it cannot be determined.
     *
     * @param uid user id that the request came with
     * @param pid process or thread that sent it, as this process sees it; 0 if unknown
     * @param path provides the path from the root that is changed; null if there is none
     */
    Author of(int uid, int pid, Supplier<String> path);

    /**
     * A process has asked for the versions of the files. Each request of Proxmox's API begins with
     * that, and so does the work under a lock.
     */
    default void versionsRead(int pid) {}

    /** A process has announced in the cluster log what it does for a user. */
    default void announced(int pid, String user, String text) {}

    /**
     * A worker of Proxmox's API has made a change, and does not have the answer yet.
     *
     * @param path of the file; for a rename, the former one
     * @param afterIndex an entry before that of the change
     */
    default void workerChanged(Author by, Mutation mutation, String path, long afterIndex) {}

    default void locked(int pid, String path) {}

    default void unlocked(int pid, String path) {}
}
