package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The addresses from which a node dials a peer that closes each connection. */
class SourceAddressTest {
    private static final String OF_KERNEL = "127.0.0.1";
    private static final int ACCEPT_MILLIS_MAX = 60_000;

    private TestNode node;
    private ServerSocket peer;

    @BeforeEach
    void start() throws IOException {
        node = new TestNode(new TestCluster().identity(1));
        peer = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        peer.setSoTimeout(ACCEPT_MILLIS_MAX);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
        peer.close();
    }

    @Test
    void shouldDialFromItsAddressOnTheSameLinkAndFromTheKernelsInTurn() throws IOException {
        dial(
                Map.of(
                        1,
                        List.of(at(0, "127.0.0.5"), at(1, "127.0.0.6")),
                        2,
                        List.of(at(1, OF_KERNEL))),
                Map.of());

        assertEquals("127.0.0.6", nextSource());
        assertEquals(OF_KERNEL, nextSource());
        assertEquals("127.0.0.6", nextSource());
    }

    @Test
    void shouldDialADetourFromItsAdditionalAddress() throws IOException {
        dial(
                Map.of(1, List.of(at(0, "127.0.0.5")), 2, List.of()),
                Map.of(1, List.of(at(0, "127.0.0.7")), 2, List.of(at(0, OF_KERNEL))));

        assertEquals("127.0.0.7", nextSource());
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.1", "::1"})
    void shouldLeaveTheSourceToTheKernelIfItsAddressIsOfNoUse(String own) throws IOException {
        dial(Map.of(1, List.of(at(0, own)), 2, List.of(at(0, OF_KERNEL))), Map.of());

        try (Socket first = peer.accept()) {
            assertEquals(OF_KERNEL, first.getInetAddress().getHostAddress());
            assertEquals(List.of(), node.fromLoop(this::bindFaults));
        }
    }

    private List<String> bindFaults() {
        return node.links.paths().stream()
                .map(path -> path.status().fault())
                .filter(fault -> !fault.isEmpty() && !fault.startsWith("no answer"))
                .toList();
    }

    private void dial(
            Map<Integer, List<LinkAddress>> configured, Map<Integer, List<LinkAddress>> detours) {
        node.links.setAddresses(configured, detours);
        node.connect(new Member(2, "node2", OF_KERNEL, peer.getLocalPort(), true));
    }

    private LinkAddress at(int link, String host) {
        return new LinkAddress(link, host, peer.getLocalPort());
    }

    private String nextSource() throws IOException {
        try (Socket accepted = peer.accept()) {
            return accepted.getInetAddress().getHostAddress();
        }
    }
}
