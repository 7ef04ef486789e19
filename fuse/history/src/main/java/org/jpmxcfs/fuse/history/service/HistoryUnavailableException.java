package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import org.jpmxcfs.log.util.UserException;

/** The history cannot answer at present. The same request may succeed later. */
public sealed class HistoryUnavailableException extends UserException {
    private static final long serialVersionUID = 1L;

    /** The view is catching up with the journal. The message has its progress. */
    public static final class Behind extends HistoryUnavailableException {
        private static final long serialVersionUID = 1L;

        Behind(String line) {
            super(line);
        }
    }

    HistoryUnavailableException(String line) {
        super(line);
    }

    HistoryUnavailableException(IOException cause) {
        super(cause);
    }
}
