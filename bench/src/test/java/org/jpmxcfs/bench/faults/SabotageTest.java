package org.jpmxcfs.bench.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@LongTest(Subject.BENCH)
class SabotageTest {
    @ParameterizedTest
    @EnumSource
    void shouldBeNoticedWithinItsSeeds(SabotageKind kind) throws ClassNotFoundException {
        assertTrue(
                kind.find().isPresent(),
                () -> "not in " + kind.seedsMax() + " seeds: " + kind.text());
    }
}
