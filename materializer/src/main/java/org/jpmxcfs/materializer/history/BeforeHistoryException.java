package org.jpmxcfs.materializer.history;

import org.jpmxcfs.log.util.UserException;

/** A time precedes all entries of a history. */
public final class BeforeHistoryException extends UserException {
    private static final long serialVersionUID = 1L;

    BeforeHistoryException(String beginning, long baseIndex) {
        super("%s: give a later time, or %d for its oldest entry".formatted(beginning, baseIndex));
    }
}
