package org.jpmxcfs.fuse.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Malicious, malformed and slow clients. */
@Tag("slow")
class HostileClientsTest {
    private static final int SLOW = 1_000;
    private static final int WATCHERS_MAX = 64;

    @TempDir Path dir;
    private ServedNode node;

    @BeforeEach
    void start() throws Exception {
        node = new ServedNode(dir);
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    /** Each holds a second request that a reader of the other meaning would answer. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: 5|Transfer-Encoding: chunked|",
                "Transfer-Encoding: chunked|Content-Length: 5|",
                "Transfer-Encoding: chunked|",
                "Transfer-Encoding: xchunked|",
                "Transfer-Encoding: chunked|Transfer-Encoding: identity|",
                "Transfer-Encoding : chunked|",
                "Content-Length: 5|Content-Length: 6|",
                "Content-Length: 5, 6|",
                "Content-Length: +5|",
                "Content-Length: -1|",
                "Host: other|",
                "X: a| folded: b|",
                "X: a|\tfolded: b|",
                " folded: b|",
                "X\u0001: a|"
            })
    void shouldRejectAmbiguousRequests(String headers) throws Exception {
        String answers =
                node.raw(
                        "POST /api/v1/session HTTP/1.1\r\nHost: x\r\n"
                                + headers.replace("|", "\r\n")
                                + "\r\n0\r\n\r\nGET /login HTTP/1.1\r\nHost: x\r\n"
                                + "Connection: close\r\n\r\n");

        assertTrue(answers.startsWith("HTTP/1.1 400"), answers);
        assertEquals(1, answers.split("HTTP/1.1 ", -1).length - 1, answers);
    }

    @Test
    void shouldRefuseHeadersOfAMebibyte() throws Exception {
        String answers =
                node.raw(
                        "GET /login HTTP/1.1\r\nHost: x\r\nX: " + "a".repeat(1 << 20) + "\r\n\r\n");

        assertTrue(answers.isEmpty() || answers.startsWith("HTTP/1.1 431"), answers);
        assertEquals(200, node.stranger().get("/login").statusCode());
    }

    @Test
    void shouldRefuseALongPathAndLongHeaders() throws Exception {
        String request = "GET /login?%s HTTP/1.1\r\nHost: x\r\nConnection: close\r\nX: %s\r\n\r\n";

        String toPath = node.raw(request.formatted("a".repeat(8 << 10), "a"));
        String toHeaders = node.raw(request.formatted("a", "a".repeat(16 << 10)));

        assertTrue(toPath.startsWith("HTTP/1.1 414"), toPath);
        assertTrue(toHeaders.startsWith("HTTP/1.1 431"), toHeaders);
    }

    @Test
    void shouldRefuseABodyThatIsTooLong() throws Exception {
        String answers =
                node.raw(
                        "POST /api/v1/session HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 9999999\r\n\r\n");

        assertTrue(answers.startsWith("HTTP/1.1 413"), answers);
    }

    @Test
    void shouldAnswerOthersWhileAThousandClientsSendAByteASecond() throws Exception {
        // given
        List<SocketChannel> slow = new ArrayList<>();
        ServedNode.Client client = node.login();
        try {
            byte[] request =
                    "GET /login HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < SLOW; i++) {
                slow.add(SocketChannel.open(new InetSocketAddress("127.0.0.1", node.port)));
            }

            // when
            long slowest = 0;
            for (int second = 0; second < 5; second++) {
                for (SocketChannel one : slow) {
                    say(one, ByteBuffer.wrap(request, second, 1));
                }
                long start = System.nanoTime();
                assertEquals(200, client.get("/api/v1/session").statusCode());
                slowest = Math.max(slowest, System.nanoTime() - start);
            }

            // then: generous on a loaded machine, and far below what a slow client may take
            assertTrue(slowest < TimeUnit.SECONDS.toNanos(30), slowest + " ns");
        } finally {
            for (SocketChannel one : slow) {
                one.close();
            }
        }
    }

    private static void say(SocketChannel connection, ByteBuffer text) {
        try {
            connection.write(text);
        } catch (IOException tooSlow) {
            return; // where this machine takes long for all of them, the first are cut
        }
    }

    @Test
    void shouldLimitTheNumberOfWatchingClients() throws Exception {
        // given
        ServedNode.Client client = node.login();
        List<Socket> watchers = new ArrayList<>();
        try {
            for (int i = 0; i < WATCHERS_MAX; i++) {
                watchers.add(client.open("/api/v1/watch"));
            }

            // when
            int refused = client.get("/api/v1/watch").statusCode();
            watchers.remove(0).close();

            // then
            assertEquals(503, refused);
            assertEquals(200, client.get("/api/v1/status").statusCode());
        } finally {
            for (Socket watcher : watchers) {
                watcher.close();
            }
        }
    }

    @Test
    void shouldAnswerPipelinedRequestsInOrder() throws Exception {
        String one = "GET /login HTTP/1.1\r\nHost: x\r\n\r\n";
        String other = "GET /nothing HTTP/1.1\r\nHost: x\r\n\r\n";
        String last = "GET /login HTTP/1.0\r\n\r\n";

        String answers = node.raw(one + other + last);

        List<String> statuses =
                answers.lines()
                        .filter(line -> line.startsWith("HTTP/1.1 "))
                        .map(line -> line.substring(9, 12))
                        .toList();
        assertEquals(List.of("200", "401", "200"), statuses, answers);
        assertFalse(answers.isEmpty());
    }
}
