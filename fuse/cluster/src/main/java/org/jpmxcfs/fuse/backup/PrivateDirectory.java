package org.jpmxcfs.fuse.backup;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.log.util.FileTree;

/**
 * A temporary directory that only its owner can enter. It is deleted when it is closed or when the
 * program is interrupted; a later one beside it deletes what a killed program has left.
 */
public final class PrivateDirectory implements AutoCloseable {
    /** Precedes the id of the process. */
    private static final String LOCAL = ".archive-";

    /** Says whose it is, since it may be among files of others. */
    private static final String SHARED = ".jpmxcfs-archive-";

    /** One without a change for this long belongs to a killed program, maybe of another machine. */
    private static final long ABANDONED_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final Path path;

    private PrivateDirectory(Path parent, String prefix) throws IOException {
        this.path = Files.createTempDirectory(parent, prefix, FileTree.OWNER_ONLY);
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Makes one in a directory of this machine, or in the first one above it that exists. */
    public static PrivateDirectory in(Path wanted) throws IOException {
        Path parent = wanted.toAbsolutePath();
        while (!Files.isDirectory(parent)) {
            parent = parent.getParent();
        }
        deleteAll(parent, PrivateDirectory::isOfEndedProcess);
        return new PrivateDirectory(parent, LOCAL + ProcessHandle.current().pid() + "-");
    }

    private static boolean isOfEndedProcess(File other) {
        return other.getName().matches(Pattern.quote(LOCAL) + "\\d{1,18}-\\d+")
                && ProcessHandle.of(Long.parseLong(other.getName().split("-")[1])).isEmpty();
    }

    /** Makes one beside a file, on a disk that other machines may use, too. */
    static PrivateDirectory beside(Path file) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        PrivateDirectory made = new PrivateDirectory(parent, SHARED);
        long old = made.path.toFile().lastModified() - ABANDONED_MILLIS; // by the disk's clock
        deleteAll(
                parent, other -> other.getName().startsWith(SHARED) && other.lastModified() < old);
        return made;
    }

    private static void deleteAll(Path parent, Predicate<File> isAbandoned) throws IOException {
        try (Stream<Path> others = Files.list(parent)) {
            others.filter(other -> isAbandoned.test(other.toFile()))
                    .forEach(PrivateDirectory::delete);
        }
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() {
        delete(path);
    }

    private static void delete(Path directory) {
        try {
            FileTree.delete(directory);
        } catch (IOException | UncheckedIOException busy) {
            // A later one deletes it.
        }
    }
}
