package org.jpmxcfs.fuse.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.jpmxcfs.fuse.machine.DaemonSockets;
import org.jpmxcfs.fuse.machine.LocalConnection;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The socket of a daemon, with its client and with bare JSON. It needs to write below /run. */
@Tag("short")
class ControlServerIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Handlers handlers = new Handlers();
    private final List<Request<?>> received = new CopyOnWriteArrayList<>();
    private final Semaphore flushed = new Semaphore(0);

    @TempDir Path mountPoint;
    private Path socket;
    private ControlServer server;

    @BeforeEach
    void serve() {
        Prerequisites.requireRoot();
        handlers.carryOut(Request.Connect.class, received::add);
        handlers.carryOut(Request.Flush.class, request -> flushed.acquireUninterruptibly());
        handlers.answer(
                Request.AllowLogin.class, request -> new Request.WebAddress(request.codeHash()));
        handlers.carryOut(
                Request.MoveLeader.class,
                request -> {
                    throw new RefusedException("it does not lead", "ask node2");
                });
        socket = DaemonSockets.of(mountPoint);
        server = new ControlServer(socket, handlers);
        server.start(true);
    }

    @AfterEach
    void stop() {
        flushed.release();
        server.close();
    }

    @Test
    void shouldCarryRequestsResultsAndRefusals() throws IOException {
        Request.Connect connect = new Request.Connect(Map.of("node 2", "a=b\nü"));
        String large = "x".repeat(500_000);

        ControlClient.ask(mountPoint, connect);
        Request.WebAddress echo = ControlClient.ask(mountPoint, new Request.AllowLogin(large, 1));
        RefusedException refused =
                assertThrows(
                        RefusedException.class,
                        () -> ControlClient.ask(mountPoint, new Request.MoveLeader()));

        assertEquals(List.of(connect), received);
        assertEquals(large, echo.url());
        assertEquals("it does not lead", refused.reason());
        assertEquals("ask node2", refused.remedy());
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {"request":"connect","addresses":{},"later":1} | {"result":{}}
                    {"request":"move-leader"} | {"refusal":{"reason":"it does not lead","remedy":"ask node2"}}
                    {"request":"connect"}     | lacks the field 'addresses'
                    {"request":"dance"}       | does not know the request 'dance'
                    {"request":"connect","addresses":7} | is malformed
                    flush                     | is malformed
                    """)
    void shouldSpeakOneLineOfJson(String request, String expected) throws IOException {
        String reply = exchange(request, LIMIT);

        assertTrue(reply.contains(expected), reply);
    }

    @Test
    void shouldNotReadARequestOfMoreThanAMebibyte() {
        Request.Connect large = new Request.Connect(Map.of("node2", "x".repeat(2 << 20)));

        assertThrows(IOException.class, () -> ControlClient.ask(mountPoint, large));

        assertEquals(List.of(), received);
    }

    @Test
    void shouldAnswerWhileAnotherRequestHangs() throws IOException {
        assertThrows(
                SocketTimeoutException.class,
                () -> exchange("{\"request\":\"flush\"}", Duration.ofMillis(100)));

        assertEquals("a", ControlClient.ask(mountPoint, new Request.AllowLogin("a", 1)).url());
    }

    @JsonTypeName("compute")
    record Compute() implements Request<Request.Done> {
        @Override
        public Duration answerWithin() {
            return Duration.ZERO;
        }
    }

    @Test
    void shouldAwaitTheLateAnswerOfADaemonThatIsAtWork() throws IOException {
        handlers.carryOut(
                Compute.class,
                request -> {
                    long startNanos = System.nanoTime();
                    while (System.nanoTime() - startNanos < Duration.ofMillis(1500).toNanos()) {
                        Thread.onSpinWait();
                    }
                });

        assertEquals(new Request.Done(), ControlClient.ask(mountPoint, new Compute()));
    }

    @Test
    void shouldLeaveTheSocketToTheDaemonThatHasMountedSince() {
        try (ControlServer next = new ControlServer(socket, handlers)) {
            next.start(true);
            server.close();

            assertTrue(DaemonSockets.hasDaemon(mountPoint));
        }
        assertFalse(Files.exists(socket));
        assertThrows(
                NoSuchFileException.class,
                () -> ControlClient.ask(mountPoint, new Request.Status()));
    }

    @Test
    void shouldSayThatAnotherDaemonHasTheSocket() {
        try (ControlServer witness = new ControlServer(socket, new Handlers())) {
            witness.start(false);

            String trouble = witness.status().trouble();
            assertTrue(trouble.contains("belongs to another daemon"), trouble);
        }
        assertTrue(DaemonSockets.hasDaemon(mountPoint));
    }

    @Test
    void shouldNameSocketsSoThatScriptsFindThem() {
        assertEquals(Path.of("/run/jpmxcfs/etc-pve.socket"), DaemonSockets.of(Path.of("/etc/pve")));
        assertEquals(
                Path.of("/run/jpmxcfs/mnt-a%2Db%20c.socket"),
                DaemonSockets.of(Path.of("/mnt/a-b c")));
        assertTrue(DaemonSockets.of(Path.of("/" + "x".repeat(200))).toString().length() < 100);
    }

    private String exchange(String line, Duration limit) throws IOException {
        try (LocalConnection connection = LocalConnection.to(socket, LIMIT)) {
            connection.send((line + "\n").getBytes(StandardCharsets.UTF_8), LIMIT);
            return new String(connection.receiveLine(1 << 20, limit), StandardCharsets.UTF_8);
        }
    }
}
