package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.ordering.WatchedJournal;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.sync.Mode;
import org.jpmxcfs.transport.corosync.sync.OrderedChange;
import org.jpmxcfs.transport.corosync.wire.DcdbMessage;
import org.jpmxcfs.transport.corosync.wire.Epoch;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes that Corosync has delivered together share a write, with the same results. */
class CollectedChangesTest {
    private static final GroupMember SELF = new GroupMember(2, 20);
    private static final GroupMember OTHER = new GroupMember(1, 10);
    private static final Epoch EPOCH = new Epoch(7, 100, 1, 10);
    private static final int SECONDS = 1000;
    private static final List<String> PATHS = List.of("a", "b", "a/x", "b/x", "a/x/y", Tree.SEAL);

    private final List<Node> nodes = new ArrayList<>();
    @TempDir private Path directory;

    /** A node that is synchronised with one other. */
    private final class Node {
        final StoredNode stored = StoredNode.open(directory.resolve("node" + nodes.size()));
        final WatchedJournal journal = new WatchedJournal(stored.journal);
        final FileGroupStatus status = new FileGroupStatus();
        final GroupState tree =
                new GroupState(
                        stored.materializer,
                        new ClaimLedger("node", stored.materializer, System::nanoTime),
                        new JoiningTree(stored.data(), stored.journal, stored.materializer),
                        () -> false);
        final FollowedTree followed = new FollowedTree(journal.journal, tree);
        final FileGroupDriver driver =
                new FileGroupDriver(tree, followed, Runnable::run, () -> {}, status, () -> 0);
        final GroupLink.Events events = driver.link.new Events(0);

        Node() throws IOException {
            nodes.add(this);
            stored.makeDirectory("priv");
            stored.makeDirectory(TreePaths.OWN);
            driver.process(group -> group.setQuorate(true));
            driver.process(group -> group.join(SELF));
            events.changed(List.of(OTHER, SELF), List.of(SELF), List.of());
            events.delivered(OTHER, new DcdbMessage.SyncStart(SECONDS, EPOCH).encode());
            for (GroupMember member : List.of(OTHER, SELF)) {
                events.delivered(
                        member, new DcdbMessage.State(SECONDS, EPOCH, tree.index()).encode());
            }
        }

        void collect(FileChange... changes) {
            for (FileChange change : changes) {
                events.delivered(OTHER, new DcdbMessage.Change(SECONDS, 1, change).encode());
            }
        }

        /**
         * The results of the changes, each with the length that the journal had if it may leave.
         */
        List<String> apply(List<OrderedChange> changes) {
            List<String> results = new ArrayList<>();
            followed.applyAll(
                    changes,
                    change -> Author.UNKNOWN,
                    (change, applied) -> {
                        boolean mayLeave =
                                applied.divergence() == FollowedTree.Divergence.STRUCTURE
                                        || (applied.outcome().isDone() && tree.isSealed());
                        return results.add(applied + (mayLeave ? " " + stored.lastIndex() : ""));
                    });
            return results;
        }

        List<List<Object>> entries() {
            return journal.writes.stream()
                    .flatMap(List::stream)
                    .map(entry -> List.<Object>of(entry.index(), entry.origin(), entry.mutation()))
                    .toList();
        }
    }

    @AfterEach
    void close() throws IOException {
        for (Node node : nodes) {
            node.stored.close();
        }
    }

    @Test
    void shouldStoreSavesUnderALockByOneWrite() throws IOException {
        // given
        Node node = new Node();
        for (int i = 0; i < 40; i++) {
            node.collect(
                    FileChange.makeDirectory("lock"),
                    FileChange.requestUnlock("lock", new byte[32]),
                    FileChange.create("tmp"),
                    FileChange.write("tmp", 0, new byte[600], false),
                    FileChange.rename("tmp", "guest" + i),
                    FileChange.delete("lock"));
        }

        // when
        node.events.drained();

        // then
        assertEquals(List.of(200), node.journal.writeCounts());
        assertEquals(600, node.stored.materializer.tree().find("guest39").size());
    }

