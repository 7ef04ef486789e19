package org.jpmxcfs.fuse.history.view;

import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * What the tree shows of how a file was saved, on every node and without an author.
 *
 * <p>Proxmox takes a file's cluster lock, writes {@code FILE.tmp.PID}, and renames that. A lock is
 * identified by the inode of its directory, which is the version of the tree at its creation.
 *
 * @param pid in the name of the temporary file; 0 if the file was not saved in this way
 * @param ownLock the lock of the file, if the writing node held it; otherwise 0
 * @param heldLocks all locks that the writing node held
 */
record SaveTrace(long pid, long ownLock, Set<Long> heldLocks) {
    static final SaveTrace NONE = new SaveTrace(0, 0, Set.of());

    private static final int PID_DIGITS_MAX = 10;

    /**
     * The trace of a step from one path to another.
     *
     * @param tree as it is after the step
     */
    static SaveTrace of(String source, String target, Tree tree) {
        String pid = source.substring(source.lastIndexOf('.') + 1);
        if (source.equals(target)
                || !AtomicWrites.targetOf(source).equals(target)
                || pid.length() > PID_DIGITS_MAX) {
            return NONE;
        }
        Attributes directory = tree.find(TreePaths.LOCKS);
        if (directory == null || !directory.isDirectory()) {
            return new SaveTrace(Long.parseLong(pid), 0, Set.of());
        }
        Set<Long> held =
                tree.list(directory.inode()).stream()
                        .filter(lock -> lock.writer() == tree.root().writer())
                        .map(Attributes::inode)
                        .collect(Collectors.toUnmodifiableSet());
        Attributes own = tree.find(TreePaths.LOCKS + "/" + ClusterLock.nameFor(target));
        boolean isHeld = own != null && held.contains(own.inode());
        return new SaveTrace(Long.parseLong(pid), isHeld ? own.inode() : 0, held);
    }
}
