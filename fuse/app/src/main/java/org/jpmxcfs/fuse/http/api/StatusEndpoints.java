package org.jpmxcfs.fuse.http.api;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.history.LogLineJson;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.trial.TrialChange;
import org.jpmxcfs.fuse.trial.Trials;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.materializer.views.LogLine;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

record StatusEndpoints(ApiContext context, GuestNames names) {
    private static final int NAME_LENGTH_MAX = 100;
    private static final int SEARCH_LENGTH_MAX = 200;

    WebResponse status(ApiRequest request) {
        NodeStatus status = context.status();
        ObjectNode answer = StatusJson.tree(status);
        StatusJson.addMillis(answer);
        status.whyNotRecording().ifPresent(reason -> answer.put("whyNotRecording", reason));
        if (answer.get("trial") instanceof ObjectNode trial) {
            addChangedFiles(trial);
        }
        return ApiJson.answer(answer);
    }

    private void addChangedFiles(ObjectNode trial) {
        try {
            Trials trials = context.trials(Author.UNKNOWN);
            List<TrialChange> files = context.read(history -> history.readPast(trials::preview));
            trial.putArray("files").addAll(files.stream().map(StatusJson::tree).toList());
        } catch (IOException unreadable) {
            // The status must answer without the history, and 'changed' has the paths.
        }
    }

    WebResponse health(ApiRequest request) throws IOException {
        return ApiJson.answer(StatusJson.tree(context.handlers().ask(new Request.CheckHealth())));
    }

    WebResponse members(ApiRequest request) {
        NodeStatus status = context.status();
        OrderStatus order = status.order();
        ObjectNode cluster = order.inCluster().map(StatusJson::treeOf).orElseGet(ApiJson::object);
        cluster.put("hasQuorum", status.hasQuorum());
        ArrayNode members = cluster.putArray("members");
        members(order, context.nodeName()).forEach(member -> members.add(StatusJson.tree(member)));
        StatusJson.addMillis(cluster);
        return ApiJson.answer(cluster);
    }

    /** The members of the cluster; a node without a cluster is its only member. */
    static List<OrderStatus.Member> members(OrderStatus order, String nodeName) {
        return order.members().isEmpty()
                ? List.of(OrderStatus.Member.of(nodeName, 0, "", true, true, null, null))
                : order.members();
    }

    WebResponse log(ApiRequest request) throws Problem {
        ObjectNode answer = ApiJson.object();
        ArrayNode lines = answer.putArray("lines");
        for (LogLine line : context.log().apply(request.limit())) {
            lines.add(LogLineJson.withoutClient(line));
        }
        return ApiJson.answer(answer);
    }

    WebResponse guests(ApiRequest request) throws Problem {
        Optional<String> node = request.text("node", NAME_LENGTH_MAX).map(Names::ofText);
        String search =
                request.text("search", SEARCH_LENGTH_MAX).orElse("").toLowerCase(Locale.ROOT);
        long after = request.number("after").orElse(0);
        int limit = request.limit();
        Tree tree = context.tree().get();
        List<Guest> all = tree.guests().list();
        Map<String, Long> counts =
                all.stream().collect(groupingBy(Guest::node, TreeMap::new, counting()));
        List<Guest> found =
                all.stream()
                        .filter(guest -> guest.id() > after)
                        .filter(guest -> node.isEmpty() || node.get().equals(guest.node()))
                        .filter(guest -> search.isEmpty() || names.matches(tree, guest, search))
                        .limit(limit + 1L)
                        .toList();
        boolean isMore = found.size() > limit;
        List<Guest> page = isMore ? found.subList(0, limit) : found;
        ObjectNode answer = ApiJson.object().put("total", all.size());
        ArrayNode nodes = answer.putArray("nodes");
        counts.forEach((name, count) ->
                nodes.addObject().put("name", Names.toText(name)).put("guests", count));
        ArrayNode guests = answer.putArray("guests");
        page.forEach(guest -> guests.add(json(tree, guest)));
        answer.put("next", isMore ? (Long) page.get(page.size() - 1).id() : null);
        return ApiJson.answer(answer);
    }

    private ObjectNode json(Tree tree, Guest guest) {
        String path = tree.pathOf(guest.inode());
        return ApiJson.object()
                .put("id", guest.id())
                .put("name", names.of(tree, guest))
                .put("type", guest.type().label())
                .put("node", Names.toText(guest.node()))
                .put("path", path == null ? "" : Names.toText(path))
                .put("version", guest.version());
    }
}
