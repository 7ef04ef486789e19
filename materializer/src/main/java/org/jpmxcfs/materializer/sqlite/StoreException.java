package org.jpmxcfs.materializer.sqlite;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.SystemError;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * A failed operation on a database. The message is one line that names the file, the reason and the
 * remedy.
 */
public final class StoreException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int PRIMARY_CODE_MASK = 0xff;

    public enum Reason {
        /** The disk is full; the last committed state is intact and a later try may succeed. */
        FULL,
        /** The storage or the file's permissions failed; the last committed state is intact. */
        FAILED,
        /** What is stored contradicts itself. */
        DAMAGED,
        /** A database that is neither ours nor one of pmxcfs, or not a database at all. */
        FOREIGN,
        /** A newer version of this program wrote it. */
        NEWER,
        /** Another process holds it locked. */
        BUSY,
        /** Another program changed the tree since we last wrote it. */
        CHANGED,
        /** The database and the journal do not belong together, or there is a gap between them. */
        MISMATCH
    }

    private final Reason reason;
    private final String fault; // the message without the import that it proposes

    public StoreException(Reason reason, String message) {
        this(reason, message, null);
    }

    public StoreException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
        this.fault = message;
    }

    /** A fault, and the command that replaces the state on a node without a cluster. */
    public StoreException(Reason reason, String fault, String importing, Throwable cause) {
        super(fault + "; " + importing, cause);
        this.reason = reason;
        this.fault = fault;
    }

    /** The same failure for a node that cannot import a database, with its own remedy. */
    public StoreException withoutImport(String remedy) {
        return fault.equals(getMessage()) ? this : new StoreException(reason, fault, remedy, this);
    }

    /** What is wrong, without the import that the message proposes. */
    public String fault() {
        return fault;
    }

    public Reason reason() {
        return reason;
    }

    /**
     * Whether a new file may work where this one has failed. It cannot on a full disk or beside a
     * lock, and must not replace the file of another program, version or journal.
     */
    public boolean mayBeOfFile() {
        return reason == Reason.DAMAGED || reason == Reason.FAILED || reason == Reason.CHANGED;
    }

    /** Whether SQLite reports that a system call has failed. */
    boolean isOfSystemCall() {
        return getCause() instanceof SQLException sql
                && primaryCode(sql) == SQLiteErrorCode.SQLITE_IOERR;
    }

    /** What is wrong, without any remedy. */
    public String symptom() {
        return fault.split("; ", 2)[0];
    }

    /** Whether a failure of a database, a journal or a file says nothing about what is stored. */
    public static boolean mayPass(IOException failure) {
        if (failure instanceof NoSuchFileException
                || failure.getCause() instanceof NoSuchFileException) {
            return false;
        }
        if (failure instanceof StoreException store) {
            return store.reason == Reason.FULL
                    || store.reason == Reason.FAILED
                    || store.reason == Reason.BUSY;
        }
        if (failure instanceof JournalException journal) {
            return journal.isTemporary() || journal.reason() == JournalException.Reason.FAILED;
        }
        return failure instanceof FileSystemException || SystemError.EIO.isReasonOf(failure);
    }

    static StoreException of(Path file, SQLException cause) {
        if (cause instanceof SQLiteException sqlite
                && sqlite.getResultCode() == SQLiteErrorCode.SQLITE_IOERR_SHORT_READ) {
            return damaged(file, "the file is truncated", cause);
        }
        if (cause instanceof SQLiteException sqlite
                && sqlite.getResultCode() == SQLiteErrorCode.SQLITE_IOERR_CORRUPTFS
                && !SystemError.isDiskFailing(file)) {
            return damaged(file, "the disk cannot read a block of it or of its log", cause);
        }
        SQLiteErrorCode code = primaryCode(cause);
        return switch (code) {
            case SQLITE_FULL -> full(file, cause);
            case SQLITE_LOCKED, SQLITE_PROTOCOL ->
                    new StoreException(
                            Reason.BUSY,
                            "%s: SQLite found no consistent state to read (%s); try again"
                                    .formatted(file, code.name()),
                            cause);
            case SQLITE_BUSY ->
                    new StoreException(
                            Reason.BUSY,
                            file + " is locked by another process; stop that process first",
                            cause);
            // Our statements fit our schema, so one that SQLite rejects has met another schema.
            case SQLITE_CORRUPT, SQLITE_ERROR, SQLITE_CONSTRAINT ->
                    damaged(file, detail(cause), cause);
            case SQLITE_NOTADB -> notADatabase(file);
            case SQLITE_CANTOPEN, SQLITE_PERM, SQLITE_READONLY, SQLITE_AUTH ->
                    WalSpaceCheck.isDiskFull(file) ? full(file, cause) : unreadable(file, cause);
            case SQLITE_IOERR ->
                    mayLackSpace(cause) && WalSpaceCheck.isDiskFull(file)
                            ? full(file, cause)
                            : unreadable(file, cause);
            default -> unreadable(file, cause);
        };
    }

    /**
     * Wraps an error that the operating system reports, or passes on one that is wrapped already.
     */
    static StoreException of(Path file, IOException cause) {
        if (cause instanceof StoreException told) {
            return told;
        }
        String message = String.valueOf(cause.getMessage());
        if (SystemError.isDiskFull(cause)) {
            return full(file, cause);
        }
        String what = cause.getClass().getSimpleName().replace("Exception", "");
        return new StoreException(
                Reason.FAILED,
                "%s: %s (%s); %s"
                        .formatted(
                                file,
                                what,
                                message,
                                SystemError.remedyOfFileSystem(cause)
                                        .orElse("check the path and its permissions")),
                cause);
    }

    private static StoreException full(Path file, Exception cause) {
        return new StoreException(
                Reason.FULL, file + ": no space left on the device; free some space there", cause);
    }

    private static StoreException unreadable(Path file, SQLException cause) {
        return new StoreException(
                Reason.FAILED,
                file
                        + ": "
                        + detail(cause)
                        + "; check the disk, and the permissions of the file and its directory",
                cause);
    }

    /** A database whose content contradicts itself. */
    static StoreException damaged(Path file, String how, Throwable cause) {
        return new StoreException(
                Reason.DAMAGED,
                file + " is damaged: " + how,
                "restore it with 'jpmxcfs db import FILE' from a backup",
                cause);
    }

    /** A file that does not begin as a database does. */
    static StoreException notADatabase(Path file) {
        return new StoreException(
                Reason.DAMAGED,
                file + " is not an SQLite database (it has no SQLite header that can be read)",
                "move it away, or restore it with 'jpmxcfs db import FILE' from a backup",
                null);
    }

    private static SQLiteErrorCode primaryCode(SQLException cause) {
        int code =
                cause instanceof SQLiteException sqlite
                        ? sqlite.getResultCode().code
                        : cause.getErrorCode();
        return SQLiteErrorCode.getErrorCode(code & PRIMARY_CODE_MASK);
    }

    /** SQLite has no FULL for the index of the log, nor for a write that exceeds a quota. */
    private static boolean mayLackSpace(SQLException cause) {
        return cause instanceof SQLiteException sqlite
                && sqlite.getResultCode().name().matches("SQLITE_IOERR_(SHM.*|WRITE)");
    }

    /** SQLite's message, on one line. */
    private static String detail(SQLException cause) {
        return String.valueOf(cause.getMessage()).replaceAll("\\s+", " ").strip();
    }
}
