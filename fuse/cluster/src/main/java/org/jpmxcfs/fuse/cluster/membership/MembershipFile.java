package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * {@code corosync.conf} in the tree, which defines the members of the cluster. Changes are
 * serialized by the lock that Proxmox's tools use, too.
 */
public record MembershipFile(SharedFiles files, LongConsumer pauseNanos) {
    /** Prefix of a version that takes effect after the release of the lock. */
    private static final String STAGED = CorosyncConf.PATH + ".without.";

    public MembershipFile(SharedFiles files) {
        this(files, LockSupport::parkNanos);
    }

    /** Makes the next version of the file out of the present one. */
    @FunctionalInterface
    public interface Change {
        /** The next version; the lock is held. */
        CorosyncConf of(CorosyncConf present) throws IOException;
    }

    public CorosyncConf read() throws IOException {
        Optional<byte[]> content = files.read(CorosyncConf.PATH);
        if (content.isEmpty()) {
            throw new UserException(
                    "the tree has no corosync.conf: this node is in no cluster; make one with 'jpmxcfs cluster create NAME'");
        }
        return CorosyncConf.parse(content.get());
    }

    /** Replaces the file by its next version, and returns that. */
    public CorosyncConf change(Change change) throws IOException {
        return writeNext(CorosyncConf.PATH, change);
    }

    /**
     * Makes a change that removes this node. A removed node could not release the lock, so the next
     * version is staged under the lock, and renamed after the release. A change that comes between
     * deletes the staged version, and this one starts again.
     */
    void changeAsLastWrite(String self, Change change) throws IOException {
        do {
            writeNext(STAGED + self, change);
        } while (!files.move(STAGED + self, CorosyncConf.PATH));
    }

    private CorosyncConf writeNext(String path, Change change) throws IOException {
        return ClusterLock.ofFile(files, CorosyncConf.PATH, pauseNanos)
                .hold(locked -> {
                    for (String name : locked.list("")) {
                        if (name.startsWith(STAGED)) {
                            locked.delete(name);
                        }
                    }
                    CorosyncConf next = change.of(new MembershipFile(locked).read());
                    locked.replace(path, next.toBytes());
                    return next;
                });
    }

    /**
     * Removes a node from the file. Its invitation is closed before that: if the node leads, the
     * cluster accepts no changes for a moment afterwards.
     */
    public void remove(String node) throws IOException {
        change(present -> without(node, present, CorosyncConf::withoutNode));
    }

    /** Makes the version of the file in which a node is no member. */
    @FunctionalInterface
    interface Removal {
        CorosyncConf of(CorosyncConf present, String node) throws IOException;
    }

    CorosyncConf without(String node, CorosyncConf present, Removal removal) throws IOException {
        if (!present.lists(node)) {
            throw new UserException(
                    "cluster %s has no node %s; corosync.conf lists its nodes"
                            .formatted(
                                    Printable.line(present.clusterName()), Printable.line(node)));
        }
        if (present.nodes().stream().allMatch(other -> other.name().equals(node))) {
            throw new UserException(
                    node
                            + " is the only node of its cluster; to make it a standalone node, stop it and run 'jpmxcfs cluster leave --to-local'");
        }
        CorosyncConf next = removal.of(present, node);
        new Invitations(files).close(node);
        return next;
    }
}
