package org.jpmxcfs.fuse.past;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/**
 * Prints past times, and parses them as people write them and programs print them. A time that
 * names no zone is in the given one.
 */
public record TimeText(InstantSource clock, ZoneId zone) {
    /** The valid forms, for messages and help. */
    public static final String FORMS =
            "'2026-11-22 15:04', 'yesterday 9:00', 'monday', '2 hours ago', '1h30m', 'now', or a time as 'history', 'date' or a log prints it";

    /** Ends the help of an option that takes a time. */
    public static final String EXAMPLES = "such as '2026-11-22 15:04', 'yesterday 9:00' or -2h.";

    private static final DateTimeFormatter LOCAL =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    /**
     * Has the locale of {@link CalendarText}. In the root locale, Java 25 names no zone but UTC.
     */
    private static final DateTimeFormatter ZONED =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss z", Locale.US);

    /** Prints a time without its zone. */
    public static String local(long millis, ZoneId zone) {
        return LOCAL.format(Instant.ofEpochMilli(millis).atZone(zone));
    }

    /** Prints a time with the name of its zone, or with an offset such as {@code GMT+03:00}. */
    public static String withZone(long millis, ZoneId zone) {
        ZonedDateTime time = Instant.ofEpochMilli(millis).atZone(zone);
        String text = ZONED.format(time);
        // Java 25 calls a summer time GMT if it has a name only for the zone's winter time.
        boolean lacksOffset = text.endsWith("GMT") && time.getOffset().getTotalSeconds() != 0;
        return lacksOffset ? text + time.getOffset() : text;
    }

    /** Prints {@code from TIME to TIME}. A wrong clock may have put the start after the end. */
    public static String span(long fromMillis, long toMillis, ZoneId zone) {
        return "from %s to %s"
                .formatted(local(Math.min(fromMillis, toMillis), zone), withZone(toMillis, zone));
    }

    /** A day without a time means its beginning, a time without a day the last one. */
    public Instant parse(String text) {
        ZonedDateTime now = clock.instant().atZone(zone);
        Instant time =
                read(text, now)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "'" + text + "' is not a time: write " + FORMS));
        if (time.isAfter(now.toInstant())) {
            throw new IllegalArgumentException(
                    "'%s' is in the future: it is %s now; give a past time"
                            .formatted(text, withZone(now.toInstant().toEpochMilli(), zone)));
        }
        return time;
    }

    /**
     * As {@link #parse}, but a time without a date is the next one if the last is not after a
     * start.
     */
    public Instant parseEnd(String text, Instant start) {
        Instant last = parse(text);
        return CalendarText.parse(text, clock.instant().atZone(zone), Optional.of(start))
                .orElse(last);
    }

    /** Whether a text is a time, even one in the future. */
    public boolean isTime(String text) {
        try {
            return read(text, clock.instant().atZone(zone)).isPresent();
        } catch (IllegalArgumentException contradictory) {
            return false;
        }
    }

    /** Whether a time without a date has yet to come today, and so is read as an earlier day's. */
    boolean isAheadToday(String text) {
        ZonedDateTime now = clock.instant().atZone(zone);
        return !text.toLowerCase(Locale.ROOT).contains("last")
                && CalendarText.parse(text, now, Optional.of(now.toInstant()))
                        .map(next -> next.atZone(zone))
                        .filter(next -> next.isAfter(now))
                        .filter(next -> next.toLocalDate().equals(now.toLocalDate()))
                        .isPresent();
    }

    /** Whether a number is a time of day without its colon, such as 9, 930 or 0900. */
    static boolean mayBeTimeOfDay(String number) {
        return number.matches("([01]?\\d|2[0-3])([0-5]\\d)?");
    }

    /** The last time that such a number stands for. */
    public Instant lastTimeOfDay(String number) {
        int digits = Integer.parseInt(number) * (number.length() > 2 ? 1 : 100);
        ZonedDateTime now = clock.instant().atZone(zone);
        ZonedDateTime today = now.with(LocalTime.of(digits / 100, digits % 100));
        return (today.isAfter(now) ? today.minusDays(1) : today).toInstant();
    }

    private static Optional<Instant> read(String text, ZonedDateTime now) {
        return ago(text.strip(), now)
                .or(() -> sinceEpoch(text.strip()))
                .or(() -> CalendarText.parse(text, now, Optional.empty()));
    }

    static boolean isNow(String text) {
        return text.strip().equalsIgnoreCase("now");
    }

    private static Optional<Instant> ago(String text, ZonedDateTime now) {
        if (isNow(text)) {
            return Optional.of(now.toInstant());
        }
        String duration =
                text.replaceAll("(?i)^-|\\sago$", "")
                        .replaceFirst("(?i)^(an?|last)\\s*(?=[a-z])", "1");
        return DurationText.parse(duration).map(length -> length.before(now));
    }

    /** Seconds since 1970 need an at sign or a fraction, because a plain number is a change. */
    private static Optional<Instant> sinceEpoch(String text) {
        if (!text.matches("@\\d{1,12}(\\.\\d{1,9})?|\\d{10}\\.\\d{1,9}")) {
            return Optional.empty();
        }
        BigDecimal seconds = new BigDecimal(text.replace("@", ""));
        return Optional.of(Instant.ofEpochMilli(seconds.movePointRight(3).longValue()));
    }
}
