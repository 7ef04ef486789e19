package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.sqlite.DatabaseFiles.Shape;
import org.jpmxcfs.materializer.sqlite.StoreException.Reason;

/**
 * Copies trees between databases: backups that pmxcfs can start from, and their import. A backup
 * contains only the table of pmxcfs.
 */
public final class Backups {
    /** Ending of a database that is being rebuilt. No other process can open it. */
    public static final String SCRATCH = ".rebuilding";

    /** Ending of the dated name of a database that has failed. */
    private static final String DAMAGED = ".damaged";

    private static final int BACKUP_PAGE_BYTES = 4096;
    private static final String COPY_ROWS =
            "INSERT INTO main.tree (inode, parent, version, writer, mtime, type, name, data)"
                    + " SELECT inode, parent, version, writer, mtime, type, name, data"
                    + " FROM source.tree ORDER BY inode";
    private static final String DELETE_LOCKS =
            """
            WITH RECURSIVE held(inode) AS (
                SELECT child.inode FROM tree priv
                    JOIN tree locks ON locks.parent = priv.inode AND locks.name = 'lock'
                    JOIN tree child ON child.parent = locks.inode
                    WHERE priv.parent = 0 AND priv.name = 'priv'
                UNION SELECT tree.inode FROM tree JOIN held ON tree.parent = held.inode)
            DELETE FROM tree WHERE inode IN held\
            """;

    private Backups() {}

    /**
     * Whether a file may be replaced by a database: it is missing, empty, or a database with the
     * table of pmxcfs. The file is neither locked nor changed, since it may be another program's.
     */
    public static boolean canReplace(Path target) throws StoreException {
        Shape shape = DatabaseFiles.shape(target);
        if (shape != Shape.DATABASE) {
            return shape != Shape.OTHER;
        }
        try (Connection connection = SqliteConnections.frozenReader(target)) {
            Schema.Kind kind = Schema.kind(connection);
            return kind == Schema.Kind.PMXCFS || kind == Schema.Kind.OURS;
        } catch (SQLException unreadable) {
            return false;
        }
    }

    /**
     * Writes the tree of a database, which may be in use, as of its last commit to a file of mode
     * 0600. An existing one is replaced at one instant, and untouched when this fails.
     */
    public static void exportTo(Path database, Path target) throws StoreException {
        DatabaseFiles.requireDatabase(database);
        if (isSame(database, target)) {
            throw new StoreException(
                    Reason.FAILED, target + " is the database itself; name another file");
        }
        Path unfinished = DatabaseFiles.beside(target, ".part");
        Path copy = DatabaseFiles.beside(target, ".source");
        // SQLite takes an interrupted transaction back only where it can write.
        boolean needsCopy =
                DatabaseFiles.hasRollbackJournal(database)
                        && !(Files.isWritable(database)
                                && Files.isWritable(database.toAbsolutePath().getParent()));
        try {
            if (needsCopy) {
                DatabaseFiles.copy(database, copy);
            }
            copyTree(needsCopy ? copy : database, unfinished, BACKUP_PAGE_BYTES);
            DatabaseFiles.replace(unfinished, target);
        } finally {
            if (needsCopy) {
                DatabaseFiles.delete(copy);
            }
            DatabaseFiles.delete(unfinished);
        }
    }

    /** Deletes everything below {@code priv/lock} from a backup that is not in use. */
    public static void removeLocks(Path backup) throws StoreException {
        SqliteConnections.change(
                backup, connection -> SqliteConnections.execute(connection, DELETE_LOCKS));
    }

    private static boolean isSame(Path database, Path target) throws StoreException {
        try {
            return Files.exists(target) && Files.isSameFile(database, target);
        } catch (IOException e) {
            throw StoreException.of(target, e);
        }
    }

