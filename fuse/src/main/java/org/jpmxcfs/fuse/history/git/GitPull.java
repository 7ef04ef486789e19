package org.jpmxcfs.fuse.history.git;

import static org.jpmxcfs.fuse.history.git.GitCheckout.TREE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.files.SequencedFiles;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.PastState;
import org.jpmxcfs.fuse.history.git.CommitGraph.Commit;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;

/** Merges the tree's commits into the branch and the files of a repository. */
public final class GitPull {
    /** Marks the commits that this class makes. */
    static final String TRAILER = "\nMerged-by: jpmxcfs pull";

    private final Git git;
    private final Consumer<String> output;

    /** An uncommitted version of a file, and what it has in common with the tree. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record WorkingFile(byte[] common, byte[] content) {}

    private GitPull(Git git, Consumer<String> output) {
        this.git = git;
        this.output = output;
    }

    /**
     * Opens the repository in a directory, which is made if it is missing or empty.
     *
     * @param output receives what git says about the merge
     */
    public static GitPull into(Path directory, Consumer<String> output) throws IOException {
        Git git = new Git(directory);
        if (Files.notExists(directory.resolve(".git"))) {
            create(git);
        }
        if (GitCheckout.isShallow(git)) {
            throw new UserException(
                    "%s is a shallow clone: deepen it with 'git -C %1$s fetch --unshallow', then run this again"
                            .formatted(directory));
        }
        GitCheckout.requireMerged(git);
        if (git.commit("MERGE_HEAD").isPresent()) {
            throw new UserException(
                    directory + " is in the middle of a merge: run 'git commit' there first");
        }
        if (git.text("config", "user.email").isEmpty()) {
            for (String role : List.of("GIT_AUTHOR", "GIT_COMMITTER")) {
                if (System.getenv(role + "_EMAIL") == null) {
                    git = git.with(role + "_NAME", "root").with(role + "_EMAIL", "root@localhost");
                }
            }
        }
        return new GitPull(git, output);
    }

