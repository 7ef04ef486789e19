package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.http.api.PathVersions.Version;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.materializer.history.PathVersion;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Says which versions a path has, and which of them a moment means. */
record VersionEndpoints(ApiContext context) {

    /** The place of a moment among the changes of the whole tree. */
    WebResponse moment(ApiRequest request) throws IOException {
        Optional<Moment> at = request.moment("at");
        return context.read(history -> {
            PathVersions versions = new PathVersions("", request, history);
            HistoryReader.Start start = versions.start();
            Optional<Version> newest = versions.before(Long.MAX_VALUE, 1).stream().findFirst();
            long last = Math.max(start.index(), newest.map(VersionEndpoints::number).orElse(0L));
            Optional<PastMoment> moment = history.locate(at);
            long index = PastMoment.indexOf(moment).orElse(last);
            ObjectNode answer = ApiJson.object().put("index", index).put("last", last);
            answer.set("start", json(start));
            Optional<Version> previous = versions.before(index + 1, 1).stream().findFirst();
            answer.set("change", previous.isPresent() ? versions.json(previous.get()) : null);
            answer.put(
                    "previous",
                    Math.max(start.index(), previous.map(VersionEndpoints::number).orElse(0L)));
            answer.put("following", versions.following(index).orElse(last));
            return ApiJson.answer(answer);
        });
    }

    private static long number(Version version) {
        return version.change().head().number();
    }

    private static ObjectNode json(HistoryReader.Start start) {
        ObjectNode json = ApiJson.object().put("index", start.index());
        start.timeMillis().ifPresent(millis -> json.put("timeMillis", millis));
        return json;
    }

    /** One page of the versions of a path, up to a moment. */
    WebResponse versions(ApiRequest request) throws IOException {
        String path = request.path();
        int limit = request.limit();
        long before = request.number("before").orElse(Long.MAX_VALUE);
        Optional<Moment> at = request.moment("at");
        return context.read(history -> {
            PathVersions versions = new PathVersions(path, request, history);
            OptionalLong index = PastMoment.indexOf(history.locate(at));
            long end = index.isPresent() ? Math.min(before, index.getAsLong() + 1) : before;
            List<Version> found = versions.before(end, limit + 1);
            List<Version> page = found.stream().limit(limit).toList();
            long shown = index.isPresent() ? index.getAsLong() : versions.present();
            Optional<PathVersion> state = read(path, shown, request, history);
            ObjectNode answer =
                    ApiJson.object().put("kind", lastKind(path, state, page).orElse(null));
            ArrayNode list = answer.putArray("versions");
            for (Version version : page) {
                list.add(versions.json(version));
            }
            if (found.size() > limit) {
                return ApiJson.answer(answer.put("next", number(page.get(limit - 1))));
            }
            HistoryReader.Start start = versions.start();
            if (start.index() < end && read(path, start.index(), request, history).isPresent()) {
                answer.set("original", json(start));
            }
            return ApiJson.answer(answer.putNull("next"));
        });
    }

    /** What a path was at a moment, and the earlier moment to compare that with. */
    WebResponse version(ApiRequest request) throws IOException {
        String path = request.path();
        Optional<Moment> at = request.moment("at");
        return context.read(history -> {
            PathVersions versions = new PathVersions(path, request, history);
            Optional<PastMoment> moment = history.locate(at);
            long present = versions.present();
            long index = PastMoment.indexOf(moment).orElse(present);
            ObjectNode answer =
                    ApiJson.object()
                            .put("path", Names.toText(path))
                            .put("index", index)
                            .put("newest", index >= present);
            Optional<PathVersion> state = read(path, index, request, history);
            answer.set("state", state.map(VersionEndpoints::json).orElse(null));
            Optional<Version> version = versions.at(index);
            answer.set("change", version.isPresent() ? versions.json(version.get()) : null);
            if (version.isPresent()) {
                answer.put("previous", versions.previous(version.get()));
            }
            List<String> warnings =
                    new ArrayList<>(
                            history.warnings(
                                    new Subject.OfPath(path),
                                    Optional.empty(),
                                    moment,
                                    request::maySee));
            versions.unfinishedAt(index)
                    .map(later ->
                            "change %s is not complete at this moment, so a file may be half written"
                                    .formatted(later.change().head().label()))
                    .ifPresent(warnings::add);
            return ApiJson.answer(StatusJson.withWarnings(answer, warnings));
        });
    }

    /** What the command {@code show} finds. A file may have been secret under its name then. */
    private static Optional<PathVersion> read(
            String path, long index, ApiRequest request, HistoryReader history) throws IOException {
        return history.versionAt(path, index).filter(found -> request.maySee(found.path()));
    }

    /** What a path is, or was before it was deleted. */
    private static Optional<String> lastKind(
            String path, Optional<PathVersion> state, List<Version> newestFirst) {
        return state.map(PathVersion::isDirectory)
                .or(() -> newestFirst.stream().findFirst().map(last -> last.isOfDirectory(path)))
                .map(VersionEndpoints::kind);
    }

    private static String kind(boolean isDirectory) {
        return isDirectory ? "directory" : "file";
    }

    private static ObjectNode json(PathVersion state) {
        ObjectNode json =
                ApiJson.object()
                        .put("path", Names.toText(state.path()))
                        .put("kind", kind(state.isDirectory()));
        state.content()
                .ifPresent(content -> {
                    json.put("size", content.length)
                            .put("binary", !Names.isText(content))
                            .put("redacted", RemovedContent.isIn(content));
                    GuestNames.in(state.path(), content)
                            .ifPresent(name -> json.put("guestName", name));
                });
        return json;
    }
}