    /**
     * Replaces this database, which must not be open, by the tree of another one, or of itself as
     * pmxcfs left it. The result has no journal, so the present journal must be set aside, too. If
     * the source is damaged or foreign, or the disk failed, the present database remains in place.
     *
     * @param acceptEdits whether rows may differ from the checksums that we wrote with them, as
     *     after manual edits
     */
    public static Optional<Path> importFrom(
            Path source, Path database, boolean acceptEdits, Instant now) throws StoreException {
        return importFrom(source, database, acceptEdits, now, _ -> {});
    }

    /** Refuses a database by throwing. */
    @FunctionalInterface
    public interface ImportCheck<E extends Exception> {
        void require(Path copy) throws E;
    }

    /** Imports as above, unless a check of the finished copy throws. */
    public static <E extends Exception> Optional<Path> importFrom(
            Path source, Path database, boolean acceptEdits, Instant now, ImportCheck<E> check)
            throws StoreException, E {
        DatabaseFiles.requireDatabase(source);
        Path unfinished = DatabaseFiles.beside(database, ".new");
        Path copy = DatabaseFiles.beside(database, ".source");
        try {
            Path readable = source;
            if (DatabaseFiles.hasLog(source) || DatabaseFiles.hasRollbackJournal(source)) {
                DatabaseFiles.copy(source, copy); // SQLite reads a log only where it can write
                readable = copy;
            }
            boolean isEdited = isEdited(readable, acceptEdits);
            if (!isEdited) {
                refuseDamage(source, readable);
            }
            copyTree(readable, unfinished, Schema.PAGE_BYTES);
            if (isEdited) {
                refuseDamage(source, unfinished);
            }
            check.require(unfinished);
            return exchange(unfinished, database, now);
        } finally {
            DatabaseFiles.delete(unfinished);
            DatabaseFiles.delete(copy);
        }
    }

    /** Renames a database, whatever its state, to a dated name beside it. */
    public static Optional<Path> setAside(Path database, Instant now) throws StoreException {
        if (!Files.exists(database)) {
            return Optional.empty();
        }
        Path kept = DatedCopy.nameOf(database, now);
        DatabaseFiles.move(database, kept);
        return Optional.of(kept);
    }

    /**
     * Copies a database, which may be in use, to a dated name beside it; only its own bytes if the
     * files beside it do not belong to it.
     */
    static Path keepCopy(Path database, boolean isWhole, Instant now) throws StoreException {
        Path kept = DatedCopy.nameOf(database, now);
        if (isWhole) {
            try {
                copyWhole(database, kept);
                return kept;
            } catch (StoreException unreadable) {
                discard(DatabaseFiles.beside(kept, ".part"));
            }
        }
        copyReadable(database, kept);
        return kept;
    }

    /** Copies one file to a new one of mode 0600. A bad block becomes a block of wrong bytes. */
    public static void copyReadable(Path source, Path target) throws StoreException {
        DatabaseFiles.copyReadable(source, target);
    }

    /** The command, in quotes, that imports the tree of one database into another. */
    public static String importCommand(Path source, Path database) {
        return "'jpmxcfs db import --data-dir %s %s'"
                .formatted(
                        ShellWord.of(database.toAbsolutePath().getParent()), ShellWord.of(source));
    }

    /** Deletes a database and the files beside it, if they exist. */
    public static void discard(Path database) throws StoreException {
        DatabaseFiles.delete(database);
    }

    /**
     * Replaces a database by another one, at one instant; the old one is kept under a dated name.
     * Neither is open.
     */
    public static Optional<Path> exchange(Path finished, Path database, Instant now)
            throws StoreException {
        return exchange(finished, database, DatedCopy.nameOf(database, now));
    }

    private static Optional<Path> exchange(Path finished, Path database, Path name)
            throws StoreException {
        Optional<Path> kept = Optional.empty();
        if (Files.exists(database)) {
            kept = Optional.of(name);
            DatabaseFiles.link(database, name);
        }
        DatabaseFiles.replace(finished, database);
        return kept;
    }

