package org.jpmxcfs.fuse.node;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.audit.AuditChain;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the small files of a node into the kernel's cache before a restart. The next daemon reads
 * them one after the other while clients wait, and on a busy disk each takes seconds.
 *
 * <p>No file is closed again, because closing any descriptor of a file releases the POSIX locks
 * that the process has on it, such as those of SQLite. So use this class only shortly before the
 * process ends. Any thread may call it.
 */
final class StartFiles {
    private static final Logger LOG = LoggerFactory.getLogger(StartFiles.class);

    static final int FILE_BYTES_MAX = 256 << 10;

    /** Of each directory. A node has fewer; the limit is for files that others have put there. */
    static final int FILES_MAX = 32;

    /** The garbage collector would close an unreachable stream. Guarded by the class. */
    private static final List<InputStream> OPEN = new ArrayList<>();

    private StartFiles() {}

    /** Returns the files that it has read. It skips each file or directory that fails. */
    static synchronized List<Path> readIntoCache(DataDirectory data, Path stateDir) {
        Predicate<Path> isCurrent = file -> !DatedCopy.isOne(file);
        Predicate<Path> isNoSegment = file -> file.getFileName().toString().startsWith(".");
        List<Path> files = new ArrayList<>(list(data.path(), isCurrent));
        files.addAll(list(data.journal(), isNoSegment));
        files.addAll(list(data.cluster(), isCurrent));
        files.addAll(list(stateDir, isCurrent));
        files.addAll(list(AuditChain.directoryIn(data.journal()), isCurrent));
        List<Path> read = new ArrayList<>();
        for (Path file : files) {
            if (readIfSmall(file)) {
                read.add(file);
            }
        }
        return read;
    }

    private static List<Path> list(Path directory, Predicate<Path> isWanted) {
        if (!Files.isDirectory(directory)) {
            return List.of(); // opening a FIFO would block
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(isWanted).sorted().limit(FILES_MAX).toList();
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("cannot list {} for the next daemon", directory, e);
            return List.of();
        }
    }

    private static boolean readIfSmall(Path file) {
        try {
            BasicFileAttributes found =
                    Files.readAttributes(
                            file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (!found.isRegularFile() || found.size() == 0 || found.size() > FILE_BYTES_MAX) {
                return false;
            }
            InputStream in = new FileInputStream(file.toFile()); // an interrupt closes a channel
            OPEN.add(in);
            return in.readNBytes(FILE_BYTES_MAX).length > 0;
        } catch (IOException e) {
            LOG.debug("cannot read {} for the next daemon", file, e);
            return false;
        }
    }
}
