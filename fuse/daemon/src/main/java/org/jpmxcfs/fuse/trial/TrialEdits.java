package org.jpmxcfs.fuse.trial;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.fuse.trial.TrialFiles.Stage;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.Selection;

/** Who has changed which path since a trial began, as far as this node's history knows it. */
final class TrialEdits {
    private static final Selection WITHOUT_STATE =
            new Selection(_ -> true, path -> !BackgroundPaths.isOfServices(path));

    private final AuthorText authorText = new AuthorText();
    private final Map<String, Set<String>> authorsByPath = new TreeMap<>();
    private final Set<String> created = new HashSet<>();
    private final Set<String> adopted = new HashSet<>();
    private final long startIndex;

    private TrialEdits(long startIndex) {
        this.startIndex = startIndex;
    }

    /** For a node whose history cannot be read. */
    static TrialEdits unknown() {
        return new TrialEdits(Long.MAX_VALUE);
    }

    /** The {@link #startIndex} of the trial that is in this stage. */
    static long startIn(LiveHistory history, Stage stage) throws IOException {
        // A node that has joined since then may know only the end of the record's history.
        Set<PathChange.Kind> first = Set.of(PathChange.Kind.CREATE, PathChange.Kind.TAKEOVER);
        return history.changesOf(stage.path(), Long.MAX_VALUE, Integer.MAX_VALUE).stream()
                .filter(change -> first.contains(change.kind()))
                .mapToLong(PathChange::index)
                .max()
                .orElse(Long.MAX_VALUE);
    }

    /** Reads the edits of the trial that is in this stage. */
    static TrialEdits in(LiveHistory history, Stage stage) throws IOException {
        long start = startIn(history, stage);
        TrialEdits edits = new TrialEdits(start);
        NodeNames nodes = history.nodes();
        history.forEach(
                "",
                start,
                Long.MAX_VALUE,
                WITHOUT_STATE,
                change -> {
                    if (change.index() > start) {
                        edits.add(change, nodes);
                    }
                    return true;
                });
        return edits;
    }

    private void add(PathChange change, NodeNames nodes) {
        String author = authorOf(change, nodes);
        if (change.takeover() != null) {
            change.takeover()
                    .sizes()
                    .forEach((path, sizes) ->
                            add(path, sizes.before() == PathChange.ABSENT, author));
            return;
        }
        if (change.target() == null) {
            add(change.path(), change.sizeBefore() == PathChange.ABSENT, author);
        } else {
            add(change.path(), false, author);
            add(change.target(), !change.replaces(), author);
        }
        if (change.by().program().equals(Programs.ADOPTION)) {
            adopted.add(change.place());
        }
    }

    private void add(String path, boolean isCreation, String author) {
        if (isCreation && !authorsByPath.containsKey(path)) {
            created.add(path);
        }
        authorsByPath.computeIfAbsent(path, _ -> new LinkedHashSet<>()).add(author);
    }

    private String authorOf(PathChange change, NodeNames nodes) {
        String user = change.by().isKnown() ? authorText.forPeople(change.by()) : "an unknown user";
        boolean namesNode = change.origin() != 0 && change.takeover() == null;
        return namesNode ? user + " on " + Printable.line(nodes.of(change.origin())) : user;
    }

    /** The entry with which the trial began; the largest long if that is unknown. */
    long startIndex() {
        return startIndex;
    }

    /** In alphabetical order, with directories and temporary files. */
    Set<String> paths() {
        return authorsByPath.keySet();
    }

    /** For people, in the order of their first edits. */
    List<String> authorsOf(String path) {
        return List.copyOf(authorsByPath.getOrDefault(path, Set.of()));
    }

    /** Whether nothing was at this path when the trial began. */
    boolean isCreated(String path) {
        return created.contains(path);
    }

    /** Whether a new member has written a file while it brought its guests into the cluster. */
    boolean isAdopted(String path) {
        return adopted.contains(path);
    }
}
