package org.jpmxcfs.fuse.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.http.metrics.NodeMetrics;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.UserException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /metrics} for scrapers and {@code /health} for simple checks, on one thread of its
 * own.
 */
public final class MetricsServer {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);
    private static final HttpServer.Limits LIMITS =
            new HttpServer.Limits(32, 8 << 10, Duration.ofSeconds(60));

    private MetricsServer() {}

    /** Starts to serve, unless the address is in use or not of this machine. */
    public static HttpServer start(
            InetSocketAddress address, NodeMetrics metrics, Supplier<NodeStatus> status)
            throws UserException {
        Pages pages = request -> answer(request, metrics, status);
        HttpServer server =
                HttpServer.start("metrics", address, LIMITS, pages, Runnable::run, null);
        LOG.info("metrics on {}", url(address));
        return server;
    }

    public static String url(InetSocketAddress address) {
        return "http://" + HttpServer.text(address) + "/metrics";
    }

    private static WebResponse answer(
            WebRequest request, NodeMetrics metrics, Supplier<NodeStatus> status)
            throws IOException {
        if (!request.isReading()) {
            return WebResponse.notAllowed(request.method(), "GET, HEAD");
        }
        return switch (request.path()) {
            case "/metrics" -> {
                NodeMetrics.Exposition now = metrics.expose(request.header("accept"));
                yield WebResponse.of(200, now.type(), now.bytes()).with("vary", "accept");
            }
            case "/health" -> health(status.get());
            default -> WebResponse.text(404, "not found; see /metrics and /health");
        };
    }

    private record Health(
            String status,
            List<String> reasons,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> notes) {}

    private static WebResponse health(NodeStatus now) {
        boolean isOk = now.troubles().isEmpty();
        List<String> notes = new ArrayList<>(now.notes());
        // No reason for an alarm, so 'jpmxcfs health' leaves these out.
        notes.add(now.database() == null ? "" : now.database().mended());
        notes.add(now.baseline() == null ? "" : now.baseline().trouble());
        notes.removeIf(String::isEmpty);
        Health health = new Health(isOk ? "ok" : "failing", now.troubles(), notes);
        String line = new String(StatusJson.bytes(health), StandardCharsets.UTF_8) + "\n";
        byte[] body = line.getBytes(StandardCharsets.UTF_8);
        return WebResponse.of(isOk ? 200 : 503, "application/json", body);
    }
}
