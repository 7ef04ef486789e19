package org.jpmxcfs.fuse.cli.options;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The data directory that a command looks into: by default that of a mount. */
public final class NodeDirOption {
    @Option(
            names = DataDirOption.NAME,
            paramLabel = "DIR",
            description =
                    "Directory of database and journal (default: that of the mount you are in, or of"
                            + " the only one, else "
                            + DataDirOption.OF_SYSTEM
                            + ").")
    private Path path; // null when it was not given

    @Mixin private TreeMountOption mount;

    private DataDirectory found; // null before the first call of find()

    public DataDirectory find() throws UserException {
        if (found == null) {
            found = mount.given().isPresent() ? ofGivenMount() : DataDirOption.find(path);
        }
        return found;
    }

    private DataDirectory ofGivenMount() throws UserException {
        LiveMount live = mount.find();
        if (path != null) {
            live.requireData(DataDirOption.find(path));
        }
        return live.data();
    }

    /**
     * The mount that a command writes to. From here on, {@code --data-dir} may name another node's
     * directory as the source.
     */
    public LiveMount targetFor(TreePath about) throws UserException {
        if (path != null) {
            found = DataDirOption.find(path);
        }
        return mount.findFor(about);
    }

    public DataDirectory withJournal() throws UserException {
        return DataDirOption.requireJournal(find());
    }

    /**
     * As {@link #withJournal}, but another node's mount never stands in for this machine's stopped
     * node, which {@code journal repair} would choose.
     */
    public DataDirectory withOwnJournal() throws UserException {
        boolean isChosen =
                path != null
                        || mount.given().isPresent()
                        || MountPoints.above(HostedRun.workingDirectory()).isPresent();
        DataDirectory usual = DataDirectory.usual();
        return !isChosen && Files.isDirectory(usual.journal()) && !LiveMount.isLeftToPmxcfs()
                ? DataDirOption.requireJournal(usual)
                : withJournal();
    }

    /** The directory with the history of a path, which may lie in a mount. */
    public DataDirectory withJournalOf(TreePath about) throws UserException {
        return path == null && about.mount() != null
                ? DataDirOption.requireJournal(mount.findFor(about).data())
                : withJournal();
    }

    /** The directory with the present tree. That of a stopped observer has an older one. */
    public DataDirectory withDatabase() throws UserException {
        DataDirectory data = find();
        boolean isOutdated =
                path == null
                        && data.equals(DataDirectory.OBSERVED)
                        && DataDirLock.mountPoint(data).filter(DaemonSockets::hasDaemon).isEmpty();
        return DataDirOption.requireDatabase(isOutdated ? DataDirectory.OF_SYSTEM : data);
    }
}
