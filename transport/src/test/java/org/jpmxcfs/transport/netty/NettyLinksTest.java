package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.wire.ClientRequest;
import org.jpmxcfs.transport.raft.wire.Message;
import org.jpmxcfs.transport.raft.wire.MessageCodec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NettyLinksTest {
    private final TestCluster cluster = new TestCluster();

    @Test
    void shouldCarryEveryKindOfMessageBothWays() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            one.connect(two); // only one dials: what a second connection carries may be lost
            one.awaitUp(2);
            two.awaitUp(1);

            for (Message message : messages()) {
                one.send(2, message);
                two.send(1, message);
            }

            for (TestNode node : List.of(one, two)) {
                Await.until("all came", () -> node.received.size() == messages().size());
                // Urgent ones pass others.
                assertEquals(
                        messages().stream()
                                .map(NettyLinksTest::encoded)
                                .collect(Collectors.toSet()),
                        node.received.stream()
                                .map(received -> encoded(received.message()))
                                .collect(Collectors.toSet()));
            }
        }
    }

    @Test
    void shouldLinkThreeNodesAndSayWhoSpeaks() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2));
                TestNode three = new TestNode(cluster.identity(3))) {
            one.connect(two, three);
            two.connect(one, three);
            three.connect(one, two);
            one.awaitUp(2, 3);
            two.awaitUp(1, 3);
            three.awaitUp(1, 2);

            two.send(1, new Message.CampaignNow(22));
            three.send(1, new Message.CampaignNow(33));

            Await.until("both came", () -> one.received.size() == 2);
            assertEquals(
                    List.of(22L, 33L),
                    one.received.stream()
                            .sorted((a, b) -> a.from() - b.from())
                            .map(r -> r.message().term())
                            .toList());
            Await.until(
                    "round trips are measured",
                    () ->
                            one.links.status().values().stream()
                                    .allMatch(status -> status.roundTripNanos() > 0));
        }
    }

    @Test
    void shouldLinkAnewWhenThePeerWasRestarted() throws IOException {
        TestNode first = new TestNode(cluster.identity(2));
        try (TestNode one = new TestNode(cluster.identity(1))) {
            one.connect(first);
            first.connect(one);
            first.publish("key", "old");
            one.awaitUp(2);
            one.awaitPublished(2, "key", "old");
            int port = first.port();
            first.close();
            one.awaitDown(2);

            try (TestNode again = new TestNode(cluster.identity(2), port)) {
                again.connect(one);
                one.awaitUp(2);
                again.awaitUp(1);
                again.send(1, new Message.CampaignNow(7));

                Await.until("it came", () -> !one.received.isEmpty());
                assertEquals(List.of(2), List.copyOf(one.restarted));
                assertFalse(one.published.containsKey("2/key"), "a value outlived the restart");
                assertEquals(List.of("2 up", "2 down", "2 up"), List.copyOf(one.changes));
            }
        }
    }

    @Test
    void shouldTellPublishedValuesToWhoComesLate() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2));
                TestNode three = new TestNode(cluster.identity(3))) {
            one.connect(two, three);
            two.connect(one, three);
            two.awaitUp(1);
            for (int i = 0; i < 1000; i++) {
                one.publish("key" + i, "value");
            }
            one.publish("gone", "value");
            one.publish("k".repeat(256), "longest");
            one.publish("key0", "newer");
            one.publish("gone", "");
            two.awaitPublished(1, "key0", "newer");
            two.awaitPublished(1, "gone", "");

            three.connect(one, two);

            three.awaitPublished(1, "key0", "newer");
            three.awaitPublished(1, "gone", "");
            Await.until("all are told", () -> three.published.size() == 1002);
            one.publish("key1", "newest");
            three.awaitPublished(1, "key1", "newest");
        }
    }

    @Test
    @Tag("slow")
    void shouldTellLargeValuesWithoutLoss() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            String large = "x".repeat(32 << 10);
            for (int i = 0; i < 300; i++) { // 9.4 MiB, more than a queue holds
                one.publish("key" + i, large);
            }
            one.connect(two);

            two.connect(one);

            Await.until("all are told", () -> two.published.size() == 300);
            assertTrue(two.published.values().stream().allMatch(large::equals));
        }
    }

    @Test
    void shouldRefuseToPublishWhatIsTooLong() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1))) {
            assertThrows(IllegalArgumentException.class, () -> one.publish("", "value"));
            assertThrows(
                    IllegalArgumentException.class, () -> one.publish("k".repeat(257), "value"));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> one.publish("key", "x".repeat((32 << 10) + 1)));
        }
    }

    @Test
    void shouldAnswerAMemberWhenItKnowsNoneItself() throws IOException {
        try (TestNode leader = new TestNode(cluster.identity(1));
                TestNode joiner = new TestNode(cluster.identity(2))) {
            leader.connect(joiner);

            leader.awaitUp(2);
            joiner.awaitUp(1);
            joiner.send(1, new Message.CampaignNow(5));

            Await.until("it came", () -> !leader.received.isEmpty());
            joiner.connect(leader);
            leader.send(2, new Message.CampaignNow(6));
            Await.until("and back", () -> !joiner.received.isEmpty());
            assertEquals(List.of("1 up"), List.copyOf(joiner.changes), "the links were cut");
        }
    }

    @Test
    void shouldCutLinksToWhoIsNoMemberAnyMore() throws IOException {
        try (LogLines log = new LogLines();
                TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2));
                TestNode three = new TestNode(cluster.identity(3))) {
            one.connect(two, three);
            two.connect(one, three);
            three.connect(one, two);
            one.awaitUp(2, 3);

            one.connect(two);

            three.awaitDown(1);
            log.await("node3 with id 3 is not a member in corosync.conf");
            assertEquals(1, one.links.status().size());
            Await.until("it is told", () -> one.changes.contains("3 down"));
            assertTrue(one.isUp(2));
        }
    }

    @Test
    void shouldFollowAMemberToAnotherAddress() throws IOException {
        TestNode before = new TestNode(cluster.identity(2));
        try (TestNode one = new TestNode(cluster.identity(1))) {
            one.connect(before);
            before.connect(one);
            one.awaitUp(2);
            before.close();

            try (TestNode after = new TestNode(cluster.identity(2))) {
                after.connect(one);
                one.connect(after);

                one.awaitUp(2);
                after.awaitUp(1);
            }
        }
    }

    @Test
    void shouldStayLinkedWithAMemberThatGetsAnotherName() throws IOException {
        // given a member with its next name, and others that know the earlier one
        LinkIdentity before = cluster.identity(2);
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode renamed = new TestNode(cluster.renamed(before, "berlin"));
                TestNode three = new TestNode(cluster.identity(3))) {
            Member known = new Member(2, "node2", "127.0.0.1", renamed.port(), true);
            one.connect(known);
            three.connect(known);
            renamed.connect(one, three);

            // then both are linked, whichever of them has dialled
            renamed.awaitUp(1, 3);
            one.awaitUp(2);
            three.awaitUp(2);

            // when they know the next one
            one.connect(renamed);
            three.connect(renamed);
            one.publish("k", "v");

            // then
            renamed.awaitPublished(1, "k", "v");
            assertEquals(List.of("2 up"), List.copyOf(one.changes));
            assertEquals(List.of("2 up"), List.copyOf(three.changes));
        }
    }

    @Test
    void shouldListenToStrangersOfItsClusterWhenAllMembersAreSilent() throws IOException {
        LinkSettings quick = Times.stranded();
        try (TestNode away = new TestNode(cluster.identity(1), 0, quick, TestNode::echo);
                TestNode successor = new TestNode(cluster.identity(9))) {
            away.connect(new Member(2, "node2", "127.0.0.1", ClosedPort.NUMBER, true));

            successor.connect(away);

            successor.awaitUp(1);
            away.awaitUp(9);
        }
    }

    @Test
    void shouldNotListenToARemovedNodeEvenWhenAllMembersAreSilent() throws IOException {
        EnrolmentService desk =
                new EnrolmentService() {
                    @Override
                    public CompletionStage<byte[]> answer(byte[] request, InetAddress from) {
                        return TestNode.echo(request, from);
                    }

                    @Override
                    public boolean hasLeft(int nodeId) {
                        return nodeId == 8;
                    }
                };
        try (TestNode stranded = new TestNode(cluster.identity(1), 0, Times.patient(), desk)) {
            stranded.connect(new Member(2, "node2", "127.0.0.1", ClosedPort.NUMBER, true));
            assertTrue(objection(stranded, 9).isPresent());

            stranded.onLoop(
                    () -> stranded.links.nanos += 2 * stranded.links.settings.strandedNanos());

            assertEquals(Optional.empty(), objection(stranded, 9));
            String refusal = objection(stranded, 8).orElseThrow();
            assertTrue(refusal.startsWith("node8 with id 8 is not a member"), refusal);
        }
    }

    private Optional<String> objection(TestNode node, int id) {
        Frame.Hello hello = new Frame.Hello(cluster.id, id, "node" + id, 1, ClosedPort.NUMBER, 0);
        return node.fromLoop(() -> node.links.objection(hello, List.of(hello.name())));
    }

    @Test
    void shouldSendASampleOnlyToTheMembersThatAreConnected() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2));
                TestNode late = new TestNode(cluster.identity(3))) {
            one.connect(two);
            one.awaitUp(2);
            one.links.publishOnce("sample", new byte[] {'1'});
            one.publish("key", "value");
            two.awaitPublished(1, "sample", "1");

            one.connect(two, late);

            late.awaitPublished(1, "key", "value");
            assertEquals(Map.of("1/key", "value"), late.published);
        }
    }

    @Test
    void shouldKeepWhatAListenerThrowsFromTheLoop() throws IOException {
        try (LogLines log = new LogLines();
                TestNode one = new TestNode(cluster.identity(1))) {
            one.listenerThrows = true;
            int port;
            try (TestNode two = new TestNode(cluster.identity(2))) {
                port = two.port();
                two.publish("key", "value");
                one.connect(two);
                two.connect(one);
                two.awaitUp(1);
                two.send(1, new Message.CampaignNow(1));

                log.await("a message of node 2 could not be processed");
                log.await("a status value of node 2 could not be processed");
                log.await("the link of node 2 could not be processed");
            }
            try (TestNode again = new TestNode(cluster.identity(2), port)) {
                again.connect(one);

                log.await("the restart of node 2 could not be processed");
                one.awaitUp(2);
            }
        }
    }

    @Test
    void shouldNotTakeAStopOfThisProcessForSilenceOfOthers() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1))) {
            one.onLoop(() -> {
                one.links.advance(System.nanoTime());
                long before = one.links.nanos;
                one.links.advance(System.nanoTime() + TimeUnit.SECONDS.toNanos(20));
                assertEquals(TimeUnit.MILLISECONDS.toNanos(250), one.links.nanos - before);
            });
        }
    }

    @Test
    void shouldKeepOneValueOfAKeyWhileTheLoopIsHeldUp() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1))) {
            SingleThreadEventExecutor loop = (SingleThreadEventExecutor) one.links.loop;
            one.onLoop(() -> {
                for (int i = 0; i < 100; i++) {
                    one.publish("key", "value " + i);
                }
                assertTrue(loop.pendingTasks() < 10, loop.pendingTasks() + " tasks");
            });
            one.onLoop(() ->
                    assertEquals(
                            "value 99",
                            new String(one.links.values.get("key"), StandardCharsets.US_ASCII)));
        }
    }

    @Test
    void shouldSendADeletionThatMakesRoomForAnotherKeyOfItsBatch() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            for (int i = 0; i < NettyLinks.KEYS_MAX; i++) {
                one.publish("key" + i, "value");
            }
            one.connect(two);
            two.connect(one);
            Await.until("all are told", () -> two.published.size() == NettyLinks.KEYS_MAX);

            one.onLoop(() -> {
                one.publish("key0", "");
                one.publish("further", "value");
            });

            two.awaitPublished(1, "further", "value");
            assertEquals("", two.published.get("1/key0"));
        }
    }

    @Test
    void shouldSendTheValuesThatWaitBeforeItCloses() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            one.connect(two);
            two.connect(one);
            one.awaitUp(2);
            two.awaitUp(1);

            two.onLoop(() -> {
                two.publish("key", "last");
                two.links.close();
            });

            one.awaitPublished(2, "key", "last");
        }
    }

    @Test
    void shouldCloseTwiceAndByTheLoopToo() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            one.connect(two);
            two.connect(one);
            one.awaitUp(2);

            two.onLoop(two.links::close);
            two.links.close();
            two.links.publish("key", new byte[1]);

            one.awaitDown(2);
            assertTrue(two.links.status().isEmpty());
        }
    }

    @Test
    void shouldSayWhenTlsCannotBeSetUp() throws IOException {
        LinkIdentity whole = cluster.identity(1);
        PrivateKey unusable =
                (PrivateKey)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {PrivateKey.class},
                                (proxy, method, arguments) -> null);
        LinkIdentity broken =
                new LinkIdentity(
                        cluster.id, 1, "node1", unusable, whole.certificate(), whole.authority());
        try (LogLines log = new LogLines();
                TestNode one = new TestNode(broken);
                TestNode two = new TestNode(cluster.identity(2))) {
            one.connect(two);

            Await.until(
                    "it is named",
                    () -> one.links.status().get(2).fault().contains("TLS cannot be set up: "));
            log.await("no link to node2");

            // and when the other one dials
            two.connect(one);
            log.await("connection from 127.0.0.1 closed: TLS cannot be set up: ");
        }
    }

    @Test
    void shouldSayWhyItCanNotListen() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1))) {
            IOException e =
                    assertThrows(
                            IOException.class, () -> new TestNode(cluster.identity(2), one.port()));

            assertTrue(e.getMessage().contains(":" + one.port()), e.getMessage());
            assertTrue(e.getMessage().contains("Address already in use"), e.getMessage());
        }
    }

    private static ByteBuffer encoded(Message message) {
        ByteBuffer bytes = ByteBuffer.allocate(4096);
        MessageCodec.encode(message, bytes);
        return bytes.flip();
    }

    private static List<Message> messages() {
        Entry entry =
                new Entry(
                        7,
                        3,
                        1,
                        99,
                        1000,
                        new Mutation.Write(Location.of("file"), 0, new byte[500]));
        SnapshotMetadata mark =
                new SnapshotMetadata(5, 2, List.of(new Member(1, "node1", "10.0.0.1", 5410, true)));
        return List.of(
                new Message.VoteRequest(1, 2, 3, true, false),
                new Message.VoteReply(1, false, true, false),
                new Message.Append(1, 6, 3, 5, 7, 42, 0, List.of(entry)),
                new Message.AppendReply(1, true, 6, 7, 0, 42, false, 0),
                new Message.Heartbeat(1, 5, 7, 42),
                new Message.HeartbeatReply(1, 7, 42, true),
                new Message.SnapshotChunk(1, mark, 100, new byte[32], 50, new byte[50]),
                new Message.SnapshotReply(1, 5, 100, true, 42),
                new Message.Forward(
                        1,
                        List.of(
                                new ClientRequest(
                                        9,
                                        10,
                                        new Author(1, 2, 3, "qm"),
                                        new Mutation.TermOpened()))),
                new Message.Committed(1, 5),
                new Message.CampaignNow(1));
    }
}