    @Test
    void shouldApplyCollectedChangesBeforeTheMembersChange() throws IOException {
        // given
        Node node = new Node();
        node.collect(FileChange.create("f"), FileChange.create("g"));

        // when
        node.events.changed(List.of(OTHER, SELF), List.of(), List.of());

        // then
        assertEquals(List.of(2), node.journal.writeCounts());
        assertEquals(Mode.START_SYNC, node.status.mode);
    }

    @Test
    void shouldStoreNothingAfterARenameThatMakesTheNodeLeave() throws IOException {
        // given
        Node node = new Node();
        Stream.of("a", "a/x", "b").map(FileChange::makeDirectory).forEach(node::collect);
        node.collect(FileChange.rename("a", "b"), FileChange.create("late"));

        // when
        node.events.drained();

        // then
        assertEquals(List.of(3, 1), node.journal.writeCounts());
        assertEquals(Mode.LEAVE, node.status.mode);
        assertNull(node.stored.materializer.tree().find("late"));
    }

    @Test
    void shouldStoreNothingAfterTheSeal() throws IOException {
        // given
        Node node = new Node();
        node.collect(FileChange.create("other"), FileChange.create("request"));
        node.collect(FileChange.rename("request", Tree.SEAL), FileChange.delete(Tree.SEAL));

        // when
        node.events.drained();

        // then
        assertEquals(List.of(2, 1), node.journal.writeCounts());
        assertTrue(node.tree.isSealed());
    }

    @Test
    void shouldFillTheJournalByOneWrite() throws IOException {
        Node node = new Node();

        assertTrue(node.driver.fillJournal(node.stored.lastIndex() + 300));

        assertEquals(List.of(300), node.journal.writeCounts());
    }

    @Test
    void shouldStoreLateAuthorsByOneWrite() throws IOException {
        Node node = new Node();
        LateAuthor late = new LateAuthor(1, 1, OTHER.nodeId(), Author.UNKNOWN);
        Queue<LateAuthor> unstored = new ArrayDeque<>(List.of(late, late, late));

        node.driver.name(unstored, "node");

        assertEquals(List.of(3), node.journal.writeCounts());
        assertTrue(unstored.isEmpty());
    }

    @Test
    void shouldGiveTheSameEntriesAndResultsAsSingleChanges() throws IOException {
        // given
        Random random = TestSeed.random();
        Node single = new Node();
        Node batched = new Node();

        for (int round = 0; round < 200; round++) {
            List<OrderedChange> changes =
                    Stream.generate(() -> new OrderedChange(OTHER, SECONDS, change(random), 0))
                            .limit(12)
                            .toList();
            batched.journal.batchCountMax = 1 + random.nextInt(12);

            // when
            List<String> expected = new ArrayList<>();
            changes.forEach(change -> expected.addAll(single.apply(List.of(change))));

            // then
            assertEquals(expected, batched.apply(changes), "seed " + TestSeed.get());
        }
        assertEquals(single.entries(), batched.entries(), "seed " + TestSeed.get());
        assertTrue(batched.journal.writes.size() < single.journal.writes.size());
    }

    private static FileChange change(Random random) {
        String path = PATHS.get(random.nextInt(PATHS.size()));
        return switch (random.nextInt(10)) {
            case 0 -> FileChange.create(path);
            case 1, 2 -> FileChange.makeDirectory(path);
            case 3, 4 -> FileChange.delete(path);
            case 5, 6 -> FileChange.rename(path, PATHS.get(random.nextInt(PATHS.size())));
            case 7 -> FileChange.requestUnlock(path, new byte[32]);
            default ->
                    FileChange.write(
                            path,
                            random.nextInt(3) * 50L,
                            new byte[random.nextInt(3) * 40],
                            random.nextBoolean());
        };
    }
}
