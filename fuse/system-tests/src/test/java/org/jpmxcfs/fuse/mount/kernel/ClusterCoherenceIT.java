package org.jpmxcfs.fuse.mount.kernel;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients see all changes and restorations of other nodes that they have heard of. */
@Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@LongTest(Subject.MOUNT)
class ClusterCoherenceIT {
    private static final int STRESS_SECONDS = Integer.getInteger("coherence.seconds", 4);

    private Path place;

    @BeforeEach
    void prepare() throws IOException {
        place = Workplace.fresh(getClass());
    }

    @AfterEach
    void clear() throws IOException {
        Workplace.clear(place);
    }

    @Test
    void shouldShowNothingStaleTornOrLostOnTwoNodes() throws Exception {
        // given
        long seed = TestSeed.get();
        System.out.println("ClusterCoherenceIT: repeat with -Dseed=" + seed);

        // when
        Map<String, Long> counts = ClusterCoherence.run(place, STRESS_SECONDS, seed);

        // then
        System.out.println("ClusterCoherenceIT: " + counts);
        assertTrue(CoherenceCounts.isClean(counts), () -> counts + ", seed " + seed);
        assertTrue(counts.get("restores") > 0, counts::toString);
        assertTrue(counts.get("news of others") > 0, counts::toString);
    }
}
