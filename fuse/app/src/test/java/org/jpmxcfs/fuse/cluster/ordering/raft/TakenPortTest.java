package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another program has taken a member's port while its daemon was stopped. */
@Tag("slow")
class TakenPortTest {
    @Test
    void shouldHaveQuorumAndWarnUntilThePortIsFree(@TempDir Path directory) throws Exception {
        TestMembers members = new TestMembers(directory);
        try {
            Running stopped = members.join("node2", members.found());
            members.stop(stopped);
            int port = stopped.stored.identity().port();

            Running restarted;
            try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                restarted = members.start(stopped.machine, "node2");

                Until.holds("it has quorum", restarted::isQuorate);
                String trouble = troubleOf(restarted);
                assertTrue(
                        trouble.contains(taken.getLocalPort() + ": Address already in use"),
                        trouble);
            }

            Until.holds("it listens", () -> troubleOf(restarted).isEmpty());
            members.join("node3", restarted);
        } finally {
            members.stopAll();
        }
    }

    private static String troubleOf(Running node) {
        return node.member.status().cluster().trouble();
    }
}
