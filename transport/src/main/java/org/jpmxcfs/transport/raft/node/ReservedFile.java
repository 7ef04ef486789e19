package org.jpmxcfs.transport.raft.node;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.SystemError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small file that can be replaced atomically even on a full disk, unless the file system is
 * copy-on-write.
 *
 * <p>Two spare files beside it reserve the space. On a full disk, the new content is written into a
 * spare, and the spare and the file then exchange their names. No block is freed in between,
 * because another program could take it. At every moment, including after a crash, the file's name
 * refers to either the complete old content or the complete new content.
 *
 * <p>If the file has a second hard link, its blocks belong to a backup and cannot become a spare.
 * Replacing such a file uses up one spare, and the second spare serves the later writes.
 *
 * <p>This class is not thread-safe. {@link MarkFile} serializes the calls.
 */
final class ReservedFile {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSequencer.class);

    private final Path file;
    private final List<Path> spares;
    private final Path replaced; // a second name of the file during an exchange

    ReservedFile(Path file) {
        this.file = file;
        this.spares = List.of(beside(file, ".spare"), beside(file, ".spare2"));
        this.replaced = beside(file, ".replaced");
    }

    private static Path beside(Path file, String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    /** As {@link DurableFiles#replace}. */
    void replace(byte[] content) throws IOException {
        try {
            DurableFiles.replace(file, content);
            spares.forEach(spare -> reserve(spare, 2 * content.length));
        } catch (IOException e) {
            if (!SystemError.isDiskFull(e)) {
                throw e;
            }
            settleInterruptedExchange();
            exchange(
                    spares.stream().filter(Files::exists).findFirst().orElseThrow(() -> e),
                    content);
        }
    }

    /** A crash between the two renames of an exchange leaves the spare under the wrong name. */
    private void settleInterruptedExchange() throws IOException {
        Optional<Path> missing = spares.stream().filter(Files::notExists).findFirst();
        if (missing.isPresent() && Files.exists(replaced) && !hasOtherName(replaced)) {
            DurableFiles.move(replaced, missing.get());
        }
        Files.deleteIfExists(replaced);
    }

    private static boolean hasOtherName(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:nlink") > 1;
    }

    private static void reserve(Path spare, int bytes) {
        long missingBytes = bytes - spare.toFile().length();
        try {
            if (missingBytes > 0) {
                Files.write(spare, new byte[(int) missingBytes], CREATE, APPEND);
            }
        } catch (IOException e) {
            LOG.debug("cannot reserve disk space in {}; will retry at the next write", spare, e);
        }
    }

    private void exchange(Path spare, byte[] content) throws IOException {
        try (RandomAccessFile next = new RandomAccessFile(spare.toFile(), "rw")) {
            next.write(content);
            next.setLength(content.length);
        }
        if (hasOtherName(file)) {
            DurableFiles.move(spare, file);
            return;
        }
        Files.createLink(replaced, file);
        DurableFiles.move(spare, file);
        DurableFiles.move(replaced, spare);
    }
}
