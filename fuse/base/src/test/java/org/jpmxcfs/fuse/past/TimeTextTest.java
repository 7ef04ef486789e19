package org.jpmxcfs.fuse.past;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Set;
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
        "yesterday noon, 2026-11-21T11:00:00Z",
        "2026-11-21 midnight, 2026-11-20T23:00:00Z",
        "yesterday, 2026-11-20T23:00:00Z",
        "today, 2026-11-21T23:00:00Z",
        "'  9:00 ', 2026-11-22T08:00:00Z",
        "15:05, 2026-11-21T14:05:00Z",
        "yesterday 24:00, 2026-11-21T23:00:00Z",
        "1h30m, 2026-11-22T12:34:05.678Z",
        "1 d 2 H ago, 2026-11-21T12:04:05.678Z",
        "5ms, 2026-11-22T14:04:05.673Z",
        "-2y, 2024-11-22T14:04:05.678Z",
    })
    void shouldReadTimesAsPeopleWriteThem(String text, Instant expected) {
        // when
        Instant time = vienna.parse(text);

        // then
        assertEquals(expected, time);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-11-22 15:05",
                "today 15:05",
                "2026-11-23",
                "2026-11-22T15:04:05Z",
                "11-22 15:05",
                "Jan 2 9:00"
            })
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "11-08 21:04:05", // history
                "Nov 08 21:04:05", // journalctl
                "Nov  8 21:04:05.000000",
                "Sun 2026-11-08 21:04:05 CET",
                "2026-11-08T21:04:05+0100",
                "1794168245.000000",
                "Sun Nov  8 21:04:05 CET 2026", // date
                "Sun Nov  8 09:04:05 PM CET 2026",
                "Sun 08 Nov 2026 08:04:05 PM UTC",
                "Sun Nov  8 17:04:05 -03 2026",
                "Mon Nov  9 05:04:05 JST 2026",
                "Sun, 08 Nov 2026 21:04:05 +0100",
                "2026-11-08 15:04:05-05:00",
                "2026-11-08T21:04:05,000000000+01:00",
                "@1794168245",
                "08/11/2026:21:04:05 +0100", // pveproxy
                "[08/11/2026:22:04:05 +0200]",
                "08/Nov/2026:21:04:05 +0100", // the firewall
                "2026-11-08_21:04:05", // pvesr
                "2026_11_08-21_04_05", // vzdump
                "20261108T200405Z", // node backup
            })
    void shouldReadTimesAsProgramsPrintThem(String text) {
        assertEquals(Instant.parse("2026-11-08T20:04:05Z"), vienna.parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "2027-01-02T00:00:00Z, 12-27 23:00, 2026-12-27T23:00:00Z",
        "2027-01-02T00:00:00Z, 03-08 0:01, 2026-03-08T00:01:00Z",
        "2026-12-27T00:00:00Z, Mar 2, 2026-03-02T00:00:00Z",
        "2028-12-01T00:00:00Z, 02-29 9:00, 2028-02-29T09:00:00Z"
    })
    void shouldFindTheYearOfADateThatHistoryPrintsWithout(
            Instant now, String text, Instant expected) {
        assertEquals(
                expected, new TimeText(InstantSource.fixed(now), ZoneId.of("UTC")).parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "Europe/Vienna, 2026-10-25 02:30 CEST, 2026-10-25T00:30:00Z",
        "Europe/Vienna, 2026-10-25 02:30 CET, 2026-10-25T01:30:00Z",
        "America/Chicago, 2026-11-20 12:00 CST, 2026-11-20T18:00:00Z",
        "Asia/Shanghai, 2026-11-20 12:00 CST, 2026-11-20T04:00:00Z",
        "America/Havana, 2026-11-01, 2026-11-01T04:00:00Z"
    })
    void shouldResolveByTheLocalZone(ZoneId zone, String text, Instant expected) {
        assertEquals(expected, new TimeText(InstantSource.fixed(NOW), zone).parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "Asia/Tokyo, 2026-11-22 23:04:05 JST",
        "Pacific/Auckland, 2026-11-23 03:04:05 NZDT",
        "America/Los_Angeles, 2026-11-22 06:04:05 PST",
        "Etc/GMT+3, 2026-11-22 11:04:05 GMT-03:00",
        "UTC, 2026-11-22 14:04:05 UTC"
    })
    void shouldNameTheZoneOfATime(ZoneId zone, String expected) {
        assertEquals(expected, TimeText.withZone(NOW.toEpochMilli(), zone));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-01-15T12:00:00Z", "2026-07-15T12:00:00Z"})
    void shouldReadWhatItPrintsInEachZone(Instant time) {
        Set<String> zoneIds = ZoneId.getAvailableZoneIds();
        assertTrue(zoneIds.contains("Pacific/Chatham"));

        for (String zoneId : zoneIds) {
            ZoneId zone = ZoneId.of(zoneId);
            String printed = TimeText.withZone(time.toEpochMilli(), zone);

            assertEquals(time, new TimeText(InstantSource.fixed(NOW), zone).parse(printed), zoneId);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2M, write 2min or 2months",
        "-1h 2M ago, write 2min or 2months",
        "01/02/2026, order of day and month",
        "01/02/2026 9:00, order of day and month",
        "1.2.26, order of day and month",
        "2026-10-25 02:30, write 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00",
        "2026-11-20 12:00 CST, ambiguous time zone",
        "2026-11-20 12:00 XYZ, unknown time zone",
        "Mon Nov 22 9:00, weekday"
    })
    void shouldNotGuess(String text, String reason) {
        String message =
                assertThrows(IllegalArgumentException.class, () -> vienna.parse(text)).getMessage();

        assertTrue(message.contains(reason), message);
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
                "1h30",
                "-99999999h",
                "9",
                "25:00",
                "9:60",
                "2026-13-01 9:00",
                "2026-02-30 9:00",
                "yesterday at nine",
                "15:04 UTC",
                "2026-11-22 15:04 +25",
                "2026-11-21 15:04 GMT+3",
                "2026-11-21 2026",
                "Nov 2026",
                "2026-11-21 afternoon",
                "Nov 21 22",
                "Nov 21 9:00 10:00",
                "22-11 9:00",
                "02-29 9:00",
                "yesterday 9",
                "last 9:00",
                "13pm"
            })
    void shouldRejectAnInvalidTimeAndListTheValidForms(String text) {
        // when
        IllegalArgumentException refusal =
                assertThrows(IllegalArgumentException.class, () -> vienna.parse(text));

        // then
        assertEquals("'" + text + "' is not a time: write " + TimeText.FORMS, refusal.getMessage());
    }
}
