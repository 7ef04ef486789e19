package org.jpmxcfs.fuse.http.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.Comparison;
import org.jpmxcfs.fuse.history.EditSearch;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.Selection;
import org.jpmxcfs.materializer.views.GuestPath;

/** The history and the differences between states. */
record HistoryEndpoints(
        KeptHistory pastStates, KeptHistory recentChanges, Feed feed, GuestNames names) {
    /** The most steps to search for changes that match. */
    private static final int STEPS_MAX = 64 << 10;

    private static final int FILES_MAX = 200;

    /** Contents to compare. A tree may have more than the daemon has memory for. */
    private static final long COMPARED_BYTES_MAX = 32 << 20;

    private static final int AUTHOR_LENGTH_MAX = 100;

    WebResponse history(ApiRequest request) throws IOException {
        String path = request.path();
        int limit = request.limit();
        long before = request.number("before").orElse(Long.MAX_VALUE);
        boolean isBySteps = !request.flag("edits");
        ChangeFilter filter =
                new ChangeFilter(
                        request.moment("since"),
                        request.moment("until"),
                        request.text("by", AUTHOR_LENGTH_MAX),
                        files(request, path).and(request::maySee));
        return recentChanges.queryChanges(
                history -> {
                    EditSearch search = new EditSearch(history, path, isBySteps, STEPS_MAX);
                    List<PathChange> found =
                            new ArrayList<>(
                                    search.newest(before, limit + 1, filter, request::maySee));
                    Collections.reverse(found);
                    ObjectNode answer = ApiJson.object().put("private", TreePaths.isSecret(path));
                    ArrayNode changes = answer.putArray("changes");
                    NodeNames nodes = history.nodes();
                    found.stream().limit(limit).forEach(change -> changes.add(json(change, nodes)));
                    return ApiJson.answer(answer.put("next", next(found, limit, search.reached())));
                });
    }

    /** The entry before which the next page begins; null if there is none. */
    private static Long next(List<PathChange> newestFirst, int limit, long reached) {
        long next = newestFirst.size() > limit ? newestFirst.get(limit - 1).index() : reached;
        return next > 0 ? next : null;
    }

    private ObjectNode json(PathChange change, NodeNames nodes) {
        return names.addTo(PathChangeJson.of(change, nodes));
    }

    private static Predicate<String> files(ApiRequest request, String path) throws Problem {
        return request.flag("edits") ? ChangeFilter.configurationIn(path) : Selection.ALL.path();
    }

    WebResponse moves(ApiRequest request) throws IOException {
        int limit = request.limit();
        long before = request.number("before").orElse(Long.MAX_VALUE);
        List<PathChange> found =
                recentChanges.queryChanges(
                        history ->
                                history.renames(
                                        "nodes", before, limit + 1, HistoryEndpoints::isMigration));
        NodeNames nodes = recentChanges.queryChanges(LiveHistory::nodes);
        ObjectNode answer = ApiJson.object();
        ArrayNode moves = answer.putArray("moves");
        for (PathChange change : found.subList(0, Math.min(limit, found.size()))) {
            GuestPath to = GuestPath.parse(change.target());
            moves.addObject()
                    .put("guest", to.id())
                    .put("from", Names.toText(GuestPath.parse(change.path()).node()))
                    .put("to", Names.toText(to.node()))
                    .set("change", json(change, nodes));
        }
        return ApiJson.answer(answer.put("next", next(found, limit, 0)));
    }

    private static boolean isMigration(PathChange change) {
        GuestPath from = GuestPath.parse(change.path());
        GuestPath to = from == null ? null : GuestPath.parse(change.target());
        return to != null && !to.node().equals(from.node());
    }

    WebResponse compare(ApiRequest request) throws IOException {
        String path = request.path();
        Optional<Moment> from = request.moment("from");
        Optional<Moment> to = request.moment("to");
        Predicate<String> isWanted = files(request, path);
        Comparison compared =
                pastStates.query(
                        past ->
                                Comparison.of(
                                        past,
                                        path,
                                        from,
                                        to,
                                        isWanted,
                                        COMPARED_BYTES_MAX,
                                        pastStates.timeLimit()));
        request.logReading(path);
        List<FileDifference> files =
                compared.files().stream()
                        .filter(file -> request.maySee(file.pathBefore()))
                        .filter(file -> request.maySee(file.pathAfter()))
                        .toList();
        ObjectNode answer = ApiJson.object().put("from", compared.from()).put("to", compared.to());
        ArrayNode shown = answer.putArray("files");
        DifferenceJson json = new DifferenceJson(path);
        files.stream().limit(FILES_MAX).forEach(file -> shown.add(json.of(request.visible(file))));
        long further = compared.further().stream().filter(request::maySee).count();
        return ApiJson.answer(answer.put("more", files.size() - shown.size() + further));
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
