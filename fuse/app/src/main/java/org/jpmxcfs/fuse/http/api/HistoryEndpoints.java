package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.Comparison;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.legacy.EditSearch;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.Selection;
import org.jpmxcfs.materializer.views.GuestPath;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The history and the differences between states. */
record HistoryEndpoints(ApiContext context, Feed feed) {
    /** The most steps to search for changes that match. */
    private static final int STEPS_MAX = 64 << 10;

    private static final int FILES_MAX = 200;

    /** Contents to compare. A tree may have more than there is memory for. */
    private static final long COMPARED_BYTES_MAX = 32 << 20;

    private static final int AUTHOR_LENGTH_MAX = 100;

    /** Steps, newest first, and the entry before which the next page begins; null without one. */
    private record StepPage(List<PathChange> steps, NodeNames nodes, Long next) {
        /**
         * Of at most one step more than the limit, and of a search that ended at {@code reached}.
         */
        static StepPage of(List<PathChange> found, NodeNames nodes, int limit, long reached) {
            long next = found.size() > limit ? found.get(limit - 1).index() : reached;
            return new StepPage(
                    found.stream().limit(limit).toList(), nodes, next > 0 ? next : null);
        }
    }

    WebResponse history(ApiRequest request) throws IOException {
        String path = request.path();
        int limit = request.limit();
        long before = request.number("before").orElse(Long.MAX_VALUE);
        boolean isBySteps = !request.flag("edits");
        Optional<Moment> since = request.moment("since");
        Optional<Moment> until = request.moment("until");
        Optional<String> by = request.text("by", AUTHOR_LENGTH_MAX);
        Predicate<String> files = files(request, path).and(request::maySee);
        ChangeFilter filter =
                context.read(history ->
                        new ChangeFilter(
                                history.bound(since),
                                history.resolve(until),
                                history.author(by),
                                files));
        StepPage page =
                readSteps(steps -> {
                    EditSearch search = new EditSearch(steps, path, isBySteps, STEPS_MAX);
                    List<PathChange> found =
                            new ArrayList<>(
                                    search.newest(before, limit + 1, filter, request::maySee));
                    Collections.reverse(found);
                    return StepPage.of(found, steps.nodes(), limit, search.reached());
                });
        ObjectNode answer = ApiJson.object().put("private", TreePaths.isSecret(path));
        answer.putArray("changes")
                .addAll(StepJson.of(context.history(), page.steps(), page.nodes()));
        answer.put("next", page.next());
        return ApiJson.answer(answer);
    }

    private StepPage readSteps(HistoryReader.StepQuery<StepPage> query) throws IOException {
        return context.read(history -> history.readSteps(query));
    }

    private static Predicate<String> files(ApiRequest request, String path) throws Problem {
        return request.flag("edits") ? ChangeFilter.configurationIn(path) : Selection.ALL.path();
    }

    WebResponse moves(ApiRequest request) throws IOException {
        int limit = request.limit();
        long before = request.number("before").orElse(Long.MAX_VALUE);
        StepPage page =
                readSteps(steps ->
                        StepPage.of(
                                steps.renames(
                                        "nodes", before, limit + 1, HistoryEndpoints::isMigration),
                                steps.nodes(),
                                limit,
                                0));
        Iterator<ObjectNode> json =
                StepJson.of(context.history(), page.steps(), page.nodes()).iterator();
        ObjectNode answer = ApiJson.object();
        ArrayNode moves = answer.putArray("moves");
        for (PathChange change : page.steps()) {
            GuestPath to = GuestPath.parse(change.target());
            moves.addObject()
                    .put("guest", to.id())
                    .put("from", Names.toText(GuestPath.parse(change.path()).node()))
                    .put("to", Names.toText(to.node()))
                    .set("change", json.next());
        }
        answer.put("next", page.next());
        return ApiJson.answer(answer);
    }

    private static boolean isMigration(PathChange change) {
        GuestPath from = GuestPath.parse(change.path());
        GuestPath to = from == null ? null : GuestPath.parse(change.target());
        return to != null && !to.node().equals(from.node());
    }

    WebResponse compare(ApiRequest request) throws IOException {
        record Result(Subject subject, Comparison compared, List<String> warnings) {}
        String path = request.path();
        Optional<Moment> from = request.moment("from");
        Optional<Moment> to = request.moment("to");
        Predicate<String> isWanted = files(request, path);
        boolean withSecrets = request.asksForSecrets(false);
        Result result =
                context.read(history -> {
                    Optional<PastMoment> end = history.locate(to);
                    Optional<PastMoment> start = history.locate(from);
                    Subject subject =
                            ViewEndpoints.guest(request, history, PastMoment.indexOf(end))
                                    .orElse(new Subject.OfPath(path));
                    return new Result(
                            subject,
                            history.compare(subject, start, end, isWanted, COMPARED_BYTES_MAX),
                            history.warnings(subject, start, end, request::maySee));
                });
        Comparison compared = result.compared();
        if (withSecrets) {
            request.logReading(result.subject().path());
        }
        List<FileDifference> files =
                compared.files().stream()
                        .filter(file -> request.maySee(file.pathBefore()))
                        .filter(file -> request.maySee(file.pathAfter()))
                        .toList();
        ObjectNode answer = ApiJson.object().put("from", compared.from()).put("to", compared.to());
        ArrayNode shown = answer.putArray("files");
        DifferenceJson json = new DifferenceJson(withSecrets);
        files.stream().limit(FILES_MAX).forEach(file -> shown.add(json.of(file)));
        long further = compared.further().stream().filter(request::maySee).count();
        answer.put("more", files.size() - shown.size() + further);
        return ApiJson.answer(StatusJson.withWarnings(answer, result.warnings()));
    }

    WebResponse watch(ApiRequest request) throws IOException {
        String path = request.path();
        String place = request.web().header("last-event-id");
        OptionalLong since =
                place.matches("\\d{1,18}")
                        ? OptionalLong.of(Long.parseLong(place))
                        : request.number("since");
        Predicate<String> files = files(request, path);
        if (feed.isFull()) {
            throw Problem.of(503, "too many open event streams; close unused pages");
        }
        return feed.watch(request, path, files, since);
    }
}
