package org.jpmxcfs.fuse.past;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A duration as all options take it: {@code 90s}, {@code 10 minutes}, {@code 1h30m}.
 *
 * @param months the part whose length depends on the calendar
 * @param exact the rest, in which a day is 24 hours, also if the clocks are changed meanwhile
 */
public record DurationText(long months, Duration exact) {
    // The limits on digits and terms keep every sum within a long of milliseconds.
    private static final Pattern TERM = Pattern.compile("0*(\\d{1,7})\\s*([A-Za-z]+)\\s*");
    private static final Pattern TERMS = Pattern.compile("(?>" + TERM + "){1,8}");

    private static final Map<String, ChronoUnit> UNITS =
            Map.of(
                    "ms|msecs?|milliseconds?", ChronoUnit.MILLIS,
                    "(s|sec|second)s?", ChronoUnit.SECONDS,
                    "m|mins?|minutes?", ChronoUnit.MINUTES,
                    "(h|hr|hour)s?", ChronoUnit.HOURS,
                    "(d|day)s?", ChronoUnit.DAYS,
                    "(w|week)s?", ChronoUnit.WEEKS,
                    "months?", ChronoUnit.MONTHS,
                    "y|years?", ChronoUnit.YEARS);

    /**
     * Empty if the text is no duration.
     *
     * @throws IllegalArgumentException for the unit {@code M}, which is months to systemd and
     *     minutes to others
     */
    public static Optional<DurationText> parse(String text) {
        if (!TERMS.matcher(text.strip()).matches()) {
            return Optional.empty();
        }
        long months = 0;
        Duration exact = Duration.ZERO;
        for (MatchResult term : TERM.matcher(text).results().toList()) {
            long count = Long.parseLong(term.group(1));
            if (term.group(2).equals("M")) {
                throw new IllegalArgumentException(
                        "'%s' is ambiguous: write %dmin or %dmonths"
                                .formatted(term.group().strip(), count, count));
            }
            Optional<ChronoUnit> unit = unit(term.group(2).toLowerCase(Locale.ROOT));
            if (unit.isEmpty()) {
                return Optional.empty();
            }
            switch (unit.get()) {
                case YEARS -> months += 12 * count;
                case MONTHS -> months += count;
                default -> exact = exact.plus(unit.get().getDuration().multipliedBy(count));
            }
        }
        return Optional.of(new DurationText(months, exact));
    }

    private static Optional<ChronoUnit> unit(String word) {
        return UNITS.keySet().stream().filter(word::matches).findAny().map(UNITS::get);
    }

    /** A number of seconds as people read it: {@code 2 d 3 h}, never more than two units. */
    public static String format(long seconds) {
        long[] parts = {seconds / 86_400, seconds / 3_600 % 24, seconds / 60 % 60, seconds % 60};
        String[] units = {"d", "h", "min", "s"};
        for (int i = 0; i < parts.length - 1; i++) {
            if (parts[i] > 0) {
                String first = parts[i] + " " + units[i];
                return parts[i + 1] == 0 ? first : first + " " + parts[i + 1] + " " + units[i + 1];
            }
        }
        return seconds + " s";
    }

    /** Its length, with months of average length. */
    public Duration length() {
        return ChronoUnit.MONTHS.getDuration().multipliedBy(months).plus(exact);
    }

    Instant before(ZonedDateTime end) {
        return end.minusMonths(months).toInstant().minus(exact);
    }
}
