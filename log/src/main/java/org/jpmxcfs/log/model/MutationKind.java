package org.jpmxcfs.log.model;

/**
 * The kinds of {@link Mutation}. Whatever handles all of them is a switch expression over this
 * type, so that a new kind does not compile until it is handled.
 */
public enum MutationKind implements Coded {
    CREATE(1, 1),
    MAKE_DIRECTORY(2, 1),
    WRITE(3, 1),
    TRUNCATE(4, 1),
    RENAME(5, 1),
    DELETE(6, 1),
    SET_MTIME(7, 1),
    UNLOCK(8, 1),
    LOG_MESSAGE(9, 1),
    TERM_OPENED(10, 1),
    /** With a witness or standby among the members, {@link MutationCodec} writes the code 18. */
    MEMBERS_CHANGED(11, 1),
    TRANSFER_BEGUN(12, 2),
    ROW(13, 2),
    DROPPED(14, 2),
    TRANSFER_COMMITTED(15, 2),
    COMMON_VERSION(16, 3),
    VERIFICATION_ASKED(17, 3);

    private final int code;
    private final int version;

    MutationKind(int code, int version) {
        this.code = code;
        this.version = version;
    }

    @Override
    public int code() {
        return code;
    }

    /** The version of the binary form that introduced it. */
    int version() {
        return version;
    }
}
