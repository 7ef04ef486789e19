package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLServerSocket;
import org.jpmxcfs.transport.FreePort;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.junit.jupiter.api.Test;

class EnrolmentClientTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final TestCluster cluster = new TestCluster();
    private final byte[] fingerprint = Certificates.fingerprint(cluster.authority.certificate());

    @Test
    void shouldAnswerAStranger() throws IOException {
        try (TestNode node = new TestNode(cluster.identity(1))) {
            byte[] request = new byte[EnrolmentService.REQUEST_BYTES_MAX];
            request[77] = 7;

            assertArrayEquals(request, ask(node, request));
        }
    }

    @Test
    void shouldCarryTheLargestAnswer() throws IOException {
        byte[] answer = new byte[EnrolmentService.ANSWER_BYTES_MAX];
        answer[77] = 7;
        try (TestNode node = with((request, from) -> CompletableFuture.completedFuture(answer))) {
            assertArrayEquals(answer, ask(node, new byte[0]));
        }
    }

    @Test
    void shouldTellTheDeskWhoAsks() throws IOException {
        try (TestNode node =
                with((request, from) -> CompletableFuture.completedFuture(from.getAddress()))) {
            assertArrayEquals(
                    InetAddress.getLoopbackAddress().getAddress(), ask(node, new byte[0]));
        }
    }

    @Test
    void shouldSayWhenTheDeskFails() throws IOException {
        try (TestNode throwing =
                        with((request, from) -> {
                            throw new IllegalStateException("broken by a test");
                        });
                TestNode large =
                        with((request, from) ->
                                CompletableFuture.completedFuture(
                                        new byte[EnrolmentService.ANSWER_BYTES_MAX + 1]))) {
            assertFails("the other node refused: the join request could not be answered", throwing);
            assertFails(
                    "the other node refused: the join request could not be answered: the answer to the join request is too large (",
                    large);
        }
    }

    @Test
    void shouldSayThatThereIsNoRoute() {
        String reason = EnrolmentClient.reason(new NoRouteToHostException("No route"), false);

        assertTrue(reason.startsWith("this host cannot be reached (No route)"), reason);
    }

    @Test
    void shouldGiveUpInTime() throws IOException {
        try (TestNode node = with((request, from) -> new CompletableFuture<>())) {
            IOException e =
                    assertThrows(
                            IOException.class,
                            () ->
                                    EnrolmentClient.ask(
                                            node.links.address(),
                                            fingerprint,
                                            new byte[0],
                                            Duration.ofMillis(500)));

            assertTrue(e.getMessage().contains("no answer within 0.5 s"), e.getMessage());
        }
    }

    @Test
    void shouldTellItsSecretToNobodyElse() throws IOException {
        byte[] asked = {0};
        EnrolmentService desk =
                (request, from) -> {
                    asked[0]++;
                    return CompletableFuture.completedFuture(request);
                };
        try (TestNode other =
                new TestNode(new TestCluster().identity(1), 0, Times.patient(), desk)) {
            assertFails("certificate of node1 was not issued by the CA of this cluster", other);
            assertEquals(0, asked[0]);
        }
    }

    @Test
    void shouldOfferNoOlderTls() throws IOException {
        try (SSLServerSocket server = RawTls.listen(cluster.identity(1))) {
            server.setEnabledProtocols(new String[] {RawTls.OLDER_TLS});
            assertFails(
                    "does not speak TLSv1.3",
                    server,
                    RawLink.bytes(new Frame.Enrolled(new byte[1])));
        }
    }

    @Test
    void shouldRefuseAnOversizedAnswerBeforeItIsThere() throws IOException {
        ByteBuffer length = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (SSLServerSocket server = RawTls.listen(cluster.identity(1))) {
            assertFails(
                    "an invalid length of 65601 bytes",
                    server,
                    length.putInt(FrameCodec.ENROLLED_BYTES_MAX + 1).array());
        }
    }

    private void assertFails(String text, SSLServerSocket server, byte[] answer) {
        server.setNeedClientAuth(false);
        FutureTask<Void> answering =
                new FutureTask<>(() -> {
                    try (RawLink link = new RawLink(server.accept())) {
                        link.read();
                        link.writeBytes(answer);
                    }
                    return null;
                });
        new Thread(answering).start();
        assertFails(text, (InetSocketAddress) server.getLocalSocketAddress());
    }

    @Test
    void shouldTrustAnExpiredMember() throws IOException {
        EnrolmentService echo = (request, from) -> CompletableFuture.completedFuture(request);
        try (TestNode node = new TestNode(cluster.expired(1), 0, Times.patient(), echo)) {
            assertArrayEquals(new byte[] {7}, ask(node, new byte[] {7}));
        }
    }

    @Test
    void shouldSayWhenNobodyListens() throws IOException {
        int port = FreePort.next();

        assertFails(
                "127.0.0.1:" + port + ": connection refused; is jpmxcfs running there",
                new InetSocketAddress("127.0.0.1", port));
    }

    @Test
    void shouldSayWhenAHostIsNotKnown() {
        assertFails(
                "nowhere.invalid:5410: the host name cannot be resolved",
                InetSocketAddress.createUnresolved("nowhere.invalid", 5410));
    }

    @Test
    void shouldSayWhenSomethingElseListens() throws IOException {
        try (ServerSocket web = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> answered = CompletableFuture.runAsync(() -> answerAsWeb(web));

            assertFails(
                    "the other side does not speak TLSv1.3; is this the port of jpmxcfs?",
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), web.getLocalPort()));
            answered.join();
        }
    }

    private static void answerAsWeb(ServerSocket web) {
        try (RawLink link = new RawLink(web.accept())) {
            link.writeBytes(
                    new byte[] {'H', 'T', 'T', 'P', '/', '1', '.', '1', ' ', '4', '0', '0'});
            link.awaitEnd();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private TestNode with(EnrolmentService desk) throws IOException {
        LinkIdentity identity = cluster.identity(1);
        return new TestNode(identity, 0, Times.patient(), desk);
    }

    private byte[] ask(TestNode node, byte[] request) throws IOException {
        return EnrolmentClient.ask(node.links.address(), fingerprint, request, LONG);
    }

    private void assertFails(String text, TestNode node) {
        assertFails(text, node.links.address());
    }

    private void assertFails(String text, InetSocketAddress address) {
        IOException e =
                assertThrows(
                        IOException.class,
                        () -> EnrolmentClient.ask(address, fingerprint, new byte[1], LONG));
        assertTrue(e.getMessage().contains(text), e.getMessage());
        assertEquals(1, e.getMessage().lines().count(), e.getMessage());
    }
}
