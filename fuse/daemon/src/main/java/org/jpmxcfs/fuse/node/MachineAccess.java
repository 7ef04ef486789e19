package org.jpmxcfs.fuse.node;

import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.machine.MountPoints;

/**
 * Decides which of pmxcfs's resources on the machine a daemon may use. Each exists only once, so
 * only the machine's own daemon uses them, unless an option asks for one.
 *
 * @param isOwn whether the daemon is the machine's own, which has the {@link RunFiles}
 * @param ipcService name of the IPC service; empty for none
 * @param corosyncConf the file that Corosync reads; empty if the daemon must use neither that file
 *     nor Corosync
 */
public record MachineAccess(
        boolean isOwn, Optional<String> ipcService, Optional<Path> corosyncConf) {
    /** The IPC service that Proxmox's tools look for. */
    public static final String IPC_SERVICE = "pve2";

    /** Where Corosync reads its configuration. */
    public static final String COROSYNC_CONF = "/etc/corosync/corosync.conf";

    /** For an observer, which leaves all resources to pmxcfs. */
    public static final MachineAccess NONE =
            new MachineAccess(false, Optional.empty(), Optional.empty());

    /** The options of {@code mount} that ask for a resource, or decline it. */
    public record Asked(
            Engine engine,
            Optional<Path> corosyncConf,
            Optional<String> ipcService,
            boolean declinesIpc) {}

    /**
     * Decides for a daemon that is about to start.
     *
     * @param mountPoint empty for a witness or standby, which may run on another cluster's node
     */
    public static MachineAccess of(Optional<Path> mountPoint, DataDirectory data, Asked asked) {
        return DaemonUser.CURRENT.isRoot()
                ? of(
                        mountPoint,
                        data,
                        asked,
                        MountPoints.isMounted(NodeConfig.Mount.POINT_OF_SYSTEM))
                : of(false, asked);
    }

    static MachineAccess of(
            Optional<Path> mountPoint, DataDirectory data, Asked asked, boolean isSystemMounted) {
        boolean isOwn =
                mountPoint.equals(Optional.of(NodeConfig.Mount.POINT_OF_SYSTEM))
                        || (isOfSystem(data) && !isSystemMounted);
        return of(isOwn, asked);
    }

    private static MachineAccess of(boolean isOwn, Asked asked) {
        Optional<String> ipcService = asked.ipcService();
        if (asked.declinesIpc()) {
            ipcService = Optional.empty();
        } else if (ipcService.isEmpty() && isOwn) {
            ipcService = Optional.of(IPC_SERVICE);
        }
        Optional<Path> corosyncConf = asked.corosyncConf();
        if (corosyncConf.isEmpty() && (isOwn || asked.engine() == Engine.COROSYNC)) {
            corosyncConf = Optional.of(Path.of(COROSYNC_CONF));
        }
        return new MachineAccess(isOwn, ipcService, corosyncConf);
    }

    private static boolean isOfSystem(DataDirectory data) {
        return MountPoints.resolved(data.path())
                .equals(MountPoints.resolved(DataDirectory.OF_SYSTEM.path()));
    }

    /** Whether samples go into the machine's RRD files, from which Proxmox draws its graphs. */
    boolean archivesSamples() {
        return isOwn || ipcService.equals(Optional.of(IPC_SERVICE));
    }
}
