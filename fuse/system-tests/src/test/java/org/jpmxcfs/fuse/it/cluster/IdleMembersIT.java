package org.jpmxcfs.fuse.it.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.WakeUps;
import org.junit.jupiter.api.Test;

/** What members do while nobody uses them. */
class IdleMembersIT {
    /** In 20 seconds: 240 for heartbeats, their answers and a timer, the others for Java. */
    private static final int WAKE_UPS_MAX = 310;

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
