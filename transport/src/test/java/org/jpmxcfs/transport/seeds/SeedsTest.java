package org.jpmxcfs.transport.seeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SeedsTest {
    @Test
    void shouldNameTheSeedThatFailsWhicheverThreadPlaysIt() {
        for (long failing : LongStream.range(100, 200).toArray()) {
            LongConsumer play = seed -> Violation.unless(seed != failing, "two leaders");

            AssertionError failure =
                    assertThrows(AssertionError.class, () -> Seeds.play(100, 100, play));

            assertEquals("seed " + failing + " fails: two leaders", failure.getMessage());
        }
    }
}
