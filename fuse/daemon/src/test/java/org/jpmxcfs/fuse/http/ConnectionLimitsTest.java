package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.transport.FreePort;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server for four connections, and clients that want all of them. */
class ConnectionLimitsTest {
    private static final int CONNECTIONS_MAX = 4;
    private static final String REQUEST = "GET /health HTTP/1.1\r\nHost: x\r\n\r\n";

    /** Together the answers are larger than all buffers between the server and a client. */
    private static final int REQUESTS = 60;

    private static final byte[] ANSWER = new byte[128 << 10];

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final List<Socket> connections = new ArrayList<>();
    private HttpServer server;
    private int port;

    private void start(Duration requestWithin, Executor executor) throws IOException {
        port = FreePort.next();
        server =
                HttpServer.start(
                        "limits-test",
                        new InetSocketAddress("127.0.0.1", port),
                        new HttpServer.Limits(CONNECTIONS_MAX, 1_000, requestWithin),
                        request -> WebResponse.of(200, "text/plain", ANSWER),
                        executor,
                        null);
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket connection : connections) {
            connection.close();
        }
        server.close();
    }

    @Test
    void shouldAnswerAClientWhileAnotherOneWantsAllConnections() throws IOException {
        start(Duration.ofMinutes(10), Runnable::run);
        for (int i = 0; i < 2 * CONNECTIONS_MAX; i++) {
            connect("127.0.0.1");
        }

        assertTrue(isAnswered("127.0.0.2"));
    }

    @Test
    void shouldRefuseAConnectionWhileAllOthersHaveARequestInProgress() throws IOException {
        // given: the server answers none of the first requests
        AtomicInteger requestCount = new AtomicInteger();
        start(
                Duration.ofMinutes(10),
                answer -> {
                    if (requestCount.incrementAndGet() > CONNECTIONS_MAX) {
                        answer.run();
                    }
                });
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            connect("127.0.0.1")
                    .getOutputStream()
                    .write(REQUEST.getBytes(StandardCharsets.US_ASCII));
        }
        Until.holds("all requests have come", () -> requestCount.get() == CONNECTIONS_MAX);

        // then
        assertFalse(isAnswered("127.0.0.2"));
    }

    @Test
    void shouldCloseAConnectionThatSendsNoRequestInTime() throws IOException {
        start(Duration.ofMillis(10), Runnable::run);

        assertEquals(-1, connect("127.0.0.1").getInputStream().read());
    }

    @Test
    @Tag("slow")
    void shouldCloseTheConnectionsOfAClientThatTakesNoAnswers() throws IOException {
        start(Duration.ofSeconds(1), Runnable::run);
        for (int i = 0; i < CONNECTIONS_MAX; i++) {
            connect("127.0.0.1")
                    .getOutputStream()
                    .write(REQUEST.repeat(REQUESTS).getBytes(StandardCharsets.US_ASCII));
        }

        Until.holds(
                "the same client is answered",
                () -> {
                    LockSupport.parkNanos(PAUSE_NANOS); // each try is a connection
                    return isAnswered("127.0.0.1");
                });
    }

    private Socket connect(String from) throws IOException {
        Socket connection = open(from);
        connections.add(connection);
        return connection;
    }

    private Socket open(String from) throws IOException {
        Socket connection = new Socket();
        connection.setReceiveBufferSize(4 << 10);
        connection.setSoTimeout(60_000);
        connection.bind(new InetSocketAddress(InetAddress.getByName(from), 0));
        connection.connect(new InetSocketAddress("127.0.0.1", port));
        return connection;
    }

    private boolean isAnswered(String from) {
        try (Socket connection = open(from)) {
            connection.getOutputStream().write(REQUEST.getBytes(StandardCharsets.US_ASCII));
            byte[] beginning = connection.getInputStream().readNBytes("HTTP/1.1 200".length());
            return new String(beginning, StandardCharsets.US_ASCII).equals("HTTP/1.1 200");
        } catch (IOException closed) {
            return false;
        }
    }
}
