package org.jpmxcfs.transport.raft.node;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.SystemError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small file that can be replaced atomically on a full disk, unless the file system is
 * copy-on-write. A spare file beside it holds the space. On a full disk the two files exchange
 * their blocks, because another program could take any block that was freed in between.
 */
final class ReservedFile {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSequencer.class);

    private final Path file;
    private final Path spare;
    private final Path replaced; // a second name of the file during an exchange

    ReservedFile(Path file) {
        this.file = file;
        this.spare = file.resolveSibling(file.getFileName() + ".spare");
        this.replaced = file.resolveSibling(file.getFileName() + ".replaced");
    }

    /** As {@link DurableFiles#replace}. */
    void replace(byte[] content) throws IOException {
        try {
            DurableFiles.replace(file, content);
            reserve(2 * content.length);
        } catch (IOException e) {
            if (!SystemError.isDiskFull(e) || Files.notExists(spare)) {
                throw e;
            }
            exchangeWithSpare(content);
        }
    }

    private void reserve(int bytes) {
        long missingBytes = bytes - spare.toFile().length();
        try {
            if (missingBytes > 0) {
                Files.write(spare, new byte[(int) missingBytes], CREATE, APPEND);
            }
        } catch (IOException e) {
            LOG.debug("cannot reserve disk space in {}; will retry at the next write", spare, e);
        }
    }

    private void exchangeWithSpare(byte[] content) throws IOException {
        try (RandomAccessFile next = new RandomAccessFile(spare.toFile(), "rw")) {
            next.write(content);
            next.setLength(content.length);
        }
        Files.deleteIfExists(replaced);
        if ((int) Files.getAttribute(file, "unix:nlink") > 1) {
            // A backup made of hard links shares the file's blocks, so they must not be reused.
            DurableFiles.move(spare, file);
            return;
        }
        Files.createLink(replaced, file);
        DurableFiles.move(spare, file);
        DurableFiles.move(replaced, spare);
    }
}
