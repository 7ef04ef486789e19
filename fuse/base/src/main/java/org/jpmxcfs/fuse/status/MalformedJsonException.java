package org.jpmxcfs.fuse.status;

import java.io.IOException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;

/** Input that is not JSON, or that does not fit the record it is read into. */
public final class MalformedJsonException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int line;

    /** Takes the message of the cause. */
    public MalformedJsonException(JacksonException cause) {
        super(cause.getMessage(), cause);
        TokenStreamLocation location = cause.getLocation();
        line = location == null ? 1 : Math.max(1, location.getLineNr());
    }

    /** The line of the error, counted from 1; 1 if it is unknown. */
    public int line() {
        return line;
    }
}
