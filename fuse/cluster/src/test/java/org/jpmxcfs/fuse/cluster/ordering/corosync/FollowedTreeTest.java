package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.cluster.ordering.corosync.FollowedTree.Applied;
import org.jpmxcfs.fuse.cluster.ordering.corosync.FollowedTree.Divergence;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.corosync.sync.MemoryTree;
import org.jpmxcfs.transport.corosync.sync.OrderedChange;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real tree beside one that follows the rules of pmxcfs 9.1.7 to the letter. */
class FollowedTreeTest {
    private static final int CHANGES = 4_000;
    private static final int SECONDS = 1_700_000_000;
    private static final List<String> PATHS =
            List.of(
                    "f",
                    "g",
                    "d",
                    "e",
                    "d/f",
                    "d/e",
                    "d/e/f",
                    "priv/lock/l",
                    "priv/lock/l/f",
                    "nodes/a/qemu-server/100.conf",
                    "nodes/a/qemu-server/100.conf.tmp",
                    "nodes/b/qemu-server/100.conf",
                    "nodes/b/lxc/100.conf",
                    "nodes/b/lxc/101.conf");

    @TempDir private Path directory;
    private StoredNode node;
    private GroupState state;
    private FollowedTree tree;
    private MemoryTree twin;

    @BeforeEach
    void open() throws Exception {
        node = StoredNode.open(directory.resolve("data"));
        state =
                new GroupState(
                        node.materializer,
                        new ClaimLedger("node1", node.materializer, System::nanoTime),
                        new JoiningTree(node.data(), node.journal, node.materializer),
                        () -> false);
        tree = new FollowedTree(node.journal, state);
        twin = new MemoryTree(MemoryTree.Rules.NEW, state.row(0));
        for (String path :
                List.of(
                        "priv",
                        "priv/lock",
                        "nodes",
                        "nodes/a",
                        "nodes/a/qemu-server",
                        "nodes/b",
                        "nodes/b/qemu-server",
                        "nodes/b/lxc")) {
            apply(FileChange.makeDirectory(path));
        }
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    @Tag("slow")
    void shouldBecomeWhatThatOfPmxcfsBecomesAndSayWhereAnOlderOneDiffers() {
        // given
        long seed = TestSeed.get();
        Random random = new Random(seed);
        MemoryTree older = MemoryTree.of(twin.rows());

        // when
        for (int i = 0; i < CHANGES; i++) {
            FileChange change = change(random);
            boolean isDone = twin.apply(1 + i % 3, SECONDS + i, change) >= 0;
            older.apply(1 + i % 3, SECONDS + i, change);
            Applied applied = applyAlone(1 + i % 3, SECONDS + i, change);

            // then
            String what = "seed " + seed + ", change " + i + ": " + change;
            assertEquals(isDone, applied.outcome().isDone(), what);
            assertEquals(twin.index(), state.storedIndex(), what);
            if (!older.index().equals(state.index())) {
                assertNotEquals(Divergence.NONE, applied.divergence(), what);
                state.sparse.clear();
                older = MemoryTree.of(twin.rows());
            }
        }
        assertArrayEquals(older.checksum(), state.checksum().get(), "seed " + seed);
    }

    @Test
    void shouldFillItsJournalWithoutAChangeOfTheTree() {
        // given
        long wanted = node.lastIndex() + 2_500;
        int rounds = 1;

        // when
        while (!tree.fillJournal(wanted)) {
            rounds++;
        }

        // then
        assertEquals(3, rounds, "others get their turn");
        assertEquals(wanted, node.lastIndex());
        assertEquals(twin.index(), state.index());
    }

    @Test
    void shouldKeepTheZerosOfAnEmptyFileThatIsEnlarged() {
        // given
        apply(FileChange.create("f"));

        // when
        Divergence enlarged = apply(FileChange.write("f", 100, new byte[0], true));
        Divergence written = apply(FileChange.write("f", 1, new byte[] {7}, false));
        Divergence rewritten = apply(FileChange.write("f", 1, new byte[] {8}, false));

        // then
        assertEquals(Divergence.CONTENT, enlarged);
        assertEquals(Divergence.CONTENT, written);
        assertEquals(Divergence.NONE, rewritten);
        assertEquals(100, node.materializer.tree().find("f").size());
        assertEquals(twin.index(), state.index());
        assertArrayEquals(twin.checksum(), state.checksum().get());
    }

    @Test
    void shouldKeepTheTargetOfARefusedRename() {
        // given
        apply(FileChange.makeDirectory("empty"));

        // when
        Divergence ontoEmpty = apply(FileChange.rename("nodes", "empty"));
        Divergence ontoFull = apply(FileChange.rename("nodes", "priv"));
        Divergence ontoNothing = apply(FileChange.rename("nodes", "missing"));

        // then
        assertEquals(Divergence.STRUCTURE, ontoEmpty);
        assertEquals(Divergence.NONE, ontoFull);
        assertEquals(Divergence.NONE, ontoNothing);
        assertTrue(node.materializer.tree().find("empty").isDirectory());
        assertEquals(twin.index(), state.index());
    }

    @Test
    void shouldNotJournalARenameOntoItselfWhoseEntryStillCountsAVersion() {
        // given
        apply(FileChange.create("nodes/f"));
        long lastIndex = node.lastIndex();
        long version = state.index().version();

        // when
        Divergence divergence = apply(FileChange.rename("nodes/f", "nodes//f"));

        // then
        assertEquals(Divergence.STRUCTURE, divergence);
        assertEquals(lastIndex, node.lastIndex());
        assertEquals(twin.index(), state.index());

        // when an old journal, or an older Raft member, has such an entry
        node.submit(new Mutation.Rename(Location.of("nodes/f"), Location.of("nodes/f")));

        // then
        assertEquals(version + 1, state.index().version());
    }

    @Test
    void shouldCutBehindAWriteThatSaysSo() {
        // given
        apply(FileChange.create("f"));
        apply(FileChange.write("f", 0, new byte[50], false));

        // when
        apply(FileChange.write("f", 10, new byte[] {1, 2}, true));

        // then
        assertEquals(12, node.materializer.tree().find("f").size());
        assertEquals(twin.index(), state.index());
    }

    private Divergence apply(FileChange change) {
        boolean isDone = twin.apply(1, SECONDS, change) >= 0;
        Applied applied = applyAlone(1, SECONDS, change);
        assertEquals(isDone, applied.outcome().isDone(), () -> change + ": " + applied);
        return applied.divergence();
    }

    private Applied applyAlone(int nodeId, int seconds, FileChange change) {
        List<Applied> results = new ArrayList<>();
        tree.applyAll(
                List.of(new OrderedChange(new GroupMember(nodeId, 1), seconds, change, 0)),
                ordered -> Author.UNKNOWN,
                (ordered, applied) -> results.add(applied));
        return results.get(0);
    }

    // Names of guests are files: pmxcfs loses sight of a guest where they are not.
    private static FileChange change(Random random) {
        String path = path(random);
        boolean isFile = path.contains(".");
        return switch (random.nextInt(10)) {
            case 0, 1 -> FileChange.create(path);
            case 2 -> isFile ? FileChange.create(path) : FileChange.makeDirectory(path);
            case 3 -> FileChange.delete(path);
            case 4 -> FileChange.rename(path, target(path, random));
            case 5 -> FileChange.rename(isFile ? "d/new" : path, "e");
            case 6 -> FileChange.setMtime(path, SECONDS + random.nextInt(CHANGES));
            default ->
                    FileChange.write(
                            path,
                            random.nextInt(3) * 50L,
                            new byte[random.nextInt(3) * 40],
                            random.nextBoolean());
        };
    }

    // Never into itself, which no kernel asks for.
    private static String target(String path, Random random) {
        if (path.contains(".")) {
            return path(random);
        }
        return path.equals("d") ? "g" : "d/new";
    }

    private static String path(Random random) {
        return PATHS.get(random.nextInt(PATHS.size()));
    }
}
