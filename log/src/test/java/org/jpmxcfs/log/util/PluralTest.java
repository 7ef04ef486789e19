package org.jpmxcfs.log.util;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluralTest {
    @ParameterizedTest
    @CsvSource({
        "0, guest, 0 guests",
        "1, guest, 1 guest",
        "1, entry, 1 entry",
        "2, newer entry, 2 newer entries",
        "2, key, 2 keys"
    })
    void shouldAgreeWithTheCount(long count, String noun, String expected) {
        assertEquals(expected, Plural.of(count, noun));
    }
}
