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
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.git.CommitGraph.Commit;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;

/** Merges the tree's commits into the branch and the files of a repository. */
public final class GitPull {
    /** Marks the commits that this class makes. */
    static final String TRAILER = "\nMerged-by: jpmxcfs pull";

    private final Git git;
    private final Consumer<String> output;

    /** Asks the view for all guests that have had an id. */
    @FunctionalInterface
    public interface Guests {
        List<GuestLife> withId(long id) throws IOException;
    }

    private GitPull(Git git, Consumer<String> output) {
        this.git = git;
        this.output = output;
    }

    /**
     * Opens the repository in a directory, which is made if it is missing or empty.
     *
     * @param output receives what git says about the merge
     * @param notes receives a line for each directory that is closed to other users
     */
    public static GitPull into(Path directory, Consumer<String> output, Consumer<String> notes)
            throws IOException {
        GitCheckout.requireTop(directory);
        Git git = new Git(directory);
        if (Files.notExists(directory.resolve(".git"))) {
            create(git);
        }
        if (GitCheckout.isShallow(git)) {
            throw new UserException(
                    "%s is a shallow clone: deepen it with 'git -C %s fetch --unshallow', then run this again"
                            .formatted(directory, ShellWord.of(directory)));
        }
        GitCheckout.requireMerged(git);
        if (git.commit("MERGE_HEAD").isPresent()) {
            throw new UserException(
                    directory + " is in the middle of a merge: run 'git commit' there first");
        }
        RepositoryAccess.closeToOthers(directory, notes);
        // A linked working tree has its objects elsewhere.
        Path objects = directory.resolve(git.require("rev-parse", "--git-common-dir").text());
        if (!objects.toRealPath().startsWith(directory.toRealPath())) {
            RepositoryAccess.closeToOthers(objects, notes);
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
    public SortedSet<String> merge(OpenPast past, long index, Guests guests) throws IOException {
        if (git.commit(TREE).isEmpty()) {
            return new TreeSet<>(); // the tree has no files yet
        }
        if (git.commit("HEAD").isEmpty()) {
            return runMerge(git, List.of(), Set.of());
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
        Set<String> paths = new TreeSet<>(git.files("HEAD"));
        paths.addAll(git.files(TREE));
        EditMerge edits = new EditMerge(git, guests, pulledIndex(checkout, past), paths);
        PreparedMerge prepared = new PreparedMerge(git, checkout, edits);
        UncommittedEdits uncommitted = new UncommittedEdits(git, checkout);
        SortedSet<String> conflicts;
        SortedMap<String, EditMerge.Outcome> outcomes;
        try {
            uncommitted.setAside();
            conflicts = mergeBranch(prepared, checkout);
            outcomes = uncommitted.mergedBy(edits);
        } catch (IOException | RuntimeException failure) {
            if (!isMerged() && git.commit("MERGE_HEAD").isEmpty()) {
                uncommitted.putBack();
                uncommitted.finish();
            } else {
                output.accept("Your uncommitted edits are in 'git stash list'.");
            }
            throw failure;
        }
        conflicts.addAll(write(outcomes, checkout));
        uncommitted.finish();
        return conflicts;
    }

    /** The last entry of the previous pull, if that was of this history. */
    private static OptionalLong pulledIndex(GitCheckout checkout, OpenPast past)
            throws IOException {
        Optional<Commit> pulled = checkout.pulled();
        if (pulled.isEmpty()) {
            return OptionalLong.empty();
        }
        long index = pulled.get().trailers().index();
        return FastExport.canContinue(past, index, pulled.get().authoredSeconds())
                ? OptionalLong.of(index)
                : OptionalLong.empty();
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
            checkout.write(file.getKey(), file.getValue());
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
            if (!Arrays.equals(checkout.working(path), checkout.committed(path))) {
                found.add(path);
            }
        }
        return found;
    }

    private SortedSet<String> mergeBranch(PreparedMerge prepared, GitCheckout checkout)
            throws IOException {
        List<String> options =
                checkout.pulled().isEmpty() ? List.of("--allow-unrelated-histories") : List.of();
        SortedSet<String> unmerged;
        try (prepared) {
            unmerged = runMerge(prepared.install(), options, prepared.conflicts().keySet());
        }
        write(prepared.conflicts(), checkout);
        return unmerged;
    }

    /**
     * Runs {@code git merge}, and returns the unmerged files.
     *
     * @param known the files whose conflicts were prepared; what git says about them is wrong
     */
    private SortedSet<String> runMerge(Git merging, List<String> options, Set<String> known)
            throws IOException {
        List<String> words = new ArrayList<>(List.of("-c", "core.useReplaceRefs=true"));
        // Git takes similar files for renamed ones. Its default strategy cannot be told not to.
        words.addAll(List.of("merge", "--strategy=recursive", "--strategy-option=no-renames"));
        words.addAll(List.of("--ff", "--no-edit"));
        // At a conflict, git advises to pop a stash even if it has made none.
        words.add(
                git.ask("diff", "--quiet", "HEAD", "--").isSuccess()
                        ? "--no-autostash"
                        : "--autostash");
        words.addAll(options);
        words.addAll(List.of("--message=Merge the changes of the tree\n" + TRAILER, TREE));
        Git.Answer merged = merging.tell(words);
        // Git reports success if only the stashed edits have conflicts.
        SortedSet<String> conflicts = new TreeSet<>(git.unmerged());
        merged.text()
                .lines()
                .filter(line -> conflicts.isEmpty() || known.stream().noneMatch(line::contains))
                .forEach(output);
        if (conflicts.isEmpty() && !merged.isSuccess()) {
            throw new UserException(
                    "%s: git could not merge: do what it says above, then run this again"
                            .formatted(git.directory()));
        }
        return conflicts;
    }

    /** Writes merged files, and returns those with conflicts. These enter the index as unmerged. */
    private Set<String> write(Map<String, EditMerge.Outcome> outcomes, GitCheckout checkout)
            throws IOException {
        Set<String> conflicts = new TreeSet<>();
        for (Map.Entry<String, EditMerge.Outcome> file : outcomes.entrySet()) {
            String path = file.getKey();
            EditMerge.Outcome outcome = file.getValue();
            checkout.write(path, outcome.merge().content());
            Optional<String> reason = outcome.merge().conflict();
            if (reason.isPresent()) {
                git.markUnmerged(
                        path,
                        Stream.of(outcome.base(), outcome.ours(), outcome.theirs())
                                .map(MaskedSecrets::masked)
                                .toList());
                output.accept(
                        "CONFLICT in %s: %s"
                                .formatted(Printable.path(path), Printable.line(reason.get())));
                conflicts.add(path);
            }
        }
        return conflicts;
    }
}
