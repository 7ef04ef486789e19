package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.util.List;
import org.jpmxcfs.fuse.mount.ChangeScope;
import org.jpmxcfs.fuse.mount.virtual.ClusterLogFile;
import org.jpmxcfs.fuse.mount.virtual.GuestsFile;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Mounts a past state. It uses nothing that belongs to the daemon, which may be at work beside it.
 */
public final class PastNode {
    private PastNode() {}

    /**
     * Mounts a tree; the mount answers when this returns.
     *
     * @param tree a tree that no longer changes
     * @throws UserException if it cannot be mounted
     */
    public static Mounted start(NodeConfig config, Tree tree) throws UserException {
        NodeConfig.Mount settings = config.mount().orElseThrow();
        try {
            return ReadOnlyMount.of(
                    settings,
                    ChangeScope.NONE,
                    () -> tree,
                    new VirtualFiles(
                            List.of(
                                    new GuestsFile(tree::guests),
                                    new ClusterLogFile(
                                            count -> tree.clusterLog().newestForReaders(count)),
                                    new StatusFile(() -> status(config, tree)))),
                    config.nodeName());
        } catch (IOException e) {
            throw e instanceof UserException known ? known : new UserException(e);
        }
    }

    private static NodeStatus status(NodeConfig config, Tree tree) {
        return new NodeStatus(
                new NodeStatus.Daemon(
                        config.nodeName(),
                        ProgramVersion.current(),
                        config.mount().orElseThrow().point().toString(),
                        config.data().toString(),
                        ProcessHandle.current().pid(),
                        null,
                        null,
                        true),
                tree.appliedIndex(),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                OrderStatus.alone(OrderStatus.Mode.PAST));
    }
}
