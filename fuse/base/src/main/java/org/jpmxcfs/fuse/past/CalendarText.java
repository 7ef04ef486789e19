package org.jpmxcfs.fuse.past;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAdjusters;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses a day, a time of day, or both, as people write and programs print them.
 *
 * <p>The form of a word tells its field, so their order is free: {@code Sun Nov 22 03:04:05 PM CET
 * 2026} and {@code Sun, 22 Nov 2026 15:04:05 +0100} need no pattern each.
 */
final class CalendarText {
    /** A word belongs to the first field that it matches. */
    private enum Field {
        LAST("last"),
        NEAR_DAY("today|yesterday"),
        WEEKDAY(namesOf(DayOfWeek.values())),
        MONTH(namesOf(Month.values()) + "|sept"),
        DATE("(\\d{4}-)?\\d\\d-\\d\\d"),
        YEAR("\\d{4}"),
        DAY("\\d\\d?"),
        CLOCK("\\d\\d?(:[\\d:.]+|(:[\\d:.]+)?[ap]m)"),
        // Java prints a zone without a name as GMT+03:00. GMT+3 would mean the opposite in POSIX.
        ZONE("[+-][\\d:]+|gmt[+-]\\d\\d:\\d\\d|z|[a-z]{3,5}");

        private final Pattern form;

        Field(String form) {
            this.form = Pattern.compile(form);
        }
    }

    private static final DateTimeFormatter HOURS_24 = clock("H:mm", "");
    private static final DateTimeFormatter HOURS_12 = clock("h[:mm]", "a");
    private static final DateTimeFormatter ZONE_NAME =
            DateTimeFormatter.ofPattern("zzz", Locale.US);

    /**
     * A date without a year that is at most this far ahead is a mistake, and not last year's.
     * {@code history} omits the year for 300 days.
     */
    private static final int MONTHS_AHEAD_MAX = 2;

    private final String text;
    private final ZonedDateTime now;
    private final Optional<Instant> start; // of the period that the text ends
    private final Map<Field, String> fields = new EnumMap<>(Field.class);

    private CalendarText(String text, ZonedDateTime now, Optional<Instant> start) {
        this.start = start;
        this.text = text;
        this.now = now;
    }

    /**
     * Empty if the text is no such time.
     *
     * @param now in the zone of a time that names none
     * @param start a time without a date is not before this one, even if it is in the future then
     * @throws IllegalArgumentException if it is ambiguous, or contradicts itself
     */
    static Optional<Instant> parse(String text, ZonedDateTime now, Optional<Instant> start) {
        try {
            return Optional.of(new CalendarText(text, now, start).read());
        } catch (DateTimeException noTime) {
            return Optional.empty();
        }
    }

    private Instant read() {
        for (String word : words()) {
            if (word.matches("\\d\\d?([/.-])\\d\\d?\\1\\d{2,4}|\\d\\d?/\\d\\d?")) {
                throw refusal("is ambiguous in the order of day and month: write YYYY-MM-DD");
            }
            Optional<Field> field =
                    Stream.of(Field.values())
                            .filter(it -> it.form.matcher(word).matches())
                            .findFirst();
            require(field.isPresent() && fields.put(field.get(), word) == null);
        }
        require(fields.containsKey(Field.CLOCK) || !fields.containsKey(Field.ZONE));
        Duration sinceMidnight = sinceMidnight(fields.remove(Field.CLOCK));
        if (fields.containsKey(Field.DATE) || fields.containsKey(Field.MONTH)) {
            Optional<String> zone = Optional.ofNullable(fields.remove(Field.ZONE));
            LocalDateTime time = date().atStartOfDay().plus(sinceMidnight);
            return zone.map(name -> inZone(time, name)).orElseGet(() -> local(time));
        }
        return local(recent(sinceMidnight));
    }

    /** Separates the fields that logs and file names join. */
    private List<String> words() {
        String spaced =
                text.strip()
                        .toLowerCase(Locale.ROOT)
                        // A period stands for its beginning: nobody wants to miss an early change.
                        .replace("this morning", "today")
                        .replace("noon", "12:00")
                        .replace("midnight", "0:00")
                        .replaceAll("[\u00a0\u202f]", " ") // as browsers print times
                        .replaceFirst("^\\[(.*)]$", "$1")
                        // The logs of pveproxy and of the firewall have the day first.
                        .replaceFirst("^(\\d\\d)/(\\d\\d)/(\\d{4}):", "$3-$2-$1 ")
                        .replaceFirst("^(\\d\\d)/([a-z]{3})/(\\d{4}):", "$1 $2 $3 ")
                        // The names of backups.
                        .replaceFirst(
                                "^(\\d{4})[-_]?(\\d\\d)[-_]?(\\d\\d)[-t](\\d\\d)_?(\\d\\d)_?(\\d\\d)",
                                "$1-$2-$3 $4:$5:$6")
                        .replaceFirst("(?<=\\d)[t_](?=\\d)", " ")
                        .replaceFirst("(?<=:\\d\\d),(?=\\d)", ".")
                        .replaceFirst("(:[\\d.]+)(?=[z+-])", "$1 ")
                        .replaceFirst("(?<=\\d)\\s(?=[ap]m\\b)", "");
        return List.of(spaced.split(",?\\s+", -1));
    }

    /** Without a time, a day means its beginning. */
    private static Duration sinceMidnight(String clock) {
        if (clock == null) {
            return Duration.ZERO;
        }
        LocalTime time = LocalTime.parse(clock, clock.endsWith("m") ? HOURS_12 : HOURS_24);
        return clock.startsWith("24:") ? Duration.ofDays(1) : Duration.ofNanos(time.toNanoOfDay());
    }

