package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.netty.LinkSettings;
import org.jpmxcfs.transport.netty.LoopThread;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Keys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes with real links, and far more to write than they can. Their clock waits for each to
 * get its turn, so that the machine's speed does not count.
 */
class OverloadTest {
    private static final int CALLERS = 400;
    private static final int WRITES = 5;
    private static final int BYTES = 32 << 10; // 62 MiB in all, 12 MiB at any time

    /** The flood closes TCP windows, and the kernel's timers for that do not wait for the clock. */
    private static final int SLOWDOWN = 3;

    private final SecureRandom random = new SecureRandom();
    private final Random ofNodes = TestSeed.random();
    private final Authority authority = Authority.create("test", random, InstantSource.system());
    private final List<LoopThread> loops = new CopyOnWriteArrayList<>(); // the clock reads it
    private final List<NettyLinks> links = new ArrayList<>();
    private final List<ClusterSequencer> nodes = new ArrayList<>();
    private final PacedClock clock =
            new PacedClock(() -> loops.stream().map(LoopThread::executor).toList(), SLOWDOWN);
    @TempDir private Path directory;

    @BeforeEach
    void start() throws IOException {
        for (int id = 1; id <= 3; id++) {
            add(id);
        }
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            members.add(member(i + 1, links.get(i).address().getPort()));
        }
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).start(links.get(i), new ClusterListener() {});
            nodes.get(i).setWantedMembers(members);
        }
        TestCluster.await("quorum", () -> nodes.stream().allMatch(ClusterSequencer::isQuorate));
        TestCluster.await( // shown a little later than quorum
                "a leader in every status",
                () -> nodes.stream().allMatch(n -> n.status().leader() != 0));
        TestCluster.await(
                "links", () -> links.stream().allMatch(l -> l.status().size() == 2 && isUp(l)));
    }

    @AfterEach
    void stop() {
        nodes.forEach(ClusterSequencer::close);
        links.forEach(NettyLinks::close);
        loops.forEach(LoopThread::close);
        clock.close();
    }

    @Test
    @Tag("computing") // only C2 uses the processor's instructions for AES
    @LongTest(Subject.RAFT)
    void shouldNotElectAnybodyUnderAFlood() throws Exception {
        // given
        long term = nodes.get(0).status().term();
        int leader = nodes.get(0).status().leader();

        // when
        int done = 0;
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try {
            List<Future<Integer>> all = new ArrayList<>();
            for (int i = 0; i < CALLERS; i++) {
                int caller = i;
                all.add(callers.submit(() -> write(caller)));
            }
            for (Future<Integer> one : all) {
                done += one.get();
            }
        } finally {
            callers.shutdownNow();
        }

        // then
        assertTrue(done > 0, "nothing was written");
        for (ClusterSequencer node : nodes) {
            assertEquals(0, node.quorumLossesLastDay(), node.status()::toString);
            assertEquals(term, node.status().term());
            assertEquals(leader, node.status().leader());
        }
    }

    private int write(int caller) {
        ClusterSequencer node = nodes.get(caller % nodes.size());
        int done = 0;
        for (int i = 0; i < WRITES; i++) {
            Location at = Location.of("file-" + caller);
            done += node.submit(new Mutation.Write(at, 0, new byte[BYTES])).isDone() ? 1 : 0;
        }
        return done;
    }

    private static boolean isUp(NettyLinks links) {
        return links.status().values().stream().allMatch(LinkStatus::isUp);
    }

    private static Member member(int id, int port) {
        return new Member(id, "node" + id, "127.0.0.1", port, true);
    }

    private void add(int id) throws IOException {
        Path home = Files.createDirectories(directory.resolve("node" + id));
        List<Member> founders = List.of(member(1, 1), member(2, 2), member(3, 3));
        MarkFile marks =
                MarkFile.found(home.resolve("mark.json"), new SnapshotMetadata(0, 0, founders));
        FullableJournal journal = new FullableJournal(new InMemoryJournal());
        RecordedState state = new RecordedState(home.resolve("state"));
        marks.settle(journal, 0);
        LoopThread loop = new LoopThread("loop-" + id);
        loops.add(loop);
        ClusterSequencer node =
                new ClusterSequencer(
                        ClusterConfig.of(id, home, Durability.BATCH),
                        journal,
                        state,
                        marks,
                        TestNode.rollbackDetector(home, journal),
                        loop.executor(),
                        new NodeEnvironment(clock::nanos, System::currentTimeMillis, ofNodes));
        nodes.add(node);
        KeyPair keys = Keys.generate(random);
        links.add(
                new NettyLinks(
                        loop,
                        new LinkIdentity(
                                "cluster",
                                id,
                                "node" + id,
                                keys.getPrivate(),
                                authority.issue(
                                        "node" + id, keys.getPublic(), 2, InstantSource.system()),
                                authority.certificate()),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        LinkSettings.defaults(),
                        node,
                        (request, from) ->
                                CompletableFuture.failedFuture(new IOException("nobody joins"))));
    }
}
