package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLServerSocket;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two nodes share one connection, whichever of them has dialled it. */
class OneConnectionTest {
    private static final String CONNECTED = "01";
    private static final int UNREACHABLE_PORT = ClosedPort.NUMBER;

    private final TestCluster cluster = new TestCluster();
    private final LinkIdentity second = cluster.identity(2);

    @Test
    @Tag("slow")
    void shouldBeDialledByTheNodeWithTheLowerId() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1), 0, calm(), TestNode::echo);
                TestNode two = new TestNode(second, 0, calm(), TestNode::echo)) {
            two.connect(one);
            one.connect(two);
            one.awaitUp(2);
            two.awaitUp(1);

            awaitLarge(one, two);
            awaitLarge(two, one);

            Await.until("they share one", () -> connectionsTo(two.port()) == 1);
            assertEquals(0, connectionsTo(one.port()));
        }
    }

    @Test
    @Tag("slow")
    void shouldBeDialledByTheOtherNodeWhereAFirewallStopsTheFirst() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(second)) {
            one.connect(new Member(2, "node2", "127.0.0.1", UNREACHABLE_PORT, true));
            two.connect(one);

            one.awaitUp(2);
            two.awaitUp(1);

            awaitLarge(one, two);
            awaitLarge(two, one);

            Await.until("they share one", () -> connectionsTo(one.port()) == 1);
        }
    }

    @Test
    @Tag("slow")
    void shouldBeRestoredAtOnceByTheNodeThatAloneGetsThroughAFirewall() throws IOException {
        long patienceNanos = TimeUnit.SECONDS.toNanos(4);
        LinkSettings settings = Times.patient(patienceNanos);
        try (SSLServerSocket server = RawTls.listen(second);
                TestNode three = new TestNode(cluster.identity(3), 0, settings, TestNode::echo)) {
            three.connect(new Member(2, "node2", "127.0.0.1", server.getLocalPort(), true));
            RawLink lost = RawLink.welcomed(server, cluster.id);
            long openedNanos = System.nanoTime();
            Await.until(
                    "it was open for a while",
                    () -> System.nanoTime() - openedNanos > patienceNanos / 8);

            long lostNanos = System.nanoTime();
            lost.close();
            RawLink.welcomed(server, cluster.id).close();

            assertTrue(
                    System.nanoTime() - lostNanos < patienceNanos / 4 * 3, "it waited for node2");
        }
    }

    @Test
    void shouldRemainAloneWhenBothHaveDialledAtOnce() throws IOException {
        LinkSettings eager = Times.eager();
        try (TestNode one = new TestNode(cluster.identity(1), 0, eager, TestNode::echo);
                TestNode two = new TestNode(second, 0, eager, TestNode::echo)) {
            one.publish("key", "of one");
            two.publish("key", "of two");
            one.connect(two);
            two.connect(one);

            one.awaitUp(2);
            two.awaitUp(1);

            Await.until("one is left", () -> connectionsTo(one.port()) == 0);
            assertEquals(1, connectionsTo(two.port()));
            one.awaitPublished(2, "key", "of two");
            two.awaitPublished(1, "key", "of one");
            one.send(2, new Message.CampaignNow(1));
            two.send(1, new Message.CampaignNow(2));
            Await.until("it came", () -> !two.received.isEmpty());
            Await.until("and back", () -> !one.received.isEmpty());
            assertEquals(List.of("2 up"), List.copyOf(one.changes));
            assertEquals(List.of("1 up"), List.copyOf(two.changes));
        }
    }

    @Test
    void shouldBeReplacedWhenThePeerHasLostItAndDialsAgain() throws IOException {
        try (SSLServerSocket server = RawTls.listen(second);
                TestNode one = new TestNode(cluster.identity(1))) {
            one.connect(new Member(2, "node2", "127.0.0.1", server.getLocalPort(), true));
            RawLink lost = RawLink.welcomed(server, cluster.id);
            one.awaitUp(2);

            try (RawLink first = RawTls.dial(one.port(), second);
                    RawLink newest = RawTls.dial(one.port(), second)) {
                for (RawLink link : List.of(first, newest)) {
                    link.hello(second, new Frame.Ping(5));
                    assertInstanceOf(Frame.Welcome.class, link.read());
                    assertEquals(new Frame.Pong(5), link.readAfterPings());
                }
                first.awaitEnd();
                one.send(2, forward(10));

                assertEquals(new Frame.Carried(forward(10)), newest.readAfterPings());
                assertEquals(List.of("2 up"), List.copyOf(one.changes));
            }
            lost.close();
        }
    }

    @Test
    void shouldWorkOverIpv6() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1), "::1");
                TestNode two = new TestNode(second, "::1")) {
            one.connect(two);
            two.connect(one);

            one.awaitUp(2);
            two.awaitUp(1);
        }
    }

    @Test
    void shouldNotTakeTheLastWordOfANodeForALink() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1))) {
            one.connect(new Member(2, "node2", "127.0.0.1", UNREACHABLE_PORT, true));

            try (RawLink link = RawTls.dial(one.port(), second)) {
                link.hello(second);
                assertInstanceOf(Frame.Welcome.class, link.read());
                one.onLoop(() -> {}); // by now the connection is taken,
                one.onLoop(() -> {}); // and what follows from it is done
                assertEquals(List.of(), List.copyOf(one.changes));

                link.write(new Frame.Ping(5));
                one.awaitUp(2);
            }
        }
    }

    /** What a busy machine delays is no reason for the other node to dial. */
    private static LinkSettings calm() {
        return Times.patient(TimeUnit.SECONDS.toNanos(30));
    }

    /** A message that finds no connection is lost, and sent again. */
    private static void awaitLarge(TestNode from, TestNode to) {
        Message large = forward(1 << 20);
        Await.until(
                "a large one came",
                () -> {
                    from.send(to.id(), large);
                    return to.received.stream().anyMatch(r -> r.message().equals(large));
                });
    }

    private static Message forward(int size) {
        Mutation write = new Mutation.Write(Location.of("file"), 0, new byte[size]);
        return new Message.Forward(1, List.of(new ClientRequest(9, 10, Author.UNKNOWN, write)));
    }

    /**
     * Counts the connections to the port where a node listens. The kernel can list one twice while
     * others come and go.
     */
    static long connectionsTo(int port) {
        String local = String.format(Locale.ROOT, ":%04X", port);
        try {
            return List.of("tcp", "tcp6").stream()
                    .map(Path.of("/proc/self/net")::resolve)
                    .flatMap(OneConnectionTest::lines)
                    .map(line -> line.strip().split("\\s+"))
                    .filter(fields -> fields[1].endsWith(local) && fields[3].equals(CONNECTED))
                    .map(fields -> fields[2]) // the other end
                    .distinct()
                    .count();
        } catch (UncheckedIOException e) {
            throw new AssertionError(e);
        }
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
