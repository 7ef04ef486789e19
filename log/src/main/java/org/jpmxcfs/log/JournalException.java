package org.jpmxcfs.log;

import java.io.IOException;

/** The journal cannot do what was asked. The message is one line with the remedy. */
public final class JournalException extends IOException {
    private static final long serialVersionUID = 1L;

    /** The kind of failure, for callers that react to it. */
    public enum Reason {
        /** No space left for another entry; nothing was appended and a later try may succeed. */
        FULL,
        /** The storage failed; nothing may be acknowledged from here on. */
        FAILED,
        /** The stored data is inconsistent: checksum, length or order of entries. */
        DAMAGED,
        /** Files that are not ours, or that a newer version wrote. */
        FOREIGN,
        /** The journal already has a writer; nothing was changed. */
        IN_USE,
        /**
         * The journal takes no change or sync at present, as after a start on a failing disk.
         * Nothing was written, and a later try may succeed.
         */
        UNAVAILABLE
    }

    private final Reason reason;

    public JournalException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public JournalException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    /** Whether the journal is unchanged, so that the same call may succeed later. */
    public boolean isTemporary() {
        return reason == Reason.FULL || reason == Reason.UNAVAILABLE;
    }
}
