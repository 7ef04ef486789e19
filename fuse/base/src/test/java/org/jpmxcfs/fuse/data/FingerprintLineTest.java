package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lines are stored data: all versions must write and read them alike. */
class FingerprintLineTest {
    private static final String ID = "0f1e2d3c-4b5a-4978-8695-a4b3c2d1e0f9";
    private static final UUID JOURNAL = UUID.fromString(ID);
    private static final String CLOSED_WORDS = "closed " + ID + " 42 1800000000123456789 40960";
    private static final FingerprintLine CLOSED =
            new FingerprintLine(true, JOURNAL, 42, 1_800_000_000_123_456_789L, 40_960);

    @Test
    void shouldWriteAndReadTheStoredForm() {
        String closed = CLOSED_WORDS + " 2951dda5\n";
        String open = "open " + ID + " 7 0 0 36a724cc\n";

        assertEquals(closed, CLOSED.text());
        assertEquals(open, FingerprintLine.open(JOURNAL, 7).text());
        assertEquals(Optional.of(CLOSED), FingerprintLine.parse(closed));
        assertEquals(Optional.of(FingerprintLine.open(JOURNAL, 7)), FingerprintLine.parse(open));
    }

    @Test
    void shouldReadTheLineOfAVersionWithoutChecksums() {
        assertEquals(Optional.of(CLOSED), FingerprintLine.parse(CLOSED_WORDS + "\n"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                CLOSED_WORDS + " 0",
                "open " + ID + " 7 0",
                "open " + ID + " -7 0 0",
                "open ------------------------------------ 7 0 0",
                "closed " + ID + " 7 99999999999999999999 0"
            })
    void shouldTakeADamagedLineForNone(String text) {
        assertEquals(Optional.empty(), FingerprintLine.parse(text));
    }
}
