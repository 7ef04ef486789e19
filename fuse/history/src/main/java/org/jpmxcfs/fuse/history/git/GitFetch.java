package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.history.git.CommitGraph.Commit;
import org.jpmxcfs.fuse.history.git.CommitGraph.Origin;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.materializer.history.ProgressListener;

/** Continues the tree's commits in a repository, on the reference {@code jpmxcfs/tree}. */
public final class GitFetch {
    private static final String STATE = "refs/jpmxcfs/state";

    private final Git git;
    private final List<String> excluded;
    private final List<String> included;

    /**
     * What a fetch has brought.
     *
     * @param index the last entry that the repository has now
     * @param hasDropped whether earlier commits have files or secrets that are left out now
     */
    public record Fetched(long index, long commitCount, boolean hasDropped) {}

    GitFetch(Git git, List<String> excluded, List<String> included) {
        this.git = git;
        this.excluded = excluded;
        this.included = included;
    }

    /** Makes commits of the changes that are over at a moment. */
    public Fetched run(OpenPast past, long nowMillis, ProgressListener progress)
            throws IOException {
        Optional<Commit> tip = tip();
        List<String> before =
                tip.isPresent()
                        ? tip.get().trailers().excluded()
                        : GitCheckout.excludedIn(git.directory());
        Set<String> patterns = new TreeSet<>(before);
        patterns.addAll(excluded);
        included.forEach(patterns::remove);
        ExportScope scope = ExportScope.ofCheckout(List.copyOf(patterns));
        if (tip.isEmpty()) {
            FastExport.Exported all =
                    export(past, scope, OptionalLong.empty(), nowMillis, progress);
            return new Fetched(all.index(), all.commitCount(), false);
        }

        git.require("update-ref", GitCheckout.TREE, tip.get().id());
        long lastIndex = past.timeline().lastIndex();
        long index = tip.get().trailers().index();
        if (!FastExport.canContinue(past, index, tip.get().authoredSeconds())) {
            exportState(past, scope, true, progress);
            return new Fetched(lastIndex, 1, false);
        }
        FastExport.Exported more = export(past, scope, OptionalLong.of(index), nowMillis, progress);
        // The state also proves that the commits add up to the tree, whichever version made them.
        boolean isRescoped = !scope.remembered().equals(before);
        if ((isRescoped || more.index() == lastIndex)
                && exportState(past, scope, isRescoped, progress)) {
            boolean hasDropped = !isRescoped || !before.containsAll(patterns);
            return new Fetched(lastIndex, more.commitCount() + 1, hasDropped);
        }
        return new Fetched(more.index(), more.commitCount(), false);
    }

    /** The commit to continue: that of the last fetch, unless the branch has a newer one. */
    private Optional<Commit> tip() throws IOException {
        Optional<String> head = git.commit("HEAD");
        Optional<String> last = git.commit(GitCheckout.TREE);
        List<String> tips = new ArrayList<>(head.stream().toList());
        last.ifPresent(tips::add);
        if (tips.isEmpty()) {
            return Optional.empty();
        }
        CommitGraph graph = CommitGraph.read(git, tips);
        Optional<Commit> pulled = head.flatMap(graph::find).flatMap(graph::pulledBy);
        return last.flatMap(graph::find)
                .filter(fetched -> fetched.origin() == Origin.TREE)
                .filter(fetched -> pulled.isEmpty() || graph.contains(fetched, pulled.get()))
                .or(() -> pulled);
    }

    private FastExport.Exported export(
            OpenPast past,
            ExportScope scope,
            OptionalLong since,
            long nowMillis,
            ProgressListener progress)
            throws IOException {
        return git.importTo(
                GitCheckout.TREE,
                out ->
                        new FastExport(past.timeline(), scope, out)
                                .write(since, nowMillis, progress));
    }

    /** Adds a commit with the whole tree if that differs, or always. Returns whether it did. */
    private boolean exportState(
            OpenPast past, ExportScope scope, boolean isAlways, ProgressListener progress)
            throws IOException {
        String parent = git.commit(GitCheckout.TREE).orElseThrow();
        git.importTo(
                STATE,
                out ->
                        new FastExport(past.timeline(), scope, out.after(parent, false))
                                .writeState(progress));
        boolean isNeeded = isAlways || !git.ask("diff", "--quiet", parent, STATE).isSuccess();
        if (isNeeded) {
            git.require("update-ref", GitCheckout.TREE, STATE);
        }
        git.require("update-ref", "-d", STATE);
        return isNeeded;
    }
}
