package org.jpmxcfs.fuse.cluster.adoption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerTreeTest {
    private static final String GUESTS = "nodes/node2/qemu-server/";

    @TempDir private Path directory;

    @Test
    void shouldFindTheStateBeforeThatOfTheCluster() throws IOException {
        // given a node whose tree was replaced by one without its guests, then changed
        DataDirectory cluster = data("cluster");
        try (StoppedNode other = open(cluster)) {
            other.files().replace("datacenter.cfg", new byte[1]);
        }
        DataDirectory data = data("node2");
        long last;
        try (StoppedNode node = open(data)) {
            makeGuest(node, 100);
            makeGuest(node, 101);
            node.files().delete(GUESTS + "101.conf");
            last = node.lastIndex();
            node.importDatabase(cluster.database());
            node.files().replace("datacenter.cfg", new byte[2]);
        }

        // when
        try (FormerTree former = FormerTree.find(data, "node2", ProgressListener.NONE)) {
            // then
            assertEquals(1, former.tree().guests().list().size());
            assertEquals(100, former.tree().guests().list().get(0).id());
            assertTrue(former.tree().appliedIndex() >= last, former.place());
            assertTrue(former.place().startsWith("the history after entry "), former.place());
        }
        UserException none =
                assertThrows(
                        UserException.class,
                        () -> FormerTree.find(data, "node1", ProgressListener.NONE));
        assertTrue(none.getMessage().contains("--from=FILE"), none.getMessage());
    }

    @Test
    void shouldFindTheDumpOfPvecm() throws IOException {
        // given
        DataDirectory data = data("node2");
        Path backup = Files.createDirectory(data.path().resolve("backup"));
        Path dump = backup.resolve("config-1766300000.sql.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(dump))) {
            out.write(
                    """
                    INSERT INTO tree VALUES(0,0,9,0,1,8,'__version__',NULL);
                    INSERT INTO tree VALUES(2,0,2,0,1,4,'nodes',NULL);
                    INSERT INTO tree VALUES(3,2,3,0,1,4,'node2',NULL);
                    INSERT INTO tree VALUES(4,3,4,0,1,4,'qemu-server',NULL);
                    INSERT INTO tree VALUES(5,4,5,0,1,8,'100.conf',X'0a');
                    COMMIT;
                    """
                            .getBytes(StandardCharsets.US_ASCII));
        }

        // when
        try (FormerTree former = FormerTree.find(data, "node2", ProgressListener.NONE)) {
            // then
            assertEquals(dump.toString(), former.place());
            long inode = former.tree().guests().get(100).inode();
            assertEquals(1, former.tree().content(inode).toBytes().length);
        }
    }

    private DataDirectory data(String name) throws IOException {
        return new DataDirectory(Files.createDirectory(directory.resolve(name)));
    }

    private static StoppedNode open(DataDirectory data) throws IOException {
        return StoppedNode.open(data, System.err::println);
    }

    private static void makeGuest(StoppedNode node, int id) throws IOException {
        node.files().makeDirectoriesAbove(GUESTS);
        node.files().replace(GUESTS + id + ".conf", new byte[] {'\n'});
    }
}
