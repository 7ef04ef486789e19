package org.jpmxcfs.fuse.machine.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServiceJobsTest {
    private static final ServiceJobs JOBS =
            ServiceJobs.of(
                    """
                    98  jpmxcfs.service    restart running
                    171 pvedaemon.service  reload  waiting
                    172 pvestatd.service   restart running
                    173 pve-ha-lrm.service stop    running
                    174 session-4.scope    stop    running\
                    """);

    @Test
    void shouldTellARestartFromAStop() {
        assertTrue(JOBS.isRestart());
        assertFalse(ServiceJobs.of("98 jpmxcfs.service stop running").isRestart());
        assertFalse(ServiceJobs.of("98 my-jpmxcfs.service restart running").isRestart());
        assertFalse(ServiceJobs.of("").isRestart());
    }

    @Test
    void shouldTakeOnlyARestartOrAStopWithPmxcfsForAPlannedStopOfTheObserver() {
        String stop = "1 jpmxcfs-observe.service stop running\n";
        String ofPmxcfs = "2 pve-cluster.service stop waiting";

        assertTrue(ServiceJobs.of(stop.replace("stop", "restart")).hasPlannedObserverStop());
        assertTrue(ServiceJobs.of(stop + ofPmxcfs).hasPlannedObserverStop());
        assertFalse(ServiceJobs.of(stop).hasPlannedObserverStop());
        assertFalse(ServiceJobs.of(ofPmxcfs).hasPlannedObserverStop());
    }

    @Test
    void shouldNoticeThatAllOtherJobsWait() {
        String waiting = "1 jpmxcfs-observe.service stop running\n2 pvedaemon.service stop waiting";

        assertFalse(ServiceJobs.of(waiting).isRunningBeside(ServiceUnit.OBSERVER));
        assertTrue(JOBS.isRunningBeside(ServiceUnit.NAME));
    }

    @Test
    void shouldFindOnlyStopsThatDelayTheStart() {
        assertEquals(
                Optional.empty(), JOBS.firstStopping(List.of("cron.service", "pvedaemon.service")));
        for (String unit : List.of("pvestatd.service", "pve-ha-lrm.service")) {
            assertEquals(Optional.of(unit), JOBS.firstStopping(List.of("cron.service", unit)));
        }
    }
}
