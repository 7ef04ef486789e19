package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLServerSocket;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that are linked, and then do not read or do not answer. */
@Tag("slow")
class SilentPeerTest {
    private static final int RECEIVE_BYTES = 64 << 10;
    private static final long SHORT_MILLIS = 500;
    private static final long SILENCE_NANOS = Times.patient().silenceNanos();

    private final TestCluster cluster = new TestCluster();
    private final LinkIdentity silent = cluster.identity(2);

    @Test
    void shouldBeginNoMoreThanFourHandshakesAtATime() throws IOException {
        List<Socket> accepted = new ArrayList<>();
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
                TestNode one = new TestNode(cluster.identity(1))) {
            // given four members that do not answer the beginning of a handshake
            Member[] members = new Member[5];
            Arrays.setAll(
                    members,
                    i ->
                            new Member(
                                    i + 2,
                                    "node" + (i + 2),
                                    "127.0.0.1",
                                    server.getLocalPort(),
                                    true));
            one.connect(Arrays.copyOf(members, 4));
            for (int i = 0; i < 4; i++) {
                accepted.add(server.accept());
                assertTrue(accepted.get(i).getInputStream().read() >= 0);
            }

            // when
            one.connect(members);

            // then the fifth waits until one of them is gone
            server.setSoTimeout((int) SHORT_MILLIS);
            assertThrows(SocketTimeoutException.class, server::accept);
            one.connect(Arrays.copyOfRange(members, 1, 5));
            server.setSoTimeout(0);
            accepted.add(server.accept());
        } finally {
            for (Socket socket : accepted) {
                socket.close();
            }
        }
    }

    @Test
    void shouldDialAnewWhenAPeerDoesNotAnswer() throws IOException {
        try (LogLines log = new LogLines();
                SSLServerSocket server = RawTls.listen(silent);
                TestNode one = impatient(SHORT_MILLIS)) {
            one.connect(memberAt(server.getLocalPort()));
            RawLink first = RawLink.welcomed(server, cluster.id);

            first.awaitEnd();

            log.await(
                    "no link to node2 (127.0.0.1:"
                            + server.getLocalPort()
                            + "): nothing received from the other node");
            RawLink.welcomed(server, cluster.id).close();
        }
    }

    @Test
    void shouldKeepAConnectionThatAnswers() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                RawLink link = dialledBy(one)) {
            for (long nanos = 0; nanos < 2 * SILENCE_NANOS; nanos += LinkSettings.QUIET_NANOS) {
                answerPing(link);
                pass(one, LinkSettings.QUIET_NANOS);
            }

            answerPing(link);
            assertTrue(one.links.status().get(2).roundTripNanos() > 0);
        }
    }

    @Test
    void shouldTestAnIdleConnectionAndCloseItWithoutAnAnswer() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                RawLink idle = dialledBy(one)) {
            answerPing(idle);

            pass(one, LinkSettings.QUIET_NANOS);
            assertInstanceOf(Frame.Ping.class, idle.read());

            pass(one, SILENCE_NANOS);
            idle.awaitEnd();
        }
    }

    @Test
    void shouldCloseAnAcceptedConnectionThatFallsSilent() throws IOException {
        try (TestNode one = impatient(SHORT_MILLIS);
                RawLink link = RawTls.dial(one.port(), silent)) {
            one.connect(memberAt(ClosedPort.NUMBER));
            // At once, so that the silence begins after both, however slow this thread is.
            link.hello(silent, new Frame.Ping(5));
            assertInstanceOf(Frame.Welcome.class, link.read());
            assertEquals(new Frame.Pong(5), link.readAfterPings());

            link.awaitEnd();
        }
    }

    @Test
    void shouldCutAPeerThatPingsAndDoesNotRead() throws IOException {
        try (LogLines log = new LogLines();
                TestNode one = new TestNode(cluster.identity(1));
                RawLink link = RawTls.dial(one.port(), silent)) {
            one.connect(memberAt(ClosedPort.NUMBER));
            link.hello(silent);
            byte[] ping = RawLink.bytes(new Frame.Ping(1));
            byte[] pings = new byte[ping.length * 4096];
            for (int i = 0; i < pings.length; i++) {
                pings[i] = ping[i % ping.length];
            }

            writeUntilClosed(link, pings);

            log.await("the other node does not read the answers sent to it");
        }
    }

    @Test
    void shouldSendHeartbeatsWhileEntriesQueueToASlowReader() throws IOException {
        try (SSLServerSocket server = RawTls.listen(silent);
                TestNode one = new TestNode(cluster.identity(1))) {
            server.setReceiveBufferSize(RECEIVE_BYTES);
            one.connect(memberAt(server.getLocalPort()));
            RawLink link = RawLink.welcomed(server, cluster.id);
            Message append = append(1 << 20);

            one.send(2, append);
            one.send(2, append);
            one.send(2, new Message.Heartbeat(1, 2, 3, 4));

            assertEquals(
                    new Frame.Carried(new Message.Heartbeat(1, 2, 3, 4)), link.readAfterPings());
            assertEquals(new Frame.Carried(append), link.readAfterPings());
        }
    }

    @Test
    void shouldDropWhatASlowReaderHasNoRoomFor() throws IOException {
        try (SSLServerSocket server = RawTls.listen(silent);
                TestNode one = new TestNode(cluster.identity(1))) {
            server.setReceiveBufferSize(RECEIVE_BYTES);
            one.connect(memberAt(server.getLocalPort()));
            RawLink link = RawLink.welcomed(server, cluster.id);
            Message append = append(256 << 10);

            int sent = 100; // 25 MiB, where 1 MiB may wait besides what the kernel takes
            for (int i = 0; i < sent; i++) {
                one.send(2, append);
            }

            int arrived = 0;
            while (link.readAfterPings() instanceof Frame.Carried carried
                    && carried.message() instanceof Message.Append) {
                arrived++;
                one.send(2, new Message.Forward(1, List.of()));
            }
            assertTrue(arrived >= 4 && arrived < sent, arrived + " of " + sent + " arrived");
        }
    }

    @Test
    void shouldBackOffFromAPeerThatRefuses() throws IOException {
        try (LogLines log = new LogLines();
                TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(silent)) {
            two.connect(memberAt(ClosedPort.NUMBER).withVote(true)); // itself: it knows no other
            one.connect(two);

            log.await(
                    "the other node refuses this node: node1 with id 1 is not a member in corosync.conf");
            two.connect(one);

            one.awaitUp(2);
            assertEquals(1, log.count("refused node1 at 127.0.0.1: "), "lines in an hour");
        }
    }

    /** The only connection of a node. Nothing listens afterwards, so no MTU probe causes a ping. */
    private RawLink dialledBy(TestNode node) throws IOException {
        try (SSLServerSocket server = RawTls.listen(silent)) {
            node.connect(memberAt(server.getLocalPort()));
            return RawLink.welcomed(server, cluster.id);
        }
    }

    /** Returns when the node has read the answer. */
    private static void answerPing(RawLink link) throws IOException {
        link.write(new Frame.Pong(assertInstanceOf(Frame.Ping.class, link.read()).nanos()));
        link.write(new Frame.Ping(5));
        assertEquals(new Frame.Pong(5), link.read());
    }

    /** Advances the time of a node's links. */
    private static void pass(TestNode node, long nanos) {
        node.onLoop(() -> {
            node.links.nanos += nanos;
            node.links.tickSoon();
        });
    }

    private TestNode impatient(long silenceMillis) throws IOException {
        return new TestNode(cluster.identity(1), 0, Times.impatient(silenceMillis), TestNode::echo);
    }

    private static Member memberAt(int port) {
        return new Member(2, "node2", "127.0.0.1", port, true);
    }

    private static void writeUntilClosed(RawLink link, byte[] bytes) {
        try {
            for (int i = 0; i < 10_000; i++) {
                link.writeBytes(bytes);
            }
        } catch (IOException closed) {
            return;
        }
        throw new AssertionError("still open");
    }

    private static Message append(int size) {
        Mutation mutation = new Mutation.Write(Location.of("file"), 0, new byte[size]);
        return new Message.Append(
                1, 6, 3, 5, 7, 42, 0, List.of(new Entry(7, 3, 1, 99, 9, mutation)));
    }
}
