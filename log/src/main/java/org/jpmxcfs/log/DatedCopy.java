package org.jpmxcfs.log;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;

/** Keeps files that are no longer used under a name with the date. */
public final class DatedCopy {
    public static final Path TREE = Path.of("etc/pve");

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    private DatedCopy() {}

    /** Renames a file or directory to a name with the time. */
    public static Optional<Path> put(Path file, Instant now) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Path kept = nameOf(file, now);
        DurableFiles.moveExisting(file, kept);
        return Optional.of(kept);
    }

    /** A free name for what a file holds now. */
    public static Path nameOf(Path file, Instant now) {
        return free(file.resolveSibling(file.getFileName() + "." + stamp(now)));
    }

    /** Deletes a file, a path below {@code directory}, from its copies made between two moments. */
    public static void delete(Path directory, Path file, Instant from, Instant to)
            throws IOException {
        if (!Files.isDirectory(directory.getParent())) {
            return;
        }
        String name = directory.getFileName() + ".";
        try (DirectoryStream<Path> copies =
                Files.newDirectoryStream(directory.getParent(), name + "*")) {
            for (Path copy : copies) {
                String stamp = copy.getFileName().toString().substring(name.length());
                if (stamp.compareTo(stamp(from)) >= 0 && stamp.compareTo(stamp(to) + "~") < 0) {
                    Files.deleteIfExists(copy.resolve(file));
                }
            }
        }
    }

    public static String stamp(Instant time) {
        return STAMP.format(time);
    }

    public static Path free(Path wanted) {
        Path free = wanted;
        for (int i = 2; Files.exists(free); i++) {
            free = wanted.resolveSibling(wanted.getFileName() + "-" + i);
        }
        return free;
    }

    /** Whether a file has the name of a dated copy. */
    public static boolean isOne(Path file) {
        return file.getFileName().toString().matches(".+\\.\\d{4}-\\d\\d-\\d\\dT\\d{6}Z.*");
    }
}
