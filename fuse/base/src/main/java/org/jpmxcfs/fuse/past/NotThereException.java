package org.jpmxcfs.fuse.past;

import org.jpmxcfs.log.util.UserException;

/** A file or a guest is missing from the state after an entry. */
public final class NotThereException extends UserException {
    private static final long serialVersionUID = 1L;

    public NotThereException(String message) {
        super(message);
    }
}
