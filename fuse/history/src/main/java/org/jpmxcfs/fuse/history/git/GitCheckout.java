package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.git.AppliedCommit.Blob;
import org.jpmxcfs.fuse.history.git.CommitGraph.Commit;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.WatchedFiles;

/**
 * A working directory whose branch has commits of the tree, as it is at one moment. A content is
 * null where there is no file.
 */
public final class GitCheckout {
    /** The tree's commits, as far as the last pull has brought them. */
    static final String TREE = "refs/remotes/jpmxcfs/tree";

    private static final int ANCESTORS_MAX = 32;
    private static final long ALL = Long.MAX_VALUE;

    private final Git git;
    private final CommitGraph graph;
    private final Commit head;
    private final List<AppliedCommit> applies;
    private final MergeBases bases;

    /** The setting of the branch that lists its applies of uncommitted edits. */
    private final String ownKey;

    private final List<String> ownNumbers;

    GitCheckout(Git git, String head, List<AppliedCommit> recorded) throws IOException {
        this.git = git;
        List<String> tips = new ArrayList<>(List.of(head, TREE));
        recorded.forEach(apply -> tips.add(apply.commit()));
        graph = CommitGraph.read(git, tips);
        this.head = graph.find(head).orElseThrow();
        applies = recorded;
        bases = new MergeBases(git, graph, this.head, applies);
        ownKey =
                git.text("symbolic-ref", "--quiet", "--short", "HEAD")
                        .map(branch -> "branch." + branch + ".jpmxcfsApplied")
                        .orElse("jpmxcfs.applied");
        ownNumbers = List.of(git.text("config", ownKey).orElse("").split(" "));
    }

    /**
     * The checkout in a directory; empty if that is no repository, or its branch was never pulled.
     *
     * @param isBaseNeeded whether to fail if git cannot tell which of these it is
     * @throws UserException if files are unmerged
     */
    public static Optional<GitCheckout> at(
            Path directory, SharedFiles tree, boolean isBaseNeeded, Consumer<String> notes)
            throws IOException {
        if (Files.notExists(directory.resolve(".git"))) {
            return Optional.empty();
        }
        Git git = new Git(directory);
        List<AppliedCommit> applies = AppliedCommit.allIn(tree);
        String doubt =
                "git cannot read it, see 'git -C %s status'".formatted(ShellWord.of(directory));
        if (isReadable(git)) {
            requireMerged(git);
            Optional<String> head = git.commit("HEAD");
            if (head.isPresent()) {
                GitCheckout checkout = new GitCheckout(git, head.get(), applies);
                if (checkout.newestOfTree().isPresent()) {
                    return Optional.of(checkout);
                }
            }
            if (!isShallow(git)) {
                return Optional.empty();
            }
            doubt = "it is a shallow clone, deepen it with 'git fetch --unshallow'";
        }
        // Without a sign of a pull, it is most likely a repository that never had one.
        boolean mayBePulled = !applies.isEmpty() || Files.exists(directory.resolve(".git/" + TREE));
        String text = "%s: what it has in common with the tree is unknown: %s";
        if (mayBePulled && isBaseNeeded) {
            throw new UserException(text.formatted(directory, doubt));
        }
        notes.accept(text.formatted(directory, doubt));
        return Optional.empty();
    }

    private static boolean isReadable(Git git) throws IOException {
        try {
            return git.ask("rev-parse", "--git-dir").isSuccess();
        } catch (UserException notInstalled) {
            return false;
        }
    }

    static boolean isShallow(Git git) throws IOException {
        return git.require("rev-parse", "--is-shallow-repository").text().equals("true");
    }

    static void requireMerged(Git git) throws IOException {
        List<String> unmerged = git.unmerged();
        if (!unmerged.isEmpty()) {
            throw new UserException(
                    "%s has unresolved conflicts in %s: resolve them and 'git add' the files first"
                            .formatted(git.directory(), listed(unmerged)));
        }
    }

    static String listed(Collection<String> paths) {
        return paths.stream().map(Printable::path).collect(Collectors.joining(", "));
    }

