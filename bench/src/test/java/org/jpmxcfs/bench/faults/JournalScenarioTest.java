package org.jpmxcfs.bench.faults;

import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class JournalScenarioTest {
    private static final long SEEDS = Long.getLong("journal.seeds", 40);

    @ParameterizedTest
    @EnumSource
    void shouldKeepThePromisesOfTheJournal(JournalScenario scenario) throws Exception {
        LongConsumer play = ChangedProgram.with(LossyDisk.CALLS).own(scenario, LongConsumer.class);
        for (long seed = 1; seed <= SEEDS; seed++) {
            play.accept(seed);
        }
    }
}
