package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two processes have the key and id of node2, as after the clone of its machine. */
@Tag("slow")
class SecondProcessTest {
    private static final Member UNREACHABLE =
            new Member(2, "node2", "127.0.0.1", ClosedPort.NUMBER, true);

    private final TestCluster cluster = new TestCluster();
    private final LinkIdentity second = cluster.identity(2);

    @Test
    void shouldRefuseTheCopyAndNotDisturbTheOriginal() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode original = new TestNode(second);
                TestNode copy = new TestNode(second)) {
            one.connect(original);
            one.awaitUp(2);

            copy.publish("key", "of the copy");
            copy.connect(one);

            awaitExcluded(copy);
            assertEquals(
                    "node1 refuses this node, because another process runs as node2 at 127.0.0.1: if this machine is a copy, switch it off; otherwise switch off the copy, and restart jpmxcfs here",
                    copy.links.exclusionTrouble().orElseThrow());
            Await.until("node1 warns", () -> one.duplicated.containsKey(2));
            assertEquals(List.of("2 up"), List.copyOf(one.changes));
            assertEquals(List.of(), List.copyOf(copy.changes));
            assertEquals(Map.of(), one.published);
        }
    }

    @Test
    void shouldEndTheLinksOfARefusedProcessToPeersThatDoNotReachTheOriginal() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode three = new TestNode(cluster.identity(3));
                TestNode original = new TestNode(second);
                TestNode copy = new TestNode(second)) {
            one.connect(original);
            three.connect(UNREACHABLE);
            copy.connect(three);
            one.awaitUp(2);
            three.awaitUp(2);

            copy.connect(one, three);

            awaitExcluded(copy);
            three.awaitDown(2);
            copy.onLoop(() ->
                    assertTrue(
                            copy.links.paths().stream()
                                    .filter(path -> path.peer.member().id() == 3)
                                    .allMatch(path -> path.restNanos() == Long.MAX_VALUE),
                            "it does not dial node3 again"));
        }
    }

    @Test
    void shouldKeepTheCopyOutWhileTheOriginalIsDown() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode copy = new TestNode(second, 0, Times.stranded(), TestNode::echo)) {
            try (TestNode original = new TestNode(second)) {
                one.connect(original);
                one.awaitUp(2);
                copy.connect(one);
                awaitExcluded(copy);
            }

            Await.until("node1 has welcomed the copy", () -> !one.restarted.isEmpty());
            Await.until(
                    "the copy has declined",
                    () -> copy.links.status().get(1).fault().contains("as a second process"));
            copy.onLoop(() -> {
                copy.links.nanos += Times.stranded().strandedNanos() + 1;
                copy.links.exclusion.tick();
            });

            assertTrue(copy.links.exclusionTrouble().isPresent());
            assertEquals(List.of(), List.copyOf(copy.changes));
        }
    }

    @Test
    void shouldGiveTheOriginalItsPlaceBackFromACopyThatCameFirst() throws IOException {
        LinkSettings waiting = Times.patient(TimeUnit.HOURS.toNanos(1));
        try (TestNode three = new TestNode(cluster.identity(3), 0, waiting, TestNode::echo);
                TestNode original = new TestNode(second);
                TestNode copy = new TestNode(second)) {
            three.connect(original);
            copy.connect(three);
            three.awaitUp(2);

            original.publish("key", "of the original");
            original.connect(three);

            three.awaitPublished(2, "key", "of the original");
            awaitExcluded(copy);
            Await.until("node3 warns", () -> three.duplicated.containsKey(2));
            assertEquals(List.of(2), List.copyOf(three.restarted));
            assertEquals(Optional.empty(), original.links.exclusionTrouble());
        }
    }

    @Test
    void shouldLetAMemberBehindAddressTranslationInWhenTheOtherProcessIsGone() throws IOException {
        try (TestNode three = new TestNode(cluster.identity(3));
                TestNode later = new TestNode(second, 0, Times.stranded(), TestNode::echo)) {
            three.connect(UNREACHABLE);
            try (TestNode earlier = new TestNode(second)) {
                earlier.connect(three);
                three.awaitUp(2);

                later.connect(three);

                Await.until("node3 warns", () -> three.duplicated.containsKey(2));
                assertEquals(List.of("2 up"), List.copyOf(three.changes));
            }

            later.awaitUp(3);
            assertEquals(Optional.empty(), later.links.exclusionTrouble());
        }
    }

    @Test
    void shouldLetARefusedProcessInOnceItsAddressIsConfigured() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode moved = new TestNode(second)) {
            try (TestNode original = new TestNode(second)) {
                one.connect(original);
                one.awaitUp(2);
                moved.connect(one);
                awaitExcluded(moved);
            }

            one.connect(moved);

            moved.awaitUp(1);
            assertEquals(Optional.empty(), moved.links.exclusionTrouble());
        }
    }

    @Test
    void shouldRefuseACopyThatAnswersOnAnotherLink() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode original = new TestNode(second);
                TestNode copy = new TestNode(second)) {
            one.connect(original);
            one.awaitUp(2);
            copy.publish("key", "of the copy");

            List<LinkAddress> links = List.of(link(0, original), link(1, copy));
            one.links.setAddresses(Map.of(2, links), Map.of());

            awaitExcluded(copy);
            assertEquals(List.of("2 up"), List.copyOf(one.changes));
            assertEquals(Map.of(), one.published);
        }
    }

    @Test
    void shouldAdmitARestartedMemberAsSoonAsItsDeadConnectionIsReset() throws IOException {
        try (TestNode three = new TestNode(cluster.identity(3));
                TestNode restarted = new TestNode(second)) {
            three.connect(UNREACHABLE);
            try (RawLink dead = linked(three)) {
                restarted.connect(three);
                assertInstanceOf(Frame.Ping.class, dead.read());
            }

            restarted.awaitUp(3);
            Await.until("node3 knows of the restart", () -> three.restarted.contains(2));
            assertEquals(Map.of(), three.duplicated);
        }
    }

    @Test
    void shouldPassOnWhatARestartedMemberHasSentWhileItWasHeld() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode earlier = new TestNode(second);
                TestNode restarted = new TestNode(second);
                Cable cable = new Cable(earlier)) {
            one.links.setAddresses(Map.of(2, List.of(cable.asLink(0))), Map.of());
            one.connect(earlier);
            one.awaitUp(2);
            cable.setPulled(true);
            restarted.publish("key", "new");

            List<LinkAddress> links = List.of(cable.asLink(0), link(1, restarted));
            one.links.setAddresses(Map.of(2, links), Map.of());
            Await.until("it was dialled", () -> restarted.links.status().containsKey(1));
            earlier.links.close();
            cable.setPulled(false);

            one.awaitPublished(2, "key", "new");
            assertEquals(Map.of(), one.duplicated);
        }
    }

    @Test
    void shouldNameBothAddressesUntilTheCopyIsGone() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1), 0, Times.stranded(), TestNode::echo);
                TestNode original = new TestNode(second, "127.0.0.2");
                LogLines log = new LogLines()) {
            one.connect(original);
            one.awaitUp(2);

            try (RawLink olderCopy = RawTls.dial(one.port(), second)) {
                olderCopy.hello(second);
                assertInstanceOf(Frame.Refused.class, olderCopy.read());
            }

            log.await("a second process at 127.1.");
            log.await("claims to be node2, and is refused while the one at 127.0.0.2 answers");
            Await.until("the warning ends", () -> "".equals(one.duplicated.get(2)));
        }
    }

    /** A connection of node2 that has answered the first ping. */
    private RawLink linked(TestNode to) throws IOException {
        RawLink link = RawTls.dial(to.port(), second);
        link.hello(second);
        assertInstanceOf(Frame.Welcome.class, link.read());
        link.write(new Frame.Pong(assertInstanceOf(Frame.Ping.class, link.read()).nanos()));
        to.awaitUp(2);
        return link;
    }

    private static LinkAddress link(int number, TestNode to) {
        return new LinkAddress(number, "127.0.0.1", to.port());
    }

    private static void awaitExcluded(TestNode node) {
        Await.until("it is excluded", () -> node.links.exclusionTrouble().isPresent());
    }
}
