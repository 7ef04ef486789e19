package org.jpmxcfs.fuse.history.change;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.past.ChangeName;

/**
 * The changes that an undo has said to take back.
 *
 * @param names of the first few, for display only; not empty
 * @param count of all
 */
public record UndoneChanges(List<ChangeName> names, int count) {
    private static final int NAMES_MAX = 3;

    public UndoneChanges {
        names = List.copyOf(names);
    }

    /** Of at least one change of the view. */
    public static UndoneChanges of(List<ChangeHead> changes) {
        return new UndoneChanges(
                changes.stream().flatMap(head -> head.name().stream()).limit(NAMES_MAX).toList(),
                changes.size());
    }

    /** Reads the form of {@link #encoded}. */
    public static UndoneChanges decode(String text) {
        List<Long> numbers = Stream.of(text.split(" ", -1)).map(Long::valueOf).toList();
        return new UndoneChanges(
                numbers.stream().skip(1).map(ChangeName::new).toList(),
                numbers.getFirst().intValue());
    }

    /** As the view stores it: the count, and then the codes of the names. */
    public String encoded() {
        return count + names.stream().map(name -> " " + name.code()).collect(Collectors.joining());
    }

    @Override
    public String toString() {
        String named = names.stream().map(ChangeName::toString).collect(Collectors.joining(", "));
        return count > names.size()
                ? named + " and %d more".formatted(count - names.size())
                : named;
    }
}
