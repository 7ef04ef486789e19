package org.jpmxcfs.fuse.http;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The answer to a request: bytes, or with {@code events} an endless stream of them. */
public record WebResponse(
        int status, Map<String, String> headers, byte[] body, Consumer<EventStream> events) {
    private static final byte[] NOTHING = {};

    public static WebResponse of(int status, String type, byte[] body) {
        return new WebResponse(status, Map.of("content-type", type), body, null);
    }

    public static WebResponse text(int status, String line) {
        byte[] body = (line + "\n").getBytes(StandardCharsets.UTF_8);
        return of(status, "text/plain; charset=utf-8", body);
    }

    /**
     * An answer with server-sent events. {@code begin} gets the stream on the server's thread,
     * which it must not block.
     */
    public static WebResponse events(Consumer<EventStream> begin) {
        return new WebResponse(200, Map.of("content-type", "text/event-stream"), NOTHING, begin);
    }

    /** An answer to a method that a path does not support; {@code allowed} lists the others. */
    public static WebResponse notAllowed(String method, String allowed) {
        return text(405, method + " is not supported here; use " + allowed).with("allow", allowed);
    }

    WebResponse notModified() {
        Map<String, String> rest = new LinkedHashMap<>(headers);
        rest.remove("content-type");
        rest.put("content-length", Integer.toString(body.length)); // the connection stays open
        return new WebResponse(304, rest, NOTHING, null);
    }

    public WebResponse with(String name, String value) {
        return with(Map.of(name, value));
    }

    public WebResponse with(Map<String, String> added) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.putAll(added);
        return new WebResponse(status, more, body, events);
    }
}
