package org.jpmxcfs.log;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Writes, replaces and renames files; their effects survive a power failure. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Replaces the content of a file atomically. */
    public static void replace(Path file, byte[] content, FileAttribute<?>... attributes)
            throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        write(fresh, Set.of(CREATE, TRUNCATE_EXISTING, WRITE), content, attributes);
        rename(fresh, file);
    }

    /** Creates a file. Its name is durable only after a {@link #sync} of the directory. */
    public static void create(Path file, byte[] content, FileAttribute<?>... attributes)
            throws IOException {
        write(file, Set.of(CREATE_NEW, WRITE), content, attributes);
    }

    private static void write(
            Path file, Set<StandardOpenOption> options, byte[] content, FileAttribute<?>... of)
            throws IOException {
        try (FileChannel channel = FileChannel.open(file, options, of)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        } catch (FileSystemException named) {
            throw named;
        } catch (IOException e) { // as of a full disk, which names no file
            throw new FileSystemException(file.toString(), null, e.getMessage());
        }
    }

    /** Syncs a finished file, or a directory with everything below it, and renames it. */
    public static void move(Path finished, Path target) throws IOException {
        syncAll(finished);
        rename(finished, target);
    }

    /**
     * As {@link #move}, but syncs no file below a directory. It is for files that the caller has
     * not written, such as a journal that is put aside: on a busy disk, each sync takes seconds.
     */
    public static void moveExisting(Path existing, Path target) throws IOException {
        if (!Files.isSymbolicLink(existing)) {
            sync(existing);
        }
        rename(existing, target);
    }

    private static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        Path source = from.toAbsolutePath().getParent();
        Path target = to.toAbsolutePath().getParent();
        sync(target);
        if (!source.equals(target)) {
            sync(source);
        }
    }

    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            sync(file.toAbsolutePath().getParent());
        }
    }

    /** Syncs the content of a file, or the names in a directory. */
    public static void sync(Path fileOrDirectory) throws IOException {
        try (FileChannel channel = FileChannel.open(fileOrDirectory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Syncs a file, or a directory with everything below it. Symbolic links are not followed. */
    public static void syncAll(Path root) throws IOException {
        List<Path> found;
        try (Stream<Path> all =
                Files.find(
                        root,
                        Integer.MAX_VALUE,
                        (file, is) -> is.isRegularFile() || is.isDirectory())) {
            found = all.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        for (Path file : found) {
            sync(file);
        }
    }
}
