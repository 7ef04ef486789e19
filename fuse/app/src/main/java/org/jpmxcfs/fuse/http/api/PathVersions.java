package org.jpmxcfs.fuse.http.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.ChangeJson;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Subject;
import tools.jackson.databind.node.ObjectNode;

/** The versions of a file or directory: one for each change that {@code history PATH} lists. */
final class PathVersions {
    private static final int SUMMARY_LINES_MAX = 20;

    private final ApiRequest request;
    private final HistoryReader history;
    private final ChangeQuery query;
    private final HistoryReader.Start start;

    /** What a change did at the path. */
    record Version(Change change) {
        /** The entry after which the path was as before the change. */
        long before() {
            return change.files().stream().mapToLong(ChangedFile::indexBefore).min().orElseThrow();
        }

        /** The entry after which the path had this version. */
        long after() {
            return change.lastWrite();
        }

        String effect() {
            if (change.files().stream().allMatch(file -> file.pathAfter().isEmpty())) {
                return "deleted";
            }
            if (change.files().stream().allMatch(file -> file.pathBefore().isEmpty())) {
                return "created";
            }
            return change.files().stream().allMatch(file -> file.paths().size() > 1)
                    ? "moved"
                    : "changed";
        }

        /** Whether it is of a directory at a path, or of something below that path. */
        boolean isOfDirectory(String path) {
            return path.isEmpty()
                    || change.files().stream()
                            .anyMatch(file ->
                                    file.isDirectory()
                                            || file.paths().stream()
                                                    .anyMatch(own -> own.startsWith(path + "/")));
        }
    }

    PathVersions(String path, ApiRequest request, HistoryReader history) throws IOException {
        this.start = history.start();
        this.request = request;
        this.history = history;
        this.query = ChangeQuery.of(new Subject.OfPath(path), ChangeFilter.ALL.of(request::maySee));
    }

    HistoryReader.Start start() {
        return start;
    }

    /** The versions of the changes before an entry, newest first. */
    List<Version> before(long index, int count) throws IOException {
        ChangeQuery earlier = ChangePage.before(OptionalLong.of(index), query, history);
        return history.newestChanges(earlier, count).reversed().stream().map(Version::new).toList();
    }

    /** The newest version after an entry; empty if no change has led to it. */
    Optional<Version> at(long index) throws IOException {
        ChangeQuery ended = ChangePage.before(OptionalLong.of(index + 1), query, history);
        return Stream.concat(
                        history.lastWriter(ended).stream(),
                        history.changesAcross(index, query).stream())
                .map(Version::new)
                .filter(version -> version.after() <= index)
                .max(Comparator.comparingLong(Version::after));
    }

    /** A version that was only partly written after an entry. */
    Optional<Version> unfinishedAt(long index) throws IOException {
        return history.changesAcross(index, query).stream()
                .map(Version::new)
                .filter(version -> version.before() < index && index < version.after())
                .findFirst();
    }

    /**
     * The entry of the version that a change has replaced. The entry just before the change would
     * not do: a directory has the change's temporary file by then.
     */
    long previous(Version version) throws IOException {
        OptionalLong whole = history.entryBeforeRemoval(query, version.change());
        long index =
                whole.isPresent()
                        ? whole.getAsLong()
                        : at(version.before()).map(Version::after).orElse(0L);
        return Math.max(start.index(), index);
    }

    /**
     * The earliest entry after which the path is as it is now. Unlike the newest entry of the
     * journal, it stays the same while other files change.
     */
    long present() throws IOException {
        return Math.max(start.index(), history.lastEntryOf(query));
    }

    /** The number of the first change from an entry on; empty if there is none. */
    OptionalLong following(long index) throws IOException {
        List<Change> found = new ArrayList<>();
        history.forEachChange(
                query.withFilter(ChangeFilter.after(Math.max(0, index - 1), request::maySee)),
                change -> !found.add(change));
        return found.stream().mapToLong(change -> change.head().number()).findFirst();
    }

    ObjectNode json(Version version) throws IOException {
        ChangeHead head = version.change().head();
        ObjectNode json =
                ChangePage.withAuthor(ChangeJson.of(head), head)
                        .put("before", version.before())
                        .put("after", version.after())
                        .put("effect", version.effect());
        List<ChangeWords.Line> lines = query.words(ChangePage.visible(version.change(), request));
        ChangeJson.putSummary(json, lines.stream().limit(SUMMARY_LINES_MAX).toList());
        return ChangePage.withGap(json, head, history);
    }
}
