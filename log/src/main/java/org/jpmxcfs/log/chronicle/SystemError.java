package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;
import net.openhft.posix.PosixAPI;

/**
 * Linux errors for which the JDK has no exception class. The JDK drops the error number and keeps
 * only the C library's message, in the language of this process. An error is therefore recognized
 * by asking the C library for the message of its number, and searching the exception for that text.
 */
public enum SystemError {
    EIO(5),
    ENOSPC(28),
    EROFS(30),
    ECONNABORTED(103),
    ENOTCONN(107),
    EDQUOT(122),
    EBADMSG(74),
    EUCLEAN(117);

    private final int number;

    SystemError(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    /** Whether the JDK has thrown an exception for this error. */
    public boolean isReasonOf(Throwable failure) {
        String message = failure.getMessage();
        // A missing file is common, and loading the C library would cost a command a tenth more.
        return message != null
                && !(failure instanceof NoSuchFileException)
                && message.contains(PosixAPI.posix().strerror(number));
    }

    /** Whether a file system had no space, or none within a quota. */
    public static boolean isDiskFull(Throwable failure) {
        return ENOSPC.isReasonOf(failure) || EDQUOT.isReasonOf(failure);
    }

    /** What to do about a failure, if it shows that the file system itself is damaged. */
    public static Optional<String> remedyOfFileSystem(Throwable failure) {
        return EBADMSG.isReasonOf(failure) || EUCLEAN.isReasonOf(failure)
                ? Optional.of("the file system is damaged at this file; check it with fsck")
                : Optional.empty();
    }

    /**
     * Whether a file exists. Unlike {@link Files#exists}, this throws if an I/O error or a damaged
     * file system prevents the answer.
     */
    public static boolean exists(Path file) throws IOException {
        try {
            file.getFileSystem().provider().checkAccess(file);
            return true;
        } catch (NoSuchFileException missing) {
            return false;
        } catch (IOException e) {
            if (EIO.isReasonOf(e) || remedyOfFileSystem(e).isPresent()) {
                throw e;
            }
            return false;
        }
    }

    /** A read of one file. */
    @FunctionalInterface
    public interface Read<T> {
        T run() throws IOException;
    }

    /**
     * Runs a read, and returns empty if it hits a bad block, which callers treat like any other
     * damaged data.
     *
     * <p>A block counts as bad if the read fails twice with {@link #EIO} although a trial write to
     * the same disk does not. If the trial write fails with that error too, the whole disk is
     * failing, and the exception is thrown. After a transient error, the second read succeeds.
     */
    public static <T> Optional<T> unlessBadBlock(Path file, Read<T> read) throws IOException {
        for (boolean isRepeated = false; ; isRepeated = true) {
            try {
                return Optional.of(read.run());
            } catch (IOException e) {
                if (!EIO.isReasonOf(e) || isDiskFailing(file)) {
                    throw e;
                }
                if (isRepeated) {
                    return Optional.empty();
                }
            }
        }
    }

    /**
     * Whether a write beside a file fails with {@link #EIO}, and not just for lack of space or
     * rights.
     */
    public static boolean isDiskFailing(Path file) {
        return tryWrite(file).filter(EIO::isReasonOf).isPresent();
    }

    /** Whether a write beside a file fails because the disk is full, read-only or failing. */
    public static boolean refusesWrites(Path file) {
        return tryWrite(file).filter(SystemError::isDiskUnwritable).isPresent();
    }

    /** Writes and syncs a new file beside this one, and returns why that has failed. */
    private static Optional<IOException> tryWrite(Path file) {
        Path trial = file.resolveSibling(".trial-" + UUID.randomUUID());
        try (FileChannel channel =
                JournalDirectory.open(
                        trial,
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE)) {
            channel.write(ByteBuffer.allocate(1));
            channel.force(false);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }

    /** Whether a file system is full, read-only or failing. It may still be read then. */
    public static boolean isDiskUnwritable(Throwable failure) {
        return isDiskFull(failure) || EROFS.isReasonOf(failure) || EIO.isReasonOf(failure);
    }

    /** Throws a failure again, unless its reason is a full disk. */
    public static void requireDiskFull(IOException failure) throws IOException {
        if (!isDiskFull(failure)) {
            throw failure;
        }
    }
}
