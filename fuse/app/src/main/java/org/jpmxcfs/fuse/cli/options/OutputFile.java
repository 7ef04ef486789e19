package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.Backups;

/** Checks where a command may write a copy of the tree. */
public final class OutputFile {
    private OutputFile() {}

    /** The absolute path of a file to write, which must not become part of the tree. */
    public static Path of(Path given) throws UserException {
        Path file = outside(given);
        if (Files.isDirectory(file)) {
            throw new UserException(
                    file + " is a directory; name a file in it, such as " + file.resolve("x.db"));
        }
        Path directory = file.getParent();
        if (!Files.isDirectory(directory)) {
            throw new UserException(
                    "%s: there is no directory %s; if it is on a share, mount that, otherwise make it with 'mkdir -p %s'"
                            .formatted(file, directory, directory));
        }
        return file;
    }

    /** The absolute path of a database to write; it may only replace one that no daemon uses. */
    public static Path ofDatabase(Path given) throws IOException {
        Path file = of(given);
        DataDirectory around = new DataDirectory(file.getParent());
        if (file.equals(around.database()) && DataDirLock.isTaken(around)) {
            throw new UserException(
                    file + " is the database of a running daemon; name another file");
        }
        if (!Backups.canReplace(file)) {
            throw new UserException(
                    file + " exists and is not a database; name another file, or move it away");
        }
        return file;
    }

    /**
     * The absolute path of a file or directory to write, which must not become part of the tree.
     */
    public static Path outside(Path given) throws UserException {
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
