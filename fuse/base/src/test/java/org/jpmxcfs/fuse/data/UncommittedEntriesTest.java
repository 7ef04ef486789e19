package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The next leader may replace an uncommitted entry, and the tree cannot take one back. */
class UncommittedEntriesTest {
    private static final List<Member> MEMBERS =
            List.of(
                    new Member(1, "node1", "127.0.0.1", 5405, true),
                    new Member(2, "node2", "127.0.0.1", 5406, true));

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldApplyOnlyCommittedEntriesAtARestart(boolean hasDatabase) throws IOException {
        // given
        DataDirectory data = new DataDirectory(directory);
        try (StoredNode node = StoredNode.open(directory)) {
            node.journal.append(creation(1, "committed"));
            node.journal.append(creation(2, "uncommitted"));
            node.journal.saveCommitted(1);
        }
        Files.createDirectories(data.cluster());
        MarkFile marks = MarkFile.found(data.mark(), new SnapshotMetadata(0, 0, MEMBERS));
        if (!hasDatabase) {
            Files.delete(data.database());
        }

        // when
        try (Recovery.Opened member =
                Recovery.withDefaults(data, _ -> {}).open(Optional.of(marks))) {
            // then
            Tree tree = member.materializer().tree();
            assertNotNull(tree.find("committed"));
            assertNull(tree.find("uncommitted"));
            assertEquals(2, member.journal().lastIndex());
        }
    }

    private static Entry creation(long index, String path) {
        return new Entry(index, 1, 2, index, 1_000, new Mutation.Create(Location.of(path)));
    }
}
