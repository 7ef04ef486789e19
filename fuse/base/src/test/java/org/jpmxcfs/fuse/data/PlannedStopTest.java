package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlannedStopTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource({
        // Seconds since the observer's stop, the last write of the database, and pmxcfs's start.
        "20, 30, 86400, true",
        "86400, 86399, 20, true",
        "86400, 10, 20, true",
        "604800, 200, 20, false",
        "3600, 3599, 3000, false",
        "3600, 10, 86400, false",
        "-3600, 10, 86400, false"
    })
    void shouldCountOnceAndOnlyIfPmxcfsHasNotRunLongWithoutAnObserver(
            long stopSeconds,
            long writeSeconds,
            long startSeconds,
            boolean isPlanned,
            @TempDir Path directory)
            throws IOException {
        DataDirectory data = new DataDirectory(directory);
        PlannedStop.note(data, NOW.minusSeconds(stopSeconds));

        assertEquals(
                isPlanned,
                PlannedStop.take(
                        data, NOW.minusSeconds(writeSeconds), NOW.minusSeconds(startSeconds), NOW));
        assertFalse(PlannedStop.take(data, NOW, NOW, NOW));
    }
}
