package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.objects.Secrets;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Files and directories, at present or at a past moment. */
record TreeEndpoints(ApiContext context, GuestNames names) {
    private static final int SEARCH_LENGTH_MAX = 200;

    @FunctionalInterface
    private interface PastAnswer {
        WebResponse of(PastState then, PastMoment moment) throws IOException;
    }

    WebResponse tree(ApiRequest request) throws IOException {
        String path = request.path();
        Optional<Moment> at = request.moment("at");
        if (at.isEmpty()) {
            return ApiJson.answer(page(request, context.tree().get(), names, path));
        }
        return readAt(
                at.get(),
                (then, moment) -> {
                    if (then.tree().find(path) == null) {
                        throw PastState.notThere(path, then.index());
                    }
                    ObjectNode page = page(request, then.tree(), new GuestNames(), path);
                    return ApiJson.answer(
                            StatusJson.withWarnings(page, moment.warnings(path, request::maySee)));
                });
    }

    private static ObjectNode page(ApiRequest request, Tree tree, GuestNames names, String path)
            throws Problem {
        Attributes node = tree.find(path);
        if (node == null) {
            throw absent(path);
        }
        String search =
                request.text("search", SEARCH_LENGTH_MAX).orElse("").toLowerCase(Locale.ROOT);
        String after = Names.ofText(request.text("after", ApiRequest.PATH_LENGTH_MAX).orElse(""));
        int limit = request.limit();
        boolean isNumeric = request.flag("numeric");
        Set<Long> guests = names.search(tree, search);
        List<ListedEntry> found = new ArrayList<>();
        if (node.isDirectory()) {
            ListedEntry.forEachIn(
                    tree,
                    path,
                    node.inode(),
                    !search.isEmpty(),
                    (name, entry) -> {
                        boolean isWanted =
                                guests.contains(entry.inode())
                                        || Names.toText(name)
                                                .toLowerCase(Locale.ROOT)
                                                .contains(search);
                        if (isWanted && request.maySee(name)) {
                            found.add(listed(name, isNumeric, entry));
                        }
                    });
        }
        ListedEntry last = listed(after, isNumeric, null);
        found.removeIf(entry -> ListedEntry.ORDER.compare(entry, last) <= 0);
        found.sort(ListedEntry.ORDER);
        int count = Math.min(limit, found.size());
        // The next request names the last entry as text.
        while (count < found.size() && !Names.isUtf8(found.get(count - 1).path())) {
            count++;
        }
        List<ListedEntry> page = found.subList(0, count);
        ObjectNode answer = ApiJson.object().put("index", tree.appliedIndex());
        answer.set("node", names.addTo(tree, json(path, node)));
        ArrayNode entries = answer.putArray("entries");
        page.forEach(
                entry -> entries.add(names.addTo(tree, json(entry.path(), entry.attributes()))));
        boolean isMore = found.size() > count;
        return answer.put("next", isMore ? Names.toText(page.get(count - 1).path()) : null);
    }

    private static ListedEntry listed(String path, boolean isNumeric, Attributes entry) {
        return new ListedEntry(path, isNumeric ? ListedEntry.numericKey(path) : path, entry);
    }

    private static ObjectNode json(String path, Attributes entry) {
        ObjectNode node =
                ListedEntry.json(path, entry)
                        .put("size", entry.size())
                        .put("version", entry.version())
                        .put("modified", entry.mtime());
        return TreePaths.isSecret(path) ? node.put("private", true) : node;
    }

    WebResponse file(ApiRequest request) throws IOException {
        String path = request.path();
        Optional<Moment> at = request.moment("at");
        if (at.isEmpty()) {
            return content(request, context.tree().get(), path);
        }
        return readAt(at.get(), (then, moment) -> content(request, then, moment, path));
    }

    private WebResponse readAt(Moment at, PastAnswer answer) throws IOException {
        return context.read(history -> {
            PastMoment moment = history.locate(at);
            return history.readPast(past -> {
                try (PastState then = past.at(moment.index(), history.progress())) {
                    return moment.read(() -> answer.of(then, moment));
                }
            });
        });
    }

    private static WebResponse content(
            ApiRequest request, PastState then, PastMoment moment, String path) throws IOException {
        String name = then.nameOf(path);
        request.requireVisible(name); // it may have been private under that name
        // A header cannot have every name of a file.
        return withWarning(
                content(request, then.tree(), name), moment.warnings(name, any -> false));
    }

    /** A file has no place for warnings but a header, which takes the first. */
    static WebResponse withWarning(WebResponse content, List<String> warnings) {
        return warnings.isEmpty()
                ? content
                : content.with("jpmxcfs-warning", Printable.line(warnings.get(0)));
    }

    private static WebResponse content(ApiRequest request, Tree tree, String path) throws Problem {
        Attributes entry = tree.find(path);
        if (entry == null) {
            throw absent(path);
        }
        if (entry.isDirectory()) {
            throw Problem.of(
                    400, Printable.path(path) + " is a directory; ask for it at /api/v1/tree");
        }
        Content content = tree.content(entry.inode());
        if (content == null) {
            return content(request, tree, path); // it was just replaced or deleted
        }
        byte[] whole = content.toBytes();
        byte[] masked = Secrets.masked(path, whole);
        boolean hasSecret = !Arrays.equals(masked, whole);
        boolean isMasked =
                !request.asksForSecrets(true) && hasSecret; // it names the file, as 'show' does
        if (hasSecret && !isMasked) {
            request.logReading(path);
        }
        byte[] bytes = isMasked ? masked : whole;
        String type =
                Names.isText(bytes) ? "text/plain; charset=utf-8" : "application/octet-stream";
        WebResponse answer =
                WebResponse.of(200, type, bytes).with("etag", "\"" + entry.version() + "\"");
        return isMasked ? answer.with("jpmxcfs-masked", "true") : answer;
    }

    private static Problem absent(String path) {
        return Problem.of(
                404, Printable.path(path) + ": no such file; /api/v1/history shows its past");
    }
}
