package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Guest;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Finds guests, files and directories of the present tree by a typed text, the best first. */
record FindEndpoint(ApiContext context, GuestNames names) {
    /** How well a text matches, the best first. */
    private enum Rank {
        GUEST,
        PATH,
        LAST_NAME,
        PREFIX,
        PART
    }

    /** The key of the entry is the name that matches. */
    private record Hit(Rank rank, ListedEntry entry) {
        static final Comparator<Hit> ORDER =
                Comparator.comparing(Hit::rank).thenComparing(Hit::entry, ListedEntry.ORDER);
    }

    /** A name or path of an entry, in lower case, and how well the text matches it. */
    private record Match(Rank rank, String name) {
        static Optional<Match> of(String name, String text, Rank ifEqual) {
            int at = name.indexOf(text);
            Rank rank = name.equals(text) ? ifEqual : at == 0 ? Rank.PREFIX : Rank.PART;
            return at < 0 ? Optional.empty() : Optional.of(new Match(rank, name));
        }
    }

    /** The typed text, and the path that it would be for a command; both in lower case. */
    private record Query(String text, String path) {
        Stream<Optional<Match>> inPath(String whole) {
            if (text.contains("/")) {
                Rank ofText = whole.endsWith('/' + text) ? Rank.LAST_NAME : Rank.PART;
                return Stream.of(
                        Match.of(whole, path, Rank.PATH),
                        Optional.of(new Match(ofText, whole)).filter(_ -> whole.contains(text)));
            }
            String lastName = whole.substring(whole.lastIndexOf('/') + 1);
            return Stream.of(
                    Optional.of(new Match(Rank.PATH, whole)).filter(_ -> whole.equals(path)),
                    Match.of(lastName, text, Rank.LAST_NAME));
        }

        /** A part of an id needs no rule, because it is a part of the file's name. */
        Stream<Optional<Match>> inGuest(long id, String name) {
            return Stream.of(
                    Optional.of(new Match(Rank.GUEST, text))
                            .filter(_ -> text.equals(Long.toString(id))),
                    Optional.ofNullable(name).flatMap(it -> Match.of(lower(it), text, Rank.GUEST)));
        }
    }

    WebResponse find(ApiRequest request) throws IOException {
        String text = request.text("text", ApiRequest.PATH_LENGTH_MAX).orElse("").strip();
        int limit = request.limit();
        Query query = new Query(lower(text), lower(context.treePath(text)));
        Tree tree = context.tree().get();
        List<Hit> hits = new ArrayList<>();
        if (!text.isEmpty()) {
            ListedEntry.forEachIn(
                    tree,
                    "",
                    tree.find("").inode(),
                    true,
                    (path, entry) ->
                            hit(query, tree, path, entry)
                                    .filter(_ -> request.maySee(path))
                                    .ifPresent(hits::add));
        }
        ObjectNode answer = ApiJson.object();
        ArrayNode entries = answer.putArray("entries");
        hits.stream()
                .sorted(Hit.ORDER)
                .limit(limit)
                .map(hit -> ListedEntry.json(hit.entry.path(), hit.entry.attributes()))
                .forEach(json -> entries.add(names.addTo(tree, json)));
        answer.put("more", hits.size() - entries.size());
        return ApiJson.answer(answer);
    }

    private Optional<Hit> hit(Query query, Tree tree, String path, Attributes entry) {
        Guest guest = GuestNames.guestAt(tree, path);
        return Stream.concat(
                        guest == null
                                ? Stream.empty()
                                : query.inGuest(guest.id(), names.of(tree, guest)),
                        query.inPath(lower(Names.toText(path))))
                .flatMap(Optional::stream)
                .min(Comparator.comparing(Match::rank))
                .map(best ->
                        new Hit(
                                best.rank,
                                new ListedEntry(path, ListedEntry.numericKey(best.name), entry)));
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
