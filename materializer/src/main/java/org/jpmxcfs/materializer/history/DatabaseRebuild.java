package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.jpmxcfs.materializer.sqlite.HiddenRows;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;

/** Rebuilds a state as a database, from an earlier state and the entries after it. */
public final class DatabaseRebuild {
    private final EntrySource entries;
    private final UUID journalId;
    private final Base base;
    private final boolean readsAhead;

    /** The state before the entries. */
    @FunctionalInterface
    interface Base {
        /** Copies the state to a new file; false, and no file, if it is an empty tree. */
        boolean copyTo(Path target) throws IOException;
    }

    /**
     * Starts from the last committed state of a database, or from an empty tree if it is missing.
     */
    public DatabaseRebuild(EntrySource entries, UUID journalId, Path base) {
        this(entries, journalId, target -> copy(base, target), /* readsAhead= */ false);
    }

    /** Reading ahead takes a second processor, which work in the background should not. */
    DatabaseRebuild(EntrySource entries, UUID journalId, Base base, boolean readsAhead) {
        this.readsAhead = readsAhead;
        this.entries = entries;
        this.journalId = journalId;
        this.base = base;
    }

    private static boolean copy(Path base, Path target) throws IOException {
        if (!SystemError.exists(base)) {
            return false;
        }
        Backups.copyWhole(base, target);
        return true;
    }

    /**
     * Writes a database that the journal continues after one entry: the view after damage, or the
     * base of a journal before its oldest entries are dropped. The base is an intact earlier state
     * of this journal, not in use; the target, which may be the same file, is replaced atomically.
     * Throws {@code DAMAGED} or {@code MISMATCH} if the base cannot serve.
     */
    public static void run(
            Path base,
            Path target,
            EntrySource entries,
            UUID journalId,
            long index,
            ProgressListener progress)
            throws IOException {
        DatabaseOrigin.requireIntact(base);
        new DatabaseRebuild(entries, journalId, base).write(target, index, progress, false);
    }

    /** Atomically replaces a base that is not in use by one without its hidden rows. */
    public static void discard(Path base, HiddenRows hidden) throws IOException {
        writeThroughScratch(
                base,
                /* isBackup= */ false,
                scratch -> {
                    Backups.copyWhole(base, scratch);
                    try (SqliteStore store = SqliteStore.open(scratch)) {
                        store.discard(hidden);
                        return store.position().appliedIndex();
                    }
                });
    }

    /**
     * Writes a backup, in the format of pmxcfs, as of one entry. If that is negative, it is the
     * last entry, or the state of the base if that is newer.
     */
    public long exportTo(Path target, long index, ProgressListener progress) throws IOException {
        return write(target, index, progress, true);
    }

    /** Replays from the base. A backup has the format of pmxcfs. */
    long write(Path target, long index, ProgressListener progress, boolean isBackup)
            throws IOException {
        return writeThroughScratch(target, isBackup, scratch -> replay(scratch, index, progress));
    }

    /** Creates a database, and returns its last entry. */
    @FunctionalInterface
    interface Filling {
        long fill(Path scratch) throws IOException;
    }

    /** Changes pass through a file beside the target, so the memory does not grow with them. */
    static long writeThroughScratch(Path target, boolean isBackup, Filling filling)
            throws IOException {
        Path scratch = target.resolveSibling(target.getFileName() + Backups.SCRATCH);
        Backups.discard(scratch);
        try {
            long reached = filling.fill(scratch);
            if (isBackup) {
                Backups.exportTo(scratch, target);
            } else {
                Backups.copyWhole(scratch, target);
            }
            return reached;
        } finally {
            Backups.discard(scratch);
        }
    }

    private long replay(Path scratch, long index, ProgressListener progress) throws IOException {
        boolean hasBase = base.copyTo(scratch);
        try (SqliteStore store = SqliteStore.open(scratch)) {
            if (!hasBase) {
                store.setJournal(journalId);
            }
            if (!store.position().follows(journalId)) {
                throw mismatch(
                        "the base database does not belong to the journal beside it; see 'jpmxcfs db check'");
            }
            return replay(store, index, progress);
        } catch (IllegalArgumentException e) {
            throw new StoreException(
                    StoreException.Reason.DAMAGED,
                    "the base database is damaged: " + e.getMessage(),
                    e);
        }
    }

    private long replay(SqliteStore store, long index, ProgressListener progress)
            throws IOException {
        long start = store.position().appliedIndex();
        long end = index < 0 ? Math.max(start, entries.lastIndex()) : index;
        if (start > end || entries.firstIndex() > start + 1) {
            throw mismatch(
                    "the tree as of entry %s cannot be rebuilt: the base database (at entry %s) is either newer than that, or too old for the journal, which begins at entry %s"
                            .formatted(end, start, entries.firstIndex()));
        }
        TreeLoader loader = new TreeLoader();
        store.load(loader);
        // The changes for the next transaction need enough memory, also beside those of a daemon.
        Tree tree = loader.load(store, new LockTable(() -> 0), 0);
        Replayer.Sink sink =
                changes -> {
                    store.flush(changes);
                    store.checkpoint(); // otherwise its log grows with the length of the history
                };
        JournalReader reader = entries.reader(start + 1);
        try (Replayer replayer =
                new Replayer(
                        tree, readsAhead ? new ReadAhead(reader, end - start) : reader, sink)) {
            replayer.to(end, progress);
            replayer.handOver();
            return end;
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new StoreException(
                    StoreException.Reason.DAMAGED,
                    "entry " + (tree.appliedIndex() + 1) + " cannot be applied: " + e.getMessage(),
                    e);
        }
    }

    private static StoreException mismatch(String how) {
        return new StoreException(StoreException.Reason.MISMATCH, how);
    }
}
