package org.jpmxcfs.fuse.control;

import org.jpmxcfs.log.util.UserException;

/** Refuses a request because the history process is starting. The client may repeat it at once. */
public final class StartingException extends UserException {
    private static final long serialVersionUID = 1L;

    public StartingException() {
        super("the history process is starting");
    }
}
