package org.jpmxcfs.fuse.mount.ops;

import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;

/** Error numbers of errno(3), and the only mapping from refusals to them. */
public final class Errnos {
    public static final int EPERM = 1;
    public static final int ENOENT = 2;
    public static final int EINTR = 4;
    public static final int EIO = 5;
    public static final int EBADF = 9;
    public static final int EACCES = 13;
    public static final int EBUSY = 16;
    public static final int EEXIST = 17;
    public static final int ENOTDIR = 20;
    public static final int EISDIR = 21;
    public static final int EINVAL = 22;
    public static final int ENFILE = 23;
    public static final int EFBIG = 27;
    public static final int ENOSPC = 28;
    public static final int ENAMETOOLONG = 36;
    public static final int ENOSYS = 38;
    public static final int ENOTEMPTY = 39;
    public static final int ETIMEDOUT = 110;
    public static final int ESTALE = 116; // makes the kernel repeat the lookup

    private Errnos() {}

    /** The error number of a refusal, positive. */
    public static int of(Refusal refusal) {
        return switch (refusal) {
            case NOT_FOUND -> ENOENT;
            case EXISTS -> EEXIST;
            case NOT_A_DIRECTORY -> ENOTDIR;
            case IS_A_DIRECTORY -> EISDIR;
            case NOT_EMPTY -> ENOTEMPTY;
            case FORBIDDEN, NO_QUORUM -> EACCES;
            case FILE_TOO_LARGE -> EFBIG;
            case NO_SPACE -> ENOSPC;
            case NAME_TOO_LONG -> ENAMETOOLONG;
            case INVALID -> EINVAL;
            case TIMED_OUT -> ETIMEDOUT;
            case IO_ERROR -> EIO;
            case BUSY -> EBUSY;
        };
    }

    /** The result of a FUSE operation: the count, or the negative error number. */
    public static int result(Outcome outcome) {
        return outcome.isDone() ? outcome.count() : -of(outcome.refusal());
    }
}
