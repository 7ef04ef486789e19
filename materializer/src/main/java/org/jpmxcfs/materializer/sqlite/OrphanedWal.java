package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.jpmxcfs.materializer.sqlite.DatabaseFiles.Shape;

/**
 * The write-ahead log that a killed process leaves beside its database. SQLite would apply it to
 * any file with the same name: a copy of the database would be reverted or corrupted.
 */
public final class OrphanedWal {
    private OrphanedWal() {}

    /**
     * The position, as far as it can be read, of the database that the log belongs to, if that is
     * not the one beside it. The database must not be in use.
     */
    public static Optional<DatabasePosition> ofAnother(Path database) throws StoreException {
        return DatabaseFiles.hasLog(database) && DatabaseFiles.shape(database) == Shape.DATABASE
                ? compare(database)
                : Optional.empty();
    }

    /** Whether the log has frames behind a damaged header, all of which SQLite ignores. */
    public static boolean hasIgnoredFrames(Path database) throws IOException {
        return DatabaseFiles.beside(database, "-wal").toFile().length() > WalHeader.BYTES
                && DatabaseFiles.isLogIgnored(database);
    }

    /**
     * Whether the log of a database of ours may have lost the frames of an interrupted checkpoint.
     * It has not if it records a complete checkpoint, or still has commits that the file lacks.
     */
    public static boolean mayHaveLostFrames(Path database) throws IOException {
        if (!DatabaseFiles.hasLog(database) || hasIgnoredFrames(database)) {
            return true;
        }
        try (Connection both = SqliteConnections.inspector(database)) {
            long index = DatabasePosition.read(both).appliedIndex();
            if (DatabasePosition.checkpointedIndex(both) == index) {
                return false;
            }
            try (Connection alone = SqliteConnections.frozenReader(database)) {
                return DatabasePosition.read(alone).appliedIndex() >= index;
            }
        } catch (SQLException half) {
            return true;
        }
    }

    /** Deletes the log, so that the file counts alone. */
    public static void discard(Path database) throws StoreException {
        DatabaseFiles.deleteLog(database);
    }

    private static Optional<DatabasePosition> compare(Path database) {
        try (Connection file = SqliteConnections.frozenReader(database)) {
            return switch (Schema.kind(file)) {
                case OURS -> compareWithLog(DatabasePosition.read(file), database);
                // We write no log before our tables are in the file.
                case PMXCFS ->
                        DatabaseOrigin.isSound(file) && !isOfPmxcfs(database)
                                ? Optional.of(DatabasePosition.NONE)
                                : Optional.empty();
                default -> Optional.empty();
            };
        } catch (SQLException half) {
            // The process was killed while the log was copied into the file. SQLite completes that
            // with the log.
            return Optional.empty();
        }
    }

    /**
     * The file alone lies between the last checkpoint and the end of its own log. A commit can set
     * or clear the journal of a database, but never exchanges it.
     */
    private static Optional<DatabasePosition> compareWithLog(DatabasePosition alone, Path database)
            throws SQLException {
        try (Connection both = SqliteConnections.inspector(database)) {
            DatabasePosition continued = DatabasePosition.read(both);
            if (!alone.journalId().equals(continued.journalId())) {
                boolean isExchanged =
                        alone.journalId().isPresent() && continued.journalId().isPresent();
                if (isExchanged) {
                    return Optional.of(continued);
                }
            } else if (alone.appliedIndex() < DatabasePosition.checkpointedIndex(both)) {
                return Optional.of(continued);
            }
            // A stale log, which a copy has left behind, says nothing about the newest state.
            return alone.appliedIndex() > continued.appliedIndex()
                    ? Optional.of(DatabasePosition.NONE)
                    : Optional.empty();
        }
    }

    private static boolean isOfPmxcfs(Path database) {
        try (Connection both = SqliteConnections.inspector(database)) {
            return Schema.kind(both) == Schema.Kind.PMXCFS && DatabaseOrigin.isSound(both);
        } catch (SQLException mixture) {
            return false;
        }
    }
}
