package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.LetterCase;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Subject;

/**
 * The changes that a word selects in a list. Beside its {@link Meanings}, it may be an author or
 * the ID of a change there.
 *
 * @param notes sentences on how the word was understood
 */
public record NamedChanges(ChangeQuery query, Kind kind, List<String> notes) {
    /** What the word was taken for. */
    public enum Kind {
        /** A path, a guest or another object. */
        SUBJECT,
        AUTHOR,
        /** The ID of one change, which replaces the period of the query. */
        CHANGE
    }

    /**
     * Empty if the word stands for nothing.
     *
     * @param all the query without the word
     * @throws LongerPathsException if the word is no object, but the end of some paths
     */
    public static Optional<NamedChanges> of(
            HistoryReader history, Meanings meanings, ChangeQuery all) throws IOException {
        String word = meanings.word();
        Subject subject = meanings.chosen();
        List<String> notes = new ArrayList<>();
        meanings.note(all.filter().path()).ifPresent(notes::add);
        if (meanings.isExact() && history.knows(subject)) {
            if (subject instanceof Subject.OfObjects && history.isAuthor(word, all.filter())) {
                notes.add(
                        "to list what %s has changed, give it as the author (--by)"
                                .formatted(Printable.line(word)));
            }
            return Optional.of(new NamedChanges(all.about(subject), Kind.SUBJECT, notes));
        }
        history.suggestLongerPaths(new Subject.OfPath(meanings.path()));
        if (history.isAuthor(word, all.filter())) {
            return Optional.of(ofAuthor(word, word, all));
        }
        if (!meanings.found().isEmpty()) {
            return Optional.of(new NamedChanges(all.about(subject), Kind.SUBJECT, notes));
        }
        List<String> authors = LetterCase.matches(word, history.view().authorNames());
        if (authors.size() == 1 && history.isAuthor(authors.getFirst(), all.filter())) {
            return Optional.of(ofAuthor(word, authors.getFirst(), all));
        }
        return history.changeNamed(word).map(change -> only(change, all));
    }

    private static NamedChanges ofAuthor(String word, String author, ChangeQuery all) {
        ChangeFilter filter = all.filter().ofAuthor(author);
        String note =
                Printable.line("the name %s is taken for the author %s".formatted(word, author));
        return new NamedChanges(all.withFilter(filter), Kind.AUTHOR, List.of(note));
    }

    private static NamedChanges only(Change change, ChangeQuery all) {
        ChangeQuery one = all.onlyChange(change.head().number());
        return new NamedChanges(
                ChangeWords.of(change).isEmpty() ? one.includingQuiet() : one,
                Kind.CHANGE,
                List.of());
    }
}
