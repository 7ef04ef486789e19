package org.jpmxcfs.fuse.history.undo;

import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.view.Subject;

/**
 * The changes that one undo takes back: those that meet all conditions.
 *
 * @param subject of each change, only what it did to this guest, other object or path
 * @param numbers entries of the changes that the user has listed; empty for no such condition
 */
public record UndoSelection(ChangeFilter filter, Subject subject, Set<Long> numbers) {
    public UndoSelection {
        numbers = Set.copyOf(numbers);
    }

    /** Whether it is all that one user did in a period. */
    boolean isOfUser() {
        return filter.by().isPresent() && numbers.isEmpty();
    }

    /** Whether it has the changes of a period, and not listed ones. */
    boolean isOfPeriod() {
        return numbers.isEmpty();
    }

    /** Whether it has everybody's changes up to the present. */
    boolean isComplete() {
        return isOfPeriod() && filter.by().isEmpty() && filter.until().isEmpty();
    }

    /** The path that the user has given. */
    Optional<String> namedPath() {
        return Optional.of(subject.path())
                .filter(path -> subject instanceof Subject.OfPath && !path.isEmpty());
    }
}
