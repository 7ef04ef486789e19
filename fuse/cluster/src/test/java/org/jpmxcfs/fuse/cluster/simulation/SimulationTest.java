package org.jpmxcfs.fuse.cluster.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.transport.seeds.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clusters under all faults, with the seeds from {@link TestSeed} on. {@code -Dsimulation.seeds=N
 * -Dsimulation.first=S} choose others; a seed that fails is printed, and becomes a case of {@link
 * #shouldKeepWhatOnceWasBroken}.
 */
@Tag("computing")
@Tag("slow")
class SimulationTest {
    private static final long SEEDS = Long.getLong("simulation.seeds", 250);
    private static final long FIRST = Long.getLong("simulation.first", TestSeed.get());

    @Test
    void shouldKeepAllPromisesUnderRandomFaults() {
        Tally tally = new Tally();

        Seeds.play(FIRST, SEEDS, seed -> tally.add(Simulation.run(seed)));

        assertTrue(tally.leaders() > SEEDS, () -> "hardly any election: " + tally);
        assertTrue(tally.acknowledged() > 50 * SEEDS, () -> "hardly any work: " + tally);
    }

    @Test
    void shouldKeepAllPromisesWithSixtyFourMembers() {
        Tally tally = new Tally();

        Seeds.play(FIRST, Math.max(1, SEEDS / 125), seed -> tally.add(Simulation.runLargest(seed)));

        assertTrue(tally.acknowledged() > 0, () -> "no work: " + tally);
    }

    @Test
    void shouldRideThroughShortStallsAndGiveUpQuorumInLongOnes() {
        Seeds.play(FIRST, SEEDS / 10, ClusterScenario.SHORT_STALLS);
        Seeds.play(FIRST, SEEDS / 10, ClusterScenario.LONG_STALL);
    }

    @Test
    void shouldKeepItsLeaderDuringABackupAndReplaceOneWhoseDiskHangs() {
        Seeds.play(FIRST, SEEDS / 25, ClusterScenario.BACKUP);
        Seeds.play(FIRST, SEEDS / 25, ClusterScenario.HANGING_LEADER_DISK);
    }

    @Test
    void shouldElectAndSaveOnSlowMachines() {
        Seeds.play(FIRST, SEEDS / 10, ClusterScenario.SLOW_SYNCS);
        Seeds.play(FIRST, SEEDS / 10, ClusterScenario.SLOW_MAJORITY);
    }

    @Test
    void shouldKeepAFollowerWithASlowDiskUpWithAFastMajority() {
        Seeds.play(FIRST, SEEDS / 50, ClusterScenario.SLOW_FOLLOWER);
    }

    /**
     * 735: a leader that was removed while it was elected, and could not make itself a voter.
     * 110453: a fault of the simulation that came after all were healed, and took a request along.
     * 35754278932: another that took from the only voter of a cluster what it alone had, just when
     * there was a second one. 221658: a snapshot that went on after its receiver had started over.
     * 32020031430: one in very small parts, which takes longer than an election. 911025405: two
     * requests with one number, as it was chosen before an older copy of the disk had caught up.
     * 2000006844: a standby whose snapshot held entries that all voters had lost with their power.
     * 2726907685228594856: a simulated crash that a slow disk had delayed beyond the end of faults.
     * 155: a snapshot that was taken for a member long before its return. 5081: a commit index that
     * only a rejected message had, and that the next leader did not know yet. 404: a move whose
     * target had no quorum after the commit, but before its origin applied it. 2828: a peer with
     * another history of the same term, which seemed to prove a rollback. 6373: evidence of lag
     * that expired before the lease. 6517: a witness that kept the pause of a slow phase between
     * two attempts to hand over.
     */
    @ParameterizedTest
    @ValueSource(
            longs = {
                735,
                110453,
                35754278932L,
                221658,
                32020031430L,
                911025405,
                2000006844,
                2726907685228594856L,
                155,
                5081,
                404,
                2828,
                6373,
                6517
            })
    void shouldKeepWhatOnceWasBroken(long seed) {
        Simulation run = Simulation.run(seed);

        assertTrue(run.oracle().leaderCount() > 0);
    }
}
