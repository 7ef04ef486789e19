package org.jpmxcfs.fuse.it.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.WakeUps;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Test;

/** What members do while nobody uses them. */
@LongTest(Subject.RAFT)
class IdleMembersIT {
    /**
     * The leader in 20 seconds: 133 heartbeats, as many answers if its two followers answer in
     * turns, and about 45 for pings, its lease and Java. One more timer of 200 ms would add 100.
     */
    private static final int WAKE_UPS_MAX = 360;

    @Test
    void shouldWakeUpForLittleMoreThanHeartbeats() throws IOException {
        try (Cluster cluster = Cluster.of(IdleMembersIT.class, 3)) {
            List<ProcessHandle> processes = new ArrayList<>();
            for (Member member : cluster.members()) {
                processes.add(member.daemon().process());
            }
            WakeUps.awaitAtMost(WAKE_UPS_MAX, processes);
        }
    }
}
