package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.netty.LinkSettings;
import org.jpmxcfs.transport.netty.LoopThread;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.raft.node.LinkListener;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The proposals of the first of two members, which have only their links. */
@Tag("slow")
class AddressProposalsTest {
    private final LoopThread loop = new LoopThread("links");
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final List<String> receivedKeys = new CopyOnWriteArrayList<>();
    private final List<NettyLinks> links = new ArrayList<>();

    @TempDir private Path dir;
    private CorosyncConf conf;
    private AddressProposals proposals;

    @BeforeEach
    void open() throws Exception {
        TestMembers members = new TestMembers(dir);
        Running first;
        Running second;
        try {
            first = members.found();
            second = members.join("node2", first);
            conf = new MembershipFile(first.files).read();
        } finally {
            members.stopAll();
        }
        links.add(linksOf(first));
        links.add(linksOf(second));
        DataDirectory data = TestMembers.data(first.machine);
        MemberAddresses addresses =
                new MemberAddresses(first.stored, data, () -> links.getFirst(), tasks::add);
        proposals = new AddressProposals(1, addresses, () -> links.getFirst(), id -> "node" + id);
    }

    @AfterEach
    void close() {
        links.forEach(NettyLinks::close);
        loop.close();
    }

    @Test
    void shouldRefuseTooManyAddressesBeforeItTriesAny() throws IOException {
        // given
        Map<String, String> wanted = new HashMap<>();
        CorosyncConf large = CorosyncConf.fresh("home", member(1, 5410));
        for (int id = 1; id <= 64; id++) {
            large = id == 1 ? large : large.withNode(member(id, 5410 + id));
            String prefix = "fd00:1111:2222:3333:4444:5555:%04d:100".formatted(1000 + id);
            wanted.put(
                    "node" + id,
                    IntStream.range(0, 8)
                            .mapToObj(link -> prefix + link)
                            .collect(Collectors.joining(",")));
        }
        CorosyncConf present = large;

        // when
        RefusedException refusal =
                assertThrows(
                        RefusedException.class,
                        () -> proposals.propose(new NewAddresses(wanted), present));

        // then
        assertTrue(refusal.remedy().contains("fewer links"), refusal::toString);
        assertEquals(List.of(), List.copyOf(tasks));
    }

    @Test
    void shouldPublishAnUnchangedAnswerOnlyOnce() throws Exception {
        // given
        proposals.propose(new NewAddresses(Map.of("node1", "127.0.0.1")), conf);
        tasks.remove().run();
        links.get(0).connect(List.of(member(2, links.get(1).address().getPort())));
        links.get(1).connect(List.of(member(1, links.get(0).address().getPort())));
        Until.holds("they are linked", () -> receivedKeys.contains(AddressProposals.PROPOSAL_KEY));

        // when it looks three times
        for (int i = 0; i < 3; i++) {
            tasks.poll(1, TimeUnit.MINUTES).run();
        }
        links.get(0).publish("end", new byte[1]);
        Until.holds("all has arrived", () -> receivedKeys.contains("end"));

        // then
        assertEquals(1, receivedKeys.stream().filter(AddressProposals.ANSWER_KEY::equals).count());
    }

    private static Member member(int id, int port) {
        return new Member(id, "node" + id, "127.0.0.1", port, true, Member.Kind.NODE);
    }

    private NettyLinks linksOf(Running member) throws IOException {
        LinkListener listener =
                new LinkListener() {
                    @Override
                    public void received(int from, Message message) {}

                    @Override
                    public void published(int from, String key, byte[] value) {
                        receivedKeys.add(key);
                    }
                };
        return new NettyLinks(
                loop,
                member.stored.identity().link(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                LinkSettings.defaults(),
                listener,
                (_, _) -> new CompletableFuture<>());
    }
}
