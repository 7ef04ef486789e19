package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.util.FailureText;

/** Turns I/O errors into exceptions of the journal. */
final class IoErrors {
    private IoErrors() {}

    /** The exception for an operation that failed, such as "cannot read FILE". */
    static JournalException failed(String what, IOException e) {
        if (e instanceof JournalException known) {
            return known;
        }
        String remedy = remedy(e, "check the disk and restart");
        return new JournalException(Reason.FAILED, what + ": " + FailureText.of(e) + remedy, e);
    }

    /** The text of a denied access has its own remedy. */
    private static String remedy(Throwable cause, String usual) {
        return cause instanceof AccessDeniedException
                ? ""
                : "; " + SystemError.remedyOfFileSystem(cause).orElse(usual);
    }

    /** The exception for an operation that writes, and may have found the disk full. */
    static JournalException notWritten(String what, Path directory, IOException e) {
        return SystemError.isDiskFull(e) ? full(directory, e) : failed(what, e);
    }

    /** As {@link #notWritten}, for a write that the journal repeats by itself. */
    static JournalException notYetWritten(String what, Path directory, Throwable cause) {
        if (cause instanceof IOException e && SystemError.isDiskFull(e)) {
            return full(directory, e);
        }
        String reason = cause instanceof IOException e ? FailureText.of(e) : cause.toString();
        return new JournalException(
                Reason.UNAVAILABLE,
                "%s: %s%s; changes are refused until a later attempt succeeds"
                        .formatted(what, reason, remedy(cause, "check the disk (see 'dmesg')")),
                cause);
    }

    /** A new exception for a failure that lasts, so that each caller has its own. */
    static JournalException repeated(JournalException failure) {
        return new JournalException(failure.reason(), failure.getMessage(), failure.getCause());
    }

    static JournalException full(Path directory, IOException e) {
        return new JournalException(
                Reason.FULL,
                "no space left for the journal in " + directory + "; free some space on that disk",
                e);
    }
}
