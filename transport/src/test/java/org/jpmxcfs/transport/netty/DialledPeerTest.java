package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLServerSocket;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node dials its member node2, and somebody answers at that address. */
class DialledPeerTest {
    private static final TestCluster CLUSTER = new TestCluster();
    private static final LinkIdentity ONE = CLUSTER.identity(1);
    private static final LinkIdentity MEMBER = CLUSTER.identity(2);
    private static final LinkIdentity REMOVED = CLUSTER.identity(7);

    private TestNode one;

    @BeforeEach
    void start() throws IOException {
        one = new TestNode(ONE);
    }

    @AfterEach
    void close() {
        one.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node2", "node7"})
    void shouldRefuseARemovedNodeThatAnswersWithTheIdOfTheMember(String name) throws IOException {
        String fault = faultAfter(REMOVED, new Frame.Welcome(CLUSTER.id, 2, name, 1));

        assertTrue(fault.startsWith("a different node answers at this address: node7"), fault);
    }

    @ParameterizedTest
    @CsvSource({"3, node2", "2, node3"})
    void shouldRefuseTheMemberIfItAnswersAsAnother(int id, String name) throws IOException {
        String fault = faultAfter(MEMBER, new Frame.Welcome(CLUSTER.id, id, name, 1));

        assertTrue(fault.startsWith("a different node answers at this address: node2"), fault);
    }

    @Test
    void shouldRefuseAnotherClusterOfTheSameAuthority() throws IOException {
        String fault = faultAfter(MEMBER, new Frame.Welcome("another", 2, "node2", 1));

        assertEquals("the other node belongs to another cluster, another", fault);
    }

    @Test
    void shouldRefuseAMessageInPlaceOfAWelcome() throws IOException {
        String fault = faultAfter(REMOVED, new Frame.Carried(new Message.CampaignNow(5)));

        assertEquals("the other node answered with an unexpected message of type Carried", fault);
        assertTrue(one.received.isEmpty());
    }

    /** An excluded node ends all its links, and dials no other member. */
    @Test
    void shouldLetOnlyTheMemberExcludeItAsACopy() throws IOException {
        Frame exclusion = new Frame.Refused("another process runs", Frame.Refused.Kind.COPY);

        faultAfter(REMOVED, exclusion);
        assertEquals(Optional.empty(), one.fromLoop(one.links::exclusionTrouble));

        faultAfter(MEMBER, exclusion);
        assertTrue(one.fromLoop(one.links::exclusionTrouble).isPresent());
    }

    @Test
    void shouldLogARefusalInOneLine() throws IOException {
        try (LogLines log = new LogLines()) {
            String fault = faultAfter(REMOVED, new Frame.Refused("first\nsecond"));

            assertEquals(1, fault.lines().count(), fault);
            assertEquals(1, log.count("second"));
            assertEquals(0, log.count("\nsecond"));
        }
    }

    @Test
    void shouldOfferNoOlderTls() throws IOException {
        try (SSLServerSocket server = RawTls.listen(MEMBER)) {
            server.setEnabledProtocols(new String[] {RawTls.OLDER_TLS});
            dial(server);
            try (RawLink link = new RawLink(server.accept())) {
                assertThrows(SSLHandshakeException.class, link::read);
            }
        }
    }

    /** Answers the greeting, and returns why the node has then closed the connection. */
    private String faultAfter(LinkIdentity certified, Frame answer) throws IOException {
        try (SSLServerSocket server = RawTls.listen(certified)) {
            dial(server);
            try (RawLink link = new RawLink(server.accept())) {
                assertInstanceOf(Frame.Hello.class, link.read());
                link.write(answer);
                assertThrows(IOException.class, link::read, "an open link begins with a ping");
            }
            Await.until("it says why", () -> !one.links.status().get(2).fault().isEmpty());
            assertEquals(List.of(), List.copyOf(one.changes));
            return one.links.status().get(2).fault();
        }
    }

    private void dial(SSLServerSocket server) {
        one.connect(new Member(2, "node2", "127.0.0.1", server.getLocalPort(), true));
    }
}
