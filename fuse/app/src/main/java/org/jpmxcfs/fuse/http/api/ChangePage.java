package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.time.ZoneId;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.past.Moment;
import tools.jackson.databind.node.ObjectNode;

/** Reads the changes that the command {@code history} lists, as far as a user may see them. */
final class ChangePage {
    private ChangePage() {}

    /** A query for the changes before an entry, or for all without one. */
    static ChangeQuery before(OptionalLong before, ChangeQuery query, HistoryReader history)
            throws IOException {
        if (before.isEmpty()) {
            return query;
        }
        ChangeFilter filter = query.filter();
        long last = history.changeAt(filter.until()).orElse(Long.MAX_VALUE);
        Moment until = Moment.after(Math.min(last, before.getAsLong() - 1));
        return query.withFilter(
                new ChangeFilter(filter.since(), Optional.of(until), filter.by(), filter.path()));
    }

    /** A filter of paths lets a moved file pass by either path, and the other may be secret. */
    static Change visible(Change change, ApiRequest request) {
        return change.narrowed(file ->
                file.paths().stream().allMatch(request::maySee)
                        ? Optional.of(file)
                        : Optional.empty());
    }

    /** Adds the words for the gap of the history that a change ends, if it ends one. */
    static ObjectNode withGap(ObjectNode json, ChangeHead head, HistoryReader history)
            throws IOException {
        if (head.takeover().isPresent()) {
            history.gaps().stream()
                    .filter(gap -> gap.has(head.number()))
                    .findFirst()
                    .ifPresent(gap -> json.put("gap", gap.words(ZoneId.systemDefault())));
        }
        return json;
    }

    static ObjectNode withAuthor(ObjectNode json, ChangeHead head) {
        return head.by().isKnown() ? json.put("author", head.author()) : json;
    }
}
