package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import net.openhft.posix.PosixAPI;

/**
 * Errors of Linux that the JDK has no exception for. It drops the number, and keeps the text that
 * the C library has for it in the language of this process. So the number is looked up there, too.
 */
public enum SystemError {
    ENOSPC(28),
    ECONNABORTED(103),
    ENOTCONN(107),
    EDQUOT(122);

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
        return message != null && message.contains(PosixAPI.posix().strerror(number));
    }

    /** Whether a file system had no space, or none within a quota. */
    public static boolean isDiskFull(Throwable failure) {
        return ENOSPC.isReasonOf(failure) || EDQUOT.isReasonOf(failure);
    }

    /** Throws a failure again, unless its reason is a full disk. */
    public static void requireDiskFull(IOException failure) throws IOException {
        if (!isDiskFull(failure)) {
            throw failure;
        }
    }
}
