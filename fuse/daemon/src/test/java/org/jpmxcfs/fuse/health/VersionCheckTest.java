package org.jpmxcfs.fuse.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jpmxcfs.fuse.health.HealthReport.Level;
import org.jpmxcfs.fuse.machine.systemd.Installation.Release;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionCheckTest {
    private static final Release NEWER = new Release("2.0.0", Instant.ofEpochSecond(1_800_000_000));

    /** A negative age comes from a clock that was set back. */
    @ParameterizedTest
    @CsvSource({"0, OK", "59, OK", "60, WARNING", "-5, OK", "-600, WARNING"})
    void shouldWarnOnlyAfterTheTimeOfAnUpgrade(long minutes, Level expected) {
        Instant now = NEWER.installTime().plus(Duration.ofMinutes(minutes));

        Health health = VersionCheck.add(new Health(Level.OK, List.of()), "1", NEWER, "'x'", now);

        assertEquals(expected, health.level());
        assertEquals(
                List.of(
                        "the daemon has version 1, which is older than the installed 2.0.0: run 'x'"),
                health.reasons().stream().map(HealthReport.Finding::text).toList());
    }
}
