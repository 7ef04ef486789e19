package org.jpmxcfs.fuse.past;

import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import org.jpmxcfs.fuse.files.EntryText;
import org.jpmxcfs.materializer.history.PathChange;

/**
 * A moment of the history: after an entry, after the last entry at a time, or after a named change.
 * Only the view knows names, so {@code HistoryReader.resolve} must replace one before it is used.
 *
 * @param isNow whether it is after the newest entry, whatever time the clock has given that
 */
public record Moment(
        OptionalLong asIndex,
        Optional<Instant> asTime,
        Optional<ChangeName> asName,
        boolean isNow) {
    public static Moment after(long index) {
        return new Moment(OptionalLong.of(index), Optional.empty(), Optional.empty(), false);
    }

    public static Moment after(ChangeName change) {
        return new Moment(OptionalLong.empty(), Optional.empty(), Optional.of(change), false);
    }

    /** The moment after the last entry at a time. */
    public static Moment at(Instant time) {
        return new Moment(OptionalLong.empty(), Optional.of(time), Optional.empty(), false);
    }

    /** The moment after a change, given by its number or its name; empty for another text. */
    public static Optional<Moment> parseChange(String text) {
        return text.matches("(%s)?\\d{1,18}".formatted(EntryText.PREFIX))
                ? Optional.of(after(Long.parseLong(text.replace(EntryText.PREFIX, ""))))
                : ChangeName.parse(text).map(Moment::after);
    }

    /** Parses an index, the name of a change, or a {@linkplain TimeText time}. */
    public static Moment parse(String text, InstantSource clock, ZoneId zone) {
        if (TimeText.isNow(text)) {
            return new Moment(
                    OptionalLong.empty(), Optional.of(clock.instant()), Optional.empty(), true);
        }
        return parseChange(text).orElseGet(() -> at(new TimeText(clock, zone).parse(text)));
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
