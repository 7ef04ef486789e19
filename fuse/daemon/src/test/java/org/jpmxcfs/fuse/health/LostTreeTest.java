package org.jpmxcfs.fuse.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DatabaseImport;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LostTreeTest {
    private static final String GUEST = "nodes/a/qemu-server/100.conf";
    private static final String USERS = "user.cfg";
    private static final String CONF = "corosync.conf";
    private static final String HOME = "totem {\n  cluster_name: home\n}\n";

    @TempDir private Path dir;
    private StoredNode node;
    private StoredNode other; // its tree replaces that of the node

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(dir.resolve("node"));
        other = StoredNode.open(dir.resolve("other"));
    }

    @AfterEach
    void close() throws IOException {
        node.close();
        other.close();
    }

    @Test
    void shouldNameTheLastTreeBeforeTheLossUntilAGuestIsBack() throws IOException {
        // given
        write(node, GUEST, "cores: 2");
        write(node, USERS, "user:ann@pve");

        // when
        replaceDatabase();
        write(node, "pve-root-ca.pem", "new");
        write(node, USERS, "user:new@pve");

        // then
        String warning = warning().orElseThrow();
        long index =
                Long.parseLong(warning.replaceAll(".*'jpmxcfs restore / --at=entry:(\\d+)'", "$1"));
        try (OpenPast past = past();
                PastState before = past.at(index, ProgressListener.NONE)) {
            assertTrue(before.content(GUEST).isPresent());
            assertTrue(before.content(USERS).isPresent());
        }

        // and when the guest comes back, and is destroyed later
        write(node, GUEST, "cores: 2");
        assertEquals(Optional.empty(), warning());
        node.delete(GUEST);

        // then
        assertEquals(Optional.empty(), warning());
    }

    @Test
    void shouldWarnOfLostUsersUntilTheyAreBack() throws IOException {
        write(node, USERS, "user:ann@pve");

        replaceDatabase();
        assertTrue(warning().isPresent());

        write(node, USERS, "user:ann@pve");
        assertEquals(Optional.empty(), warning());
    }

    @Test
    void shouldWarnInAClusterUntilAnotherNodeSendsTheTree() throws IOException {
        write(node, CONF, HOME);
        write(node, GUEST, "cores: 2");
        write(other, CONF, HOME);

        replaceDatabase();
        assertTrue(warning().isPresent());

        write(other, GUEST, "cores: 2");
        replaceDatabase();
        assertEquals(Optional.empty(), warning());
    }

    @Test
    void shouldNotWarnOfANodeThatJoinsAnEmptyCluster() throws IOException {
        write(node, GUEST, "cores: 2");
        write(node, USERS, "user:ann@pve");
        write(other, CONF, HOME);

        replaceDatabase();

        assertEquals(Optional.empty(), warning());
    }

    @Test
    void shouldNotWarnOfASeparationThatWasNotRecorded() throws IOException {
        // given a node that has removed the cluster and the guest of another node meanwhile
        for (StoredNode each : new StoredNode[] {node, other}) {
            write(each, CONF, HOME);
            write(each, GUEST, "cores: 2");
        }
        other.delete(CONF);
        other.delete(GUEST);

        // when
        replaceDatabase();

        // then
        assertEquals(Optional.empty(), warning());
    }

    private static void write(StoredNode target, String path, String text) throws IOException {
        target.files().makeDirectoriesAbove(path);
        target.write(path, text);
    }

    private void replaceDatabase() throws IOException {
        new DatabaseImport(node.journal, node.materializer, InstantSource.system())
                .importTree(other.materializer.tree(), 0, "replaced");
        node.close();
        node = StoredNode.open(dir.resolve("node"));
    }

    private OpenPast past() throws IOException {
        return OpenPast.upTo(node.data(), node.lastIndex());
    }

    private Optional<String> warning() throws IOException {
        Tree present = node.materializer.tree();
        try (OpenPast past = past()) {
            return LostTree.isPossible(present)
                    ? LostTree.warning(present, past)
                    : Optional.empty();
        }
    }
}
