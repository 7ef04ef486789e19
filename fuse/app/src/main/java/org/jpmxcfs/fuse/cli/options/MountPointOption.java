package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import picocli.CommandLine.Parameters;

/** The mount point of a daemon that is about to start. */
public final class MountPointOption {
    @Parameters(
            paramLabel = "MOUNTPOINT",
            arity = "0..1",
            defaultValue = "/etc/pve",
            description = "Directory of the mount (default: ${DEFAULT-VALUE}).")
    private Path path;

    public Path path() {
        return path.toAbsolutePath().normalize();
    }
}
