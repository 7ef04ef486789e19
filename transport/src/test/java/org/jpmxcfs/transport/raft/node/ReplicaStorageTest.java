package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.Durability;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaStorageTest {
    /** A node that forgot a second voter would elect itself. */
    @Test
    void shouldNotForgetWhoBelongsToTheCluster(@TempDir Path home) throws IOException {
        // given
        FullableJournal journal = new FullableJournal(new InMemoryJournal());
        RollbackDetector rollback = TestNode.rollbackDetector(home, new InMemoryJournal());
        ClusterConfig config = ClusterConfig.of(1, home, Durability.BATCH);
        ReplicaStorage storage =
                new ReplicaStorage(
                        config,
                        journal,
                        null,
                        null,
                        rollback,
                        Runnable::run,
                        () -> {},
                        Optional::empty,
                        () -> 0);
        storage.append(new Entry(1, 1, 1, 1, 0, TestCluster.create("a")));
        assertEquals(0, journal.syncCount());
        // when
        Mutation both =
                new Mutation.MembersChanged(
                        List.of(TestCluster.member(1, true), TestCluster.member(2, true)));
        storage.append(new Entry(2, 1, 1, 2, 0, both));
        // then
        assertEquals(1, journal.syncCount());
    }
}