    private static void create(Git git) throws IOException {
        Path directory = Files.createDirectories(git.directory());
        try (Stream<Path> files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                throw new UserException(
                        "%s is no git repository: run 'git init' there and commit its files, or name a new directory"
                                .formatted(directory));
            }
        }
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        git.require("init", "--quiet", "--initial-branch=main");
        git.require("config", "core.autocrlf", "false"); // Proxmox does not read Windows line ends
    }

    /** The first half of a pull, which adds patterns to those left out, or takes them away. */
    public GitFetch fetch(List<String> excluded, List<String> included) {
        return new GitFetch(git, excluded, included);
    }

    /**
     * Merges what was fetched up to an entry.
     *
     * @return the files that have conflicts now
     */
    public SortedSet<String> merge(OpenPast past, long index) throws IOException {
        if (git.commit(TREE).isEmpty()) {
            return new TreeSet<>(); // the tree has no files yet
        }
        if (git.commit("HEAD").isEmpty()) {
            return runMerge(git, List.of());
        }
        List<AppliedCommit> applies;
        try (PastState state = past.at(index, ProgressListener.NONE)) {
            applies = AppliedCommit.allIn(new SequencedFiles(state::tree, null));
        }
        correct(checkout(applies));
        if (isMerged()) {
            return new TreeSet<>();
        }
        GitCheckout checkout = checkout(applies);
        SortedMap<String, byte[]> base = new TreeMap<>();
        SortedMap<String, WorkingFile> applied = new TreeMap<>();
        for (String path : checkout.pathsBeyondPull()) {
            base.put(path, checkout.commonOfBranch(path));
            byte[] common = checkout.common(path);
            if (!Arrays.equals(common, base.get(path))) {
                applied.put(path, new WorkingFile(common, checkout.working(path)));
            }
        }
        return mergeBeside(applied, base, checkout);
    }

    private GitCheckout checkout(List<AppliedCommit> applies) throws IOException {
        return new GitCheckout(git, git.commit("HEAD").orElseThrow(), applies);
    }

    private boolean isMerged() throws IOException {
        return git.ask("merge-base", "--is-ancestor", TREE, "HEAD").isSuccess();
    }

    /** Commits the {@link MergeCorrections}. */
    private void correct(GitCheckout checkout) throws IOException {
        SortedMap<String, byte[]> corrections = checkout.corrections();
        if (corrections.isEmpty()) {
            return;
        }
        String listed = GitCheckout.listed(corrections.keySet());
        if (!uncommitted(corrections.keySet(), checkout).isEmpty()) {
            throw new UserException(
                    "%s: git has merged %s without knowing what was applied; to have that corrected, commit or stash your edits, then run this again"
                            .formatted(git.directory(), listed));
        }
        for (Map.Entry<String, byte[]> file : corrections.entrySet()) {
            write(checkout.file(file.getKey()), file.getValue());
        }
        String message =
                "Take back again what a merge has revived\n\nGit merged %s without knowing what was applied.\n%s"
                        .formatted(listed, TRAILER);
        git.requireFor(corrections.keySet(), "add", "--all", "--force");
        git.requireFor(corrections.keySet(), "commit", "--quiet", "--message=" + message);
        output.accept("Corrected what git had merged without knowing of an apply: " + listed);
    }

    private List<String> uncommitted(Set<String> paths, GitCheckout checkout) throws IOException {
        List<String> found = new ArrayList<>();
        for (String path : paths) {
            if (!Arrays.equals(checkout.working(path), git.content("HEAD", path))) {
                found.add(path);
            }
        }
        return found;
    }

    /**
     * Merges the branch, and then the files that were applied without a commit. Git's own stash
     * would take them for edits that the tree has not seen.
     */
    private SortedSet<String> mergeBeside(
            Map<String, WorkingFile> applied, Map<String, byte[]> base, GitCheckout checkout)
            throws IOException {
        List<String> stashed = uncommitted(applied.keySet(), checkout);
        Optional<String> stash = Optional.empty();
        if (!stashed.isEmpty()) { // where they are found if this is killed
            git.requireFor(stashed, "reset", "--quiet");
            git.requireFor(stashed, "stash", "push", "--quiet", "--all");
            stash = git.commit("refs/stash");
        }
        SortedSet<String> conflicts = new TreeSet<>();
        try {
            conflicts.addAll(mergeFrom(base, checkout));
        } finally {
            boolean hasMerged = isMerged() || git.commit("MERGE_HEAD").isPresent();
            for (Map.Entry<String, WorkingFile> file : applied.entrySet()) {
                String path = file.getKey();
                WorkingFile working = file.getValue();
                byte[] now = hasMerged ? checkout.working(path) : working.common();
                Git.Merged merged = git.merge(working.common(), working.content(), now);
                write(checkout.file(path), merged.content());
                if (!merged.isClean()) {
                    conflicts.add(path);
                }
            }
            if (stash.isPresent()) {
                List<String> all =
                        git.require("stash", "list", "--format=%H").text().lines().toList();
                git.require("stash", "drop", "--quiet", "stash@{" + all.indexOf(stash.get()) + "}");
            }
        }
        return conflicts;
    }

    /**
     * Lets git merge from the state of the last pull, with some files changed. For this one merge,
     * that state is grafted onto both sides as a parent.
     */
    private SortedSet<String> mergeFrom(Map<String, byte[]> base, GitCheckout checkout)
            throws IOException {
        Optional<Commit> pulled = checkout.pulled();
        List<String> options =
                pulled.isEmpty() ? List.of("--allow-unrelated-histories") : List.of();
        if (base.isEmpty() || git.ask("merge-base", "--is-ancestor", "HEAD", TREE).isSuccess()) {
            return runMerge(git, options);
        }
        String references = "refs/jpmxcfs/merge-" + ProcessHandle.current().pid() + "/";
        String common = references + "common";
        Git grafted = git.with("GIT_REPLACE_REF_BASE", references + "replace/");
        try {
            commitBase(common, pulled, base);
            for (String side : List.of("HEAD", TREE)) {
                List<String> words =
                        new ArrayList<>(List.of("replace", "--force", "--graft", side));
                words.addAll(git.require("rev-parse", side + "^@", common).text().lines().toList());
                if (!grafted.tell(words).isSuccess()) {
                    throw new UserException(git.directory() + ": git replace has failed");
                }
            }
            return runMerge(grafted, options);
        } finally {
            byte[] deletions =
                    git.require("for-each-ref", "--format=delete %(refname)", references).output();
            git.require(deletions, List.of("update-ref", "--stdin"));
        }
    }

    private void commitBase(String reference, Optional<Commit> pulled, Map<String, byte[]> base)
            throws IOException {
        Set<String> removed = new TreeSet<>();
        Map<String, byte[]> changed = new TreeMap<>();
        base.forEach(
                (path, content) -> {
                    if (content == null) {
                        removed.add(path);
                    } else {
                        changed.put(path, content);
                    }
                });
        long seconds = pulled.map(Commit::committedSeconds).orElse(0L);
        git.importTo(
                reference,
                out -> {
                    pulled.ifPresent(parent -> out.after(parent.id(), true));
                    out.commit(1, "jpmxcfs", "localhost", seconds, "Common", removed, changed);
                    return reference;
                });
    }

    private SortedSet<String> runMerge(Git merging, List<String> options) throws IOException {
        List<String> words = new ArrayList<>(List.of("-c", "core.useReplaceRefs=true"));
        // When all guests leave a node, a new one of that node must not follow them.
        words.addAll(List.of("-c", "merge.directoryRenames=false"));
        words.addAll(List.of("merge", "--ff", "--no-edit", "--autostash"));
        words.addAll(options);
        words.addAll(List.of("--message=Merge the changes of the tree\n" + TRAILER, TREE));
        Git.Answer merged = merging.tell(words);
        merged.text().lines().forEach(output);
        // Git reports success if only the stashed edits have conflicts.
        SortedSet<String> conflicts = new TreeSet<>(git.unmerged());
        if (conflicts.isEmpty() && !merged.isSuccess()) {
            throw new UserException(
                    "%s: git could not merge: do what it says above, then run this again"
                            .formatted(git.directory()));
        }
        return conflicts;
    }

    private static void write(Path file, byte[] content) throws IOException {
        if (content == null) {
            Files.deleteIfExists(file);
        } else {
            Files.createDirectories(file.getParent());
            Files.write(file, content);
        }
    }
}
