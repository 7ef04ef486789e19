package org.jpmxcfs.fuse.cluster.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clusters in sites between which a message takes up to 80 ms need no settings for that. */
@Tag("computing")
@Tag("slow")
class DistantSitesTest {
    private static final long SECONDS = 1_000_000_000L;
    private static final int SITES = 3;

    @ParameterizedTest
    @CsvSource({"3, 80", "32, 25", "32, 80", "64, 80"})
    @LongTest(Subject.RAFT)
    void shouldElectOnceForALostSiteAndNeverWithoutNeed(int nodeCount, int farthestMillis) {
        Simulation run = new Simulation(nodeCount + farthestMillis, Plan.calm(nodeCount));
        run.network().spread(SITES, farthestMillis);
        run.settle();

        // when all is well
        int before = run.oracle().leaderCount();
        work(run, 10);
        assertEquals(before, run.oracle().leaderCount(), "elections without need");

        // when the site of the leader is cut off
        int lost = run.network().site(run.leader().id());
        run.network().separate(nodes(run, lost, true), nodes(run, lost, false));
        long term = run.leader().replica().termState().term();
        run.runUntil("a new leader", 2 * SECONDS, () -> isLedAfter(run, term));
        work(run, 5);
        assertTrue(run.network().site(run.leader().id()) != lost, run::toString);
        assertEquals(before + 1, run.oracle().leaderCount(), "elections for a lost site");

        // when it comes back
        run.network().heal();
        work(run, 5);
        assertEquals(before + 1, run.oracle().leaderCount(), "elections for a site that is back");
        run.settle();
    }

    private static boolean isLedAfter(Simulation run, long term) {
        return run.leader() != null && run.leader().replica().termState().term() > term;
    }

    private static void work(Simulation run, int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            run.clients().submit(run.leader());
            run.runFor(SECONDS / 10);
        }
    }

    private static List<Integer> nodes(Simulation run, int site, boolean inside) {
        return run.nodes().stream()
                .map(SimulatedNode::id)
                .filter(id -> (run.network().site(id) == site) == inside)
                .collect(Collectors.toList());
    }
}
