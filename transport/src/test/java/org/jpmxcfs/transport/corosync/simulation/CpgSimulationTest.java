package org.jpmxcfs.transport.corosync.simulation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.transport.seeds.Seeds;
import org.jpmxcfs.transport.seeds.Violation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clusters under all faults. {@code -Dsimulation.seeds=N -Dsimulation.first=S} choose what is run;
 * a seed that fails is printed, and becomes a named case.
 */
class CpgSimulationTest {
    private static final long SEEDS = Long.getLong("simulation.seeds", 1000);
    private static final long FIRST = Long.getLong("simulation.first", TestSeed.get());

    @Test
    void shouldKeepOneTreeUnderRandomFaults() {
        CpgTally tally = new CpgTally();

        Seeds.play(FIRST, SEEDS, seed -> tally.add(run(seed)));

        System.out.println(tally);
        assertTrue(tally.transfers() > SEEDS, () -> "hardly any transfer: " + tally);
        assertTrue(tally.acknowledged() > 5 * SEEDS, () -> "hardly any work: " + tally);
    }

    /** 1028568: Corosync dies while a transfer is committed, and a beginning is held until then. */
    @ParameterizedTest
    @ValueSource(longs = {1028568})
    void shouldKeepWhatOnceWasBroken(long seed) {
        CpgSimulation run = run(seed);

        assertTrue(run.oracle().transferCount() > 0);
    }

    /** Corosync may tell some members only that others have come back. */
    @Test
    @Tag("slow")
    void shouldComeToRestWhereMembersSeeDifferentMembers() {
        CpgTally tally = new CpgTally();

        for (long seed = 1; seed <= 300; seed++) {
            tally.add(CpgSimulation.run(seed, CpgSimulation.Sabotage.RING_CUT_SHORT));
        }

        assertTrue(tally.transfers() > 300, () -> "hardly any transfer: " + tally);
    }

    @Test
    void shouldNoticeAMessageThatOneMemberDoesNotGet() {
        assertThrows(
                Violation.class,
                () -> {
                    for (long seed = 1; seed <= 100; seed++) {
                        CpgSimulation.run(seed, CpgSimulation.Sabotage.MESSAGE_LOST);
                    }
                });
    }

    private static CpgSimulation run(long seed) {
        return CpgSimulation.run(seed, CpgSimulation.Sabotage.NOTHING);
    }
}
