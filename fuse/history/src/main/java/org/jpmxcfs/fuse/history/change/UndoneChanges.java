package org.jpmxcfs.fuse.history.change;

import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.past.TimeText;

/**
 * The changes that an undo has said to take back.
 *
 * @param names of the first few, for display only; not empty
 * @param count of all
 * @param sinceMillis the time of the oldest; null from an earlier release
 */
public record UndoneChanges(List<ChangeName> names, int count, Long sinceMillis) {
    private static final int NAMES_MAX = 3;

    public UndoneChanges {
        names = List.copyOf(names);
    }

    /** Of at least one change of the view. */
    public static UndoneChanges of(List<ChangeHead> changes) {
        return new UndoneChanges(
                changes.stream().flatMap(head -> head.name().stream()).limit(NAMES_MAX).toList(),
                changes.size(),
                changes.stream().map(ChangeHead::timeMillis).min(Long::compare).orElse(null));
    }

    /** Reads the form of {@link #encoded}. */
    public static UndoneChanges decode(String text) {
        List<Long> numbers = Stream.of(text.split(" ", -1)).map(Long::valueOf).toList();
        return new UndoneChanges(
                numbers.stream().skip(2).map(ChangeName::new).toList(),
                numbers.getFirst().intValue(),
                numbers.get(1) == 0 ? null : numbers.get(1));
    }

    /** As the view stores it: the count, the time or 0, and then the codes of the names. */
    public String encoded() {
        return count
                + " "
                + Objects.requireNonNullElse(sinceMillis, 0L)
                + names.stream().map(name -> " " + name.code()).collect(Collectors.joining());
    }

    /** The names; of many changes, their number and the time of the oldest. */
    @Override
    public String toString() {
        if (count > names.size() && sinceMillis != null) {
            return "%d changes since %s"
                    .formatted(count, TimeText.local(sinceMillis, ZoneId.systemDefault()));
        }
        String named = names.stream().map(ChangeName::toString).collect(Collectors.joining(", "));
        return count > names.size()
                ? named + " and %d more".formatted(count - names.size())
                : named;
    }
}
