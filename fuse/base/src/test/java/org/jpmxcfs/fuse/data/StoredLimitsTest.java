package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredLimitsTest {
    private static final History LONG = new History(Duration.ofDays(1_000), 10L << 30);

    @TempDir private Path directory;

    @Test
    void shouldUseTheDefaultsIfNoLimitWasEverSet() {
        assertEquals("365d,4GiB", History.DEFAULT.on(data()).text());
    }

    @Test
    void shouldKeepEachLimitThatAStartDoesNotName() throws IOException {
        StoredLimits.store(LONG, data());

        assertEquals("1000d,10GiB", History.DEFAULT.on(data()).text());
        assertEquals("1000d,4GiB", History.DEFAULT.withBytes(4L << 30).on(data()).text());
        assertEquals("365d,10GiB", History.DEFAULT.withAge(Duration.ofDays(365)).on(data()).text());
    }

    @Test
    void shouldKeepLimitsBelowTheDefaultsUntilTheDefaultsAreSet() throws IOException {
        StoredLimits.store(new History(Duration.ofDays(30), 64 << 20), data());
        assertEquals("30d,64MiB", History.DEFAULT.on(data()).text());

        StoredLimits.store(new History(Duration.ofDays(365), 4L << 30), data());

        assertEquals("365d,4GiB", History.DEFAULT.on(data()).text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1440000 107", "1440000 1000000\n", "\u00ff\u0000"})
    void shouldDeleteNothingByLimitsThatCannotBeRead(String damaged) throws IOException {
        Files.writeString(data().historyLimits(), damaged);

        History limits = History.DEFAULT.on(data());
        StoredLimits.store(limits, data());

        assertFalse(limits.isBelow(LONG));
        assertTrue(StoredLimits.isUnknown(History.DEFAULT.on(data())));
        assertTrue(StoredLimits.isUnknown(History.DEFAULT.withBytes(1 << 30).on(data())));
        assertFalse(StoredLimits.isUnknown(LONG.on(data())));
    }

    private DataDirectory data() {
        return new DataDirectory(directory);
    }
}
