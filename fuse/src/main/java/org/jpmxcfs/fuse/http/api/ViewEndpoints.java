package org.jpmxcfs.fuse.http.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.AuthorText;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.Change;
import org.jpmxcfs.fuse.history.view.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeJson;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.ChangeWords;
import org.jpmxcfs.fuse.history.view.GuestLife;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;

/** The history in objects and settings. Its values are masked for all users. */
record ViewEndpoints(ApiContext.View views, Supplier<ProgressListener> timeLimit) {
    private static final int TEXT_LENGTH_MAX = 100;
    private static final AuthorText AUTHORS = new AuthorText();

    WebResponse changes(ApiRequest request) throws IOException {
        int limit = request.limit();
        try (HistoryView view = open()) {
            ChangeFilter filter =
                    new ChangeFilter(
                            request.moment("since"),
                            until(request, view),
                            request.text("by", TEXT_LENGTH_MAX),
                            request::maySee);
            ChangeQuery query =
                    new ChangeQuery(
                            guest(request, view, OptionalLong.empty())
                                    .orElse(new Subject.OfPath(request.path())),
                            filter,
                            request.text("setting", TEXT_LENGTH_MAX),
                            request.text("search", TEXT_LENGTH_MAX),
                            false);
            List<Change> oldestFirst = view.newest(query, limit + 1);
            boolean hasOlder = oldestFirst.size() > limit;
            ObjectNode answer = ApiJson.object();
            ArrayNode changes = answer.putArray("changes");
            for (Change found : oldestFirst.subList(hasOlder ? 1 : 0, oldestFirst.size())) {
                Change change = visible(found, request);
                List<ChangeWords.Line> lines = query.words(change);
                if (!lines.isEmpty()) {
                    changes.insert(0, withAuthor(ChangeJson.of(change, lines), change.head()));
                }
            }
            Long next = hasOlder ? oldestFirst.get(1).head().number() : null;
            return ApiJson.answer(answer.put("next", next));
        }
    }

    WebResponse blame(ApiRequest request) throws IOException {
        String path = request.path();
        try (HistoryView view = open()) {
            OptionalLong index = view.changeAt(request.moment("at"));
            Optional<Subject> guest = guest(request, view, index);
            if (guest.isEmpty() && path.isEmpty()) {
                throw Problem.of(400, "give a guest or a path");
            }
            Subject subject =
                    guest.isPresent() ? guest.get() : view.guests().guestOrPath("", path, index);
            List<Blame> all =
                    index.isPresent()
                            ? view.blame(subject, index.getAsLong())
                            : view.blame(subject);
            return ApiJson.answer(json(subject, all));
        }
    }

    private static ObjectNode json(Subject subject, List<Blame> all) {
        ObjectNode answer = ApiJson.object().put("path", Names.toText(subject.path()));
        if (subject instanceof Subject.OfGuest of) {
            answer.putObject("guest")
                    .put("id", of.guest().path().id())
                    .put("object", of.guest().toString())
                    .put("destroyed", of.guest().isDestroyed());
        }
        ArrayNode settings = answer.putArray("settings");
        for (Blame blame : all) {
            ObjectNode setting =
                    ChangeJson.of(blame)
                            .put("label", blame.label(subject))
                            .put("internal", blame.isInternal());
            blame.setBy().ifPresent(head -> withAuthor(setting.withObjectProperty("change"), head));
            settings.add(setting);
        }
        return answer;
    }

    private HistoryView open() throws IOException {
        try {
            return views.open(timeLimit.get());
        } catch (UserException unavailable) {
            throw Problem.of(503, unavailable.getMessage());
        }
    }

    /** The earlier of {@code until} and the end of the requested page. */
    private static Optional<Moment> until(ApiRequest request, HistoryView view) throws IOException {
        Optional<Moment> until = request.moment("until");
        OptionalLong before = request.number("before");
        if (before.isEmpty()) {
            return until;
        }
        long last = view.changeAt(until).orElse(Long.MAX_VALUE);
        return Optional.of(Moment.after(Math.min(last, before.getAsLong() - 1)));
    }

    /** The guest that a request names; empty if it names none. */
    private static Optional<Subject> guest(ApiRequest request, HistoryView view, OptionalLong index)
            throws IOException {
        Optional<String> word = request.text("guest", TEXT_LENGTH_MAX);
        if (word.isEmpty()) {
            return Optional.empty();
        }
        if (!request.path().isEmpty()) {
            throw Problem.of(400, "give a guest or a path, not both");
        }
        Optional<GuestLife> guest;
        try {
            guest = view.guests().find(word.get(), index);
        } catch (UserException ambiguous) {
            throw Problem.of(400, ambiguous.getMessage());
        }
        if (guest.isEmpty()) {
            throw Problem.of(
                    404,
                    "no guest in the history has the id or name " + Printable.line(word.get()));
        }
        return Optional.of(new Subject.OfGuest(guest.get()));
    }

    /** A filter of paths lets a moved file pass by either path, and the other may be secret. */
    private static Change visible(Change change, ApiRequest request) {
        return change.narrowed(
                file ->
                        file.paths().stream().allMatch(request::maySee)
                                ? Optional.of(file)
                                : Optional.empty());
    }

    private static ObjectNode withAuthor(ObjectNode json, ChangeHead head) {
        return head.by().isKnown() ? json.put("author", AUTHORS.forPeople(head.by())) : json;
    }
}
