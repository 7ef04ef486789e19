package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.commands.service.UnitOptions;
import org.jpmxcfs.fuse.cluster.membership.MemberCopy;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.node.NodeConfig;

/** Distinguishes the machine's own Raft member from a copy, on which {@code --local} is safe. */
final class MachineMember {
    private static final NodeState IN_CLUSTER = new NodeState.Member(false);

    private MachineMember() {}

    /**
     * Whether a mount would use a member that is still in its cluster, and that is in the default
     * data directory, in that of the service, or at {@code /etc/pve}.
     */
    static boolean isUsed(DataDirectory data, Path mountPoint) throws IOException {
        if (!Files.isDirectory(data.cluster())) {
            return false;
        }
        DataDirectory usual = DataDirectory.of(DaemonUser.CURRENT);
        boolean isOwn =
                isSame(data, usual.path())
                        || isOfService(data)
                        || (mountPoint.equals(NodeConfig.Mount.POINT_OF_SYSTEM)
                                && !MemberCopy.isCopyOf(usual, data));
        return isOwn && NodeState.of(data).equals(IN_CLUSTER);
    }

    private static boolean isOfService(DataDirectory data) throws IOException {
        if (!DaemonUser.CURRENT.isRoot()) {
            return false; // only root may read the settings
        }
        String options = new ServiceUnit(Path.of("/"), ServiceUnit.NAME).options();
        Optional<String> directory = UnitOptions.parse(options).dataDir();
        return directory.isPresent() && isSame(data, Path.of(directory.get()));
    }

    private static boolean isSame(DataDirectory data, Path other) throws IOException {
        return Files.exists(other) && Files.isSameFile(data.path(), other);
    }
}
