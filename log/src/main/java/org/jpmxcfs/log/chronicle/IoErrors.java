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
        String remedy =
                e instanceof AccessDeniedException
                        ? ""
                        : "; "
                                + SystemError.remedyOfFileSystem(e)
                                        .orElse("check the disk and restart");
        return new JournalException(Reason.FAILED, what + ": " + FailureText.of(e) + remedy, e);
    }

    /** The exception for an operation that writes, and may have found the disk full. */
    static JournalException notWritten(String what, Path directory, IOException e) {
        return SystemError.isDiskFull(e) ? full(directory, e) : failed(what, e);
    }

    static JournalException full(Path directory, IOException e) {
        return new JournalException(
                Reason.FULL,
                "no space left for the journal in " + directory + "; free some space on that disk",
                e);
    }
}
