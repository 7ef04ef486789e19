package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.transport.corosync.sync.FileGroup;
import org.jpmxcfs.transport.corosync.sync.GroupShell;
import org.jpmxcfs.transport.corosync.sync.MemoryTree;
import org.jpmxcfs.transport.corosync.sync.StepTime;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.WireRow;

/**
 * A process group in memory, with real drivers and trees of jpmxcfs and models of pmxcfs. Events
 * have one order; each node sends and receives at a random pace. The clock moves only on request.
 */
final class SimulatedGroup implements AutoCloseable {
    private static final int STEPS_MAX = 100_000;

    final List<Node> nodes = new ArrayList<>();
    final List<OwnNode> ownNodes = new ArrayList<>();
    private final List<Node> members = new ArrayList<>();
    private final Random random;
    private long seconds = 1_000;
    private long lastToken;

    SimulatedGroup(Random random) {
        this.random = random;
    }

    /** A daemon, with its queues to and from Corosync. */
    abstract class Node {
        final GroupMember self = new GroupMember(nodes.size() + 1, 100);
        final ArrayDeque<Runnable> outbox = new ArrayDeque<>();
        final ArrayDeque<Consumer<FileGroup>> inbox = new ArrayDeque<>();
        boolean isListening;

        abstract void process(Consumer<FileGroup> input);

        /** The tree as its clients see it, in the order of the inodes. */
        abstract List<WireRow> rows();

        abstract byte[] checksum();

        void submit(FileChange change) {
            process(group -> group.submit(++lastToken, change));
        }

        void multicast(byte[] message) {
            outbox.add(() -> deliver(group -> group.receive(self, message)));
        }

        void join() {
            outbox.add(() -> {
                isListening = true;
                process(group -> group.join(self));
                members.add(this);
                announceMembers(List.of(self));
            });
        }
    }

    /** pmxcfs: it never leaves because of the effect of a change. */
    private final class PeerNode extends Node {
        private final MemoryTree tree;
        private final GroupShell shell;

        PeerNode(MemoryTree.Rules rules) {
            tree = new MemoryTree(rules, WireRow.root(1, 0, 0));
            shell = new GroupShell(new FileGroup(FileGroup.IN_FLIGHT_MAX), tree);
        }

        @Override
        void process(Consumer<FileGroup> input) {
            shell.step(input, now());
            shell.sent().forEach(this::multicast);
            shell.sent().clear();
            assertEquals(0, shell.leaves(), "leaves of pmxcfs");
        }

        @Override
        List<WireRow> rows() {
            return tree.rows();
        }

        @Override
        byte[] checksum() {
            return tree.checksum();
        }
    }

    /** jpmxcfs, with all its parts except the connection to Corosync. */
    final class OwnNode extends Node {
        final FileGroupStatus status = new FileGroupStatus();
        final GroupState tree;
        final FileGroupDriver driver;
        private final StoredNode stored;
        int leaveCount;

        private OwnNode(Path directory) throws IOException {
            stored = StoredNode.open(directory.resolve("node" + self.nodeId()));
            tree =
                    new GroupState(
                            stored.materializer,
                            new ClaimLedger("node", stored.materializer, System::nanoTime),
                            new JoiningTree(stored.data(), stored.journal, stored.materializer),
                            () -> false);
            FollowedTree followed = new FollowedTree(stored.journal, tree);
            driver =
                    new FileGroupDriver(tree, followed, Runnable::run, () -> {}, status, () -> 0) {
                        @Override
                        GroupLink newLink(String groupName) {
                            return new Link(this, groupName);
                        }

                        @Override
                        void step(Consumer<? super FileGroup> input, StepTime ignored) {
                            super.step(input, now());
                        }
                    };
        }

        @Override
        void process(Consumer<FileGroup> input) {
            driver.process(input);
        }

        @Override
        List<WireRow> rows() {
            var index = tree.storedIndex();
            List<WireRow> rows = new ArrayList<>();
            for (int entry = 0; entry < index.count(); entry++) {
                rows.add(tree.row(index.inode(entry)));
            }
            return rows;
        }

        @Override
        byte[] checksum() {
            return tree.checksum().get();
        }

        private final class Link extends GroupLink {
            Link(GroupDriver<?> owner, String name) {
                super(owner, name);
            }

            @Override
            void send(Stream<byte[]> messages, long token) {
                try (messages) {
                    messages.filter(_ -> isListening).forEach(OwnNode.this::multicast);
                }
            }

            @Override
            void drop() {
                if (isListening) {
                    isListening = false;
                    leaveCount++;
                    inbox.clear();
                    outbox.add(() -> {
                        members.remove(OwnNode.this);
                        announceMembers(List.of());
                    });
                }
            }

            @Override
            void connectAfter(long pauseNanos) {
                join();
            }
        }
    }

    /** Adds the node with the next id, and waits until it has joined. */
    Node addPeer(MemoryTree.Rules rules) {
        return start(new PeerNode(rules));
    }

    /** Adds the node with the next id, and waits until it has joined. */
    OwnNode addOwn(Path directory) throws IOException {
        OwnNode node = new OwnNode(directory);
        ownNodes.add(node);
        return start(node);
    }

    private <N extends Node> N start(N node) {
        nodes.add(node);
        node.process(group -> group.setQuorate(true));
        node.join();
        drain();
        return node;
    }

    Node anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    /** Lets one node send or receive one event, if it has one. */
    void step() {
        Node node = anyNode();
        if (random.nextBoolean() && !node.outbox.isEmpty()) {
            node.outbox.remove().run();
        } else if (!node.inbox.isEmpty()) {
            node.process(node.inbox.remove());
        }
    }

    /** Steps until no event is left. */
    void drain() {
        for (int i = 0; i < STEPS_MAX; i++) {
            if (nodes.stream().allMatch(node -> node.outbox.isEmpty() && node.inbox.isEmpty())) {
                return;
            }
            step();
        }
        throw new AssertionError("the group does not come to rest");
    }

    void advanceOneSecond() {
        seconds++;
        nodes.forEach(node -> node.process(FileGroup::tick));
    }

    private StepTime now() {
        return new StepTime(seconds * 1_000_000_000L, seconds);
    }

    private void announceMembers(List<GroupMember> joined) {
        List<GroupMember> present = members.stream().map(node -> node.self).toList();
        deliver(group -> group.changeMembers(present, joined));
    }

    private void deliver(Consumer<FileGroup> event) {
        members.stream().filter(node -> node.isListening).forEach(node -> node.inbox.add(event));
    }

    @Override
    public void close() throws IOException {
        for (OwnNode node : ownNodes) {
            node.stored.close();
        }
    }
}
