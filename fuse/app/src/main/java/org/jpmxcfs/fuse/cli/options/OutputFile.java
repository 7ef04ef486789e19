package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.Backups;

/**
 * Checks the path to which a command writes its result.
 *
 * <p>A command replaces only a regular file. A symbolic link to such a file is replaced itself, and
 * that file stays.
 */
public final class OutputFile {
    private OutputFile() {}

    /** Recognizes the files that a command writes. */
    @FunctionalInterface
    public interface Format {
        boolean matches(Path regularFile) throws IOException;
    }

    /**
     * The absolute path of a file that may be written: a new one, an empty one, or one of a format.
     *
     * @param noun what the command writes, such as "backup"
     */
    public static Path of(Path given, String noun, Format format) throws IOException {
        Path file = ofAnyContent(given, noun);
        if (Files.exists(file) && Files.size(file) > 0 && !format.matches(file)) {
            throw new UserException(
                    "%s exists and is not a %s; name another file, or move it away"
                            .formatted(file, noun));
        }
        return file;
    }

    /** Like {@link #of}, for a command that judges the present content itself. */
    public static Path ofAnyContent(Path given, String noun) throws IOException {
        Path file = outside(given);
        if (Files.isDirectory(file)) {
            throw new UserException(file + " is a directory; name a file in it");
        }
        Path directory = file.getParent();
        if (!Files.isDirectory(directory)) {
            throw new UserException(
                    "%s: there is no directory %s; if it is on a share, mount that, otherwise make it with 'mkdir -p %s'"
                            .formatted(file, directory, directory));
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

    /** The absolute path of a database to write; it may only replace one that no daemon uses. */
    public static Path ofDatabase(Path given) throws IOException {
        Path file = of(given, "database", Backups::canReplace);
        DataDirectory around = new DataDirectory(file.getParent());
        if (file.equals(around.database()) && DataDirLock.isTaken(around)) {
            throw new UserException(
                    file + " is the database of a running daemon; name another file");
        }
        return file;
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
