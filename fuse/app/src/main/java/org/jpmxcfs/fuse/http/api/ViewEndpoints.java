package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.ChangeJson;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The history in objects and settings. Its values are masked for all users. */
record ViewEndpoints(ApiContext context) {
    static final int TEXT_LENGTH_MAX = 100;

    /** A page ends after the change that exceeds this, whatever its limit. */
    private static final long PAGE_CHARS_MAX = 8 << 20;

    WebResponse changes(ApiRequest request) throws IOException {
        return context.read(history -> changes(request, history));
    }

    private static WebResponse changes(ApiRequest request, HistoryReader history)
            throws IOException {
        ChangeList list = ChangeList.of(request, history);
        ChangeQuery query = list.query();
        ObjectNode answer =
                page(request, history, ChangePage.before(request.number("before"), query, history));
        if (query.subject() instanceof Subject.OfGuest of) {
            answer.set("guest", json(of.guest()));
        }
        List<String> notes = new ArrayList<>(list.notes());
        if (answer.get("changes").isEmpty()) {
            history.view().coverage().caveat(query).ifPresent(notes::add);
        }
        notes.forEach(answer.putArray("notes")::add);
        return ApiJson.answer(answer);
    }

    private static ObjectNode page(ApiRequest request, HistoryReader history, ChangeQuery query)
            throws IOException {
        HistoryView view = history.view();
        int limit = request.limit();
        Deque<Change> left = new ArrayDeque<>(history.newestChanges(query, limit + 1));
        HistoryView.Expander expander = view.expander(query);
        ObjectNode answer = ApiJson.object();
        ArrayNode changes = answer.putArray("changes");
        long oldest = 0;
        long chars = 0;
        for (int i = 0; i < limit && !left.isEmpty() && chars < PAGE_CHARS_MAX; i++) {
            Change change = ChangePage.visible(expander.expand(left.removeLast()), request);
            oldest = change.head().number();
            List<ChangeWords.Line> lines = query.words(change);
            if (!lines.isEmpty()) {
                ObjectNode json =
                        ChangePage.withAuthor(ChangeJson.of(change, lines), change.head());
                if (query.subject() instanceof Subject.OfGuest of
                        && change.files().stream().allMatch(file -> file.guest().isEmpty())
                        && view.membership(of.guest(), oldest) == HistoryView.Membership.SHARED) {
                    json.put("shared", true);
                }
                chars += json.toString().length();
                changes.add(ChangePage.withGap(json, change.head(), history));
            }
        }
        view.unsearched(query).ifPresent(sentence -> answer.put("unsearched", sentence));
        return left.isEmpty() ? answer.putNull("next") : answer.put("next", oldest);
    }

    WebResponse blame(ApiRequest request) throws IOException {
        return context.read(history -> blame(request, history));
    }

    private static WebResponse blame(ApiRequest request, HistoryReader history) throws IOException {
        String path = request.path();
        HistoryView view = history.view();
        OptionalLong index = view.changeAt(history.bound(request.moment("at")));
        Optional<Subject> guest = guest(request, history, index);
        if (guest.isEmpty() && path.isEmpty()) {
            throw Problem.of(400, "give a guest or a path");
        }
        Subject subject = guest.isPresent() ? guest.get() : view.guests().guestOrPath(path, index);
        ObjectNode answer = json(subject, history.blame(subject, index));
        ArrayNode removed = answer.putArray("removed");
        for (Blame blame : view.removed(subject, index)) {
            removed.add(forPage(ChangeJson.ofRemoved(blame), blame, subject));
        }
        return ApiJson.answer(StatusJson.withWarnings(answer, warnings(request, history, subject)));
    }

    /** The view answers also for a moment that the history refuses, so that becomes a warning. */
    private static List<String> warnings(ApiRequest request, HistoryReader history, Subject subject)
            throws IOException {
        Optional<Moment> at = request.moment("at");
        try {
            return history.warningsOfSettings(subject, history.locate(at), request::maySee);
        } catch (UserException refusal) {
            return List.of(refusal.getMessage());
        }
    }

    private static ObjectNode json(Subject subject, List<Blame> all) {
        ObjectNode answer = ApiJson.object().put("path", Names.toText(subject.path()));
        if (subject instanceof Subject.OfGuest of) {
            answer.set("guest", json(of.guest()));
        }
        ArrayNode settings = answer.putArray("settings");
        for (Blame blame : all) {
            settings.add(forPage(ChangeJson.of(blame), blame, subject));
        }
        return answer;
    }

    private static ObjectNode json(GuestLife guest) {
        return ApiJson.object()
                .put("id", guest.path().id())
                .put("object", guest.toString())
                .put("destroyed", guest.isDestroyed());
    }

    private static ObjectNode forPage(ObjectNode setting, Blame blame, Subject subject) {
        setting.put("label", blame.label(subject)).put("internal", blame.isInternal());
        blame.setBy()
                .ifPresent(
                        head -> ChangePage.withAuthor(setting.withObjectProperty("change"), head));
        blame.appliedBy()
                .ifPresent(head ->
                        ChangePage.withAuthor(setting.withObjectProperty("appliedBy"), head));
        return setting;
    }

    /** The guest that a request names; empty if it names none. */
    static Optional<Subject> guest(ApiRequest request, HistoryReader history, OptionalLong index)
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
            guest = history.view().guests().find(word.get(), index);
        } catch (UserException ambiguous) {
            throw Problem.of(400, ambiguous.getMessage());
        }
        if (guest.isEmpty()) {
            throw Problem.of(
                    404,
                    "no guest in the history has the id, name or uid "
                            + Printable.line(word.get()));
        }
        return Optional.of(new Subject.OfGuest(guest.get()));
    }
}
