package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.SettingWords;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.LongerPathsException;
import org.jpmxcfs.fuse.history.service.Meanings;
import org.jpmxcfs.fuse.history.service.NamedChanges;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Subject;

/**
 * The changes that a request selects, on all pages.
 *
 * @param notes sentences on how the request was understood
 */
record ChangeList(ChangeQuery query, List<String> notes) {
    static ChangeList of(ApiRequest request, HistoryReader history) throws IOException {
        ChangeFilter filter =
                new ChangeFilter(
                        history.bound(request.moment("since")),
                        history.resolve(request.moment("until")),
                        history.author(request.text("by", ViewEndpoints.TEXT_LENGTH_MAX)),
                        request::maySee);
        OptionalLong index = history.changeAt(filter.until());
        ChangeQuery query =
                new ChangeQuery(
                                ViewEndpoints.guest(request, history, index)
                                        .orElse(new Subject.OfPath(request.path())),
                                filter,
                                request.text("setting", ViewEndpoints.TEXT_LENGTH_MAX),
                                request.text("search", ViewEndpoints.TEXT_LENGTH_MAX),
                                false)
                        .includingRequests()
                        .includingMemberships();
        Optional<String> word = request.text("about", ApiRequest.PATH_LENGTH_MAX);
        if (word.isEmpty()) {
            return new ChangeList(query, List.of());
        }
        if (!query.subject().equals(Subject.OfPath.EVERYTHING)) {
            throw Problem.of(400, "about: leave out guest and path");
        }
        return about(history.meanings(word.get(), request.path(word.get()), index), query, history);
    }

    /** Takes a word as the command {@code history} does. Where that would fail, it searches. */
    private static ChangeList about(Meanings meanings, ChangeQuery query, HistoryReader history)
            throws IOException {
        String word = meanings.word();
        Optional<String> suggestion = Optional.empty();
        try {
            Optional<NamedChanges> named = NamedChanges.of(history, meanings, query);
            if (named.isPresent()) {
                List<String> notes = new ArrayList<>(named.get().notes());
                if (named.get().query().subject() instanceof Subject.OfGuest of) {
                    notes.addAll(notesOnId(of.guest(), history));
                }
                return new ChangeList(named.get().query(), notes);
            }
        } catch (LongerPathsException unknown) {
            suggestion = unknown.messageFor(query.filter().path());
        }
        String words = word + query.search().map(others -> " " + others).orElse("");
        String note =
                "no guest, path or object is named %s, so all changes are searched for it"
                        .formatted(Printable.line(word));
        return new ChangeList(
                query.searching(Optional.of(words), query.scope()),
                Stream.concat(Stream.of(note), suggestion.stream()).toList());
    }

    private static List<String> notesOnId(GuestLife guest, HistoryReader history)
            throws IOException {
        List<String> others =
                history.guestsWithId(guest.path().id()).stream()
                        .filter(other -> other.life() != guest.life())
                        .map(other -> Printable.line(other.toString()))
                        .toList();
        return others.isEmpty()
                ? List.of()
                : List.of(
                        "this id was also that of %s, not shown here; a guest is also found by its name"
                                .formatted(SettingWords.some(others, ", ")));
    }
}
