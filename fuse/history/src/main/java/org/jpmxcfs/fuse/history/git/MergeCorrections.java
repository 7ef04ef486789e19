package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jpmxcfs.fuse.history.git.CommitGraph.Commit;
import org.jpmxcfs.fuse.history.git.CommitGraph.Origin;

/**
 * Finds files that a plain {@code git merge} has merged from too old a base.
 *
 * <p>One branch has an applied commit, and the other has pulled its result without the commit. Git
 * sees two equal changes then. If one side has taken the change back since, git lets it win again.
 */
final class MergeCorrections {
    private final Git git;
    private final CommitGraph graph;
    private final MergeBases bases;
    private final Commit head;
    private final SortedMap<String, byte[]> corrected = new TreeMap<>();

    private MergeCorrections(Git git, CommitGraph graph, MergeBases bases, Commit head) {
        this.git = git;
        this.graph = graph;
        this.bases = bases;
        this.head = head;
    }

    /** The contents that files of a commit should have; null for one that should not exist. */
    static SortedMap<String, byte[]> of(Git git, CommitGraph graph, MergeBases bases, Commit head)
            throws IOException {
        MergeCorrections found = new MergeCorrections(git, graph, bases, head);
        List<Commit> pulls =
                graph.historyOf(head).filter(it -> it.origin() == Origin.PULL).toList();
        List<Commit> unchecked = graph.onlyIn(head, pulls);
        for (int i = unchecked.size() - 1; i >= 0; i--) {
            found.check(unchecked.get(i));
        }
        return found.corrected;
    }

    private void check(Commit merge) throws IOException {
        List<Commit> sides =
                merge.parents().stream()
                        .flatMap(id -> graph.find(id).stream())
                        .filter(side -> graph.pulledBy(side).isPresent())
                        .sorted(Comparator.comparingLong(side -> -pulledBy(side).position()))
                        .toList();
        if (sides.size() != 2 || pulledBy(sides.get(0)).equals(pulledBy(sides.get(1)))) {
            return;
        }
        Commit behind = sides.get(0);
        Commit ahead = sides.get(1);
        Set<String> paths = new TreeSet<>(bases.pathsBeyondPull(behind));
        if (!graph.contains(ahead, pulledBy(behind))) { // the tree's line has forked
            String from = pulledBy(behind).id();
            paths.addAll(git.paths("diff", "--name-only", "-z", from, pulledBy(ahead).id()));
        }
        for (String path : paths) {
            check(merge, behind, ahead, path);
        }
    }

    private Commit pulledBy(Commit commit) {
        return graph.pulledBy(commit).orElseThrow();
    }

    private void check(Commit merge, Commit behind, Commit ahead, String path) throws IOException {
        long number = pulledBy(ahead).trailers().applied();
        List<Commit> shared = graph.mergeBases(behind, List.of(ahead));
        if (shared.isEmpty() || isApplied(merge, path, number)) {
            return;
        }
        byte[] one = bases.content(behind, path);
        byte[] other = bases.content(ahead, path);
        byte[] made = bases.content(merge, path);
        byte[] base = bases.with(shared, bases.of(behind, path, number), path, number);
        FileMerge right = FileMerge.of(git, path, base, one, other);
        if (!right.isClean() || FileMerge.isEquivalent(path, right.content(), made)) {
            return;
        }
        byte[] newest = bases.content(shared.getFirst(), path);
        Git.Merged ofGit = git.merge(baseOfGit(shared, newest, path), one, other);
        if (!ofGit.isClean() || !Arrays.equals(ofGit.content(), made)) {
            return; // a person has decided
        }
        byte[] present = corrected.getOrDefault(path, bases.content(head, path));
        FileMerge next = FileMerge.of(git, path, made, present, right.content());
        if (next.isClean() && !Arrays.equals(next.content(), present)) {
            corrected.put(path, next.content());
        }
    }

    /** Git merges several common ancestors into one. */
    private byte[] baseOfGit(List<Commit> shared, byte[] newest, String path) throws IOException {
        byte[] merged = newest;
        for (Commit other : shared.subList(1, shared.size())) {
            List<Commit> below = graph.mergeBases(shared.getFirst(), List.of(other));
            byte[] base =
                    below.isEmpty()
                            ? null
                            : baseOfGit(below, bases.content(below.getFirst(), path), path);
            merged = git.merge(base, merged, bases.content(other, path)).content();
        }
        return merged;
    }

    /** Whether someone has written the result of a merge into the tree nevertheless. */
    private boolean isApplied(Commit merge, String path, long above) {
        return bases.applies(path, above, Long.MAX_VALUE).stream()
                .map(apply -> graph.find(apply.commit()))
                .flatMap(Optional::stream)
                .anyMatch(applied -> graph.contains(applied, merge));
    }
}
