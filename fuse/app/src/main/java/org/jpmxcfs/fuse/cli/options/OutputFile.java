package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.Backups;

/**
 * Checks the path to which a command writes its result.
 *
 * <p>A command replaces only a regular file that is empty or of its own format, and never the data
 * of a node. A symbolic link to such a file is replaced itself, and that file stays.
 */
public final class OutputFile {
    private static final String DATABASE = "database of /etc/pve";

    private OutputFile() {}

    /** Recognizes the files that a command writes. */
    @FunctionalInterface
    public interface Format {
        boolean matches(Path regularFile) throws IOException;
    }

    /**
     * The absolute path of a file that may be written.
     *
     * @param noun what the command writes, such as "backup"
     */
    public static Path of(Path given, String noun, Format format) throws IOException {
        return of(given, noun, format, DataDirectory.usual());
    }

    /** Like {@link #of(Path, String, Format)}, for a command that reads a data directory. */
    public static Path of(Path given, String noun, Format format, DataDirectory source)
            throws IOException {
        Path file = regular(given, noun);
        if (isDataOfNode(file, source)) {
            throw new UserException(file + " is part of a node's data; name another file");
        }
        if (Files.exists(file) && Files.size(file) > 0 && !format.matches(file)) {
            throw new UserException(
                    "%s exists and is not a %s; name another file, or move it away"
                            .formatted(file, noun));
        }
        return file;
    }

    private static boolean isDataOfNode(Path file, DataDirectory source) throws IOException {
        List<DataDirectory> nodes = new ArrayList<>(List.of(source));
        DataDirectory.around(file).ifPresent(nodes::add);
        // An unpacked backup has a journal, but no lock file.
        DataDirectory parent = new DataDirectory(MountPoints.withoutLinks(file).getParent());
        if (Files.isDirectory(parent.journal())) {
            nodes.add(parent);
        }
        for (DataDirectory node : nodes) {
            if (node.holds(file)) {
                return true;
            }
        }
        return false;
    }

    /** The absolute path of a regular file, or of a new one. */
    private static Path regular(Path given, String noun) throws IOException {
        Path file = outside(given);
        if (Files.isDirectory(file)) {
            throw new UserException(file + " is a directory; name a file in it");
        }
        Path directory = file.getParent();
        if (!Files.isDirectory(directory)) {
            throw new UserException(
                    "%s: there is no directory %s; if it is on a share, mount that, otherwise make it with 'mkdir -p %s'"
                            .formatted(file, directory, ShellWord.of(directory)));
        }
        if (!Files.exists(file)) {
            return file;
        }
        if (!Files.isRegularFile(file) || isDescriptor(file)) {
            throw new UserException(
                    "%s is a device or a stream, and the %s would replace it; name a regular file ('node backup' and 'cluster invite' take - for standard output)"
                            .formatted(file, noun));
        }
        return file;
    }

    /** Whether an existing path leads through {@code /proc}, as {@code /dev/stdout} does. */
    private static boolean isDescriptor(Path file) throws IOException {
        Path directory = file.getParent().toRealPath();
        return directory.startsWith("/proc")
                || (Files.isSymbolicLink(file)
                        && isDescriptor(directory.resolve(Files.readSymbolicLink(file))));
    }

    /** The absolute path of a database to write. A stopped node may get the one that it lacks. */
    public static Path ofDatabase(Path given, DataDirectory source) throws IOException {
        Path file = regular(given, DATABASE);
        DataDirectory around = new DataDirectory(file.getParent());
        if (file.equals(around.database())) {
            if (DataDirLock.isTaken(around)) {
                throw new UserException(
                        file + " is the database of a running daemon; name another file");
            }
            if (Files.notExists(file)) {
                return file;
            }
        }
        return of(file, DATABASE, Backups::canReplace, source);
    }

    /** The absolute path of a directory to write into, which need not exist yet. */
    public static Path ofDirectory(Path given) throws UserException {
        Path directory = outside(given);
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(directory)) {
            throw new UserException(directory + " is not a directory; name a directory");
        }
        return directory;
    }

    /** The absolute path of a file or directory, which must not become part of the tree. */
    private static Path outside(Path given) throws UserException {
        Path place = given.toAbsolutePath().normalize();
        Optional<Path> mount = MountPoints.holding(place);
        if (mount.isPresent()) {
            throw new UserException(
                    "%s is inside the mount %s and would become part of the tree itself; name a place outside"
                            .formatted(place, mount.get()));
        }
        return place;
    }
}
