package org.jpmxcfs.fuse.past;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.ZoneId;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZoneCheckTest {
    /** 2024-01-15 and 2024-07-15, each with an offset. */
    private static final String SAMPLES = "1705320000%s,1721044800%s,";

    @ParameterizedTest
    @CsvSource({
        "Europe/Berlin, +0100, +0200",
        "America/St_Johns, -0330, -0230",
        "Asia/Kathmandu, +0545, +0545",
        "UTC, +0000, -0000"
    })
    void shouldBeSilentIfTheOffsetsAgree(ZoneId zone, String winter, String summer) {
        assertEquals(Optional.empty(), ZoneCheck.warning(SAMPLES.formatted(winter, summer), zone));
    }

    @Test
    void shouldWarnIfOnlyTheOtherSeasonDiffers() {
        assertEquals(
                Optional.of(
                        "times differ from those of 'date': on 2024-07-15, Java's zone has the offset +0100, and the system's has +0200; set TZ to a name such as Europe/Berlin, or update Java"),
                ZoneCheck.warning(SAMPLES.formatted("+0100", "+0200"), ZoneId.of("GMT+01:00")));
    }
}
