package org.jpmxcfs.bench.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SabotageTest {
    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void shouldBeNoticedWithinItsSeeds(SabotageKind kind) throws ClassNotFoundException {
        assertTrue(
                kind.find().isPresent(),
                () -> "not in " + kind.seedsMax() + " seeds: " + kind.text());
    }
}
