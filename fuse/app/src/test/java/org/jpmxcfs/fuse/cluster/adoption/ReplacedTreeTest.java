package org.jpmxcfs.fuse.cluster.adoption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.stopped.PredictedStart;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.StartDecision;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.log.util.Flock;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.views.Guest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReplacedTreeTest {
    private static final int NO_DIRECTORY = -1;

    @TempDir Path dir;

    /**
     * A join can be killed between any two of its steps, and so can the start that brings the files
     * back. So any of them may be in either directory.
     */
    @Test
    void shouldBringTheTreeBackWhereverAJoinWasKilled() throws IOException {
        int fileCount = filesOf(nodeWithGuest("whole")).size();
        assertTrue(fileCount >= 3, "files: " + fileCount);
        for (int moved = NO_DIRECTORY; moved < 1 << fileCount; moved++) {
            // given
            DataDirectory data = nodeWithGuest("killed" + moved);
            Path aside = data.path().resolve("before-join.2026-01-01T000000Z");
            note(data, aside);
            if (moved != NO_DIRECTORY) {
                Files.createDirectory(aside);
                List<Path> files = filesOf(data);
                for (int i = 0; i < fileCount; i++) {
                    if ((moved >> i & 1) == 1) {
                        Files.move(files.get(i), aside.resolve(files.get(i).getFileName()));
                    }
                }
            }

            // when
            StartDecision next = PredictedStart.of(data, "node2", dir.resolve("none"));
            List<Long> guests = guests(data);

            // then
            String state = "moved files: " + Integer.toBinaryString(moved);
            assertEquals(List.of(101L), guests, state);
            assertEquals(StartDecision.Tree.DATABASE, next.tree(), state + next);
            assertNull(NodeRecord.of(data).adoption(), state);
            assertEquals(List.of(), FormerTree.putAsideIn(data), state);
        }
    }

    @Test
    void shouldKeepTheTreeOfAClusterThatTheNodeHasLeft() throws IOException {
        // given
        DataDirectory data = nodeWithGuest("left");
        Path aside = nodeWithGuest("left/before-join.2026-01-01T000000Z").path();
        note(data, aside);

        // when
        guests(data);

        // then
        assertTrue(NodeRecord.of(data).hasPendingGuests());
        assertEquals(List.of(aside), FormerTree.putAsideIn(data));
    }

    @Test
    void shouldNotTakeTheTreeOfAClusterForItsOwn() throws IOException {
        // given a member whose guests have not come, and whose former tree was deleted
        DataDirectory data = nodeWithGuest("member");
        CommandRun created =
                CommandRun.of(
                        "cluster",
                        "create",
                        "home",
                        "--node=node2",
                        "--address=127.0.0.1",
                        "--data-dir=" + data);
        assertEquals(0, created.status(), created::toString);
        Path deleted = data.path().resolve("before-join.2026-01-01T000000Z");
        note(data, deleted);

        // when
        CommandRun left =
                CommandRun.of("cluster", "leave", "--to-local", "--yes", "--data-dir=" + data);

        // then
        assertEquals(0, left.status(), left::toString);
        assertNull(NodeRecord.of(data).adoption());
        try (StoppedNode node = StoppedNode.open(data, line -> {})) {
            assertNull(node.tree().find("corosync.conf"));
            assertEquals(1, node.tree().guests().list().size());
        }
    }

    @Test
    void shouldNotMoveFilesThatAreInUse() throws IOException {
        // given a killed join, and a program that uses the tree which the join has put aside
        DataDirectory data = new DataDirectory(Files.createDirectory(dir.resolve("killed")));
        Path aside = nodeWithGuest("killed/before-join.2026-01-01T000000Z").path();
        note(data, aside);
        Path lock = Files.createFile(aside.resolve(".pmxcfs.lockfile"));
        Flock held = Flock.tryTake(lock).orElseThrow();

        // when
        UserException refused = assertThrows(UserException.class, () -> guests(data));

        // then
        assertTrue(refused.getMessage().contains("jpmxcfs umount"), refused::toString);
        held.close();
        assertEquals(List.of(101L), guests(data));
    }

    private static List<Path> filesOf(DataDirectory data) {
        return data.treeFiles().stream().filter(Files::exists).toList();
    }

    /** As the join of an earlier version did before anything else. */
    private static void note(DataDirectory data, Path aside) throws IOException {
        Files.writeString(
                data.path().resolve("adopting"),
                "{\"from\":\"%s\",\"hasGuests\":true,\"renumbering\":{}}"
                        .formatted(aside.getFileName()));
    }

    private static List<Long> guests(DataDirectory data) throws IOException {
        DataDirLock held = DataDirLock.take(data);
        try (StoppedNode node = StoppedNode.open(data, line -> {})) {
            return node.tree().guests().list().stream().map(Guest::id).toList();
        } finally {
            held.close();
        }
    }

    private DataDirectory nodeWithGuest(String name) throws IOException {
        DataDirectory data = new DataDirectory(Files.createDirectory(dir.resolve(name)));
        try (StoppedNode node = StoppedNode.open(data, line -> {})) {
            SequencedFiles files = node.files();
            for (String path : List.of("nodes", "nodes/node2", "nodes/node2/lxc")) {
                files.makeDirectory(path);
            }
            files.replace("nodes/node2/lxc/101.conf", "hostname: db\n".getBytes());
        }
        return data;
    }
}