    private LocalDate date() {
        String weekday = fields.remove(Field.WEEKDAY);
        LocalDate date;
        if (has(Field.DATE)) {
            String word = fields.get(Field.DATE);
            date =
                    word.matches("\\d{4}.*")
                            ? LocalDate.parse(word)
                            : withYear(MonthDay.parse("--" + word));
        } else {
            String year = fields.remove(Field.YEAR);
            require(has(Field.MONTH, Field.DAY));
            Month month = named(Month.values(), fields.get(Field.MONTH));
            int day = Integer.parseInt(fields.get(Field.DAY));
            date =
                    year == null
                            ? withYear(MonthDay.of(month, day))
                            : LocalDate.of(Integer.parseInt(year), month, day);
        }
        if (weekday != null && named(DayOfWeek.values(), weekday) != date.getDayOfWeek()) {
            throw refusal("has the wrong weekday for %s: correct it or omit it".formatted(date));
        }
        return date;
    }

    private LocalDate withYear(MonthDay day) {
        LocalDate latest = now.toLocalDate().plusMonths(MONTHS_AHEAD_MAX);
        int year = latest.getYear() - (day.isAfter(MonthDay.from(latest)) ? 1 : 0);
        return LocalDate.of(year, day.getMonth(), day.getDayOfMonth());
    }

    /** A time without a date is the last one; "last monday" is never today. */
    private LocalDateTime recent(Duration sinceMidnight) {
        LocalDateTime today = now.toLocalDate().atStartOfDay();
        if (has(Field.NEAR_DAY)) {
            return today.minusDays(fields.containsValue("today") ? 0 : 1).plus(sinceMidnight);
        }
        if (fields.isEmpty()) {
            return past(today.plus(sinceMidnight), 1);
        }
        require(has(Field.WEEKDAY) || has(Field.LAST, Field.WEEKDAY));
        DayOfWeek weekday = named(DayOfWeek.values(), fields.get(Field.WEEKDAY));
        LocalDateTime latest = today.minusDays(fields.containsKey(Field.LAST) ? 1 : 0);
        return past(latest.with(TemporalAdjusters.previousOrSame(weekday)).plus(sinceMidnight), 7);
    }

    /** A local time, or that many days before if it is in the future. */
    private LocalDateTime past(LocalDateTime time, int days) {
        LocalDateTime last = time.atZone(now.getZone()).isAfter(now) ? time.minusDays(days) : time;
        Instant instant = last.atZone(now.getZone()).toInstant();
        return start.filter(it -> !instant.isAfter(it)).isPresent() ? last.plusDays(days) : last;
    }

    /** When the clocks are set back, an hour occurs twice. Midnight still begins its day. */
    private Instant local(LocalDateTime time) {
        ZonedDateTime first = time.atZone(now.getZone());
        ZonedDateTime second = first.withLaterOffsetAtOverlap();
        if (!second.equals(first)
                && !second.isAfter(now)
                && !time.toLocalTime().equals(LocalTime.MIDNIGHT)) {
            throw refusal(
                    "is ambiguous, as the clocks were set back: write %s or %s"
                            .formatted(first.toOffsetDateTime(), second.toOffsetDateTime()));
        }
        return first.toInstant();
    }

    /** A name such as CST has several meanings, of which that of the local zone is preferred. */
    private Instant inZone(LocalDateTime time, String zone) {
        String name = zone.toUpperCase(Locale.ROOT);
        if (name.matches("(GMT)?[+-].*|Z|UTC|GMT")) {
            return time.atZone(ZoneId.of(name)).toInstant();
        }
        List<ZoneOffset> offsets = offsets(Stream.of(now.getZone()), time, name);
        if (offsets.isEmpty()) {
            offsets = offsets(ZoneId.getAvailableZoneIds().stream().map(ZoneId::of), time, name);
        }
        if (offsets.size() != 1) {
            throw refusal(
                    "has an %s time zone: write an offset, such as +0100"
                            .formatted(offsets.isEmpty() ? "unknown" : "ambiguous"));
        }
        return time.toInstant(offsets.getFirst());
    }

    /** The offsets of those zones that have a name at a time. */
    private static List<ZoneOffset> offsets(Stream<ZoneId> zones, LocalDateTime time, String name) {
        return zones.map(time::atZone)
                .flatMap(first -> Stream.of(first, first.withLaterOffsetAtOverlap()))
                .filter(zoned -> ZONE_NAME.format(zoned).equalsIgnoreCase(name))
                .map(ZonedDateTime::getOffset)
                .distinct()
                .toList();
    }

    /** Whether exactly these fields are left. */
    private boolean has(Field... left) {
        return fields.keySet().equals(Set.of(left));
    }

    private void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new DateTimeException(text);
        }
    }

    private IllegalArgumentException refusal(String reason) {
        return new IllegalArgumentException("'" + text + "' " + reason);
    }

    private static DateTimeFormatter clock(String beforeSeconds, String afterSeconds) {
        return new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .appendPattern(beforeSeconds + "[:ss]")
                .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                .appendPattern(afterSeconds)
                .toFormatter(Locale.US);
    }

    /** A pattern for English names, whole or in three letters. */
    private static String namesOf(Enum<?>[] constants) {
        return Stream.of(constants)
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .map(name -> name + "|" + name.substring(0, 3))
                .collect(Collectors.joining("|"));
    }

    private static <E extends Enum<E>> E named(E[] constants, String word) {
        return Stream.of(constants)
                .filter(constant -> constant.name().startsWith(word.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow();
    }
}
