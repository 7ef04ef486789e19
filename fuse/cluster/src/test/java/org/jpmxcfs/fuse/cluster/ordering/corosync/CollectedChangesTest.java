package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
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
import org.jpmxcfs.log.model.Transfer;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes that Corosync has delivered together share a write, with the same results. */
@Tag("slow")
class CollectedChangesTest {
    private static final GroupMember SELF = new GroupMember(2, 20);
    private static final GroupMember OTHER = new GroupMember(1, 10);
    private static final Epoch EPOCH = new Epoch(7, 100, 1, 10);
    private static final int SECONDS = 1000;
    private static final List<String> PATHS = List.of("a", "b", "a/x", "b/x", "a/x/y");
    private static final List<String> FILES = List.of("f", "g", "b/x");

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
        int selfRenameCount;
        int lostTargetCount; // renames of a directory with entries over another file
        int sealCount;

        Node() throws IOException {
            nodes.add(this);
            // The times of all rows are in the digest of a transfer, so none may be the real time.
            apply(
                    Stream.of("priv", TreePaths.OWN)
                            .map(FileChange::makeDirectory)
                            .map(CollectedChangesTest::ordered)
                            .toList());
            journal.writes.clear();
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
                    _ -> Author.UNKNOWN,
                    (_, applied) -> {
                        boolean isDone = applied.outcome().isDone();
                        boolean diverges =
                                applied.divergence() == FollowedTree.Divergence.STRUCTURE;
                        boolean seals = isDone && tree.isSealed();
                        selfRenameCount += diverges && isDone ? 1 : 0;
                        lostTargetCount += diverges && !isDone ? 1 : 0;
                        sealCount += seals ? 1 : 0;
                        boolean mayLeave = diverges || seals;
                        return results.add(applied + (mayLeave ? " " + stored.lastIndex() : ""));
                    });
            return results;
        }

        /** The number of writes that have cut a file. Each of them adds a transfer. */
        long truncationCount() {
            return journal.writes.stream()
                    .flatMap(List::stream)
                    .filter(entry -> entry.mutation() instanceof Transfer.Committed)
                    .count();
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
                    Stream.generate(() -> ordered(change(random))).limit(12).toList();
            batched.journal.batchCountMax = 1 + random.nextInt(12);

            // when
            List<String> expected = new ArrayList<>();
            changes.forEach(change -> expected.addAll(single.apply(List.of(change))));

            // then
            assertIterableEquals(expected, batched.apply(changes), "results of round " + round);
        }
        assertIterableEquals(single.entries(), batched.entries(), "entries");
        assertTrue(batched.journal.writes.size() < single.journal.writes.size());

        // These changes cannot share a write with others.
        assertFrequent("truncating writes", batched.truncationCount());
        assertFrequent("renames to the same path", batched.selfRenameCount);
        assertFrequent("renames of a directory with entries", batched.lostTargetCount);
        assertFrequent("seals", batched.sealCount);
    }

    private static void assertFrequent(String changes, long count) {
        assertTrue(count >= 10, "only " + count + " " + changes);
    }

    private static OrderedChange ordered(FileChange change) {
        return new OrderedChange(OTHER, SECONDS, change, 0);
    }

    /** A sealed tree refuses all other changes, so the seal is deleted far more often than made. */
    private static FileChange change(Random random) {
        String path = PATHS.get(random.nextInt(PATHS.size()));
        String file = FILES.get(random.nextInt(FILES.size()));
        return switch (random.nextInt(24)) {
            case 0 ->
                    random.nextBoolean()
                            ? FileChange.create(Tree.SEAL)
                            : FileChange.rename(path, Tree.SEAL);
            case 1, 2, 3, 4 -> FileChange.delete(Tree.SEAL);
            case 5, 6 -> FileChange.create(file);
            case 7, 8, 9, 10 -> FileChange.makeDirectory(path);
            case 11, 12 -> FileChange.delete(path);
            case 13, 14, 15, 16, 17 ->
                    FileChange.rename(path, PATHS.get(random.nextInt(PATHS.size())));
            case 18 -> FileChange.requestUnlock(path, new byte[32]);
            default ->
                    FileChange.write(
                            file,
                            random.nextInt(3) * 50L,
                            new byte[random.nextInt(3) * 40],
                            random.nextBoolean());
        };
    }
}
