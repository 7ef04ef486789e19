package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.hosted.HostedRun;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Option;

/** The directory where a node keeps its state. */
public final class DataDirOption {
    static final String NAME = "--data-dir";

    static final String OF_SYSTEM = "/var/lib/pve-cluster";

    @Option(
            names = DataDirOption.NAME,
            paramLabel = "DIR",
            description =
                    "Directory of database and journal (default: " + DataDirOption.OF_SYSTEM + ").")
    private Path path; // null when it was not given

    /** The directory that was given, otherwise the {@linkplain DataDirectory#usual usual} one. */
    public DataDirectory directory() {
        return directory(path);
    }

    /** The directory that was given, otherwise this user's, which need not exist yet. */
    public DataDirectory forDaemon() {
        return isGiven() ? directory() : DataDirectory.of(DaemonUser.CURRENT);
    }

    boolean isGiven() {
        return path != null;
    }

    public DataDirectory orOfMount() throws UserException {
        return find(path);
    }

    /** A given directory, otherwise that of the default mount, otherwise the system's. */
    static DataDirectory find(Path given) throws UserException {
        DataDirectory data = givenOrUsual(given);
        HostedRun.current().ifPresent(run -> run.requireOwn(data));
        return data;
    }

    private static DataDirectory givenOrUsual(Path given) throws UserException {
        Optional<LiveMount> mount = given == null ? LiveMount.defaultMount() : Optional.empty();
        if (mount.isPresent()) {
            return mount.get().data();
        }
        return given == null
                        && DataDirectory.usual().equals(DataDirectory.OF_SYSTEM)
                        && LiveMount.isSystemObserved()
                ? DataDirectory.OBSERVED
                : directory(given);
    }

    private static DataDirectory directory(Path given) {
        return given == null
                ? DataDirectory.usual()
                : new DataDirectory(given.toAbsolutePath().normalize());
    }

    /** Work on the data directory of a stopped node. */
    @FunctionalInterface
    public interface Work {
        void on(DataDirectory data) throws IOException;
    }

    /** Works on the directory that was given, otherwise the system's, while no daemon can. */
    public void locked(Work work) throws IOException {
        DataDirectory data = directory();
        DataDirLock held = DataDirLock.take(data);
        try {
            work.on(data);
        } finally {
            held.close();
        }
    }

    public static DataDirectory requireJournal(DataDirectory data) throws UserException {
        requireAllowed(data.journal());
        if (data.equals(DataDirectory.OF_SYSTEM) && Files.notExists(data.journal())) {
            if (LiveMount.isSystemObserved()) {
                throw new UserException(
                        "%s belongs to pmxcfs; the observer's history is in %s"
                                .formatted(data, DataDirectory.OBSERVED));
            }
            DaemonCommands daemon =
                    LiveMount.isLeftToPmxcfs()
                            ? DaemonCommands.ofObserver()
                            : DaemonCommands.of(data);
            String remedy = "start with %s, or name another --data-dir".formatted(daemon.start());
            throw new UserException(
                    "nothing is recorded in %s yet; %s"
                            .formatted(data, LiveMount.demoAdvice().orElse(remedy)));
        }
        return require(Files.isDirectory(data.journal()), data, data.journal() + ": no journal");
    }

    public static DataDirectory requireDatabase(DataDirectory data) throws UserException {
        requireAllowed(data.database());
        return require(
                Files.isRegularFile(data.database()), data, data.database() + ": no database");
    }

    private static DataDirectory require(boolean isThere, DataDirectory data, String missing)
            throws UserException {
        if (!isThere) {
            throw new UserException(
                    "%s there; name the data directory with --data-dir, as it was given to 'jpmxcfs mount'"
                            .formatted(missing));
        }
        return data;
    }

    /** Refuses a file or directory that is there, or may be, but that this user may not read. */
    public static void requireAllowed(Path path) throws UserException {
        try {
            path.getFileSystem().provider().checkAccess(path, AccessMode.READ);
        } catch (AccessDeniedException denied) {
            throw new UserException(path + ": permission denied; run it as root", denied);
        } catch (IOException missing) {
            // The caller reports it.
        }
    }
}
