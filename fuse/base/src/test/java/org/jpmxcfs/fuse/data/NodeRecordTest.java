package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeRecordTest {
    @TempDir private Path dir;

    /** Without the record, a joining node would forget the guests in the tree that has moved. */
    @Test
    void shouldStoreTheRecordBeforeItsFirstMove() throws IOException {
        // given
        DataDirectory data = new DataDirectory(dir);
        Files.writeString(data.database(), "the node's own tree");
        Path prepared = Files.createDirectory(dir.resolve("cluster.new"));
        Path obstacle = Files.createFile(dir.resolve("obstacle"));
        NodeRecord.Adoption adoption = new NodeRecord.Adoption("before", true, Map.of(), Set.of());
        NodeRecord joined =
                NodeRecord.of(data)
                        .with(new NodeState.Member(false))
                        .withAdoption(adoption)
                        .movingTree(data, dir.resolve("before"))
                        .moving(data, prepared, obstacle.resolve("inside"))
                        .moving(data, obstacle.resolve("inside"), data.cluster());

        // when
        assertThrows(IOException.class, () -> NodeRecord.change(data, _ -> joined));

        // then
        assertTrue(Files.exists(dir.resolve("before/config.db")));
        assertEquals(joined, NodeRecord.of(data));

        // when
        Files.delete(obstacle);
        DataDirLock.take(data).close();

        // then
        assertTrue(NodeState.isMember(data));
        assertEquals(adoption, NodeRecord.of(data).adoption());
        assertEquals(List.of(), NodeRecord.of(data).moves());
    }
}
