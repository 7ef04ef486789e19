package org.jpmxcfs.fuse.trial;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The contents that a trial has saved, as a zip archive. The history has them, too, but members of
 * earlier versions undo a trial from the archive alone. Only one file is unpacked at a time.
 */
final class SavedFiles {
    private static final Charset NAMES = StandardCharsets.ISO_8859_1; // one char for each byte
    private static final int ARCHIVE_BYTES_MAX = 16 << 20;

    /** Members of earlier versions hold all files in memory, three times. */
    static final int UNPACKED_BYTES_MAX = 64 << 20;

    private final byte[] archive;
    private final Set<String> paths = new HashSet<>();
    private byte[] config; // null if corosync.conf is not among them

    @FunctionalInterface
    interface Visitor {
        void visit(String path, byte[] content) throws IOException;
    }

    SavedFiles(byte[] archive) throws IOException {
        this.archive = archive;
        forEach((path, content) -> {
            paths.add(path);
            if (path.equals(CorosyncConf.PATH)) {
                config = content;
            }
        });
    }

    /** The archive of those files that still exist. */
    static byte[] pack(SharedFiles files, SortedSet<String> paths) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        long unpackedBytes = 0;
        try (ZipOutputStream zip = new ZipOutputStream(archive, NAMES)) {
            for (String path : paths) {
                Optional<byte[]> content = files.read(path);
                if (content.isPresent()) {
                    zip.putNextEntry(new ZipEntry(path));
                    zip.write(content.get());
                    zip.closeEntry();
                    unpackedBytes += content.get().length;
                    requireWithinLimits(paths.size(), unpackedBytes, archive.size());
                }
            }
        }
        requireWithinLimits(paths.size(), unpackedBytes, archive.size());
        return archive.toByteArray();
    }

    private static void requireWithinLimits(int count, long unpackedBytes, int archiveBytes)
            throws UserException {
        if (unpackedBytes > UNPACKED_BYTES_MAX || archiveBytes > ARCHIVE_BYTES_MAX) {
            throw new UserException(
                    "the %d files take more than %d MiB, or %d MiB compressed; name fewer paths"
                            .formatted(count, UNPACKED_BYTES_MAX >> 20, ARCHIVE_BYTES_MAX >> 20));
        }
    }

    boolean contains(String path) {
        return paths.contains(path);
    }

    /** The saved {@code corosync.conf}. */
    Optional<byte[]> config() {
        return Optional.ofNullable(config);
    }

    /** Visits the files in the order of their paths. */
    void forEach(Visitor visitor) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive), NAMES)) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                visitor.visit(file.getName(), zip.readAllBytes());
            }
        }
    }
}
