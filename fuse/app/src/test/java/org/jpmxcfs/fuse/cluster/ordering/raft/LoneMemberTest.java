package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The start of a member whose cluster does not answer. */
@Tag("slow")
class LoneMemberTest {
    @TempDir private Path dir;
    private TestMembers members;

    @AfterEach
    void close() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldSoonServeWithoutQuorum() throws Exception {
        // given
        members = new TestMembers(dir);
        Running one = members.found();
        Running two = members.join("node2", one);
        members.stopAll();
        Running alone = members.start(two.machine, "node2");
        long began = System.nanoTime();

        // when
        alone.member.awaitQuorum();

        // then
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
        assertTrue(seconds < 15, seconds + " s");
        assertFalse(alone.isQuorate());
    }
}
