package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.cluster.ordering.TreeState;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.MaterializerConfig;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.netty.LinkSettings;
import org.jpmxcfs.transport.netty.LoopThread;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.raft.core.Role;
import org.jpmxcfs.transport.raft.node.ClusterConfig;
import org.jpmxcfs.transport.raft.node.ClusterListener;
import org.jpmxcfs.transport.raft.node.ClusterSequencer;
import org.jpmxcfs.transport.raft.node.ClusterStatus;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.jpmxcfs.transport.raft.node.Links;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.jpmxcfs.transport.raft.node.NodeEnvironment;
import org.jpmxcfs.transport.raft.node.RollbackDetector;
import org.jpmxcfs.transport.raft.wire.Message;

/** Founding members in one process, linked by TLS over the loopback interface. */
public final class BenchCluster implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int DAYS = 2;

    private final List<BenchNode> nodes = new ArrayList<>();
    private final long startedNanos;

    BenchCluster(Path directory, int count) throws IOException {
        this(directory, count, System::nanoTime);
    }

    /** {@code nanoClock} times heartbeats, retries, elections and flushes. */
    public BenchCluster(Path directory, int count, LongSupplier nanoClock) throws IOException {
        SecureRandom random = new SecureRandom();
        Authority authority = Authority.create("bench", random, InstantSource.system());
        String id = UUID.randomUUID().toString();
        List<Member> founders = founders(count);
        for (Member founder : founders) {
            KeyPair keys = Keys.generate(random);
            LinkIdentity identity =
                    new LinkIdentity(
                            id,
                            founder.id(),
                            founder.name(),
                            keys.getPrivate(),
                            authority.issue(
                                    founder.name(), keys.getPublic(), DAYS, InstantSource.system()),
                            authority.certificate());
            nodes.add(
                    new BenchNode(
                            directory.resolve(founder.name()),
                            founder,
                            founders,
                            identity,
                            nanoClock));
        }
        startedNanos = System.nanoTime();
    }

    /** Waits until all nodes have a leader and follow it. */
    public void awaitLeader() {
        await("a leader", () -> sequencers().stream().allMatch(ClusterSequencer::isQuorate));
        await(
                "followers",
                () -> sequencers().stream().allMatch(s -> s.status().committedIndex() > 0));
    }

    /** Waits until each node is linked to all others. Returns the seconds since the start. */
    public double awaitLinks() {
        await("links", () -> nodes.stream().allMatch(n -> n.linkCount() == nodes.size() - 1));
        return (System.nanoTime() - startedNanos) / 1e9;
    }

    private static List<Member> founders(int count) throws IOException {
        List<Member> founders = new ArrayList<>();
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 1; i <= count; i++) { // ports that are free, held until all are known
            sockets.add(new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK)));
            int port = sockets.get(i - 1).getLocalPort();
            founders.add(new Member(i, "node" + i, LOOPBACK, port, true));
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return founders;
    }

    List<ClusterSequencer> sequencers() {
        return nodes.stream().map(node -> node.sequencer).toList();
    }

    ClusterSequencer leader() {
        await("a leader", () -> sequencers().stream().anyMatch(BenchCluster::leads));
        return sequencers().stream().filter(BenchCluster::leads).findFirst().orElseThrow();
    }

    public ClusterSequencer follower() {
        ClusterSequencer leader = leader();
        return sequencers().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    }

    public List<ChronicleJournal> journals() {
        return nodes.stream().map(node -> node.journal).toList();
    }

    public List<SqliteStore> stores() {
        return nodes.stream().map(node -> node.store).toList();
    }

    public long sentMessageCount() {
        return nodes.stream().mapToLong(node -> node.sentCount.sum()).sum();
    }

    private static boolean leads(ClusterSequencer sequencer) {
        ClusterStatus status = sequencer.status();
        return status.role() == Role.LEADER && status.quorate();
    }

    private static void await(String what, Polling.Look<Boolean, RuntimeException> event) {
        if (!Polling.await(Duration.ofMinutes(1), event)) {
            throw new IllegalStateException("not within a minute: " + what);
        }
    }

    @Override
    public void close() throws IOException {
        for (BenchNode node : nodes) {
            if (!leads(node.sequencer)) {
                node.close();
            }
        }
        for (BenchNode node : nodes) {
            node.close();
        }
    }

    private record CountedLinks(Links links, LongAdder sentCount) implements Links {
        @Override
        public void connect(List<Member> others) {
            links.connect(others);
        }

        @Override
        public void send(int to, Message message) {
            sentCount.increment();
            links.send(to, message);
        }

        @Override
        public void flush() {
            links.flush();
        }
    }

    /** A member without a mount: journal, database, tree, sequencer and links. */
    private static final class BenchNode implements AutoCloseable {
        private final Deque<AutoCloseable> parts = new ArrayDeque<>();
        private final LongAdder sentCount = new LongAdder();
        private final ChronicleJournal journal;
        private final SqliteStore store;
        private final ClusterSequencer sequencer;
        private final NettyLinks links;

        BenchNode(
                Path directory,
                Member self,
                List<Member> founders,
                LinkIdentity identity,
                LongSupplier nanoClock)
                throws IOException {
            Files.createDirectories(directory);
            journal =
                    opened(
                            ChronicleJournal.open(
                                    JournalConfig.of(directory.resolve("journal"), "bench"),
                                    Clock.systemUTC()));
            MarkFile marks =
                    MarkFile.found(
                            directory.resolve("mark.json"), new SnapshotMetadata(0, 0, founders));
            store = SqliteStore.open(directory.resolve("config.db"));
            long replayTo = marks.settle(journal, store.position().appliedIndex());
            Materializer materializer =
                    opened(
                            Materializer.open(
                                    store,
                                    journal,
                                    journal.id(),
                                    replayTo,
                                    MaterializerConfig.DEFAULT,
                                    nanoClock));
            journal.setSyncRule(materializer.syncRule()); // as a daemon does
            LoopThread loop = opened(new LoopThread("loop-" + self.name()));
            sequencer =
                    new ClusterSequencer(
                            ClusterConfig.of(self.id(), directory, Durability.BATCH),
                            journal,
                            new TreeState(materializer),
                            marks,
                            RollbackDetector.open(
                                    directory.resolve("note"),
                                    directory.resolve("note.stopped"),
                                    directory.resolve("noted"),
                                    journal,
                                    false),
                            loop.executor(),
                            new NodeEnvironment(
                                    nanoClock, System::currentTimeMillis, new SplittableRandom()));
            links =
                    opened(
                            new NettyLinks(
                                    loop,
                                    identity,
                                    new InetSocketAddress(self.address(), self.port()),
                                    LinkSettings.defaults(),
                                    sequencer,
                                    (request, from) ->
                                            CompletableFuture.failedFuture(
                                                    new IOException(
                                                            "a benchmark takes no new members"))));
            sequencer.start(new CountedLinks(links, sentCount), new ClusterListener() {});
            opened(sequencer);
        }

        long linkCount() {
            return links.status().values().stream().filter(LinkStatus::isUp).count();
        }

        @Override
        public void close() throws IOException {
            while (!parts.isEmpty()) {
                try {
                    parts.pop().close();
                } catch (Exception e) {
                    throw new IOException("a node did not stop", e);
                }
            }
        }

        private <T extends AutoCloseable> T opened(T part) {
            parts.push(part);
            return part;
        }
    }
}
