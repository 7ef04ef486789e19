package org.jpmxcfs.fuse.history.view;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;

/**
 * Selects changes of the view. Each is narrowed to the files and settings that were asked for.
 *
 * @param filter by time, author and path
 * @param setting the name of a setting, in which {@code *} stands for anything
 * @param search a text in a value that came or went, in upper or lower case
 * @param withQuiet also changes that {@link ChangeWords#of} has no words for, such as of locks
 */
public record ChangeQuery(
        Subject subject,
        ChangeFilter filter,
        Optional<String> setting,
        Optional<String> search,
        boolean withQuiet) {

    public static ChangeQuery of(Subject subject, ChangeFilter filter) {
        return new ChangeQuery(subject, filter, Optional.empty(), Optional.empty(), false);
    }

    /** The same with the changes that have no words, such as those of locks. */
    public static ChangeQuery includingQuiet(Subject subject, ChangeFilter filter) {
        return new ChangeQuery(subject, filter, Optional.empty(), Optional.empty(), true);
    }

    boolean isBySetting() {
        return setting.isPresent() || search.isPresent();
    }

    /** Whether the view has all that is asked for; otherwise a {@link CompleteListing} has. */
    public boolean isAnsweredByView() {
        return isBySetting()
                || subject instanceof Subject.OfGuest
                || (!withQuiet && ChangeFilter.isInView(subject.path()));
    }

    /** The words for a change that this query has found. */
    public List<ChangeWords.Line> words(Change change) {
        if (isBySetting()) {
            return ChangeWords.bySetting(change);
        }
        return withQuiet || !isAnsweredByView() || createsOrDeletesSubject(change)
                ? ChangeWords.withQuiet(change)
                : ChangeWords.of(change);
    }

    /** Whoever names a directory or a generated key wants to see that, though it is routine. */
    private boolean createsOrDeletesSubject(Change change) {
        return change.files().stream()
                .anyMatch(
                        file ->
                                file.path().equals(subject.path())
                                        && file.objects().isEmpty()
                                        && file.effect() != ObjectChange.Effect.CHANGED);
    }
}
