package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.materializer.sqlite.StoreException.Reason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the database of a running node by a snapshot. The snapshot is copied and checked, then
 * put in place by one rename, so that a crash leaves one of the two databases complete.
 */
public final class SnapshotInstallation {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstallation.class);
    private static final String INCOMING = ".incoming";
    private static final String BEFORE = ".before";

    private SnapshotInstallation() {}

    /** Loads a state from its database. */
    @FunctionalInterface
    public interface Loading<T> {
        T load(SqliteStore store) throws IOException;
    }

    /**
     * Puts a snapshot in place of the database of {@code store} and loads it. From then on, only
     * {@link SqliteStore#read} of {@code store} works. If this fails, everything is as before.
     * Throws {@code DAMAGED} unless every row of the snapshot is intact, and {@code MISMATCH}
     * unless it ends at entry {@code index}.
     */
    public static <T> T run(
            Path snapshot, long index, UUID journalId, SqliteStore store, Loading<T> loading)
            throws StoreException {
        Path incoming = DatabaseFiles.beside(store.file(), INCOMING);
        // One that a crash has left must never be put back.
        DatabaseFiles.delete(DatabaseFiles.beside(store.file(), BEFORE));
        try {
            DatabaseFiles.copy(snapshot, incoming);
            check(snapshot, incoming, index);
            setJournal(incoming, journalId);
            store.freeze();
            return exchange(incoming, store, loading);
        } finally {
            discardLeftovers(store.file());
        }
    }

    private static <T> T exchange(Path incoming, SqliteStore store, Loading<T> loading)
            throws StoreException {
        Path database = store.file();
        SqliteStore next = null;
        boolean isDone = false;
        try {
            if (DatabaseFiles.hasLog(database)) {
                LOG.warn(
                        "{}: another program has this database open, and will keep seeing the old content after the file is replaced",
                        database);
            }
            Files.createLink(DatabaseFiles.beside(database, BEFORE), database);
            DatabaseFiles.replace(incoming, database);
            next = SqliteStore.open(database);
            T loaded = loading.load(next);
            isDone = true;
            return loaded;
        } catch (IOException e) {
            throw StoreException.of(database, e);
        } finally {
            if (!isDone) {
                putBack(store, next);
            }
        }
    }

    private static void putBack(SqliteStore store, SqliteStore next) throws StoreException {
        Path before = DatabaseFiles.beside(store.file(), BEFORE);
        try {
            if (next != null) {
                next.close();
            }
            if (Files.exists(before)) {
                DatabaseFiles.replace(before, store.file());
            }
        } finally {
            store.thaw();
        }
    }

    /** Deletes the files that this, or a crash, has left beside a database. */
    public static void discardLeftovers(Path database) {
        try {
            DatabaseFiles.delete(DatabaseFiles.beside(database, INCOMING));
            DatabaseFiles.delete(DatabaseFiles.beside(database, BEFORE));
        } catch (StoreException e) {
            LOG.warn(
                    "{}: cannot delete the temporary files left from installing a database snapshot: {}",
                    database,
                    e.toString());
        }
    }

    private static void check(Path snapshot, Path incoming, long index) throws StoreException {
        long applied;
        try {
            applied = DatabaseOrigin.requireIntact(incoming).position().appliedIndex();
        } catch (StoreException e) {
            throw refused(e.reason(), snapshot, "cannot be used: " + e.getMessage().split("; ")[0]);
        }
        if (applied != index) {
            throw refused(Reason.MISMATCH, snapshot, "ends at entry " + applied + ", not " + index);
        }
    }

    private static StoreException refused(Reason reason, Path snapshot, String how) {
        return new StoreException(
                reason,
                "the snapshot %s %s; this node keeps its current tree until the snapshot is sent again"
                        .formatted(snapshot, how));
    }

    private static void setJournal(Path incoming, UUID journalId) throws StoreException {
        SqliteConnections.change(
                incoming,
                connection -> {
                    SqliteConnections.begin(connection);
                    DatabasePosition.read(connection)
                            .followedBy(Optional.of(journalId))
                            .write(connection);
                    SqliteConnections.commit(connection);
                });
    }
}
