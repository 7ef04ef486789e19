package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;

/**
 * The changes that a word selects if it is no guest and no path.
 *
 * @param meaning what the word was taken for
 */
public record NamedChanges(ChangeQuery query, Meaning meaning) {
    /** What a word can stand for, in the order of precedence. */
    public enum Meaning {
        /** An object, although the word is also an author. */
        OBJECT_BEFORE_AUTHOR,
        /** A user, a storage or another object. */
        OBJECT,
        AUTHOR,
        /** The ID of one change, which replaces the period of the query. */
        CHANGE
    }

    /**
     * Empty if the word stands for nothing.
     *
     * @param unknown has the word as its path, and the filters that apply
     * @throws LongerPathsException if the word is no object, but the end of some paths
     */
    public static Optional<NamedChanges> of(HistoryReader history, String word, ChangeQuery unknown)
            throws IOException {
        HistoryView view = history.view();
        ChangeFilter filter = unknown.filter();
        ChangeQuery all = unknown.about(Subject.OfPath.EVERYTHING);
        ChangeFilter ofAuthor =
                new ChangeFilter(filter.since(), filter.until(), Optional.of(word), filter.path());
        boolean isAuthor =
                filter.by().isEmpty()
                        && !view.newest(ChangeQuery.of(all.subject(), ofAuthor), 1).isEmpty();
        Optional<Subject> objects = view.guests().objects(word);
        if (objects.isPresent()) {
            return Optional.of(
                    new NamedChanges(
                            all.about(objects.get()),
                            isAuthor ? Meaning.OBJECT_BEFORE_AUTHOR : Meaning.OBJECT));
        }
        history.suggestLongerPaths(unknown.subject());
        if (isAuthor) {
            return Optional.of(new NamedChanges(all.withFilter(ofAuthor), Meaning.AUTHOR));
        }
        Optional<Subject> user = view.guests().user(word);
        if (user.isPresent()) {
            return Optional.of(new NamedChanges(all.about(user.get()), Meaning.OBJECT));
        }
        return history.changeNamed(word).map(change -> only(change, all));
    }

    private static NamedChanges only(Change change, ChangeQuery all) {
        ChangeQuery one = all.onlyChange(change.head().number());
        return new NamedChanges(
                ChangeWords.of(change).isEmpty() ? one.includingQuiet() : one, Meaning.CHANGE);
    }
}
