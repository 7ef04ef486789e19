package org.jpmxcfs.fuse.past;

import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.materializer.history.PathChange;

/**
 * A moment of the history: after an entry, after the last entry at a time, or after a named change.
 * Only the view knows names, so {@code HistoryReader.resolve} must replace one before it is used.
 *
 * @param isNow whether it is after the newest entry, whatever time the clock has given that
 * @param vagueText the typed text, if it may mean another moment: a number that may be a time of
 *     day, or a time that is still ahead today
 */
public record Moment(
        OptionalLong asIndex,
        Optional<Instant> asTime,
        Optional<ChangeName> asName,
        boolean isNow,
        Optional<String> vagueText) {
    public static Moment after(long index) {
        return new Moment(
                OptionalLong.of(index),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty());
    }

    public static Moment after(ChangeName change) {
        return new Moment(
                OptionalLong.empty(),
                Optional.empty(),
                Optional.of(change),
                false,
                Optional.empty());
    }

    /** The moment after the last entry at a time. */
    public static Moment at(Instant time) {
        return new Moment(
                OptionalLong.empty(), Optional.of(time), Optional.empty(), false, Optional.empty());
    }

    /** The moment after a change, given by its number or its name; empty for another text. */
    public static Optional<Moment> parseChange(String text) {
        return text.matches("(%s)?\\d{1,18}".formatted(EntryArgument.PREFIX))
                ? Optional.of(after(Long.parseLong(text.replace(EntryArgument.PREFIX, ""))))
                : ChangeName.parse(text).map(Moment::after);
    }

    /** Parses an index, the name of a change, or a {@linkplain TimeText time}. */
    public static Moment parse(String text, InstantSource clock, ZoneId zone) {
        if (TimeText.isNow(text)) {
            return new Moment(
                    OptionalLong.empty(),
                    Optional.of(clock.instant()),
                    Optional.empty(),
                    true,
                    Optional.empty());
        }
        TimeText times = new TimeText(clock, zone);
        Moment moment = parseChange(text).orElseGet(() -> at(times.parse(text)));
        boolean isVague =
                moment.asTime.isPresent()
                        ? times.isAheadToday(text)
                        : TimeText.mayBeTimeOfDay(text);
        return new Moment(
                moment.asIndex,
                moment.asTime,
                moment.asName,
                false,
                Optional.of(text).filter(_ -> isVague));
    }

    public boolean includes(PathChange change) {
        return asTime.map(time -> change.timeMillis() <= time.toEpochMilli())
                .orElseGet(() -> change.index() <= asIndex.getAsLong());
    }

    /** This entry, or the one that {@code ofTime} gives for the time in milliseconds since 1970. */
    public long entry(LongUnaryOperator ofTime) {
        return asTime.map(time -> ofTime.applyAsLong(time.toEpochMilli()))
                .orElseGet(asIndex::getAsLong);
    }
}
