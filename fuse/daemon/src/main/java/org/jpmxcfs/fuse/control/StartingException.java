package org.jpmxcfs.fuse.control;

import org.jpmxcfs.log.util.UserException;

/** The history process is starting or catching up. The client may repeat its request at once. */
public final class StartingException extends UserException {
    private static final long serialVersionUID = 1L;

    public StartingException() {
        this("the history process is starting");
    }

    public StartingException(String reason) {
        super(reason);
    }
}
