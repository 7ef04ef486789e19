package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Commits of a repository and their ancestry, read with one run of git. */
final class CommitGraph {
    private static final String FORMAT = "--format=%H%n%P%n%an %ae %at%n%cn %ce %ct%n%at%n%ct%n%B";

    private final List<Commit> commits = new ArrayList<>(); // newest first, none before its child
    private final Map<String, Commit> byId = new HashMap<>();
    private final Map<String, Commit> originals = new HashMap<>(); // the tree's, by their identity
    private final Map<String, BitSet> ancestors = new HashMap<>();

    /** Who made a commit. */
    enum Origin {
        PERSON,
        TREE,
        /** A rebase or cherry-pick, from one of the tree's commits. */
        COPY,
        /** {@code jpmxcfs pull}, which knew all applies. */
        PULL
    }

    /**
     * A commit.
     *
     * @param position its place in the graph; a newer commit has a lower one
     * @param trailers null unless it is the tree's or a copy
     */
    record Commit(
            int position,
            String id,
            List<String> parents,
            long authoredSeconds,
            long committedSeconds,
            Origin origin,
            TreeTrailers trailers) {
        private String identity() {
            return trailers.index() + " " + authoredSeconds;
        }
    }

    private CommitGraph() {}

    /** Reads the ancestors of some commits or references; those that are missing are ignored. */
    static CommitGraph read(Git git, Collection<String> tips) throws IOException {
        List<String> words =
                List.of(
                        "log",
                        "-z",
                        "--date-order",
                        "--no-show-signature",
                        FORMAT,
                        "--ignore-missing",
                        "--stdin");
        CommitGraph graph = new CommitGraph();
        for (String text : git.require(Git.lines(tips), words).text().split("\0", 0)) {
            if (!text.isEmpty()) {
                graph.add(text.split("\n", 7));
            }
        }
        return graph;
    }

    private void add(String[] fields) {
        List<String> parents = fields[1].isEmpty() ? List.of() : List.of(fields[1].split(" "));
        String message = fields[6];
        TreeTrailers trailers = parents.size() > 1 ? null : TreeTrailers.of(message).orElse(null);
        Origin origin;
        if (trailers != null) {
            origin = fields[2].equals(fields[3]) ? Origin.TREE : Origin.COPY;
        } else {
            origin = message.contains(GitPull.TRAILER) ? Origin.PULL : Origin.PERSON;
        }
        long authored = Long.parseLong(fields[4]);
        long committed = Long.parseLong(fields[5]);
        Commit commit =
                new Commit(
                        commits.size(), fields[0], parents, authored, committed, origin, trailers);
        commits.add(commit);
        byId.put(commit.id(), commit);
        if (origin == Origin.TREE) {
            originals.putIfAbsent(commit.identity(), commit);
        }
    }

    Optional<Commit> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** The commit that a copy was made of; the copy itself if this repository lacks that. */
    Commit originalOf(Commit copy) {
        return originals.getOrDefault(copy.identity(), copy);
    }

    /** A commit and its ancestors, newest first. */
    Stream<Commit> historyOf(Commit commit) {
        return ancestorsOf(commit).stream().mapToObj(commits::get);
    }

    /** Those of a commit and its ancestors that none of the others has, newest first. */
    List<Commit> onlyIn(Commit commit, Collection<Commit> others) {
        BitSet only = (BitSet) ancestorsOf(commit).clone();
        only.andNot(ancestorsOf(others));
        return only.stream().mapToObj(commits::get).toList();
    }

    boolean contains(Commit commit, Commit ancestor) {
        return ancestorsOf(commit).get(ancestor.position());
    }

    /** The newest of the tree's commits that a commit has merged. */
    Optional<Commit> pulledBy(Commit commit) {
        return historyOf(commit).filter(one -> one.origin() == Origin.TREE).findFirst();
    }

    /** The newest common ancestors, as {@code git merge-base --all} finds them. */
    List<Commit> mergeBases(Commit one, Collection<Commit> others) {
        BitSet common = ancestorsOf(others);
        common.and(ancestorsOf(one));
        List<Commit> bases = new ArrayList<>();
        while (!common.isEmpty()) {
            Commit newest = commits.get(common.nextSetBit(0));
            bases.add(newest);
            common.andNot(ancestorsOf(newest));
        }
        return bases;
    }

    private BitSet ancestorsOf(Commit commit) {
        return ancestors.computeIfAbsent(commit.id(), _ -> ancestorsOf(List.of(commit)));
    }

    private BitSet ancestorsOf(Collection<Commit> tips) {
        BitSet found = new BitSet();
        tips.forEach(tip -> found.set(tip.position()));
        for (int at = found.nextSetBit(0); at >= 0; at = found.nextSetBit(at + 1)) {
            for (String parent : commits.get(at).parents()) {
                find(parent).ifPresent(known -> found.set(known.position()));
            }
        }
        return found;
    }
}
