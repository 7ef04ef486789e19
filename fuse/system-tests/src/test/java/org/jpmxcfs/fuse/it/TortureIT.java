package org.jpmxcfs.fuse.it;

import java.time.Duration;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A short run of what {@code bench/run torture} does for as long as one likes. */
class TortureIT {
    // For each binding. Among the first five are kills under load, in a start and in a stop.
    private static final int KILLS = Integer.getInteger("torture.kills", 5);

    /** The binding that serves the mount. */
    String binding() {
        return "libfuse";
    }

    @Test
    @Timeout(1_800)
    void shouldHoldEveryAcknowledgedChangeWhenKilledAtAnyInstant() throws Exception {
        // given
        long seed = TestSeed.get();
        System.out.println(
                "TortureIT: repeat with -Dit.test="
                        + getClass().getSimpleName()
                        + " -Dseed="
                        + seed);
        try (Torture torture =
                new Torture(Daemon.of(getClass()).with("--binding", binding()), seed)) {
            // when, then
            torture.run(KILLS, Duration.ofMinutes(9), Duration.ZERO);
            System.out.println("TortureIT: " + torture.tally());
        }
    }
}
