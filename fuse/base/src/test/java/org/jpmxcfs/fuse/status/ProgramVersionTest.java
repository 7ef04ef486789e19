package org.jpmxcfs.fuse.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramVersionTest {
    @ParameterizedTest
    @CsvSource({
        "1.0.0+20261221093000.ffffffffff, 1.0.0+20270104120000.0000000000, true",
        "1.9.0+20270104120000.abcdef0123, 1.10.0+20261221093000.abcdef0123, true",
        "1.0+20270104120000, 1.0.1+20261221093000, true",
        "1.0.0, 1.0.0+20261221093000.abcdef0123.changed, true",
        "1.0.0+20261221093000.0000000000, 1.0.0+20261221093000.ffffffffff, false",
        "unknown, 1.0.0, false"
    })
    void shouldCompareByNumberAndThenByTime(String first, String second, boolean isOlder) {
        assertEquals(isOlder, ProgramVersion.isOlder(first, second));
        assertFalse(ProgramVersion.isOlder(second, first));
    }
}
