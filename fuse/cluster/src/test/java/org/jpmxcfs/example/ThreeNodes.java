package org.jpmxcfs.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.MaterializerConfig;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.netty.EnrolmentService;
import org.jpmxcfs.transport.netty.LinkSettings;
import org.jpmxcfs.transport.netty.LoopThread;
import org.jpmxcfs.transport.netty.NettyLinks;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.raft.node.ClusterConfig;
import org.jpmxcfs.transport.raft.node.ClusterListener;
import org.jpmxcfs.transport.raft.node.ClusterSequencer;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.jpmxcfs.transport.raft.node.NodeEnvironment;
import org.jpmxcfs.transport.raft.node.ReplicatedState;
import org.jpmxcfs.transport.raft.node.RollbackDetector;

/**
 * Replicates a file over three Raft nodes into SQLite, with only the three libraries.
 *
 * <p>The arguments are a directory and a free port for each node. Each run adds a word to the file.
 * docs/internals/libraries.md has the command.
 */
public final class ThreeNodes {
    private static final Location FILE = Location.of("greeting");
    private static final InstantSource CLOCK = InstantSource.system();
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final EnrolmentService NO_JOINS =
            (_, _) -> CompletableFuture.failedFuture(new IOException("no node may join"));

    // A cluster of several processes must store its ID, its authority and the keys of its nodes.
    private final String clusterId = UUID.randomUUID().toString();
    private final SecureRandom random = new SecureRandom();
    private final Authority authority = Authority.create("example", random, CLOCK);

    /** What is open, newest first: each part must be closed before the parts that it uses. */
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    private ThreeNodes() {}

    public static void main(String[] arguments) throws Exception {
        if (arguments.length != 4) {
            throw new IllegalArgumentException("give a directory and three ports");
        }
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            int port = Integer.parseInt(arguments[id]);
            members.add(new Member(id, "node" + id, "127.0.0.1", port, true));
        }
        ThreeNodes cluster = new ThreeNodes();
        try {
            List<Node> nodes = new ArrayList<>();
            for (Member member : members) {
                nodes.add(cluster.start(member, members, Path.of(arguments[0], member.name())));
            }
            writeAndRead(nodes);
        } finally {
            for (AutoCloseable part : cluster.parts) {
                part.close();
            }
        }
    }

    private Node start(Member self, List<Member> members, Path dir) throws IOException {
        Files.createDirectories(dir);
        // 1. The journal, which is also Raft's log. A new boot ID reveals a power failure.
        var settings =
                JournalConfig.of(dir.resolve("journal"), Files.readAllLines(BOOT_ID).getFirst());
        var journal = opened(ChronicleJournal.open(settings, CLOCK));
        // 2. The mark says where the journal begins, and who the members were at that point.
        Path mark = dir.resolve("mark.json");
        var beginning = new SnapshotMetadata(0, 0, members);
        var marks = Files.exists(mark) ? MarkFile.open(mark) : MarkFile.found(mark, beginning);
        // 3. The tree is loaded from SQLite, and replays only entries known to be committed.
        var store = SqliteStore.open(dir.resolve("config.db"));
        long committed = marks.settle(journal, store.position().appliedIndex());
        var limits = MaterializerConfig.DEFAULT;
        var materializer =
                Materializer.open(
                        store, journal, journal.id(), committed, limits, System::nanoTime);
        var state = new State(opened(materializer)); // the materializer also closes the store
        // 4. Two files outside the directory reveal that it was replaced by an older copy.
        Path running = Path.of(dir + ".running"); // a real node keeps this one in /run
        Path stopped = Path.of(dir + ".stopped");
        var rollback =
                RollbackDetector.open(running, stopped, dir.resolve("noted"), journal, false);
        parts.push(rollback::stopped);
        // 5. Raft and its TLS connections share one thread.
        var loop = opened(new LoopThread(self.name()));
        var config = ClusterConfig.of(self.id(), dir, Durability.BATCH);
        var machine = NodeEnvironment.ofMachine();
        var raft =
                new ClusterSequencer(
                        config, journal, state, marks, rollback, loop.executor(), machine);
        var address = new InetSocketAddress(self.address(), self.port());
        var timeouts = LinkSettings.defaults();
        var links = opened(new NettyLinks(loop, identity(self), address, timeouts, raft, NO_JOINS));
        opened(raft).start(links, new ClusterListener() {});
        return new Node(self.name(), raft, materializer);
    }

    private static void writeAndRead(List<Node> nodes) {
        // Any node accepts writes. A write returns once a majority has it, and this node shows it.
        Node writer = nodes.getFirst();
        await("quorum", writer.sequencer()::isQuorate);
        if (writer.tree().find(FILE) == null) {
            writer.submit(new Mutation.Create(FILE));
        }
        long end = writer.tree().find(FILE).size();
        writer.submit(new Mutation.Write(FILE, end, " hello".getBytes(UTF_8)));

        // Reads are local, so the other nodes show the write a moment later.
        long index = writer.tree().appliedIndex();
        for (Node node : nodes) {
            await(node.name(), () -> node.tree().appliedIndex() >= index);
            String text = new String(node.tree().content(FILE).toBytes(), UTF_8);
            System.out.println(node.name() + " has" + text);
        }
    }

    /** New credentials for a member, valid for a day. */
    private LinkIdentity identity(Member member) {
        KeyPair keys = Keys.generate(random);
        return new LinkIdentity(
                clusterId,
                member.id(),
                member.name(),
                keys.getPrivate(),
                authority.issue(member.name(), keys.getPublic(), 1, CLOCK),
                authority.certificate());
    }

    private <T extends AutoCloseable> T opened(T part) {
        parts.push(part);
        return part;
    }

    private static void await(String what, Polling.Look<Boolean, RuntimeException> condition) {
        if (!Polling.await(Duration.ofMinutes(2), condition)) {
            throw new IllegalStateException("timed out waiting for " + what);
        }
    }

    private record Node(String name, Sequencer sequencer, Materializer materializer) {
        /** The present tree. A snapshot from the leader replaces the object, so do not keep it. */
        Tree tree() {
            return materializer.tree();
        }

        void submit(Mutation mutation) {
            Outcome outcome = sequencer.submit(mutation);
            if (!outcome.isDone()) {
                throw new IllegalStateException(mutation.kind() + " failed: " + outcome.refusal());
            }
        }
    }

    /** Connects the tree to Raft; neither library depends on the other. */
    private record State(Materializer materializer) implements ReplicatedState {
        /** The leader could rewrite a request here, such as one that depends on a clock. */
        @Override
        public Mutation decide(Mutation request) {
            return request;
        }

        @Override
        public Outcome apply(Entry entry) {
            return materializer.apply(entry);
        }

        @Override
        public long appliedIndex() {
            return materializer.tree().appliedIndex();
        }

        // The ledger ensures that a request is applied once, even if it is sent again.

        @Override
        public boolean isDone(int nodeId, long requestId) {
            return materializer.tree().ledger().isDone(nodeId, requestId);
        }

        @Override
        public long newestRequestId(int nodeId) {
            return materializer.tree().ledger().newestRequestId(nodeId);
        }

        // A node that is too far behind gets a copy of the leader's database.

        @Override
        public long copyTo(Path file) throws IOException {
            return materializer.copyTo(file);
        }

        @Override
        public void install(Path file, long index) throws IOException {
            materializer.install(file, index);
        }
    }
}
