package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.DemoDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The node of a command that also changes the machine's files. It is never searched for. */
public final class MachineNodeOption {
    @Mixin private DataDirOption dataDir;

    @Option(
            names = TreeMountOption.NAME,
            paramLabel = "MOUNTPOINT",
            description = "Mount point of the running node, instead of --data-dir.")
    private Path point; // null when it was not given

    public DataDirectory directory() throws UserException {
        DataDirectory data = dataDir.directory();
        if (point != null) {
            LiveMount mount = LiveMount.served(point.toAbsolutePath().normalize());
            if (dataDir.isGiven()) {
                mount.requireData(data);
            }
            data = mount.data();
        } else if (!dataDir.isGiven() && LiveMount.enclosingDemoMount().isPresent()) {
            throw new UserException(
                    "the working directory is in a demo, but this command would change the machine's own node; run the command from another directory");
        }
        return requireNoDemo(data);
    }

    public static DataDirectory requireNoDemo(DataDirectory data) throws UserException {
        if (DemoDirectory.ofData(MountPoints.resolved(data.path())).isPresent()) {
            throw new UserException(
                    data
                            + " belongs to a demo, and this command would change the machine's files in /etc; try the command on a test machine");
        }
        return data;
    }
}
