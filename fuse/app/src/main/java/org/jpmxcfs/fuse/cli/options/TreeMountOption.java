package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Option;

/** The mount of the node that a command works on. */
public final class TreeMountOption {
    static final String NAME = "--mount";

    @Option(
            names = NAME,
            paramLabel = "MOUNTPOINT",
            description =
                    "Mount point of the node (default: this machine's node, or the only mount).")
    private Path point; // null when it was not given

    Optional<Path> given() {
        return Optional.ofNullable(point).map(path -> path.toAbsolutePath().normalize());
    }

    public LiveMount find() throws UserException {
        return LiveMount.atOrDefault(point);
    }

    /** The mount that was named; otherwise {@link LiveMount#defaultNode}. */
    public LiveMount findNode() throws UserException {
        return point == null ? LiveMount.at(LiveMount.defaultNode()) : find();
    }

    /** The mount that holds a path. The path and the option must not name different nodes. */
    public LiveMount findFor(TreePath path) throws UserException {
        if (path.mount() == null) {
            return find();
        }
        if (point != null && !find().data().equals(path.mount().data())) {
            throw new UserException(
                    "the path or the working directory is in the mount %s, but --mount names %s; omit --mount, or give a path below %2$s"
                            .formatted(path.mount().point(), point));
        }
        return path.mount();
    }
}
