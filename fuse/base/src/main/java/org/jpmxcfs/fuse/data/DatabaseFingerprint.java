package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.OrphanedWal;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A record beside the database of its state when this program closed it, to detect changes by other
 * programs. Without the record a start only knows less.
 *
 * <p>The record has two parts: a file with a {@link FingerprintLine}, and a {@link ReachedMarker},
 * which outlasts the unpacking of a backup.
 */
public final class DatabaseFingerprint {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseFingerprint.class);

    private final Path file;
    private final Path database;
    private final ReachedMarker reached;

    DatabaseFingerprint(DataDirectory data) {
        file = data.fingerprint();
        database = data.database();
        reached = new ReachedMarker(data.reached());
    }

    enum Trace {
        /** The file was not written since it was closed here. */
        UNTOUCHED,
        /** It was closed here and written since. */
        TOUCHED,
        /** It was not closed here: the daemon was killed, or it comes from elsewhere. */
        UNKNOWN
    }

    /** Whether another program has written the database since the daemon's orderly stop. */
    public static boolean isWrittenSinceStop(DataDirectory data) {
        return new DatabaseFingerprint(data).trace() == Trace.TOUCHED;
    }

    /** Whether no orderly stop is recorded, as after a crash or a failure of the database. */
    public static boolean isLeftOpen(DataDirectory data) {
        return new DatabaseFingerprint(data).trace() == Trace.UNKNOWN;
    }

    Trace trace() {
        FingerprintLine line = read().filter(FingerprintLine::isClosed).orElse(null);
        if (line == null) {
            return Trace.UNKNOWN;
        }
        try {
            boolean isSame = line.equals(closedLine(line.journal(), line.appliedIndex()));
            return isSame && !hasLog() ? Trace.UNTOUCHED : Trace.TOUCHED;
        } catch (IOException unreadable) {
            return Trace.TOUCHED;
        }
    }

    /** Index of an entry of this journal that the database held at least; -1 when not known. */
    long appliedIndex(UUID journal) {
        return readOf(journal).map(FingerprintLine::appliedIndex).orElse(-1L);
    }

    /** Whether the database was closed cleanly beside this journal, and no other one was in use. */
    boolean isClosed(UUID journal) {
        return readOf(journal).filter(FingerprintLine::isClosed).isPresent()
                && reached.namesNoOtherJournal(journal);
    }

    /** Whether the records say that a database with this entry is in use, or was at a kill. */
    boolean isOpenWith(UUID journal, long index) {
        return readOf(journal)
                .filter(line -> !line.isClosed() && line.appliedIndex() <= index)
                .filter(line -> reached.isOnlyAt(journal, line.appliedIndex()))
                .isPresent();
    }

    /** As {@link #appliedIndex}, but not taken back by a backup that was unpacked here. */
    long reachedIndex(UUID journal) {
        return reached.index(journal);
    }

    /** Empty if the file is missing or damaged. */
    private Optional<FingerprintLine> read() {
        try {
            return FingerprintLine.parse(Files.readString(file));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private Optional<FingerprintLine> readOf(UUID journal) {
        return read().filter(line -> line.journal().equals(journal));
    }

    /** Deletes the write-ahead log of a killed daemon if the database was replaced since. */
    void discardOrphanedWal() throws IOException {
        DatabasePosition continued = OrphanedWal.ofAnother(database).orElse(null);
        if (continued == null) {
            return;
        }
        // First, so that a crash in between leaves either the log or this record.
        if (continued.journalId().isPresent()) {
            write(FingerprintLine.open(continued.journalId().get(), continued.appliedIndex()));
        }
        OrphanedWal.discard(database);
    }

    /** Records how far the open database has come: an older copy is known by that. */
    void recordReached(UUID journal, long appliedIndex) {
        try {
            boolean isLowered = appliedIndex(journal) > appliedIndex;
            reached.moveTo(journal, appliedIndex); // first, as it needs no space
            write(FingerprintLine.open(journal, appliedIndex));
            if (isLowered) { // after a power failure, the higher index would count as lost entries
                DurableFiles.sync(file);
            }
        } catch (IOException e) {
            LOG.debug("cannot record the journal position of the database in {}", file, e);
        }
    }

    /** Replaces the record that a backup has brought by that of the database before it. */
    void recordReplaced(UUID journal) throws IOException {
        if (reachedIndex(journal) > appliedIndex(journal)) {
            write(FingerprintLine.open(journal, reachedIndex(journal)));
            DurableFiles.sync(file);
        }
    }

    /** Records the state of the closed database, if it was closed cleanly. */
    void recordClosed() throws IOException {
        boolean isClean = !hasLog() && !SqliteStore.hasFailed(database);
        DatabasePosition position = isClean ? position() : DatabasePosition.NONE;
        if (position.journalId().isPresent()) {
            recordReached(position.journalId().get(), position.appliedIndex());
            try {
                write(closedLine(position.journalId().get(), position.appliedIndex()));
            } catch (IOException e) {
                SystemError.requireDiskFull(e);
            }
        }
    }

    private void write(FingerprintLine line) throws IOException {
        Files.writeString(file, line.text());
    }

    private boolean hasLog() {
        return Files.exists(database.resolveSibling(database.getFileName() + "-wal"));
    }

    private DatabasePosition position() {
        try {
            return DatabasePosition.of(database).orElse(DatabasePosition.NONE);
        } catch (StoreException damaged) {
            return DatabasePosition.NONE;
        }
    }

    private FingerprintLine closedLine(UUID journal, long appliedIndex) throws IOException {
        BasicFileAttributes now = Files.readAttributes(database, BasicFileAttributes.class);
        long mtimeNanos = now.lastModifiedTime().to(TimeUnit.NANOSECONDS);
        return new FingerprintLine(true, journal, appliedIndex, mtimeNanos, now.size());
    }
}
