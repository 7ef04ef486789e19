package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.FreePort;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Two nodes that stay linked, whatever comes in from the network. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class HostilePeerTest {
    private static final long SEED = TestSeed.get();

    private final TestCluster cluster = new TestCluster();
    private final LinkIdentity seven = cluster.identity(7);
    private final LogLines log = new LogLines();
    private TestNode one;
    private TestNode two;

    @BeforeAll
    void link() throws IOException {
        one = new TestNode(cluster.identity(1));
        two = new TestNode(cluster.identity(2));
        one.connect(two);
        two.connect(one);
        one.awaitUp(2);
        two.awaitUp(1);
    }

    @AfterAll
    void close() {
        one.close();
        two.close();
        log.close();
    }

    @AfterEach
    void shouldBeUnharmed() {
        one.send(2, new Message.CampaignNow(99));
        Await.until("it came", () -> two.received.size() == 1);
        two.received.clear();
        assertTrue(one.received.isEmpty(), "somebody else was heard: " + one.received);
        assertEquals(List.of("1 up"), List.copyOf(two.changes));
        assertEquals(List.of("2 up"), one.changes.stream().filter(c -> c.startsWith("2")).toList());
        one.connect(two);
    }

    @Test
    void shouldRefuseAMessageOfAStranger() throws IOException {
        try (RawLink stranger = RawTls.dial(one.port(), null)) {
            stranger.write(new Frame.Carried(new Message.CampaignNow(5)));

            stranger.awaitEnd();

            log.await(
                    "the other side has no certificate, and sent an unexpected message of type Carried");
        }
    }

    @Test
    void shouldRefuseAStrangerThatSaysItIsAMember() throws IOException {
        try (RawLink stranger = RawTls.dial(one.port(), null)) {
            stranger.hello(cluster.identity(2));

            stranger.awaitEnd();

            log.await(
                    "the other side has no certificate, and sent an unexpected message of type Hello");
        }
    }

    @Test
    void shouldRefuseAMemberThatAsksToBeEnrolled() throws IOException {
        try (RawLink link = RawTls.dial(one.port(), cluster.identity(2))) {
            link.write(new Frame.Enrol(new byte[1]));

            link.awaitEnd();

            log.await("the other side sent an unexpected message of type Enrol");
        }
    }

    @Test
    void shouldRefuseANodeOfAnotherAuthority() throws IOException {
        TestCluster other = new TestCluster();
        LinkIdentity same =
                other.identity(cluster.id, 2, "node2", InstantSource.system()); // but the authority
        try (RawLink link = RawTls.dial(one.port(), same)) {
            link.awaitEnd();

            log.await("certificate of node2 was not issued by the CA of this cluster");
        }
    }

    @Test
    void shouldNotTalkToANodeOfAnotherAuthorityThatItDialled() throws IOException {
        try (TestNode other = new TestNode(new TestCluster().identity(3))) {
            one.connect(two.member(), other.member());

            log.await(
                    "no link to node3 (127.0.0.1:"
                            + other.port()
                            + "): certificate of node3 was not issued by the CA of this cluster");
        }
    }

    @Test
    void shouldRefuseANodeOfAnotherClusterOfTheSameAuthority() throws IOException {
        LinkIdentity other = cluster.identity("another", 2, "node2", InstantSource.system());
        try (RawLink link = RawTls.dial(one.port(), other)) {
            link.hello(other);

            assertRefused("belongs to cluster another, not to cluster " + cluster.id, link);
            log.await("refused node2 at 127.1.");
        }
    }

    @Test
    void shouldRefuseANodeThatIsNoMember() throws IOException {
        try (RawLink link = RawTls.dial(one.port(), seven)) {
            link.hello(seven);

            assertRefused("node7 with id 7 is not a member", link);
        }
    }

    @Test
    void shouldRefuseAMemberThatSaysItIsAnother() throws IOException {
        LinkIdentity liar = cluster.identity(cluster.id, 7, "node2", InstantSource.system());
        try (RawLink link = RawTls.dial(one.port(), seven)) {
            link.hello(liar);

            assertRefused(
                    "the connecting node calls itself node2, but its certificate is for node7",
                    link);
        }
    }

    @Test
    void shouldRefuseANodeWithTheIdOfAMember() throws IOException {
        LinkIdentity taker = cluster.identity(cluster.id, 2, "node7", InstantSource.system());
        try (RawLink link = RawTls.dial(one.port(), taker)) {
            link.hello(taker);

            assertRefused("node id 2 belongs to node2, not to node7", link);
        }
    }

    @Test
    void shouldRefuseANodeWithItsOwnId() throws IOException {
        LinkIdentity self = cluster.identity(1);
        try (RawLink link = RawTls.dial(one.port(), self)) {
            link.hello(self);

            assertRefused("claim node id 1 or name node1", link);
        }
    }

    @Test
    void shouldRefuseItsOwnIdOrNameAlone() {
        for (Frame.Hello hello : List.of(hello(1, "node7"), hello(7, "node1"))) {
            String objection = objection(one, hello).orElseThrow();
            assertTrue(objection.startsWith("both ends of the connection claim"), objection);
        }
    }

    @Test
    void shouldNotTakeTheOnlyMemberOfAClusterForStranded() throws IOException {
        try (TestNode only = new TestNode(seven)) {
            only.connect(only);
            only.onLoop(() -> only.links.nanos += 2 * only.links.settings.strandedNanos());

            assertTrue(objection(only, hello(3, "node3")).isPresent());
        }
    }

    @Test
    void shouldAcceptNoMoreUnknownNodesThanAClusterHasMembers() throws IOException {
        try (TestNode joining = new TestNode(seven)) {
            for (int id = 100; id < 100 + Limits.MEMBERS_MAX; id++) {
                Frame.Hello hello = hello(id, "node" + id);
                assertEquals(Optional.empty(), objection(joining, hello));
                joining.onLoop(() -> joining.links.getOrAdd(hello, "127.0.0.1"));
            }

            assertTrue(objection(joining, hello(3, "node3")).isPresent());
        }
    }

    private Frame.Hello hello(int id, String name) {
        return new Frame.Hello(cluster.id, id, name, 1, ClosedPort.NUMBER, 0);
    }

    private static Optional<String> objection(TestNode node, Frame.Hello certified) {
        return node.fromLoop(() -> node.links.objection(certified, List.of(certified.name())));
    }

    @Test
    void shouldAcceptNoOlderTls() throws IOException {
        try (RawLink link = RawTls.dialWithOlderTls(one.port())) {
            assertThrows(
                    IOException.class,
                    () -> {
                        link.write(new Frame.Enrol(new byte[1]));
                        link.read();
                    });
        }
    }

    /** Else machines with empty batteries never form a cluster after a power failure. */
    @Test
    void shouldAcceptMembersWhoseCertificatesDoNotFitTheClock() throws IOException {
        try (TestNode late = new TestNode(cluster.expired(3));
                TestNode early = new TestNode(cluster.early(4))) {
            one.connect(two, late, early);
            late.connect(one, early);
            early.connect(one, late);

            Await.until(
                    "all are linked",
                    () ->
                            one.links.status().get(3).isUp()
                                    && one.links.status().get(4).isUp()
                                    && late.links.status().get(4).isUp());
            log.await(
                    "connection accepted despite a certificate problem: certificate of node3 is valid from ");
            log.await(
                    "connection accepted despite a certificate problem: certificate of node4 is valid from ");
            assertTrue(late.links.dateTrouble().orElseThrow().contains("node3 is valid from "));
            assertTrue(one.links.dateTrouble().isEmpty());
        }
    }

    @Test
    void shouldRefuseARemovedMemberWhateverItsDates() throws IOException {
        one.connect(two);
        for (LinkIdentity removed :
                List.of(cluster.identity(3), cluster.expired(3), cluster.early(3))) {
            try (RawLink link = RawTls.dial(one.port(), removed)) {
                link.hello(removed);

                assertRefused("node3 with id 3 is not a member", link);
            }
        }
    }

    @Test
    void shouldRefuseAnotherVersionByNumber() throws IOException {
        LinkIdentity member = cluster.identity(2);
        try (RawLink link = RawTls.dial(one.port(), member)) {
            byte[] hello =
                    RawLink.bytes(new Frame.Hello(cluster.id, 2, "node2", 1, ClosedPort.NUMBER, 0));
            ByteBuffer changed = ByteBuffer.wrap(hello).order(ByteOrder.LITTLE_ENDIAN);
            changed.putShort(17, (short) 77); // behind length, kind, checksum and magic number
            CRC32C crc = new CRC32C();
            crc.update(hello, 9, hello.length - 9);
            link.writeBytes(changed.putInt(5, (int) crc.getValue()).array());

            link.awaitEnd();

            log.await(
                    "the other node uses protocol version 77, and this node version 257; install the same jpmxcfs on all nodes");
        }
    }

    @Test
    void shouldCloseConnectionsWithGarbage() throws IOException {
        try (Socket socket = RawTls.plain(one.port())) {
            RawLink garbage = new RawLink(socket);
            garbage.writeBytes("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            garbage.awaitEnd();

            log.await("the other side does not speak TLS");
        }
    }

    @Test
    void shouldCloseConnectionsWithGarbageInsideTls() throws IOException {
        try (RawLink link = RawTls.dial(one.port(), cluster.identity(2))) {
            link.writeBytes(frame(200, 200));

            link.awaitEnd();

            log.await("frame with a wrong checksum");
        }
    }

    @Test
    void shouldEndWhateverBeginsWithRandomBytes() throws IOException {
        RandomGenerator random = new SplittableRandom(SEED);
        for (int round = 0; round < 24; round++) {
            byte[] bytes = new byte[5 + random.nextInt(2000)];
            random.nextBytes(bytes);
            if (random.nextBoolean()) { // a frame by its length, or a TLS record by its first bytes
                byte[] likely = {(byte) random.nextInt(200), 3, 0, 0};
                System.arraycopy(likely, 0, bytes, 0, likely.length);
            }
            try (RawLink link =
                    round % 3 == 0
                            ? new RawLink(RawTls.plain(one.port()))
                            : RawTls.dial(one.port(), round % 3 == 1 ? null : seven)) {
                link.writeBytes(bytes);
            } catch (IOException closed) {
                assertFalse(closed instanceof SocketTimeoutException, "seed " + SEED);
            }
        }
    }

    @Test
    void shouldRefuseOversizedFramesBeforeTheyAreThere() throws IOException {
        try (RawLink early = RawTls.dial(one.port(), cluster.identity(2));
                RawLink stranger = RawTls.dial(two.port(), null)) {
            early.writeBytes(frame(FrameCodec.HELLO_BYTES_MAX + 1, 0));
            stranger.writeBytes(frame(FrameCodec.ENROL_BYTES_MAX + 1, 0));

            early.awaitEnd();
            stranger.awaitEnd();

            log.await("frame of 1025 bytes; the limit is 1024");
            log.await("frame of 16449 bytes; the limit is 16448");
        }
    }

    @Test
    void shouldCutAMemberThatSendsAnOversizedFrame() throws IOException {
        LinkIdentity three = cluster.identity(3);
        one.connect(two.member(), new Member(3, "node3", "127.0.0.1", ClosedPort.NUMBER, true));
        try (RawLink link = RawTls.dial(one.port(), three)) {
            link.hello(three);
            assertInstanceOf(Frame.Welcome.class, link.read());
            link.writeBytes(frame(-1, 0));

            link.awaitEnd();

            log.await("frame of 4294967295 bytes; the limit is ");
        }
    }

    @Test
    void shouldLinkANewMemberAmongAThousandIdleConnections() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try (TestNode three = new TestNode(cluster.identity(3))) {
            for (int i = 0; i < 1000; i++) {
                idle.add(RawTls.plain(one.port()));
            }

            one.connect(two, three);
            three.connect(one);

            one.awaitUp(3);
            log.await("connections have not identified themselves");
            assertTrue(
                    log.count("connections have not identified themselves") < 3,
                    "the log is flooded");
            Await.until("most are closed", () -> closed(idle) >= 900);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void shouldLetAllMembersOfALargeClusterDialAtOnce() throws IOException {
        int closedPort = FreePort.next();
        List<Socket> dialling = new ArrayList<>();
        try (TestNode last = new TestNode(cluster.identity(64))) {
            last.connect(
                    IntStream.range(1, 64)
                            .mapToObj(id ->
                                    new Member(id, "node" + id, "127.0.0.1", closedPort, true))
                            .toArray(Member[]::new));

            for (int i = 0; i < 2 * 63; i++) { // on two links
                dialling.add(RawTls.plain(last.port()));
            }

            Await.until("all wait", () -> last.fromLoop(last.links.unidentified::size) == 2 * 63);
        } finally {
            for (Socket socket : dialling) {
                socket.close();
            }
        }
    }

    @Test
    void shouldCloseAStrangerAfterItsTime() throws IOException {
        try (TestNode node = new TestNode(seven);
                RawLink silent = new RawLink(RawTls.plain(node.port()))) {
            Await.until("it waits", () -> node.fromLoop(node.links.unidentified::size) == 1);

            node.onLoop(() -> node.links.nanos += node.links.settings.greetingNanos());

            silent.awaitEnd();
        }
    }

    @Test
    void shouldEndAJoinRequestThatGetsNoAnswer() throws IOException {
        AtomicBoolean isAsked = new AtomicBoolean();
        EnrolmentService mute =
                (request, from) -> {
                    isAsked.set(true);
                    return new CompletableFuture<>();
                };
        try (TestNode node = new TestNode(seven, 0, Times.patient(), mute);
                RawLink stranger = RawTls.dial(node.port(), null)) {
            stranger.write(new Frame.Enrol(new byte[1]));
            Await.until("it asks", isAsked::get);

            node.onLoop(() -> node.links.nanos += LinkSettings.ENROLMENT_NANOS);

            assertRefused("the join request was not completed within 20.0 s", stranger);
        }
    }

    @Test
    void shouldNotBufferPiecesBeyondTheBoundOfAFrame() throws IOException {
        ByteBuffer piece = ByteBuffer.wrap(frame(600, 600)).order(ByteOrder.LITTLE_ENDIAN);
        piece.put(4, FrameCodec.PIECE).putInt(5, 1); // one more byte is to come
        try (RawLink link = RawTls.dial(one.port(), seven)) {
            link.writeBytes(piece.array());
            link.writeBytes(piece.array());

            link.awaitEnd();
            log.await("frame of 1191 bytes; the limit is 1024");
        }
    }

    @Test
    void shouldCloseWhoSaysNothing() throws IOException {
        LinkSettings usual = LinkSettings.defaults();
        try (TestNode brief = new TestNode(cluster.identity(3), 0, usual, TestNode::echo);
                Socket silent = RawTls.plain(brief.port());
                RawLink secured = RawTls.dial(brief.port(), cluster.identity(1))) {
            secured.writeBytes(new byte[] {1});

            new RawLink(silent).awaitEnd();
            secured.awaitEnd();

            log.await("the other side did not identify itself in time");
        }
    }

    private static long closed(List<Socket> sockets) {
        return sockets.stream().filter(HostilePeerTest::isClosed).count();
    }

    private static boolean isClosed(Socket socket) {
        try {
            socket.setSoTimeout(1);
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    private void assertRefused(String text, RawLink link) throws IOException {
        Frame.Refused refused = assertInstanceOf(Frame.Refused.class, link.read());
        assertTrue(Names.toText(refused.text()).contains(text), refused.text());
        link.awaitEnd();
        log.await(text);
    }

    /** A length and so many zero bytes. */
    private static byte[] frame(int length, int zeros) {
        return ByteBuffer.allocate(FrameCodec.LENGTH_BYTES + zeros)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(length)
                .array();
    }
}
