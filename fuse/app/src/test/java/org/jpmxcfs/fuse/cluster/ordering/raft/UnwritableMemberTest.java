package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.transport.Sequencer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member starts after a disk error, and cannot copy the newest segment of its journal. */
@Tag("slow")
class UnwritableMemberTest {
    @Test
    void shouldTakeNoPartUntilItCanWrite(@TempDir Path directory) throws Exception {
        TestMembers members = new TestMembers(directory);
        try {
            // given
            Running stopped = members.join("node2", members.found());
            members.stop(stopped);
            Path journal = TestMembers.data(stopped.machine).journal();
            Files.createFile(journal.resolve(".failed"));
            Path obstacle = journal.resolve(".queue/.copying");
            Files.createDirectories(obstacle.resolve("inside"));

            // when
            Running restarted = members.start(stopped.machine, "node2");

            // then
            Sequencer sequencer = restarted.member.sequencer();
            Until.holds("it has paused", () -> sequencer.trouble().isPresent());
            String trouble = sequencer.trouble().orElseThrow();
            assertTrue(trouble.contains("cannot copy the newest segment"), trouble);
            assertFalse(restarted.isQuorate());
            assertEquals(
                    Refusal.IO_ERROR,
                    sequencer.submit(new Mutation.TermOpened(), Author.UNKNOWN).refusal());

            // when, then
            FileTree.delete(obstacle);
            Until.holds("it has quorum", restarted::isQuorate);
        } finally {
            members.stopAll();
        }
    }
}
