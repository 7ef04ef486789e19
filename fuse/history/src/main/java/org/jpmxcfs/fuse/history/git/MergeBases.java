package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.git.CommitGraph.Commit;
import org.jpmxcfs.fuse.history.git.CommitGraph.Origin;

/**
 * Finds the content of a file that a commit and the tree had in common last.
 *
 * <p>That is the content at the commit's last pull, plus what later applies have taken from the
 * commit's ancestors. As in git's recursive merge, several common ancestors are merged into one. A
 * content is null where there is no file.
 */
final class MergeBases {
    private final Git git;
    private final CommitGraph graph;
    private final Commit head;
    private final List<AppliedCommit> applies; // oldest first
    private final Map<Question, Optional<byte[]>> answers = new HashMap<>();
    private final Map<List<String>, Optional<byte[]>> contents = new HashMap<>();
    private final Map<String, List<String>> changedPaths = new HashMap<>(); // by commit
    private final Map<String, List<Version>> versions = new HashMap<>(); // by path

    /** Id, parents and reason of each move of HEAD, newest first; null until it is needed. */
    private List<List<String>> reflog;

    private record Question(String commit, String path, long number) {}

    /** The content that a commit gives a file; its id is empty for a deletion. */
    private record Version(String commit, long committedSeconds, String blob) {}

    MergeBases(Git git, CommitGraph graph, Commit head, List<AppliedCommit> applies) {
        this.head = head;
        this.git = git;
        this.graph = graph;
        this.applies = applies;
    }

    /** The common content, by the applies up to a number. */
    byte[] of(Commit commit, String path, long numberMax) throws IOException {
        Question question = new Question(commit.id(), path, numberMax);
        if (!answers.containsKey(question)) {
            byte[] found = of(commit, path, numberMax, _ -> false);
            answers.put(question, Optional.ofNullable(found));
        }
        return answers.get(question).orElse(null);
    }

    /**
     * The common content for something that is derived from a commit.
     *
     * @param hasUncommitted whether it is also derived from what an apply took without a commit
     */
    byte[] of(Commit commit, String path, long numberMax, Predicate<AppliedCommit> hasUncommitted)
            throws IOException {
        Optional<Commit> pulled = pulled(commit, path);
        List<AppliedCommit> later = applies(path, numberOf(pulled), numberMax);
        if (later.isEmpty()) {
            return pulled.isEmpty() ? null : content(pulled.get(), path);
        }
        AppliedCommit apply = later.getLast();
        AppliedCommit.Blob blob = apply.files().get(path);
        Optional<Commit> applied = graph.find(apply.commit());
        boolean hasApplied =
                !blob.uncommitted() && applied.isPresent() && graph.contains(commit, applied.get());
        Optional<Commit> standIn = hasApplied ? applied : standIn(commit, apply, path);
        if (standIn.isEmpty() && blob.uncommitted() && hasUncommitted.test(apply)) {
            byte[] content = blob.id().isEmpty() ? null : git.blob(blob.maskedId());
            if (content != null || blob.id().isEmpty()) {
                return content;
            }
        }
        List<Commit> taken = new ArrayList<>(standIn.stream().toList());
        applied.ifPresent(taken::add);
        apply.ancestors().forEach(id -> graph.find(id).ifPresent(taken::add));
        boolean hasAmended =
                standIn.isEmpty() && applied.isPresent() && hasAmended(commit, applied.get());
        List<Commit> shared = hasAmended ? List.of(applied.get()) : graph.mergeBases(commit, taken);
        long before = apply.number() - 1;
        return with(shared, of(commit, path, before, hasUncommitted), path, before);
    }

    /** Whether a commit has what {@code git commit --amend} has made of another. */
    private boolean hasAmended(Commit commit, Commit original) throws IOException {
        if (reflog == null) {
            reflog =
                    git.text(
                                    "log",
                                    "--walk-reflogs",
                                    "--no-show-signature",
                                    "--format=%H\t%P\t%gs",
                                    "HEAD",
                                    "--")
                            .orElse("")
                            .lines()
                            .map(line -> List.of(line.split("\t", -1)))
                            .toList();
        }
        Set<String> ids = new HashSet<>(Set.of(original.id()));
        for (int i = reflog.size() - 2; i >= 0; i--) {
            List<String> entry = reflog.get(i);
            List<String> previous = reflog.get(i + 1);
            if (ids.contains(previous.get(0))
                    && entry.get(2).startsWith("commit (amend)")
                    && entry.get(1).equals(previous.get(1))) {
                ids.add(entry.get(0));
            }
        }
        ids.remove(original.id());
        return ids.stream()
                .flatMap(id -> graph.find(id).stream())
                .anyMatch(amended -> graph.contains(commit, amended));
    }

    /** A common content, plus what some commits have that the tree had not taken from them. */
    byte[] with(List<Commit> shared, byte[] common, String path, long numberMax)
            throws IOException {
        byte[] merged = common;
        for (Commit commit : shared) {
            byte[] base = of(commit, path, numberMax);
            merged = FileMerge.preferringTheirs(git, path, base, merged, content(commit, path));
        }
        return merged;
    }

    /** The applies of a file with numbers above the first and up to the second, oldest first. */
    List<AppliedCommit> applies(String path, long above, long numberMax) {
        return applies.stream()
                .filter(apply -> apply.number() > above && apply.number() <= numberMax)
                .filter(apply -> apply.files().containsKey(path))
                .toList();
    }

