package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * Copies a database that pmxcfs may be writing. Its files are read as plain bytes where possible,
 * because an SQLite connection takes locks, which could get in the way of a pmxcfs that is
 * starting.
 */
public final class LiveDatabase {
    private static final Path PROCESSES = Path.of("/proc");
    private static final int ATTEMPTS_MAX = 10;

    private LiveDatabase() {}

    /** Copies a database as of its last transaction, also if pmxcfs was killed. */
    public static void copy(Path database, Path target) throws IOException {
        DatabaseFiles.requireDatabase(database);
        Path unfinished = DatabaseFiles.beside(target, ".part");
        try {
            for (int i = 0; i < ATTEMPTS_MAX; i++) {
                if (copyBytes(database, unfinished)) {
                    DatabaseFiles.foldLog(unfinished);
                    DatabaseFiles.replace(unfinished, target);
                    return;
                }
            }
        } finally {
            DatabaseFiles.delete(unfinished);
        }
        if (!logOf(database).equals(Optional.of(DatabaseFiles.beside(database, "-wal")))) {
            throw new IOException(database + " kept changing while it was being copied; try again");
        }
        // pmxcfs is at work then, and a reader only keeps its log from being overwritten.
        try (DatabaseReader live = DatabaseReader.openEdited(database)) {
            live.copyTo(target);
        }
    }

    /**
     * Copies only the tree of a database. If jpmxcfs has served it before pmxcfs, it also has our
     * tables, which describe an earlier tree and another journal.
     */
    public static void copyTree(Path database, Path target) throws IOException {
        Path whole = DatabaseFiles.beside(target, ".whole");
        try {
            DatabaseFiles.delete(whole);
            copy(database, whole);
            SqliteConnections.change(whole, Schema::dropOwnTables);
            DatabaseFiles.replace(whole, target);
        } finally {
            DatabaseFiles.delete(whole);
        }
    }

    /**
     * Copies the database and then its write-ahead log, and returns whether the copy is consistent.
     * It is consistent unless the log was restarted meanwhile, because every page that was written
     * to the database during the copy is still in the log.
     */
    private static boolean copyBytes(Path database, Path target) throws IOException {
        Optional<Path> log = logOf(database);
        try {
            String before = generation(database, log);
            DatabaseFiles.copyAlone(database, target);
            DatabaseFiles.copyRollbackJournal(database, target);
            if (log.isPresent()) {
                try (InputStream in = Files.newInputStream(log.get())) {
                    Path copy = DatabaseFiles.beside(target, "-wal");
                    DatabaseFiles.createPrivate(copy);
                    Files.write(copy, in.readAllBytes());
                }
            }
            return before.equals(generation(database, log));
        } catch (NoSuchFileException stopped) {
            return false;
        }
    }

    private static String generation(Path database, Optional<Path> log) throws IOException {
        if (log.isEmpty()) {
            return Files.getLastModifiedTime(database).toString();
        }
        try (InputStream in = Files.newInputStream(log.get())) {
            return HexFormat.of().formatHex(in.readNBytes(WalHeader.BYTES));
        }
    }

    /**
     * The write-ahead log that has transactions or will get them; empty if there is none.
     *
     * <p>pmxcfs loses its locks when it goes to the background. A program such as sqlite3 then
     * assumes that it is the last user and deletes the log, while pmxcfs continues to write to the
     * deleted file.
     */
    static Optional<Path> logOf(Path database) throws IOException {
        Path named = DatabaseFiles.beside(database, "-wal");
        if (named.toFile().length() > 0) {
            return Optional.of(named);
        }
        return deletedLog(database).or(() -> Optional.of(named).filter(Files::exists));
    }

    /** Whether a process has this file open for writing. This reads the descriptors of all. */
    public static boolean isOpenForWriting(Path file) throws IOException {
        return descriptorBeside(file, "").isPresent();
    }

    private static Optional<Path> deletedLog(Path database) throws IOException {
        return descriptorBeside(database, "-wal (deleted)");
    }

    /** In a process that can write a file, the descriptor that has its name with this ending. */
    private static Optional<Path> descriptorBeside(Path file, String ending) throws IOException {
        if (Files.notExists(file) || Files.notExists(PROCESSES)) {
            return Optional.empty();
        }
        String name = file.toRealPath().toString();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
            for (Path process : processes) {
                Map<String, Path> open = writableFiles(process);
                Path found = open.get(name + ending);
                // In a container, the same name is another file.
                if (found != null && open.containsKey(name) && isSame(open.get(name), file)) {
                    return Optional.of(found);
                }
            }
        }
        return Optional.empty();
    }

    /** The descriptors by which a process can write, by the names of their files. */
    private static Map<String, Path> writableFiles(Path process) {
        Map<String, Path> open = new HashMap<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                nameIfWritable(descriptor).ifPresent(name -> open.putIfAbsent(name, descriptor));
            }
        } catch (IOException | DirectoryIteratorException endedOrNotOurs) {
            return Map.of();
        }
        return Map.copyOf(open);
    }

    private static Optional<String> nameIfWritable(Path descriptor) {
        try {
            return Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_WRITE)
                    ? Optional.of(Files.readSymbolicLink(descriptor).toString())
                    : Optional.empty();
        } catch (IOException closed) {
            return Optional.empty();
        }
    }

    private static boolean isSame(Path descriptor, Path file) {
        try {
            return Files.isSameFile(descriptor, file);
        } catch (IOException closed) {
            return false;
        }
    }
}
