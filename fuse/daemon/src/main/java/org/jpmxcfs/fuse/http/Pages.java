package org.jpmxcfs.fuse.http;

import java.io.IOException;

/** The content that a server serves. */
@FunctionalInterface
public interface Pages {
    /**
     * Answers on a thread of the executor. An {@link IOException} is logged, and the client
     * referred to the log.
     */
    WebResponse answer(WebRequest request) throws IOException;
}
