package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jpmxcfs.log.model.Member;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handshakes of a node whose thread for TLS is short of processor time. */
@Tag("slow")
class SlowHandshakeTest {
    private static final long LIMIT_MILLIS = 500;

    private final TestCluster cluster = new TestCluster();
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @AfterEach
    void releaseThread() {
        release.complete(null);
    }

    @Test
    void shouldNotComputeTheHandshakeOfAnAcceptedConnectionThatWasGivenUp() throws IOException {
        try (TestNode busy = new TestNode(cluster.identity(2))) {
            block(busy);
            PeerConnection accepted;
            try (TestNode one = new TestNode(cluster.identity(1))) {
                one.connect(busy);
                awaitQueued(busy);
                accepted = busy.fromLoop(() -> busy.links.unidentified.iterator().next());
            }
            Await.until("it is closed", () -> busy.fromLoop(busy.links.unidentified::isEmpty));

            assertIsNeverComputed(accepted, busy);
        }
    }

    @Test
    void shouldNotComputeTheHandshakeOfADialledConnectionThatWasClosed() throws IOException {
        try (TestNode busy = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            block(busy);
            busy.connect(two);
            awaitQueued(busy);
            PeerConnection dialled =
                    busy.fromLoop(() -> busy.links.paths().getFirst().connections.getFirst());

            busy.connect(new Member[0]);

            assertIsNeverComputed(dialled, busy);
        }
    }

    @Test
    void shouldNotCountTheWaitForItsOwnThreadAgainstThePeer() throws IOException {
        try (TestNode busy =
                        new TestNode(
                                cluster.identity(2), 0, Times.hasty(LIMIT_MILLIS), TestNode::echo);
                TestNode one = new TestNode(cluster.identity(1))) {
            block(busy);
            one.connect(busy);
            awaitQueued(busy);
            List<PeerConnection> waiting =
                    busy.fromLoop(() -> List.copyOf(busy.links.unidentified));

            busy.onLoop(() -> {
                busy.links.nanos += TimeUnit.MILLISECONDS.toNanos(2 * LIMIT_MILLIS);
                waiting.forEach(PeerConnection::tick);
            });

            assertFalse(waiting.isEmpty());
            assertEquals(waiting, busy.fromLoop(() -> List.copyOf(busy.links.unidentified)));
        }
    }

    @Test
    void shouldGiveASlowPeerTwiceAsLongAfterEachExpiry() throws IOException {
        try (ServerSocket slow = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                TestNode one =
                        new TestNode(cluster.identity(1), 0, Times.hasty(50), TestNode::echo)) {
            one.connect(new Member(2, "node2", "127.0.0.1", slow.getLocalPort(), true));

            Await.until(
                    "the limit has grown",
                    () -> one.links.status().get(2).fault().equals("no answer within 0.4 s"));
        }
    }

    private void block(TestNode node) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        node.links.tls.handshakes.execute(() -> {
            begun.complete(null);
            release.join();
        });
        begun.orTimeout(10, TimeUnit.MINUTES).join();
    }

    private static void awaitQueued(TestNode node) {
        ThreadPoolExecutor thread = (ThreadPoolExecutor) node.links.tls.handshakes;
        Await.until("a handshake waits", () -> !thread.getQueue().isEmpty());
    }

    private void assertIsNeverComputed(PeerConnection closed, TestNode node) {
        AtomicBoolean isComputed = new AtomicBoolean();
        closed.handshake.execute(() -> isComputed.set(true));

        release.complete(null);
        CompletableFuture.runAsync(() -> {}, node.links.tls.handshakes)
                .orTimeout(10, TimeUnit.MINUTES)
                .join();

        assertFalse(isComputed.get());
    }
}
