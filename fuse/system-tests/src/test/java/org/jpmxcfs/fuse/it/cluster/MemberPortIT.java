package org.jpmxcfs.fuse.it.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member's port is taken, by the member that it is a copy of or by a local user. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@LongTest(Subject.RAFT)
class MemberPortIT {
    private static final int PORT = 5410;

    @Test
    void shouldRefuseAMountByHandAndStartTheService() throws Exception {
        try (Cluster cluster = Cluster.ofOne(MemberPortIT.class, 1, Cluster.SMALL, first -> {})) {
            // given
            Member member = cluster.member(1);
            member.stop();
            ServerSocket taken = member.host().inside(() -> new ServerSocket(PORT));
            try (taken) {
                // when
                CommandRun byHand = member.daemon().tryStart("--no-ipc");
                member.daemon().asService();

                // then
                assertEquals(1, byHand.status(), byHand::toString);
                assertTrue(byHand.err().contains("is another jpmxcfs running"), byHand::toString);
                member.start();
                Until.holds("it takes changes", member::isQuorate);
            }
        }
    }
}
