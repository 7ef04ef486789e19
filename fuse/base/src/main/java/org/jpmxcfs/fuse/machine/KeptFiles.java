package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.FileTree;

/**
 * A directory for copies of files that are about to be replaced or deleted, under their paths on
 * the machine. Only its owner can enter it: a file's own directory may have protected it.
 */
public record KeptFiles(Path root, Path directory) {
    private static final String PLACE = "var/lib/jpmxcfs/replaced";

    /** Chooses a new directory, which is made with the first copy. */
    public KeptFiles(Path root, Instant now) {
        this(root, DatedCopy.nameOf(root.resolve(PLACE), now));
    }

    /** Keeps no copies, as for a tree whose history has the files. */
    public static KeptFiles none() {
        return new KeptFiles(null, (Path) null);
    }

    /** Whether it has a copy. */
    public boolean exist() {
        return directory != null && Files.isDirectory(directory);
    }

    public void copy(Path file) throws IOException {
        if (directory != null) {
            Path copy = place(root.relativize(file));
            Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
            DurableFiles.sync(copy);
        }
    }

    /** Copies a file of the tree, as if it was mounted at its usual place. */
    public void copy(String path, byte[] content) throws IOException {
        if (directory != null) {
            DurableFiles.create(
                    place(DatedCopy.TREE.resolve(DiskNames.toPath(path))),
                    content,
                    FileTree.OWNER_FILE);
        }
    }

    private Path place(Path path) throws IOException {
        Files.createDirectories(directory.getParent());
        Files.createDirectories(directory, FileTree.OWNER_ONLY);
        Path copy = directory.resolve(path);
        Files.createDirectories(copy.getParent());
        return copy;
    }
}
