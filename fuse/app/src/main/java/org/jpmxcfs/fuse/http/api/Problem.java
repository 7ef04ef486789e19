package org.jpmxcfs.fuse.http.api;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.Map;
import org.jpmxcfs.fuse.http.WebResponse;
import tools.jackson.databind.node.ObjectNode;

/** Why a request failed, for the client (RFC 9457). */
final class Problem extends IOException {
    private static final long serialVersionUID = 1L;
    private static final String FAILURES_FORGOTTEN_SECONDS = "60";

    private final int status;
    private final transient Map<String, String> headers;

    private Problem(int status, String detail, Map<String, String> headers) {
        super(detail);
        this.status = status;
        this.headers = headers;
    }

    /** The detail is the thing, the reason, the remedy. */
    static Problem of(int status, String detail) {
        return new Problem(status, detail, Map.of());
    }

    static Problem notAllowed(String method, String path, String allowed) {
        return new Problem(
                405,
                method + " is not supported for " + path + "; use " + allowed,
                Map.of("allow", allowed));
    }

    /** A request without valid credentials, maybe one of too many from its address. */
    static Problem unauthorized(boolean hasFailedOften, String detail) {
        return hasFailedOften
                ? new Problem(
                        429,
                        "too many failed logins from this address; wait a minute, or use a new link"
                                + " of 'jpmxcfs web' or a valid token, which are accepted at once",
                        Map.of("retry-after", FAILURES_FORGOTTEN_SECONDS))
                : new Problem(401, detail, Map.of("www-authenticate", Authenticator.CHALLENGE));
    }

    /** Adds a warning if something was not found, since its creation may not be recorded. */
    Problem withWarning(String warning) {
        return status == 404 ? new Problem(status, getMessage() + "; " + warning, headers) : this;
    }

    WebResponse answer() {
        ObjectNode body =
                ApiJson.object()
                        .put("title", HttpResponseStatus.valueOf(status).reasonPhrase())
                        .put("status", status)
                        .put("detail", getMessage());
        return ApiJson.answer(status, "application/problem+json", body).with(headers);
    }
}