    /**
     * Like {@link #exchange}, for a database that has failed. Of such files, only the first and the
     * last two are kept, so that a fault which returns cannot fill the disk.
     */
    public static Optional<Path> exchangeDamaged(Path finished, Path database, Instant now)
            throws StoreException {
        List<Path> earlier = damagedCopies(database);
        for (int i = 1; i < earlier.size() - 1; i++) {
            DatabaseFiles.delete(earlier.get(i));
        }
        Path name = DatabaseFiles.beside(database, "." + DatedCopy.stamp(now) + DAMAGED);
        return exchange(finished, database, DatedCopy.free(name));
    }

    private static List<Path> damagedCopies(Path database) throws StoreException {
        String name =
                Pattern.quote(database.getFileName() + ".")
                        + "[-0-9T]+Z"
                        + Pattern.quote(DAMAGED)
                        + "(-\\d+)?";
        try (Stream<Path> files = Files.list(database.toAbsolutePath().getParent())) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw StoreException.of(database, e);
        }
    }

    /** Like {@link #exchange}, but the old database is not kept. */
    public static void replace(Path finished, Path database) throws StoreException {
        DatabaseFiles.foldLog(database); // a crash before the move leaves it complete
        DatabaseFiles.replace(finished, database);
    }

    /** Renames a database that is not open, with the files beside it. It may replace another. */
    public static void rename(Path database, Path target) throws StoreException {
        DatabaseFiles.foldLog(target); // a crash before the move leaves it complete
        DatabaseFiles.deleteLog(target);
        DatabaseFiles.move(database, target);
        DatabaseFiles.unmark(target);
    }

    /**
     * Copies a whole database, which may be in use, as of its last commit, to a file of mode 0600.
     * If a journal continues it, the copy is a base on which that journal can be replayed.
     */
    public static void copyWhole(Path database, Path target) throws StoreException {
        Path unfinished = DatabaseFiles.beside(target, ".part");
        DatabaseFiles.createPrivate(unfinished);
        try (Connection connection = SqliteConnections.reader(database)) {
            SqliteConnections.copy(connection, unfinished);
        } catch (SQLException e) {
            DatabaseFiles.delete(unfinished); // it may have filled the disk
            throw StoreException.of(target, e);
        }
        DatabaseFiles.replace(unfinished, target);
    }

    /**
     * Whether a database that SQLite can read has rows without checksums of ours, or with those of
     * what another program replaced.
     */
    private static boolean isEdited(Path source, boolean acceptEdits) throws StoreException {
        return SqliteConnections.read(
                source,
                connection -> {
                    Schema.Kind kind = Schema.kind(connection);
                    return DatabaseOrigin.isSound(connection)
                            && (kind == Schema.Kind.PMXCFS
                                    || kind == Schema.Kind.OURS
                                            && (acceptEdits
                                                    || DatabaseOpening.isChanged(connection)));
                });
    }

    private static void refuseDamage(Path source, Path copy) throws StoreException {
        for (Finding finding : DatabaseCheck.check(copy)) {
            if (finding.severity() == Finding.Severity.DAMAGE) {
                throw new StoreException(
                        Reason.DAMAGED,
                        "%s cannot be imported: %s; use an older backup"
                                .formatted(source, finding.text()));
            }
        }
    }

    private static void copyTree(Path database, Path target, int pageBytes) throws StoreException {
        DatabaseFiles.createPrivate(target);
        SqliteConnections.change(
                target,
                connection -> {
                    SqliteConnections.execute(connection, "PRAGMA page_size=" + pageBytes);
                    SqliteConnections.execute(
                            connection,
                            "ATTACH DATABASE ? AS source",
                            SqliteConnections.uriToRead(database));
                    SqliteConnections.beginReading(connection);
                    SqliteConnections.execute(connection, Schema.TREE);
                    SqliteConnections.execute(connection, COPY_ROWS);
                    SqliteConnections.commit(connection);
                });
    }
}
