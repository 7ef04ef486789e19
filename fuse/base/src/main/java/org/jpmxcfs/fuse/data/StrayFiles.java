package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.FileTree;

/**
 * Files that were written into the bare mount point while nothing was mounted. Each find is kept in
 * a directory named after its time, until an administrator takes or drops it.
 */
public final class StrayFiles {
    private final Path directory;

    public StrayFiles(DataDirectory data) {
        directory = data.stray();
    }

    /**
     * Moves everything in {@code mountPoint} to a new directory here. What cannot be moved is still
     * where it was. Between two disks everything is copied before anything is removed.
     */
    public Optional<Path> collect(Path mountPoint, Instant now) throws IOException {
        List<Path> found = children(mountPoint);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Path find = DatedCopy.free(directory.resolve(DatedCopy.stamp(now)));
        Files.createDirectories(directory, FileTree.OWNER_ONLY); // the files may be private
        if (Files.getFileStore(directory).equals(Files.getFileStore(mountPoint))) {
            Files.createDirectory(find, FileTree.OWNER_ONLY);
            for (Path file : found) {
                move(file, find.resolve(file.getFileName()));
            }
        } else {
            copy(found, find);
            for (Path file : found) {
                FileTree.delete(file);
            }
        }
        return Optional.of(find);
    }

    /** Names of the finds, the oldest first. */
    public List<String> names() throws IOException {
        return children(directory).stream().map(find -> find.getFileName().toString()).toList();
    }

    /** The files of a find by their paths in it, without directories. */
    public List<Path> files(String name) throws IOException {
        Path find = find(name);
        try (Stream<Path> files = Files.walk(find)) {
            return files.filter(file -> !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS))
                    .map(find::relativize)
                    .sorted()
                    .toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    public Path find(String name) throws IOException {
        if (!names().contains(name)) {
            throw new NoSuchFileException(directory.resolve(name).toString());
        }
        return directory.resolve(name);
    }

    public void drop(String name) throws IOException {
        FileTree.delete(find(name));
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (NoSuchFileException | NotDirectoryException none) {
            return List.of();
        }
    }

    private static void move(Path from, Path to) throws IOException {
        try {
            Files.move(from, to);
        } catch (NoSuchFileException gone) {
            // Its writer has removed it meanwhile.
        }
    }

    /** What an interruption has left of a copy is no find. */
    private void copy(List<Path> files, Path find) throws IOException {
        Path unfinished = directory.resolveSibling(directory.getFileName() + ".new");
        FileTree.delete(unfinished);
        Files.createDirectory(unfinished, FileTree.OWNER_ONLY);
        try {
            for (Path file : files) {
                Path copy = unfinished.resolve(file.getFileName());
                FileTree.copy(file, copy, LinkOption.NOFOLLOW_LINKS);
            }
            DurableFiles.move(unfinished, find);
        } finally {
            FileTree.delete(unfinished);
        }
    }
}
