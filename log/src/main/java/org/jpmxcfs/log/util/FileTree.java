package org.jpmxcfs.log.util;

import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A directory with everything below it. */
public final class FileTree {
    /** Lets only its owner enter a new directory. */
    public static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    /** Lets only its owner read a new file. */
    public static final FileAttribute<?> OWNER_FILE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private FileTree() {}

    /** Creates an empty file that is about to replace another one, with its owner and its mode. */
    public static void createInPlaceOf(Path file, Path fresh) throws IOException {
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, OWNER_FILE);
        for (String fact : List.of("unix:uid", "unix:gid", "unix:mode")) {
            Files.setAttribute(fresh, fact, Files.getAttribute(file, fact));
        }
    }

    /** Whether a directory has no entries; a missing one has none. */
    public static boolean isEmpty(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return true;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }

    /** Deletes a directory, or a file, if it exists. Links are deleted, not followed. */
    public static void delete(Path root) throws IOException {
        if (Files.notExists(root, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        List<Path> files;
        try (Stream<Path> found = Files.walk(root)) {
            files = found.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }

    /** Copies a file or a whole directory to a free path. */
    public static void copy(Path from, Path to, LinkOption... links) throws IOException {
        List<CopyOption> options = new ArrayList<>(List.of(links));
        // The dates stay: Java compares them with those in its archive of classes.
        options.add(StandardCopyOption.COPY_ATTRIBUTES);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path copy = to.resolve(from.relativize(file));
                Files.copy(file, copy, options.toArray(CopyOption[]::new));
            }
        }
    }
}