    /** The number of the newest apply that came with a pull. */
    static long numberOf(Optional<Commit> pulled) {
        return pulled.map(commit -> commit.trailers().applied()).orElse(0L);
    }

    /** The files whose common content may be another one than at the last pull. */
    Set<String> pathsBeyondPull(Commit commit) throws IOException {
        long pulled = numberOf(graph.pulledBy(commit));
        Set<String> paths = new TreeSet<>();
        applies.stream()
                .filter(apply -> apply.number() > pulled)
                .forEach(apply -> paths.addAll(apply.files().keySet()));
        for (Commit copy : copiesIn(commit)) {
            paths.addAll(changedBy(graph.originalOf(copy)));
        }
        return paths;
    }

    /** The newest of the tree's commits whose version of a file a commit has merged. */
    private Optional<Commit> pulled(Commit commit, String path) throws IOException {
        for (Commit copy : copiesIn(commit)) {
            if (changedBy(graph.originalOf(copy)).contains(path)) {
                return Optional.of(graph.originalOf(copy));
            }
        }
        return graph.pulledBy(commit);
    }

    /** What a rebase has made of the tree's commits after the last genuine one, newest first. */
    private List<Commit> copiesIn(Commit commit) {
        long pulled = graph.pulledBy(commit).map(Commit::authoredSeconds).orElse(0L);
        return graph.historyOf(commit)
                .takeWhile(one -> one.origin() != Origin.TREE)
                .filter(one -> one.origin() == Origin.COPY && one.authoredSeconds() >= pulled)
                .toList();
    }

    private List<String> changedBy(Commit commit) throws IOException {
        if (!changedPaths.containsKey(commit.id())) {
            changedPaths.put(commit.id(), changedBy(List.of(commit)));
        }
        return changedPaths.get(commit.id());
    }

    /** The files that some commits change; merges count for none. */
    List<String> changedBy(Collection<Commit> commits) throws IOException {
        List<String> changed = new ArrayList<>();
        for (int from = 0; from < commits.size(); from += 1_000) {
            List<String> words = new ArrayList<>(List.of("log", "--no-walk", "--no-merges"));
            words.addAll(List.of("--root", "--no-renames", "--name-only", "-z", "--format="));
            commits.stream().skip(from).limit(1_000).forEach(commit -> words.add(commit.id()));
            changed.addAll(git.paths(words.toArray(String[]::new)));
        }
        return changed;
    }

    /**
     * The first ancestor of a commit that gives a file the applied content. It takes the place of
     * the applied commit after a rebase or a squash, and if the edit was committed only later.
     */
    private Optional<Commit> standIn(Commit commit, AppliedCommit apply, String path)
            throws IOException {
        Optional<Commit> applied = graph.find(apply.commit());
        return sameChanges(apply, path).stream()
                .flatMap(id -> graph.find(id).stream())
                .filter(one -> one.origin() == Origin.PERSON && graph.contains(commit, one))
                .filter(one -> applied.isEmpty() || !graph.contains(applied.get(), one))
                .reduce((_, older) -> older);
    }

    /** Whether a branch has committed what an apply took without a commit. */
    boolean isCommitted(AppliedCommit apply, String path) throws IOException {
        Optional<Commit> applied = graph.find(apply.commit());
        for (String id : sameChanges(apply, path)) {
            Optional<Commit> commit = graph.find(id);
            if (commit.isEmpty()
                    || (commit.get().origin() == Origin.PERSON
                            && !(applied.isPresent()
                                    && graph.contains(applied.get(), commit.get())))) {
                return true;
            }
        }
        return false;
    }

    /** The commits since the applied one that give a file the applied content, newest first. */
    private List<String> sameChanges(AppliedCommit apply, String path) throws IOException {
        if (!versions.containsKey(path)) {
            versions.put(path, versionsOf(path));
        }
        return versions.get(path).stream()
                .filter(version -> version.committedSeconds() >= apply.committedSeconds())
                .filter(version -> version.blob().equals(apply.files().get(path).id()))
                .map(Version::commit)
                .toList();
    }

    /** The versions of a file on all branches, newest first. */
    private List<Version> versionsOf(String path) throws IOException {
        List<String> words = new ArrayList<>(List.of("log", "--full-history", "--no-merges"));
        words.addAll(List.of("--topo-order", "--format=%H %ct", "--no-show-signature", "--raw"));
        words.addAll(List.of("--no-abbrev", "--no-renames", head.id(), "--branches"));
        graph.pulledBy(head).ifPresent(pulled -> words.add("^" + pulled.id()));
        List<Version> found = new ArrayList<>();
        String[] commit = {};
        for (String line :
                git.requireFor(List.of(path), words.toArray(String[]::new))
                        .text()
                        .lines()
                        .toList()) {
            if (line.startsWith(":")) { // :MODE MODE OLD NEW STATUS PATH
                String blob = line.split(" ", 5)[3].replaceAll("^0+$", "");
                found.add(new Version(commit[0], Long.parseLong(commit[1]), blob));
            } else if (!line.isEmpty()) {
                commit = line.split(" ", 2);
            }
        }
        return found;
    }

    byte[] content(Commit commit, String path) throws IOException {
        List<String> key = List.of(commit.id(), path);
        if (!contents.containsKey(key)) {
            contents.put(key, Optional.ofNullable(git.content(commit.id(), path)));
        }
        return contents.get(key).orElse(null);
    }
}
