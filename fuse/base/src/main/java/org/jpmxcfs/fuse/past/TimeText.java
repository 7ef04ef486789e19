package org.jpmxcfs.fuse.past;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses past times as people write them. A time of day is in the given zone; seconds are optional.
 */
public record TimeText(InstantSource clock, ZoneId zone) {
    /** The valid forms, for messages and help. */
    public static final String FORMS =
            "'2026-11-22 15:04', 'yesterday 9:00', 'monday', '2 hours ago', '2h' (s, m, h, d, w), 'last week' or 'now'";

    private static final Pattern AGO =
            Pattern.compile("-?(\\d{1,6}|an?|last)\\s*([a-z]+?)s?(?:\\s+ago)?");
    private static final DateTimeFormatter TIME_OF_DAY =
            new DateTimeFormatterBuilder()
                    .appendValue(ChronoField.HOUR_OF_DAY, 1, 2, java.time.format.SignStyle.NEVER)
                    .appendPattern(":mm[:ss]")
                    .appendFraction(ChronoField.MILLI_OF_SECOND, 0, 3, true)
                    .toFormatter(Locale.ROOT);

    private static final DateTimeFormatter TWELVE_HOURS =
            new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .appendPattern("h[:mm][ ]a")
                    .toFormatter(Locale.US);

    private static final DateTimeFormatter PRESENT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss zzz", Locale.ROOT);

    /** A day without a time means its beginning, a time without a day the last one. */
    public Instant parse(String text) {
        Instant time = any(text);
        Instant now = clock.instant();
        if (time.isAfter(now)) {
            throw new IllegalArgumentException(
                    "'%s' is in the future: it is %s now; give a past time"
                            .formatted(text, PRESENT.format(now.atZone(zone))));
        }
        return time;
    }

    private Instant any(String text) {
        // A period stands for its beginning, and nobody would want to miss an early change.
        String plain = text.strip().toLowerCase(Locale.ROOT).replace("this morning", "today");
        return relative(plain)
                .or(() -> parsed(text.strip(), t -> OffsetDateTime.parse(t).toInstant()))
                .or(() -> local(plain))
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        "'" + text + "' is not a time: write " + FORMS));
    }

    private Optional<Instant> relative(String text) {
        if (text.equals("now")) {
            return Optional.of(clock.instant());
        }
        Matcher ago = AGO.matcher(text);
        if (!ago.matches()) {
            return Optional.empty();
        }
        long count = Character.isDigit(ago.group(1).charAt(0)) ? Long.parseLong(ago.group(1)) : 1;
        ChronoUnit unit =
                switch (ago.group(2)) {
                    case "s", "sec", "second" -> ChronoUnit.SECONDS;
                    case "m", "min", "minute" -> ChronoUnit.MINUTES;
                    case "h", "hour" -> ChronoUnit.HOURS;
                    case "d", "day" -> ChronoUnit.DAYS;
                    case "w", "week" -> ChronoUnit.WEEKS;
                    case "month" -> ChronoUnit.MONTHS;
                    case "year" -> ChronoUnit.YEARS;
                    default -> null;
                };
        if (unit == null) {
            return Optional.empty();
        }
        // Up to a week, a day is 24 hours, also if the clocks are changed meanwhile.
        return Optional.of(
                unit.compareTo(ChronoUnit.WEEKS) > 0
                        ? clock.instant().atZone(zone).minus(count, unit).toInstant()
                        : clock.instant().minus(unit.getDuration().multipliedBy(count)));
    }

    // The forms "DAY TIME", "DAY" and "TIME", with a blank or a T between day and time.
    // A day may be one of the week; "last monday" is never today.
    private Optional<Instant> local(String text) {
        boolean isBefore = text.startsWith("last ");
        String[] words = text.replaceFirst("^last\\s+", "").split("\\s+|(?<=\\d)t(?=\\d)", 2);
        Optional<LocalTime> time =
                words.length == 1 ? Optional.of(LocalTime.MIN) : timeOfDay(words[1]);
        Optional<DayOfWeek> dayOfWeek = dayOfWeek(words[0]);
        if (dayOfWeek.isPresent()) {
            LocalDate latest = isBefore ? today().minusDays(1) : today();
            LocalDate date = latest.with(TemporalAdjusters.previousOrSame(dayOfWeek.get()));
            return time.map(t -> last(date.atTime(t), 7));
        }
        return day(isBefore ? text : words[0])
                .flatMap(date -> time.map(t -> instant(date.atTime(t))))
                .or(() -> timeOfDay(text).map(t -> last(today().atTime(t), 1)));
    }

    /** A local time, or that many days before if it is in the future. */
    private Instant last(LocalDateTime time, int days) {
        Instant next = instant(time);
        return next.isAfter(clock.instant()) ? instant(time.minusDays(days)) : next;
    }

    private static Optional<DayOfWeek> dayOfWeek(String word) {
        return Stream.of(DayOfWeek.values())
                .filter(
                        day ->
                                word.equalsIgnoreCase(day.name())
                                        || word.equalsIgnoreCase(day.name().substring(0, 3)))
                .findFirst();
    }

    private Optional<LocalDate> day(String word) {
        return switch (word) {
            case "today" -> Optional.of(today());
            case "yesterday" -> Optional.of(today().minusDays(1));
            default -> parsed(word, LocalDate::parse);
        };
    }

    private LocalDate today() {
        return LocalDate.ofInstant(clock.instant(), zone);
    }

    private Instant instant(LocalDateTime time) {
        return time.atZone(zone).toInstant();
    }

    private static Optional<LocalTime> timeOfDay(String word) {
        return parsed(word, w -> LocalTime.parse(w, TIME_OF_DAY))
                .or(() -> parsed(word, w -> LocalTime.parse(w, TWELVE_HOURS)));
    }

    private static <T> Optional<T> parsed(String text, Function<String, T> parser) {
        try {
            return Optional.of(parser.apply(text));
        } catch (DateTimeParseException other) {
            return Optional.empty();
        }
    }
}
