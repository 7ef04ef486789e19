package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Ways to copy files over others. None deletes a file; they differ in the modification times. */
enum DirectoryCopy {
    /** Keeps the times, so that the copy stands for the directory itself. */
    EXACT,
    /** Keeps whole seconds. */
    TAR,
    /** Keeps no times, as {@code cp -r}. */
    CP;

    /** Each start makes these again, and they are large. */
    private static final Pattern WITHOUT_STATE = Pattern.compile(".*(-shm|/reserve)");

    /** The open segment of an {@link OpenStorage} has only zeros from here on, 10 MiB of them. */
    private static final int SEGMENT_USED_SIZE_MAX = 128 << 10;

    /** Copies a file or a directory, and returns the target. */
    Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else if (!WITHOUT_STATE.matcher(file.toString()).matches()) {
                    copyFile(file, target);
                }
            }
        }
        return to;
    }

    private void copyFile(Path file, Path target) throws IOException {
        Files.createDirectories(target.getParent());
        long size = Files.size(file);
        if (size > SEGMENT_USED_SIZE_MAX && file.toString().endsWith(".cq4")) {
            Files.deleteIfExists(target);
            try (InputStream in = Files.newInputStream(file);
                    RandomAccessFile sparse = new RandomAccessFile(target.toFile(), "rw")) {
                sparse.write(in.readNBytes(SEGMENT_USED_SIZE_MAX));
                sparse.setLength(size);
            }
        } else {
            Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
        }
        if (this != CP) {
            Instant time = Files.getLastModifiedTime(file).toInstant();
            Files.setLastModifiedTime(
                    target,
                    FileTime.from(this == TAR ? time.truncatedTo(ChronoUnit.SECONDS) : time));
        }
    }
}
