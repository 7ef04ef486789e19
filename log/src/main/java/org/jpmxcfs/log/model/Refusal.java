package org.jpmxcfs.log.model;

/** Why a mutation or request was not carried out. The edges turn each into an errno. */
public enum Refusal implements Coded {
    /** The file or directory, or one on the way to it, is not there. */
    NOT_FOUND(0),
    EXISTS(1),
    NOT_A_DIRECTORY(2),
    IS_A_DIRECTORY(3),
    NOT_EMPTY(4),
    /** Forbidden by a rule of the tree: locks, the root, reserved names. */
    FORBIDDEN(5),
    FILE_TOO_LARGE(6),
    /** The tree would exceed its {@link Limits}, or the disk is full. */
    NO_SPACE(7),
    NAME_TOO_LONG(8),
    /** An argument that nothing could satisfy. */
    INVALID(9),
    /** This node is not part of a majority, or does not know a leader. */
    NO_QUORUM(10),
    /** The outcome is unknown: the request could not be finished in time. */
    TIMED_OUT(11),
    /** The journal or the database failed; the log of the daemon says how. */
    IO_ERROR(12),
    /** The cluster is not ready for changes, and was not within 10 s: nothing was done. */
    BUSY(13);

    private final int code;

    Refusal(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
