package org.jpmxcfs.fuse.http;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/**
 * A complete request. The path is decoded and begins with a slash, without one at its end; the
 * names of headers are in lower case.
 */
public record WebRequest(
        String method,
        String path,
        Map<String, List<String>> parameters,
        Map<String, String> headers,
        byte[] body,
        InetAddress client) {
    public boolean isReading() {
        return method.equals("GET") || method.equals("HEAD");
    }

    /** A header by its lower-case name; empty if it is missing. */
    public String header(String name) {
        return headers.getOrDefault(name, "");
    }
}
