package org.jpmxcfs.fuse.past;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeTextTest {
    // 15:04:05 in Vienna, which is an hour ahead of UTC in winter.
    private static final Instant NOW = Instant.parse("2026-11-22T14:04:05.678Z");

    private final TimeText vienna =
            new TimeText(InstantSource.fixed(NOW), ZoneId.of("Europe/Vienna"));

    @ParameterizedTest
    @CsvSource({
        "now, 2026-11-22T14:04:05.678Z",
        "9am, 2026-11-22T08:00:00Z",
        "yesterday 9:30 PM, 2026-11-21T20:30:00Z",
        "this morning, 2026-11-21T23:00:00Z",
        "-90s, 2026-11-22T14:02:35.678Z",
        "-30m, 2026-11-22T13:34:05.678Z",
        "-2h, 2026-11-22T12:04:05.678Z",
        "-3d, 2026-11-19T14:04:05.678Z",
        "-1w, 2026-11-15T14:04:05.678Z",
        "2h, 2026-11-22T12:04:05.678Z",
        "90s, 2026-11-22T14:02:35.678Z",
        "2 hours ago, 2026-11-22T12:04:05.678Z",
        "an hour ago, 2026-11-22T13:04:05.678Z",
        "10 min, 2026-11-22T13:54:05.678Z",
        "1 second ago, 2026-11-22T14:04:04.678Z",
        "last week, 2026-11-15T14:04:05.678Z",
        "3 weeks ago, 2026-11-01T14:04:05.678Z",
        "last month, 2026-10-22T13:04:05.678Z",
        "friday, 2026-11-19T23:00:00Z",
        "Fri 9:00, 2026-11-20T08:00:00Z",
        "last monday, 2026-11-15T23:00:00Z",
        "sunday, 2026-11-21T23:00:00Z",
        "sunday 18:00, 2026-11-15T17:00:00Z",
        "last sunday, 2026-11-14T23:00:00Z",
        "2026-11-22 15:04, 2026-11-22T14:04:00Z",
        "2026-11-22 15:04:05, 2026-11-22T14:04:05Z",
        "2026-11-22 15:04:05.678, 2026-11-22T14:04:05.678Z",
        "2026-11-22T15:04:05, 2026-11-22T14:04:05Z",
        "2026-07-01 15:04, 2026-07-01T13:04:00Z",
        "2026-11-22T13:04:05Z, 2026-11-22T13:04:05Z",
        "2026-11-22T14:04:05.678Z, 2026-11-22T14:04:05.678Z",
        "2026-11-22T08:04:05-05:00, 2026-11-22T13:04:05Z",
        "2026-11-22, 2026-11-21T23:00:00Z",
        "today 9:00, 2026-11-22T08:00:00Z",
        "Today 09:00:01, 2026-11-22T08:00:01Z",
        "yesterday 9:00, 2026-11-21T08:00:00Z",
        "yesterday, 2026-11-20T23:00:00Z",
        "today, 2026-11-21T23:00:00Z",
        "'  9:00 ', 2026-11-22T08:00:00Z",
        "15:05, 2026-11-21T14:05:00Z",
    })
    void shouldReadTimesAsPeopleWriteThem(String text, Instant expected) {
        // when
        Instant time = vienna.parse(text);

        // then
        assertEquals(expected, time);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"2026-11-22 15:05", "today 15:05", "2026-11-23", "2026-11-22T15:04:05Z"})
    void shouldRejectTheFutureAndNameThePresent(String text) {
        // when
        IllegalArgumentException refusal =
                assertThrows(IllegalArgumentException.class, () -> vienna.parse(text));

        // then
        assertEquals(
                "'"
                        + text
                        + "' is in the future: it is 2026-11-22 15:04:05 CET now; give a past time",
                refusal.getMessage());
    }

    // On this day the clocks of Vienna go from 2:00 to 3:00, so 2:30 never was.
    @Test
    void shouldTakeTheNextTimeIfTheClocksSkipOne() {
        // when
        Instant time = vienna.parse("2026-03-29 02:30");

        // then
        assertEquals(Instant.parse("2026-03-29T01:30:00Z"), time);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "tomorrow",
                "2 moons",
                "monday or so",
                "-2",
                "-2y",
                "-9999999h",
                "9",
                "25:00",
                "9:60",
                "2026-13-01 9:00",
                "2026-02-30 9:00",
                "yesterday at nine",
                "2026-11-22 15:04 UTC"
            })
    void shouldRejectAnInvalidTimeAndListTheValidForms(String text) {
        // when
        IllegalArgumentException refusal =
                assertThrows(IllegalArgumentException.class, () -> vienna.parse(text));

        // then
        assertEquals("'" + text + "' is not a time: write " + TimeText.FORMS, refusal.getMessage());
    }
}
