package org.jpmxcfs.fuse.data;

import static org.jpmxcfs.fuse.data.StartedNode.conf;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.NodeState.Joining;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** config.db is deleted while the journal stays, as {@code pvecm add} does it. */
class MissingDatabaseTest {
    private static final String GUEST = "nodes/node1/qemu-server/100.conf";

    @TempDir private Path dir;
    private final List<String> told = new ArrayList<>();
    private long last;

    @BeforeEach
    void makeNodeWithoutItsDatabase() throws IOException {
        try (StoredNode node = StoredNode.open(dir)) {
            node.makeDirectory("nodes");
            node.makeDirectory("nodes/node1");
            node.makeDirectory("nodes/node1/qemu-server");
            node.write(GUEST, "cores: 2");
            last = node.lastIndex();
        }
        Files.delete(dir.resolve("config.db"));
    }

    @Test
    void shouldBeginWithNothingToOfferWhereOtherNodesMayHaveTheTree() throws Exception {
        // when
        try (StartedNode node = start(conf("node1", "node2"))) {
            // then: a new database of pmxcfs has this version, so that every other tree leads
            Tree tree = node.materializer().tree();
            assertEquals(2, tree.nodeCount());
            assertEquals(3, tree.version());
            assertArrayEquals(
                    conf("node1", "node2"),
                    tree.content(tree.find("corosync.conf").inode()).toBytes());
            assertEquals(new Joining(last), NodeState.of(node.data()));
            assertTrue(
                    told.toString().contains("'jpmxcfs restore / --at=" + last), told.toString());
            assertNotNull(node.treeAt(last).find(GUEST));
        }

        // when it is started again before it has met the others
        try (StartedNode node = start(conf("node1", "node2"))) {
            assertEquals(3, node.materializer().tree().version());
            assertEquals(new Joining(last), NodeState.of(node.data()));
        }
    }

    @Test
    void shouldBeginSoAgainWhenItDiesBeforeTheDatabaseIsThere() throws Exception {
        // given
        start(conf("node1", "node2")).close();
        Files.delete(dir.resolve("config.db"));

        // when
        try (StartedNode node = start(conf("node1", "node2"))) {
            // then
            assertEquals(2, node.materializer().tree().nodeCount());
            assertEquals(new Joining(last), NodeState.of(node.data()));
        }
    }

    @Test
    void shouldBeginSoWithAFileOfTheMachineThatCannotBeRead() throws Exception {
        // when
        try (StartedNode node = start("totem {".getBytes(StandardCharsets.US_ASCII))) {
            // then
            assertEquals(2, node.materializer().tree().nodeCount());
            assertEquals(new Joining(last), NodeState.of(node.data()));
        }
    }

    @Test
    void shouldJoinWithTheReadablePartOfADamagedJournal() throws Exception {
        // given
        damageJournal();

        // when
        try (StartedNode node = start(conf("node1", "node2"))) {
            // then
            assertEquals(2, node.materializer().tree().nodeCount());
            assertTrue(told.get(0).contains("truncate the journal after entry 2"), told.toString());
        }
    }

    @Test
    void shouldJoinAlsoWithAJournalThatCannotBeReplayed() throws Exception {
        // given
        Files.delete(dir.resolve("base.db"));
        Files.delete(new DataDirectory(dir).emptyStart());

        // when
        try (StartedNode node = start(conf("node1", "node2"))) {
            // then
            assertEquals(2, node.materializer().tree().nodeCount());
            assertTrue(told.get(0).contains(" is backed up as "), told.toString());
        }
        try (Stream<Path> files = Files.list(dir)) {
            assertTrue(files.anyMatch(file -> file.toString().contains("/journal.2")));
        }
    }

    @Test
    void shouldRebuildTheTreeOfANodeWithoutOthers() throws Exception {
        try (StartedNode node = start(null)) {
            assertNotNull(node.materializer().tree().find(GUEST));
        }
        Files.delete(dir.resolve("config.db"));
        try (StartedNode node = start(conf("node1"))) {
            assertNotNull(node.materializer().tree().find(GUEST));
            assertNull(node.materializer().tree().find("corosync.conf"));
            assertEquals(new NodeState.Configured(), NodeState.of(node.data()));
        }
    }

    /** Its guests may run on the other nodes by now. */
    @Test
    void shouldNotBringBackTheTreeOfAClusterThatTheMachineHasLeft() throws Exception {
        // given
        try (StoredNode node = StoredNode.open(dir)) {
            node.write("corosync.conf", new String(conf("node1", "node2")));
            last = node.lastIndex();
        }
        Files.delete(dir.resolve("config.db"));

        // when
        try (StartedNode node = start(null)) {
            // then
            assertEquals(1, node.materializer().tree().nodeCount());
            assertTrue(
                    told.toString().contains("'jpmxcfs restore / --at=" + last), told.toString());
        }
    }

    @Test
    void shouldNotServeTheTreeOfAClusterThatWasTakenOverAndNeverChanged() throws Exception {
        // given
        try (StoredNode node = StoredNode.open(dir)) {
            node.write("corosync.conf", Names.ofBytes(conf("node1", "node2")));
        }
        Path exported = Files.createDirectory(dir.resolve("taken")).resolve("config.db");
        Backups.exportTo(dir.resolve("config.db"), exported);
        dir = exported.getParent();
        try (StoredNode node = StoredNode.open(dir)) {
            assertEquals(0, node.lastIndex());
        }
        Files.delete(exported);

        // when
        try (StartedNode node = start(null)) {
            // then
            assertEquals(1, node.materializer().tree().nodeCount());
            assertNotNull(node.treeAt(0).find(GUEST));
        }
    }

    @Test
    void shouldRefuseToBeginAnewWhereTheOnlyTreeIsInADamagedJournal() throws Exception {
        // given
        damageJournal();

        // when
        IOException refusal = assertThrows(IOException.class, () -> start(null));

        // then
        assertTrue(refusal.getMessage().contains("cannot be rebuilt"), refusal.getMessage());
        assertFalse(Files.exists(dir.resolve("config.db")));
    }

    private StartedNode start(byte[] host) throws IOException {
        StartedNode node = StartedNode.start(dir, host, "boot-1");
        told.addAll(node.told());
        return node;
    }

    private void damageJournal() throws IOException {
        try (Stream<Path> files = Files.list(dir.resolve("journal"))) {
            Path segment = files.filter(f -> f.toString().endsWith(".cq4")).findFirst().get();
            String bytes = Files.readString(segment, StandardCharsets.ISO_8859_1);
            try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                file.seek(bytes.indexOf("qemu-server"));
                file.write('Q');
            }
        }
    }
}
