package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two nodes with two links, of which the second has the higher priority. */
@Tag("slow")
class RedundantLinksTest {
    private static final int LARGE_BYTES = 100_000;

    private final TestCluster cluster = new TestCluster();
    private TestNode one;
    private TestNode two;
    private Cable preferred;
    private Cable spare;

    private void connect(LinkSettings ofOne) throws IOException {
        one = new TestNode(cluster.identity(1), 0, ofOne, TestNode::echo);
        // It never dials, so that all connections pass the cables.
        LinkSettings passive = Times.patient(TimeUnit.HOURS.toNanos(1));
        two = new TestNode(cluster.identity(2), 0, passive, TestNode::echo);
        preferred = new Cable(two);
        spare = new Cable(two);
        two.links.setAddresses(Map.of(1, List.of(at(1, one.port()), at(0, one.port()))), Map.of());
        one.links.setAddresses(Map.of(2, List.of(preferred.asLink(1), spare.asLink(0))), Map.of());
        two.connect(one);
        one.connect(two);
        Await.until("both are up", () -> isUp(one, 2, 0, 1) && isUp(two, 1, 0, 1));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {one, two, preferred, spare}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    void shouldChangeToTheSpareLinkBeforeTheConnectionEndsAndReturn() throws IOException {
        // given
        connect(Times.patient());
        awaitLargeThrough(preferred);

        // when
        preferred.setPulled(true);

        // then
        awaitLargeThrough(spare);
        assertTrue(isUp(one, 2, 0, 1), "it has waited for the time-out of the connection");

        // when / then
        preferred.setPulled(false);
        awaitLargeThrough(preferred);
        assertEquals(List.of("2 up"), List.copyOf(one.changes));
        assertEquals(List.of("1 up"), List.copyOf(two.changes));
    }

    @Test
    void shouldReportTheLinkThatIsDownAndPublishThroughTheOther() throws IOException {
        // given
        connect(Times.impatient(2_000));

        // when
        preferred.setPulled(true);
        one.publish("key", "value");

        // then
        two.awaitPublished(1, "key", "value");
        Await.until(
                "it says why",
                () -> path(one, 2, 1).fault().contains("nothing received from the other node"));
        assertFalse(path(one, 2, 1).isUp());

        // when / then
        preferred.setPulled(false);
        Await.until("it is back", () -> isUp(one, 2, 0, 1));
        assertEquals("", path(one, 2, 1).fault());
    }

    /** Exchanges heartbeats, as a leader and a follower do, until entries take a cable. */
    private void awaitLargeThrough(Cable cable) {
        Mutation write = new Mutation.Write(Location.of("file"), 0, new byte[LARGE_BYTES]);
        Message large =
                new Message.Forward(1, List.of(new ClientRequest(9, 10, Author.UNKNOWN, write)));
        for (TestNode from : List.of(one, two)) {
            TestNode to = from == one ? two : one;
            long before = cable.bytes();
            Await.until(
                    "a large message takes the cable",
                    () -> {
                        one.send(2, new Message.Heartbeat(1, 2, 3, 4));
                        two.send(1, new Message.Heartbeat(1, 2, 3, 4));
                        from.send(to.id(), large);
                        to.received.clear();
                        return cable.bytes() - before > 20L * LARGE_BYTES;
                    });
        }
    }

    private static LinkAddress at(int link, int port) {
        return new LinkAddress(link, "127.0.0.1", port);
    }

    private static boolean isUp(TestNode node, int member, int... links) {
        for (int link : links) {
            if (!path(node, member, link).isUp()) {
                return false;
            }
        }
        return node.isUp(member);
    }

    private static LinkStatus.Path path(TestNode node, int member, int link) {
        return node.links.status().get(member).paths().stream()
                .filter(path -> path.address().link() == link)
                .findFirst()
                .orElseThrow();
    }
}
