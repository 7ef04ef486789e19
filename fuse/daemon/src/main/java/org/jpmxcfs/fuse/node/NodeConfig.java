package org.jpmxcfs.fuse.node;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.StorageSettings;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.mount.Binding;
import org.jpmxcfs.fuse.mount.ops.ChmodPolicy;

/**
 * The settings of a daemon.
 *
 * @param nodeName this node's name: letters, digits and hyphens
 * @param engine engine that orders changes
 * @param data data directory; created if it is missing
 * @param storage settings of journal and database
 * @param place where commands look for this node's tree, mounted or not
 * @param mount settings of the mount; empty for a node without one
 * @param observed database of a running pmxcfs whose changes it follows; mostly empty
 * @param services further services
 * @param machine files of the machine outside the data directory
 */
public record NodeConfig(
        String nodeName,
        Engine engine,
        DataDirectory data,
        StorageSettings storage,
        Path place,
        Optional<Mount> mount,
        Optional<Path> observed,
        Services services,
        Machine machine) {
    /**
     * The settings of the mount.
     *
     * @param point existing empty directory to mount on
     * @param group name of the group that may read the files
     * @param chmod answer to a chmod or chown that the path does not allow
     * @param movesStrayFiles whether files in the bare mount point are kept aside instead of
     *     refusing the mount
     * @param binding interface to the kernel
     */
    public record Mount(
            Path point, String group, ChmodPolicy chmod, boolean movesStrayFiles, Binding binding) {
        /** Where Proxmox's tools look for the file system. */
        public static final Path POINT_OF_SYSTEM = Path.of("/etc/pve");

        /** Group of Proxmox's web server. */
        public static final String DEFAULT_GROUP = "www-data";
    }

    /**
     * Services besides the mount.
     *
     * @param metrics address of the metrics; empty for none
     * @param web settings of the page; empty for none
     * @param baseline directory with the intended configuration, to compare the tree with; empty
     *     for none
     * @param syslog socket of the log server that changes are reported to; empty for none
     * @param dailyMail the time of the daily mail to root; empty for none
     * @param syslogActions what the log server gets besides changes: {@code tasks}, {@code logins}
     * @param alert the labels of the marks about which root is mailed; empty for no alerts
     * @param historyDelay how long after the daemon's start the history process starts only for a
     *     request, unless another service needs it
     */
    public record Services(
            Optional<InetSocketAddress> metrics,
            Optional<InetSocketAddress> web,
            Optional<Path> baseline,
            Optional<Path> syslog,
            Optional<LocalTime> dailyMail,
            List<String> syslogActions,
            List<String> alert,
            Duration historyDelay) {
        /** A start costs seconds of processor time, which a daemon that ends soon is spared. */
        public static final Duration HISTORY_DELAY = Duration.ofSeconds(20);

        /** Whether the times of changes are recorded. */
        boolean isMeasured() {
            return metrics.isPresent() || web.isPresent();
        }
    }

    /**
     * Files of the machine outside data directory and mount.
     *
     * @param runDir directory of the PID file and the restart flag
     * @param bootIdFile identifies the machine's boot, see {@link BootId}
     * @param access what the daemon may use of pmxcfs's resources
     */
    public record Machine(Path runDir, Path bootIdFile, MachineAccess access) {
        /** The standard paths, and none of pmxcfs's resources. */
        public static final Machine USUAL =
                new Machine(DaemonUser.CURRENT.runDir(), BootId.FILE, MachineAccess.NONE);

        /**
         * Directory of what outlasts a run of the machine and must not be in the data directory. A
         * daemon with a run directory of its own leaves nothing elsewhere.
         */
        Path stateDir() {
            return runDir.equals(USUAL.runDir) ? DaemonUser.CURRENT.stateDir() : runDir;
        }
    }
}