    /** The patterns of {@code pull --exclude} in a directory; none if git does not tell. */
    public static List<String> excludedIn(Path directory) throws IOException {
        Git git = new Git(directory);
        return Files.notExists(directory.resolve(".git")) || !isReadable(git)
                ? List.of()
                : newestTrailers(git).map(TreeTrailers::excluded).orElse(List.of());
    }

    /**
     * Refuses a directory within a checkout, whose paths are not those of the tree. The directory
     * need not exist. One in a repository that was never pulled is the top of a tree.
     */
    public static void requireTop(Path directory) throws IOException {
        Path real = MountPoints.withoutLinks(directory.toAbsolutePath());
        Path top = real;
        while (top != null && !isCheckout(top)) {
            top = top.getParent();
        }
        if (top != null && !top.equals(real)) {
            throw new UserException(
                    "%s is a subdirectory of a checkout, not the top of the tree; give %s instead, and to apply or drift add --only=%s"
                            .formatted(
                                    real, ShellWord.of(top), ShellWord.of(top.relativize(real))));
        }
    }

    /**
     * A repository that has a checkout as a subtree has its commits, but other files at the top.
     */
    private static boolean isCheckout(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(".git"))
                || Stream.concat(Stream.of("nodes"), WatchedFiles.paths().stream())
                        .map(directory::resolve)
                        .noneMatch(Files::exists)) {
            return false;
        }
        Git git = new Git(directory);
        return !isReadable(git) || isShallow(git) || newestTrailers(git).isPresent();
    }

    private static Optional<TreeTrailers> newestTrailers(Git git) throws IOException {
        return git.text(
                        "log",
                        "-1",
                        "--date-order",
                        "--format=%B",
                        "--basic-regexp",
                        TreeTrailers.GREP,
                        "HEAD",
                        "--")
                .flatMap(TreeTrailers::of);
    }

    private Optional<Commit> newestOfTree() {
        return graph.historyOf(head).filter(commit -> commit.trailers() != null).findFirst();
    }

    Optional<Commit> pulled() {
        return graph.pulledBy(head);
    }

    /** The content of a file that the working directory and the tree had in common last. */
    public byte[] common(String path) throws IOException {
        Set<AppliedCommit> held = ownUncommitted(path);
        byte[] working = working(path);
        boolean isWorkingApplied = false;
        for (AppliedCommit apply : bases.applies(path, MergeBases.numberOf(pulled()), ALL)) {
            Blob blob = apply.files().get(path);
            if (blob.uncommitted()
                    && !Arrays.equals(working, committed(path))
                    && git.idOf(working).equals(blob.id())) {
                held.add(apply);
                isWorkingApplied = true;
            }
        }
        byte[] common = bases.of(head, path, ALL, held::contains);
        // A secret that was typed into the file and applied is no edit any more.
        return isWorkingApplied && Arrays.equals(MaskedSecrets.masked(working), common)
                ? working
                : common;
    }

    /** The same for the branch, whose later commits of a file come from the working directory. */
    byte[] commonOfBranch(String path) throws IOException {
        Set<AppliedCommit> held = new HashSet<>();
        for (AppliedCommit apply : ownUncommitted(path)) {
            if (!Arrays.equals(git.content(apply.commit(), path), committed(path))) {
                held.add(apply);
            }
        }
        return bases.of(head, path, ALL, held::contains);
    }

    /** The applies of uncommitted edits that were made here, and not moved to a branch or stash. */
    private Set<AppliedCommit> ownUncommitted(String path) throws IOException {
        Set<AppliedCommit> own = new HashSet<>();
        for (AppliedCommit apply : bases.applies(path, MergeBases.numberOf(pulled()), ALL)) {
            Blob blob = apply.files().get(path);
            if (blob.uncommitted()
                    && ownNumbers.contains(Long.toString(apply.number()))
                    && graph.find(apply.commit()).filter(it -> graph.contains(head, it)).isPresent()
                    && !bases.isCommitted(apply, path)
                    && !isStashed(path, blob)) {
                own.add(apply);
            }
        }
        return own;
    }

    private boolean isStashed(String path, Blob blob) throws IOException {
        byte[] stashed = git.content("refs/stash", path);
        return stashed != null && git.idOf(stashed).equals(blob.id());
    }

    Set<String> pathsBeyondPull() throws IOException {
        return bases.pathsBeyondPull(head);
    }

    /** The files that may have changed here since the last common state. */
    public Set<String> touched() throws IOException {
        Set<String> paths = new TreeSet<>(pathsBeyondPull());
        String from = pulled().or(this::newestOfTree).orElseThrow().id();
        paths.addAll(git.paths("diff", "--name-only", "--no-renames", "-z", from, "--"));
        paths.addAll(git.paths("ls-files", "--others", "-z"));
        return paths;
    }

    /** The files with commits that no apply has seen, also if these cancel each other out. */
    public Set<String> newlyCommitted() throws IOException {
        List<Commit> seen = new ArrayList<>();
        applies.forEach(apply -> graph.find(apply.commit()).ifPresent(seen::add));
        List<Commit> own =
                graph.onlyIn(head, seen).stream().filter(it -> it.trailers() == null).toList();
        return new TreeSet<>(bases.changedBy(own));
    }

    /** What files should hold that {@code git merge} has merged without knowing of an apply. */
    public SortedMap<String, byte[]> corrections() throws IOException {
        return MergeCorrections.of(git, graph, bases, head);
    }

    /**
     * Records in the tree that it has merged these files.
     *
     * @param taken their contents in the working directory, by path
     */
    public void recordApply(Map<String, byte[]> taken, SharedFiles tree, long nowMillis)
            throws IOException {
        if (taken.isEmpty()) {
            return;
        }
        Map<String, Blob> files = new TreeMap<>();
        for (Map.Entry<String, byte[]> file : taken.entrySet()) {
            byte[] content = file.getValue();
            // Going back to the committed content is an uncommitted edit, too.
            boolean isUncommitted =
                    !Arrays.equals(content, committed(file.getKey()))
                            || !ownUncommitted(file.getKey()).isEmpty();
            files.put(file.getKey(), Blob.of(git, content, isUncommitted));
        }
        long last = AppliedCommit.lastNumber(AppliedCommit.allIn(tree));
        long number = Math.max(nowMillis, Math.max(last, MergeBases.numberOf(pulled())) + 1);
        if (files.values().stream().anyMatch(Blob::uncommitted)) {
            Predicate<String> isOwn = ownNumbers::contains;
            List<String> own = new ArrayList<>(List.of(Long.toString(number)));
            applies.stream().map(it -> Long.toString(it.number())).filter(isOwn).forEach(own::add);
            git.require("config", ownKey, String.join(" ", own));
        }
        List<String> ancestors = unrecordedAncestors(files.keySet());
        new AppliedCommit(number, head.id(), head.committedSeconds(), ancestors, files).addTo(tree);
    }

    private List<String> unrecordedAncestors(Set<String> paths) {
        List<Commit> recorded = new ArrayList<>();
        for (AppliedCommit apply : applies) {
            if (apply.files().keySet().containsAll(paths)) {
                graph.find(apply.commit()).ifPresent(recorded::add);
            }
        }
        return graph.onlyIn(head, recorded).stream()
                .filter(commit -> commit.trailers() == null && !commit.equals(head))
                .limit(ANCESTORS_MAX)
                .map(Commit::id)
                .toList();
    }

    Path file(String path) {
        return git.directory().resolve(DiskNames.toPath(path));
    }

    byte[] working(String path) throws IOException {
        Path file = file(path);
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                ? Files.readAllBytes(file)
                : null;
    }

    /** The content of a file in the branch. */
    byte[] committed(String path) throws IOException {
        return bases.content(head, path);
    }

    void write(String path, byte[] content) throws IOException {
        Path file = file(path);
        if (content == null) {
            Files.deleteIfExists(file);
        } else if (!Arrays.equals(content, working(path))) {
            Files.createDirectories(file.getParent());
            Files.write(file, content);
        }
    }
}
