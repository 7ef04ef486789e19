package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.Mount;
import org.jpmxcfs.fuse.mount.kernel.KernelMounting;
import org.jpmxcfs.fuse.mount.ops.TreeOperations;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.Sequencer;

/** A tree that is mounted read-only: the kernel answers every change with EROFS. */
final class ReadOnlyMount implements Mounted {
    private final Mount mount;
    private boolean closed; // guarded by this

    private ReadOnlyMount(Mount mount) {
        this.mount = mount;
    }

    /**
     * Mounts a tree; the mount answers when this returns.
     *
     * @param changes whether the tree still changes
     */
    static ReadOnlyMount of(
            NodeConfig.Mount settings,
            ChangeScope changes,
            Supplier<Tree> tree,
            VirtualFiles files,
            String nodeName)
            throws IOException {
        int gid = NodeMount.groupId(settings.group());
        MountPoints.clear(settings.point(), DaemonCommands::stopAt);
        MountPoints.requireEmpty(settings.point());
        Sequencer none = (mutation, by) -> Outcome.refused(Refusal.FORBIDDEN);
        TreeOperations operations =
                new TreeOperations(
                        tree, none, Authors.NONE, files, nodeName, gid, settings.chmod());
        KernelMounting kernel =
                new KernelMounting(
                        operations,
                        none,
                        gid,
                        changes,
                        tree.get().listeners(),
                        Optional.empty(),
                        Optional.empty());
        return new ReadOnlyMount(new Mounting(settings, kernel).mount());
    }

    @Override
    public void awaitStop() {
        try {
            mount.awaitGone();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            mount.close();
        }
    }
}
