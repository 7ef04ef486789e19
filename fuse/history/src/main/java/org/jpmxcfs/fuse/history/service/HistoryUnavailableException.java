package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import org.jpmxcfs.log.util.UserException;

/** The history cannot answer at present. The same request may succeed later. */
public final class HistoryUnavailableException extends UserException {
    private static final long serialVersionUID = 1L;

    HistoryUnavailableException(String line) {
        super(line);
    }

    HistoryUnavailableException(IOException cause) {
        super(cause);
    }
}
