package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.SystemError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Operations on the files of a database: the database itself and the log beside it. */
final class DatabaseFiles {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseFiles.class);
    private static final byte[] SIGNATURE = "SQLite format 3\0".getBytes(StandardCharsets.US_ASCII);
    private static final Set<PosixFilePermission> PRIVATE =
            PosixFilePermissions.fromString("rw-------");

    private static final int BLOCK_BYTES = 4 << 10;

    /** Endings of the files beside a database, in the order in which they may go away. */
    private static final List<String> COMPANIONS = List.of("-shm", "-wal", "-journal");

    /** Ending of the empty file that says that a write or a sync of the database has failed. */
    private static final String FAILED = "-failed";

    private DatabaseFiles() {}

    /** The type of a file, by its first bytes. */
    enum Shape {
        MISSING,
        EMPTY,
        DATABASE,
        OTHER
    }

    /** Work on files that ends with an error of the operating system. */
    @FunctionalInterface
    private interface Work<T> {
        T run() throws IOException;
    }

    private static <T> T run(Path file, Work<T> work) throws StoreException {
        try {
            return work.run();
        } catch (IOException e) {
            throw StoreException.of(file, e);
        }
    }

    static Shape shape(Path file) throws StoreException {
        if (!run(file, () -> SystemError.exists(file))) {
            return Shape.MISSING;
        }
        if (!Files.isRegularFile(file)) {
            return Shape.OTHER;
        }
        return run(file, () -> SystemError.unlessBadBlock(file, () -> shapeOfStart(file)))
                .orElse(Shape.OTHER);
    }

    private static Shape shapeOfStart(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = in.readNBytes(SIGNATURE.length);
            if (start.length == 0) {
                return Shape.EMPTY;
            }
            return Arrays.equals(start, SIGNATURE) ? Shape.DATABASE : Shape.OTHER;
        }
    }

    static void requireDatabase(Path file) throws StoreException {
        Shape shape = shape(file);
        if (shape == Shape.MISSING) {
            throw new StoreException(
                    StoreException.Reason.FAILED, file + " does not exist; name a config.db");
        }
        if (shape != Shape.DATABASE) {
            throw StoreException.notADatabase(file);
        }
    }

    /** Creates an empty file that only its owner can read. Replaces an existing one. */
    static void createPrivate(Path file) throws StoreException {
        delete(file);
        run(file, () -> Files.createFile(file, PosixFilePermissions.asFileAttribute(PRIVATE)));
    }

    /** Removes the permissions of everyone but the owner. */
    static void makePrivate(Path file) throws StoreException {
        run(
                file,
                () ->
                        Files.getPosixFilePermissions(file).equals(PRIVATE)
                                ? file
                                : Files.setPosixFilePermissions(file, PRIVATE));
    }

    /** Whether a database has a log, because it is in use or was not closed. */
    static boolean hasLog(Path file) {
        return Files.exists(beside(file, "-wal"));
    }

    /**
     * Whether a transaction is under way, or was interrupted, in a database without a write-ahead
     * log, such as an export.
     */
    static boolean hasRollbackJournal(Path file) {
        return Files.exists(beside(file, "-journal"));
    }

    static boolean hasFailed(Path file) {
        return Files.exists(beside(file, FAILED));
    }

    /** Marks a database as failed until it is replaced, as far as the disk still allows. */
    static void markFailed(Path file) {
        try {
            if (!hasFailed(file)) {
                Files.createFile(
                        beside(file, FAILED), PosixFilePermissions.asFileAttribute(PRIVATE));
                DurableFiles.sync(file.toAbsolutePath().getParent());
            }
        } catch (IOException e) {
            LOG.debug("{}: cannot mark this database as failed", file, e);
        }
    }

    static void unmark(Path file) throws StoreException {
        run(file, () -> Files.deleteIfExists(beside(file, FAILED)));
    }

    /**
     * Whether the log has bytes, all of which SQLite ignores: the log ends before its first frame,
     * or its header is damaged.
     */
    static boolean isLogIgnored(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(beside(file, "-wal"))) {
            byte[] start = in.readNBytes(WalHeader.BYTES + 1);
            return start.length > WalHeader.BYTES
                    ? WalHeader.parse(ByteBuffer.wrap(start)).isEmpty()
                    : start.length > 0;
        }
    }

    /**
     * Whether a database that is not in use is complete without a log. An empty log, which a failed
     * opening leaves, is deleted.
     */
    static boolean isAlone(Path file) throws StoreException {
        if (shape(file) != Shape.DATABASE
                || beside(file, "-wal").toFile().length() > 0
                || hasRollbackJournal(file)) {
            return false;
        }
        deleteLog(file);
        return true;
    }

    /** Copies a database with its log or rollback journal; it must not be in use. */
    static void copy(Path source, Path target) throws StoreException {
        copyAlone(source, target);
        if (hasLog(source)) {
            copyAlone(beside(source, "-wal"), beside(target, "-wal"));
        }
        copyRollbackJournal(source, target);
    }

    /** Without its rollback journal, the copy of a database would keep half of a transaction. */
    static void copyRollbackJournal(Path source, Path target) throws StoreException {
        if (hasRollbackJournal(source)) {
            copyAlone(beside(source, "-journal"), beside(target, "-journal"));
        }
    }

    /** Copies a file without those beside it. */
    static void copyAlone(Path source, Path target) throws StoreException {
        createPrivate(target);
        run(target, () -> Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING));
        makePrivate(target);
    }

    /** See {@link Backups#copyReadable}. */
    static void copyReadable(Path source, Path target) throws StoreException {
        run(
                source,
                () -> {
                    Files.createFile(target, PosixFilePermissions.asFileAttribute(PRIVATE));
                    try (FileChannel from = FileChannel.open(source);
                            OutputStream to = Files.newOutputStream(target)) {
                        long size = from.size();
                        for (long at = 0; at < size; at += BLOCK_BYTES) {
                            to.write(
                                    block(
                                            source,
                                            from,
                                            at,
                                            (int) Math.min(BLOCK_BYTES, size - at)));
                        }
                    }
                    return target;
                });
    }

    private static byte[] block(Path file, FileChannel channel, long at, int length)
            throws IOException {
        ByteBuffer block = ByteBuffer.allocate(length);
        if (SystemError.unlessBadBlock(file, () -> channel.read(block, at)).isEmpty()) {
            Arrays.fill(block.array(), (byte) -1); // no page of a database begins so
        }
        return block.array();
    }

    /**
     * Writes what the log beside a database holds into the file, which must not be in use, or takes
     * an interrupted transaction back. From then on the file alone is the whole database, and can
     * be exchanged at one instant. A damaged one stays as it is.
     */
    static void foldLog(Path file) {
        if (hasLog(file) || hasRollbackJournal(file)) {
            try {
                SqliteConnections.change(
                        file, connection -> Schema.pragma(connection, "wal_checkpoint(TRUNCATE)"));
            } catch (StoreException unreadable) {
                LOG.debug(
                        "{}: cannot merge SQLite's write-ahead log into the database, so the log file is kept",
                        file,
                        unreadable);
            }
        }
    }

    /**
     * Keeps the present state of a database, which must not be in use, under another name, too. It
     * is to be replaced next.
     */
    static void link(Path database, Path kept) throws StoreException {
        foldLog(database);
        run(
                database,
                () -> {
                    if (hasLog(database)) {
                        Files.createLink(beside(kept, "-wal"), beside(database, "-wal"));
                    }
                    return Files.createLink(kept, database);
                });
    }

    /** Renames a database, which must not be in use, and syncs the directory. */
    static void move(Path from, Path to) throws StoreException {
        foldLog(from);
        run(
                from,
                () -> {
                    for (String ending : COMPANIONS) {
                        if (Files.exists(beside(from, ending), LinkOption.NOFOLLOW_LINKS)) {
                            DurableFiles.move(beside(from, ending), beside(to, ending));
                        }
                    }
                    DurableFiles.move(from, to);
                    return to;
                });
        unmark(from);
    }

    /** Deletes a database and the files beside it. */
    static void delete(Path file) throws StoreException {
        deleteLog(file);
        run(file, () -> Files.deleteIfExists(file));
        unmark(file);
    }

    static void deleteLog(Path file) throws StoreException {
        for (String ending : COMPANIONS) {
            run(file, () -> Files.deleteIfExists(beside(file, ending)));
        }
    }

    /** Atomically replaces a file by a finished one, and syncs the directory. */
    static void replace(Path finished, Path target) throws StoreException {
        run(
                target,
                () -> {
                    deleteLog(target);
                    DurableFiles.move(finished, target);
                    return target;
                });
        unmark(target); // last, so that no crash leaves a failed file without its mark
    }

    static Path beside(Path file, String ending) {
        return file.resolveSibling(file.getFileName() + ending);
    }
}
