package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.jpmxcfs.log.chronicle.Damage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalVerdictTest {
    private static final long COVERED_INDEX = 10;

    @ParameterizedTest
    @CsvSource({
        "9, 10, false, COVERED",
        "9, 11, false, LOSS",
        "10, 10, false, LOSS",
        "10, 11, true, UNSYNCED_END",
        "9, 11, true, LOSS"
    })
    void shouldGiveUpNoSyncedEntryThatTheDatabaseLacks(
            long lastGoodIndex, long lostIndex, boolean afterPowerCut, JournalVerdict expected) {
        Damage damage =
                new Damage(
                        Damage.Kind.CHECKSUM,
                        Path.of("segment"),
                        lastGoodIndex,
                        lostIndex,
                        afterPowerCut);

        assertEquals(expected, JournalVerdict.of(damage, COVERED_INDEX));
    }
}
