package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalInventory;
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
        JournalInventory.Gap gap =
                new JournalInventory.Gap(
                        Damage.Kind.CHECKSUM,
                        Path.of("segment"),
                        1,
                        100,
                        lastGoodIndex + 1,
                        lostIndex,
                        true,
                        afterPowerCut);

        assertEquals(expected, JournalVerdict.of(gap, COVERED_INDEX, 0));
    }
}
