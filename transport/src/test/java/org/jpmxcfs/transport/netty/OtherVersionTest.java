package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import javax.net.ssl.SSLServerSocket;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node of this version and one that speaks another protocol, or cannot read every message. */
class OtherVersionTest {
    private static final String REFUSAL =
            "the jpmxcfs versions of the two nodes have no protocol in common; upgrade the older one";

    /** The protocol of the last release, 3829dfda. */
    private static final String RELEASED = "jpmxcfs/9";

    private final TestCluster cluster = new TestCluster();
    private final LinkIdentity other = cluster.identity(2);

    @Test
    void shouldBeWelcomedIfItIsTheLastRelease() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                RawLink dialled = RawTls.dial(one.port(), other, RELEASED)) {
            one.connect(memberAt(ClosedPort.NUMBER));

            dialled.hello(other);

            assertInstanceOf(Frame.Welcome.class, dialled.read());
        }
    }

    @Test
    void shouldGetEachMessageThatTheLastReleaseReads() throws IOException {
        try (SSLServerSocket server = RawTls.listen(other, RELEASED);
                TestNode one = new TestNode(cluster.identity(1))) {
            one.connect(memberAt(server.getLocalPort()));
            try (RawLink peer = RawLink.welcomed(server, cluster.id)) {
                peer.read(); // a ping

                for (Message message :
                        List.of(
                                new Message.AppliedQuery(3, 7),
                                new Message.RelayQuery(3, 4, 7),
                                new Message.RelayReply(3, 4, 7),
                                new Message.Reminder(3, 5, 7),
                                new Message.Stopped(3, 5))) {
                    one.send(2, message);

                    assertEquals(new Frame.Carried(message), peer.readAfterPings());
                }
            }
        }
    }

    @Test
    void shouldBeNamedWhenItIsDialled() throws IOException {
        try (LogLines log = new LogLines();
                SSLServerSocket server = RawTls.listenWithoutProtocol(other);
                TestNode one = new TestNode(cluster.identity(1))) {
            one.connect(memberAt(server.getLocalPort()));

            RawLink.welcomed(server, cluster.id).awaitEnd();

            Await.until("it is named", () -> one.links.status().get(2).fault().contains(REFUSAL));
            log.await("no link to node2 (127.0.0.1:" + server.getLocalPort() + "): " + REFUSAL);
        }
    }

    @Test
    void shouldBeToldWhyWhenItDials() throws IOException {
        try (LogLines log = new LogLines();
                TestNode one = new TestNode(cluster.identity(1));
                RawLink dialled = RawTls.dial(one.port(), other, "jpmxcfs/8")) {
            one.connect(memberAt(ClosedPort.NUMBER));

            dialled.hello(other);

            assertEquals(new Frame.Refused(REFUSAL), dialled.read());
            dialled.awaitEnd();
            log.await("refused node2 at ");
        }
    }

    @Test
    @Tag("slow")
    void shouldBeLoggedOnceWhileItClosesEachConnectionOnWhichItCannotReadAMessage()
            throws IOException {
        try (LogLines log = new LogLines();
                SSLServerSocket server = RawTls.listen(other);
                TestNode one = new TestNode(cluster.identity(1))) {
            one.connect(memberAt(server.getLocalPort()));

            for (int i = 0; i < 20; i++) {
                RawLink link = RawLink.welcomed(server, cluster.id);
                link.read(); // a ping
                link.close();
            }

            assertTrue(log.count("linked with node2") <= 3, "the log is flooded");
            assertTrue(log.count("no link to node2") <= 4, "the log is flooded");
            assertTrue(one.changes.size() <= 6, "up and down: " + one.changes);
        }
    }

    @ParameterizedTest
    @CsvSource({"jpmxcfs/9, false", "jpmxcfs/10, true"})
    void shouldBeAskedForASyncOnlyIfItCanReportOne(String protocol, boolean isSent)
            throws IOException {
        try (SSLServerSocket server = RawTls.listen(other, protocol);
                TestNode one = new TestNode(cluster.identity(1))) {
            one.connect(memberAt(server.getLocalPort()));
            try (RawLink peer = RawLink.welcomed(server, cluster.id)) {
                peer.read(); // a ping
                Message query = new Message.SyncQuery(3, 7, false);
                Message next = new Message.Stopped(3, 5);

                one.send(2, query);
                one.send(2, next);
                one.onLoop(() -> {}); // runs after a local answer

                assertEquals(new Frame.Carried(isSent ? query : next), peer.readAfterPings());
                assertEquals(
                        isSent ? List.of() : List.of(new Message.SyncReply(3, 7, false)),
                        one.received.stream().map(TestNode.Received::message).toList());
                assertEquals(!isSent, one.links.hasMemberWithoutSyncReports());
            }
        }
    }

    private static Member memberAt(int port) {
        return new Member(2, "node2", "127.0.0.1", port, true);
    }
}
