package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

public final class MountPointOption {
    @Parameters(
            paramLabel = "MOUNTPOINT",
            arity = "0..1",
            defaultValue = "/etc/pve",
            description = "Directory of the mount (default: ${DEFAULT-VALUE}).")
    private Path path;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    public Path path() {
        return path.toAbsolutePath().normalize();
    }

    /** The mount that was named; otherwise the one that {@code history} would use. */
    public LiveMount find() throws UserException {
        return LiveMount.atOrDefault(isNamed() ? path : null);
    }

    /**
     * The directory that was named; otherwise where the system's data directory is mounted. A copy
     * that is mounted elsewhere never stands in for the node.
     */
    public Path orOfNode() {
        return isNamed() || MountPoints.isMounted(path())
                ? path()
                : DataDirLock.mountPoint(DataDirectory.OF_SYSTEM).orElse(path());
    }

    private boolean isNamed() {
        return command.commandLine().getParseResult().hasMatchedPositional(0);
    }
}
