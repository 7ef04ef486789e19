package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Option;

/** The mount of the tree that a command works on, if its parameters are about something else. */
public final class TreeMountOption {
    @Option(
            names = "--mount",
            paramLabel = "MOUNTPOINT",
            description =
                    "Where the tree is mounted (default: the mount of the running daemon, or"
                            + " /etc/pve).")
    private Path point;

    public LiveMount find() throws UserException {
        return LiveMount.atOrDefault(point);
    }
}
