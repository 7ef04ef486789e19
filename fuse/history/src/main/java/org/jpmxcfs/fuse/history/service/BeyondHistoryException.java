package org.jpmxcfs.fuse.history.service;

import org.jpmxcfs.log.util.UserException;

/** A selection begins or ends at a number that no entry has yet. */
public final class BeyondHistoryException extends UserException {
    private static final long serialVersionUID = 1L;

    BeyondHistoryException(long number, long lastIndex) {
        super(
                "%d is taken for the number of a change, and the history ends at %d; write a time as %s2026-11-22 or 09:00"
                        .formatted(
                                number,
                                lastIndex,
                                Long.toString(number).length() == 10
                                        ? "@" + number + " (seconds since 1970), "
                                        : ""));
    }
}
