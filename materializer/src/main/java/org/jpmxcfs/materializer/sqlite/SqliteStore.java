package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.materializer.sqlite.ExternalWriteDetector.Touch;
import org.jpmxcfs.materializer.sqlite.StoreException.Reason;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.ContentSource;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database {@code config.db}, which pmxcfs itself can open. It holds the state as of one
 * journal entry, whose index is committed in the same transaction. Only one process may write it.
 * Any thread may call any method; writes exclude each other, and {@link #read} waits for none of
 * them.
 *
 * <p>After a failed write or sync, the kernel may drop pages that the disk never got, and SQLite
 * would continue with an older state. So once repairs are enabled, such a file is not written again
 * but replaced. A mark beside the file tells the next process.
 */
public final class SqliteStore implements ContentSource, AutoCloseable {
    /** Version of an unchanged tree, as in pmxcfs. */
    public static final long UNTOUCHED_VERSION = 1;

    private static final Logger LOG = LoggerFactory.getLogger(SqliteStore.class);

    /** Each attempt waits for readers up to {@link SqliteConnections#WRITER_BUSY_MILLIS_MAX}. */
    private static final int COPY_TRIES = 50;

    private final Path file;
    private final ExternalWriteDetector writeDetector;
    private ContentReader ownReader;
    private volatile ContentSource contents; // that reader, or the frozen one of the mode
    private RowWriter writer; // null after a failure, until the next use
    private DatabaseRepair repair; // null if repairs are not enabled
    private StoreMode mode = new StoreMode.Trusted();
    private volatile boolean isCheckpointed; // the database file alone is complete
    private volatile boolean isWriting;
    private volatile long writtenBytes;
    private volatile DatabasePosition state;

    private SqliteStore(Path file, DatabasePosition state) {
        this.file = file;
        this.state = state;
        this.ownReader = new ContentReader(file, ContentReader.WAIT_MAX);
        this.contents = ownReader;
        this.writeDetector = new ExternalWriteDetector(file);
        if (hasFailed(file)) {
            mode =
                    mode.after(
                            new StoreException(
                                    Reason.FAILED, file + ": an earlier write has failed"));
        }
    }

    /** Whether a write or a sync of this database has failed, so that it cannot be trusted. */
    public static boolean hasFailed(Path file) {
        return DatabaseFiles.hasFailed(file);
    }

    /**
     * Opens a database, or creates a missing one. A database of pmxcfs is accepted as it is: our
     * tables are added, and no journal belongs to it yet. Its pages are not checked in advance,
     * which {@link DatabaseOrigin#of} does. Each row is checked when it is read. If this fails,
     * nothing was changed.
     *
     * <p>On a full, read-only or failing disk, one that was written by this program is opened for
     * reading, and the first write that the disk takes opens it for writing.
     */
    public static SqliteStore open(Path file) throws StoreException {
        try {
            return new DatabaseOpening(file).prepare(state -> openPrepared(file, state));
        } catch (SQLException e) {
            return openOnFullDisk(file, StoreException.of(file, e));
        } catch (StoreException e) {
            return openOnFullDisk(file, e);
        }
    }

    private static SqliteStore openPrepared(Path file, DatabasePosition state)
            throws SQLException, StoreException {
        SqliteStore store = new SqliteStore(file, state);
        store.writer();
        store.writeDetector.replaced();
        return store;
    }

    private static SqliteStore openOnFullDisk(Path file, StoreException trouble)
            throws StoreException {
        boolean isUnwritable =
                trouble.reason() == Reason.FULL
                        || (trouble.reason() == Reason.FAILED && SystemError.refusesWrites(file));
        if (!isUnwritable || DatabaseFiles.shape(file) != DatabaseFiles.Shape.DATABASE) {
            throw trouble;
        }
        boolean isAlone = DatabaseFiles.isAlone(file);
        LOG.warn(
                trouble.reason() == Reason.FULL
                        ? "{}: the disk is full; changes are written to this database once there is space"
                        : "{}: the disk is read-only or failing; changes are written to this database once it works again",
                file);
        SqliteStore store = new SqliteStore(file, new DatabaseOpening(file).verify(trouble));
        Optional<DatabaseReader> frozen =
                isAlone ? Optional.of(DatabaseReader.openFrozen(file)) : Optional.empty();
        frozen.ifPresent(reader -> store.contents = reader);
        store.mode = new StoreMode.AwaitingSpace(frozen, store.mode);
        store.isCheckpointed = isAlone && store.mode.fault().isEmpty();
        store.writeDetector.replaced();
        return store;
    }

    // --- the present state -----------------------------------------------------------------------

    public Path file() {
        return file;
    }

    /** Whether the name of the file still leads to it. Any thread. */
    public boolean isInPlace() {
        return writeDetector.isInPlace();
    }

    /** The entry that the database has reached, with the last commit. */
    public DatabasePosition position() {
        return state;
    }

    /**
     * Whether the database file alone, without the log beside it, holds everything that is stored.
     */
    public boolean isCheckpointed() {
        return isCheckpointed;
    }

    /** Whether a write is under way, for which other methods would wait. Any thread. */
    public boolean isWriting() {
        return isWriting;
    }

    /** Bytes written to the file and the log beside it since this was opened. */
    public long writtenBytes() {
        return writtenBytes;
    }

    /** Rows that were inserted, updated or deleted. A failed write or a repair resets the count. */
    public synchronized long changedRowCount() throws StoreException {
        try {
            return writer == null ? 0 : writer.changedRowCount();
        } catch (SQLException e) {
            throw StoreException.of(file, e);
        }
    }

    // --- reading ---------------------------------------------------------------------------------

    /** Passes everything except the contents to a loader; see {@link DatabaseReader#load}. */
    public void load(TreeLoader loader) throws StoreException {
        try (DatabaseReader reader = isFrozen() ? DatabaseReader.openFrozen(file) : reader()) {
            for (Finding warning : reader.load(loader)) {
                LOG.warn("{}: {}", file, warning.text());
            }
        }
    }

    private boolean isFrozen() {
        return mode.frozenReader().isPresent();
    }

    /** Opens a reader, which {@link DatabaseReader#pin} can keep at one moment. */
    public DatabaseReader reader() throws StoreException {
        return DatabaseReader.open(file);
    }

    /** The content of a file as last flushed; see {@link DatabaseReader#read}. */
    @Override
    public byte[] read(long inode) {
        while (true) {
            ContentSource present = contents;
            try {
                return present.read(inode);
            } catch (UncheckedIOException e) {
                // It may have been closed between the two lines above, by freeze or thaw.
                if (present == contents && !repair(present, e)) {
                    throw e;
                }
            }
        }
    }

    // --- writing ---------------------------------------------------------------------------------

    /**
     * Stores all changes and their applied index in one transaction. When that fails, the last
     * committed state is intact, and a later try with the same changes may succeed.
     */
    public synchronized void flush(Changes changes) throws StoreException {
        DatabasePosition next =
                new DatabasePosition(
                        state.journalId(),
                        changes.appliedIndex(),
                        changes.checksum(),
                        changes.root().version());
        repairIfTouched();
        write(() -> {
            WalSpaceCheck.requireForCommit(file, changes.bytes());
            isCheckpointed = false;
            writer().commit(changes, next);
            state = next;
        });
    }

    /** Deletes the rows that the tree lacks. Call it between the load and the first flush. */
    public synchronized void discard(HiddenRows hidden) throws StoreException {
        flush(hidden.removalAt(state));
    }

    /** Adds rows, of about this size, that the stored state lacks. The position stays. */
    public synchronized void put(List<Changes.Row> rows, long bytes) throws StoreException {
        write(() -> {
            WalSpaceCheck.requireForCommit(file, bytes);
            isCheckpointed = false;
            writer().commit(rows, state);
        });
    }

    @FunctionalInterface
    private interface Writing {
        void run() throws SQLException, StoreException;
    }

    private void write(Writing work) throws StoreException {
        // A new writer would leave a log beside the file that pmxcfs may have by now.
        if (mode instanceof StoreMode.Closed) {
            throw new StoreException(Reason.FAILED, file + " is closed");
        }
        isWriting = true;
        try {
            if (!needsRebuild()) {
                try {
                    attempt(work);
                    return;
                } catch (StoreException e) {
                    if (!needsRebuild()) {
                        throw e;
                    }
                }
            }
            rebuildAfter(mode.fault().orElseThrow());
            attempt(work);
        } finally {
            isWriting = false;
        }
    }

    private void attempt(Writing work) throws StoreException {
        try {
            work.run();
        } catch (SQLException e) {
            throw afterFailure(StoreException.of(file, e));
        } catch (StoreException e) {
            throw afterFailure(e);
        } finally {
            writeDetector.written();
        }
    }

    /** Decides whether a failed write is retried in this file or a new one; returns its error. */
    private StoreException afterFailure(StoreException failure) {
        // Unless the disk has failed, a third file would fare as the second one.
        boolean isRepeated = mode.isRebuilt() && failure.mayBeOfFile();
        if (failure.mayBeOfFile() && (!isRepeated || failure.isOfSystemCall())) {
            distrust(failure);
        }
        if (!needsRebuild()) {
            closeWriter(); // it may hold half a batch: a new one starts clean
        } else if (writer != null) {
            // It stays open, because reads need the index of the log as it is in memory.
            try {
                writer.rollBack();
            } catch (SQLException e) {
                LOG.debug("{}: there is no transaction to roll back", file, e);
            }
        }
        return isRepeated ? DatabaseRepair.failedAgain(failure) : failure;
    }

    private StoreException distrust(StoreException failure) {
        mode = mode.after(failure);
        isCheckpointed = false;
        DatabaseFiles.markFailed(file);
        return failure;
    }

    private boolean needsRebuild() {
        return mode.fault().isPresent() && isRepairable();
    }

    private boolean isRepairable() {
        return repair != null && mode.ownsName();
    }

    /**
     * Copies the log into the database file, so that a copy of this file alone is complete. Does
     * not wait for readers of an older state; if there is one, {@link #isCheckpointed} stays false.
     */
    public synchronized void checkpoint() throws StoreException {
        if (isCheckpointed) {
            return;
        }
        repairIfTouched();
        write(() -> {
            long bytes = writer().checkpoint();
            isCheckpointed = bytes >= 0;
            writtenBytes += Math.max(bytes, 0);
            if (isCheckpointed && !WalSpaceCheck.isDiskFull(file)) {
                writer().commit(state); // records it, which OrphanedWal needs after a crash
            }
            if (mode instanceof StoreMode.Rebuilt) {
                mode = new StoreMode.Trusted();
            }
        });
    }

    /**
     * Makes the last commit survive a power failure, and returns its last entry. Unlike {@link
     * #checkpoint}, this needs no space.
     */
    public synchronized long sync() throws IOException {
        try {
            if (!needsRebuild() && DatabaseFiles.hasLog(file)) {
                DurableFiles.sync(DatabaseFiles.beside(file, "-wal")); // SQLite holds no lock on it
            }
        } catch (ClosedByInterruptException | NoSuchFileException notOfTheDisk) {
            throw notOfTheDisk;
        } catch (IOException e) {
            StoreException failure = distrust(StoreException.of(file, e));
            if (!needsRebuild()) {
                throw failure;
            }
        }
        if (needsRebuild()) {
            rebuildAfter(mode.fault().orElseThrow());
        }
        return state.appliedIndex();
    }

    /**
     * Rewrites the file, so that no bytes of deleted and replaced rows remain in it and in the log.
     * Throws {@code BUSY} while a reader uses an older state.
     */
    public synchronized void eraseRemnants() throws StoreException {
        if (!mode.ownsName() || isFrozen()) {
            return; // another file takes its place
        }
        repairIfTouched();
        checkpoint();
        if (!isCheckpointed) {
            throw heldByReader();
        }
        Path rewritten = DatabaseFiles.beside(file, DatabaseRepair.REWRITTEN);
        try {
            writer();
            copyOpenFile(rewritten);
            exchange(rewritten, Keeping.NOTHING, new StoreMode.Trusted());
        } catch (SQLException e) {
            throw StoreException.of(file, e);
        } finally {
            DatabaseFiles.delete(rewritten);
        }
    }

    /**
     * Refuses a journal that does not continue this state, or leaves a gap after its last entry. If
     * the journal holds none, {@code firstIndex} is that of its next one.
     */
    public void requireContinuation(UUID journalId, long firstIndex, long lastIndex)
            throws StoreException {
        long applied = state.appliedIndex();
        boolean isEmpty = firstIndex > lastIndex;
        boolean isUntouched = applied == 0 && state.treeVersion() == UNTOUCHED_VERSION;
        boolean isContinued =
                state.follows(journalId) || state.journalId().isEmpty() && (isEmpty || isUntouched);
        if (!isContinued || firstIndex > applied + 1 || lastIndex < applied) {
            throw new StoreException(
                    Reason.MISMATCH,
                    "%s ends at entry %d of %s, but the data directory holds entries %d to %d of journal %s"
                            .formatted(
                                    file,
                                    applied,
                                    state.journalId().map(id -> "journal " + id).orElse("none"),
                                    firstIndex,
                                    lastIndex,
                                    journalId),
                    "restore a database and a journal that belong together, or continue from the database alone: "
                            + Backups.importCommand(file, file),
                    null);
        }
    }

    /** Records that the entries of this journal continue the state. Returns when committed. */
    public synchronized void setJournal(UUID journalId) throws StoreException {
        commit(state.followedBy(Optional.of(journalId)));
    }

    /**
     * Records that no journal continues the state, so that another one may begin. Returns when
     * committed.
     */
    public synchronized void clearJournal() throws StoreException {
        commit(state.followedBy(Optional.empty()));
    }

    private void commit(DatabasePosition next) throws StoreException {
        write(() -> {
            isCheckpointed = false;
            writer().commit(next);
            state = next;
        });
    }

    /** The reader may be one of this process, such as the copy of the tree for another member. */
    private StoreException heldByReader() {
        return new StoreException(
                Reason.BUSY,
                file
                        + " is still being read in an older state; wait for that to end, and close any program that has it open");
    }

    private RowWriter writer() throws SQLException, StoreException {
        if (writer == null) {
            writer = openWriter();
            if (mode instanceof StoreMode.AwaitingSpace waiting) {
                continueAs(waiting.next());
                writeDetector.replaced();
            }
            // SQLite reads the log again, and silently ends it at a frame that the disk lacks.
            if (writer.position().appliedIndex() < state.appliedIndex()) {
                throw distrust(StoreException.damaged(file, "it has lost its last commits", null));
            }
        }
        return writer;
    }

    /**
     * A reader that was opened on a full disk excludes a writer or misses its commits, so it is
     * closed first. Meanwhile reads wait as in {@link #exchange}.
     */
    private RowWriter openWriter() throws SQLException, StoreException {
        WalSpaceCheck.requireForOpening(file);
        boolean hasReader = !isFrozen() && writeDetector.isInPlace();
        try {
            if (hasReader) {
                ownReader.close();
            }
            return mode instanceof StoreMode.AwaitingSpace
                    ? new DatabaseOpening(file).prepare(state -> new RowWriter(file))
                    : new RowWriter(file);
        } finally {
            if (hasReader) {
                renewReader();
            }
        }
    }

    private void renewReader() {
        ownReader = new ContentReader(file, ContentReader.WAIT_MAX);
        contents = ownReader;
    }

    /** Changes to a mode without a frozen reader. */
    private void continueAs(StoreMode next) {
        if (isFrozen()) {
            ownReader.close();
            renewReader();
            closeReplaced();
        }
        mode = next;
    }

    private void closeWriter() {
        RowWriter present = writer;
        writer = null;
        try {
            if (present != null) {
                present.close();
            }
        } catch (SQLException e) {
            LOG.debug("{}: cannot close the discarded database connection", file, e);
        }
    }

    /** Copies the log into the database file, deletes the log, and closes the database. Once. */
    @Override
    public synchronized void close() throws StoreException {
        try {
            boolean emptiesLog =
                    switch (mode) {
                        case StoreMode.Trusted _, StoreMode.Rebuilt _ -> true;
                        case StoreMode.Failed _ -> repair == null;
                        case StoreMode.AwaitingSpace _, StoreMode.Frozen _, StoreMode.Closed _ ->
                                false;
                    };
            if (emptiesLog) {
                attempt(this::emptyLog);
            }
        } finally {
            ownReader.close();
            closeWriter();
            closeReplaced();
            mode = new StoreMode.Closed();
        }
    }

    private void emptyLog() throws SQLException, StoreException {
        try (RowWriter last = writer()) {
            writer = null;
            ownReader.close(); // only the last connection deletes the log
            last.emptyLog();
        }
    }

    // --- repair after a change by another program, or after damage -------------------------------

    /**
     * Enables repairs: if another program changes the file, or the file fails, the state is rebuilt
     * up to the stored entry.
     */
    public synchronized void repairWith(DatabaseRepair newRepair) {
        repair = newRepair;
    }

    /**
     * Checks whether another program has changed the file. If so, keeps that version under a dated
     * name and rebuilds ours.
     */
    public synchronized void repairIfTouched() throws StoreException {
        if (!isRepairable()) {
            return;
        }
        Touch touch;
        try {
            touch = writeDetector.look(mode.fault().isEmpty() ? writer : null);
        } catch (SQLException e) {
            LOG.debug(
                    "{}: cannot check whether another program has changed this database; assuming that it was changed",
                    file,
                    e);
            touch = Touch.CHANGED;
        }
        if (touch != Touch.NONE) {
            // No pause applies: the disk has not failed, and writes may wait for the new file.
            Keeping keeping = touch == Touch.CHANGED ? Keeping.COPY_WITH_LOG : Keeping.COPY;
            repair.reportTouch(touch, rebuild(keeping, new StoreMode.Trusted()));
        }
    }

    /** Repairs the database after a failed read. Returns whether the read may succeed now. */
    private synchronized boolean repair(ContentSource seen, UncheckedIOException trouble) {
        if (contents != seen) {
            return true;
        }
        if (!isRepairable() || isFrozen()) {
            return false;
        }
        if (!writeDetector.isInPlace()) {
            return repairDeleted() && contents != seen;
        }
        // Without an error of SQLite, the read has only waited too long for another one.
        if (!(trouble.getCause() instanceof StoreException e)
                || !e.mayBeOfFile()
                || (e.reason() == Reason.FAILED && e.getCause() == null)) {
            return false;
        }
        try {
            rebuildAfter(e);
            return true;
        } catch (StoreException logged) {
            return false;
        }
    }

    /** Replaces the file, which has failed, unless the pause after the last attempt still lasts. */
    private void rebuildAfter(StoreException failure) throws StoreException {
        // A file that never held more than its predecessor is not worth keeping.
        Keeping keeping = mode.isRebuilt() ? Keeping.NOTHING : Keeping.AS_DAMAGED;
        repair.attempt(failure, () -> rebuild(keeping, new StoreMode.Rebuilt()));
    }

    private boolean repairDeleted() {
        try {
            repairIfTouched();
            return true;
        } catch (StoreException e) {
            LOG.debug("{}: cannot recreate the deleted database yet", file, e);
            return false;
        }
    }

    /** What stays of a file that is replaced. */
    private enum Keeping {
        NOTHING,
        /** The file itself, under a dated name that marks it as damaged. */
        AS_DAMAGED,
        /** A copy of its bytes, because the log beside it belongs to the file before it. */
        COPY,
        COPY_WITH_LOG
    }

    /** Replaces the file by a new one with the same position; returns where the old one is. */
    private Optional<Path> rebuild(Keeping keeping, StoreMode next) throws StoreException {
        repair.requireOwner();
        Path rewritten = DatabaseFiles.beside(file, DatabaseRepair.REWRITTEN);
        // A file that has lost its name is only reachable through its writer.
        Optional<DatabaseRepair.Copy> deleted =
                writer == null || writeDetector.isInPlace()
                        ? Optional.empty()
                        : Optional.of(this::copyOpenFile);
        try {
            repair.rewrite(file, state, rewritten, deleted);
            return exchange(rewritten, keeping, next);
        } finally {
            if (writer != null || Files.exists(file)) { // otherwise it may be the only copy
                DatabaseFiles.delete(rewritten);
            }
        }
    }

    /** Meanwhile reads fail, and wait in {@link #repair} until they can be tried again. */
    private Optional<Path> exchange(Path rewritten, Keeping keeping, StoreMode next)
            throws StoreException {
        Optional<Path> kept = Optional.empty();
        if ((keeping == Keeping.COPY || keeping == Keeping.COPY_WITH_LOG) && Files.exists(file)) {
            kept =
                    Optional.of(
                            Backups.keepCopy(file, keeping == Keeping.COPY_WITH_LOG, repair.now()));
        }
        try {
            ownReader.close();
            closeWriter();
            if (keeping == Keeping.AS_DAMAGED) {
                kept = Backups.exchangeDamaged(rewritten, file, repair.now());
            } else {
                DatabaseFiles.replace(rewritten, file);
            }
            writeDetector.replaced();
        } finally {
            if (!isFrozen()) {
                renewReader();
            }
        }
        boolean isUnopened = mode instanceof StoreMode.AwaitingSpace;
        continueAs(isUnopened ? new StoreMode.AwaitingSpace(Optional.empty(), next) : next);
        return kept;
    }

    private void copyOpenFile(Path copy) throws StoreException {
        DatabaseFiles.createPrivate(copy);
        try {
            writer.copyTo(copy);
        } catch (SQLException e) {
            throw StoreException.of(copy, e); // the writer stays open: it is all that is left
        }
    }

    // --- replacement by a snapshot ---------------------------------------------------------------

    /**
     * Ends all writing and copies the log into the database file, so that another file can take its
     * name. From here on, {@link #read} returns the present contents, even if the file is renamed.
     * Throws {@code BUSY} if a reader uses an older state for too long; nothing has changed then.
     */
    synchronized void freeze() throws StoreException {
        try {
            if (!copyLog()) {
                throw heldByReader();
            }
            DatabaseReader frozen = DatabaseReader.openFrozen(file);
            mode = new StoreMode.Frozen(frozen, mode);
            contents = frozen;
            ownReader.close();
            writer.close();
            writer = null;
        } catch (SQLException e) {
            thaw();
            throw afterFailure(StoreException.of(file, e));
        } catch (StoreException e) {
            thaw();
            throw e;
        }
    }

    // A state that is being compared or copied is read for a second or two.
    private boolean copyLog() throws SQLException, StoreException {
        for (int i = 0; i < COPY_TRIES; i++) {
            if (writer().copyLog()) {
                return true;
            }
        }
        return false;
    }

    /** Undoes {@link #freeze}, after the file got its name back. */
    synchronized void thaw() {
        if (mode instanceof StoreMode.Frozen frozen) {
            continueAs(frozen.next());
        }
    }

    public synchronized void closeReplaced() {
        try {
            if (isFrozen()) {
                mode.frozenReader().orElseThrow().close();
            }
        } catch (StoreException e) {
            LOG.debug(
                    "{}: the database was replaced, but the connection to the old file cannot be closed",
                    file,
                    e);
        }
    }
}
