package org.jpmxcfs.fuse.history.baseline;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.FastExport;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.GitStream;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.RestorationPlan;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * A git repository in which people edit files of the tree. Its reference {@code jpmxcfs/tree} is
 * the tree as of the last pull, so git knows what both had in common last, and merges.
 */
public record GitCheckout(Path directory) {
    private static final String TREE = "refs/remotes/jpmxcfs/tree";

    /** The files in common, if the tree has taken some from here since the last pull. */
    private static final String COMMON = "refs/jpmxcfs/common";

    /** Setting with the journal and the entry that the last pull has reached. */
    private static final String REACHED = "jpmxcfs.reached";

    private static final List<String> OTHER_REPOSITORY =
            List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_PREFIX");

    /** Where a file has changed since the last common state. */
    public enum Side {
        DIRECTORY,
        TREE,
        BOTH;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The checkout in a directory; empty if nothing was ever pulled into it. */
    public static Optional<GitCheckout> at(Path directory) throws IOException {
        Path git = directory.resolve(".git");
        Path packed = git.resolve("packed-refs");
        boolean isPulled =
                Files.isRegularFile(git) // of another repository, such as a worktree
                        ? new GitCheckout(directory).run("rev-parse", "-q", "--verify", TREE) == 0
                        : Files.exists(git.resolve(TREE))
                                || Files.exists(packed) && Files.readString(packed).contains(TREE);
        return isPulled ? Optional.of(new GitCheckout(directory)) : Optional.empty();
    }

    /** The repository in a directory, which is made if it is missing or empty. */
    public static GitCheckout openOrCreate(Path directory) throws IOException {
        Files.createDirectories(directory);
        GitCheckout checkout = new GitCheckout(directory);
        if (Files.notExists(directory.resolve(".git"))) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.findAny().isPresent()) {
                    throw new UserException(
                            "%s is no git repository: run 'git init' there, or name a new directory"
                                    .formatted(directory));
                }
            }
            checkout.require("init", "--quiet", "--initial-branch=main");
        }
        return checkout;
    }

    // --- from the tree --------------------------------------------------------------------------

    /** Makes commits on a branch of their own, except of changes that may still continue. */
    public FastExport.Exported fetch(
            OpenPast past, Predicate<String> excluded, long nowMillis, ProgressListener progress)
            throws IOException {
        Optional<String> last = text("rev-parse", "-q", "--verify", TREE);
        OptionalLong reached = last.isPresent() ? reached(past) : OptionalLong.empty();
        // What an earlier export has brought into the branch of this directory goes on, too.
        Optional<String> parent =
                last.or(() -> text("log", "-1", "--format=%H", "--grep=^Entries: ", "HEAD"));
        Process git = start(Redirect.INHERIT, "fast-import", "--quiet", "--force");
        FastExport.Exported exported;
        try (OutputStream out = new BufferedOutputStream(git.getOutputStream())) {
            GitStream stream = new GitStream(out, TREE);
            FastExport export = new FastExport(past.timeline(), excluded, stream);
            if (parent.isPresent() && reached.isEmpty()) {
                stream.after(parent.get(), false);
                exported = export.writeState(progress);
            } else {
                exported = export.write(reached, nowMillis, progress);
            }
        }
        if (await(git) != 0) {
            throw new UserException("git has not taken the changes of the tree: see above");
        }
        require("config", REACHED, past.journal().id() + ":" + exported.index());
        return exported;
    }

    /** The entry from which the last pull can go on; empty if this journal does not reach it. */
    private OptionalLong reached(OpenPast past) {
        String[] noted = text("config", REACHED).orElse(":0").split(":");
        // A pull that was killed has noted less than the commits have.
        String entries =
                text("log", "-1", "--format=%(trailers:key=Entries,valueonly)", TREE).orElse("0");
        long committed = Long.parseLong(entries.substring(entries.indexOf('-') + 1));
        long index = Math.max(Long.parseLong(noted[1]), committed);
        boolean isHeld =
                noted[0].equals(past.journal().id().toString())
                        && index >= past.timeline().baseIndex()
                        && index <= past.timeline().lastIndex();
        return isHeld ? OptionalLong.of(index) : OptionalLong.empty();
    }

    /** Merges them into the branch and the files of the directory. Returns whether git could. */
    public boolean merge() throws IOException {
        List<String> words = new ArrayList<>();
        if (text("config", "user.email").isEmpty()) {
            words.addAll(List.of("-c", "user.name=root", "-c", "user.email=root@localhost"));
        }
        // What is not committed yet may be in the tree already.
        words.addAll(List.of("merge", "--no-edit", "--autostash", TREE));
        return await(builder(words).inheritIO().start()) == 0;
    }

    // --- to the tree ----------------------------------------------------------------------------

    /** Finds out where differing files have changed since the last common state. */
    public Map<FileDifference, Side> sides(List<FileDifference> files, BaselineDirectory directory)
            throws IOException {
        require("rev-parse", "--verify", TREE); // it may refuse a directory of another user
        String unmerged = text("diff", "--name-only", "--diff-filter=U").orElse("");
        if (!unmerged.isEmpty()) {
            throw new UserException(
                    "%s has unresolved conflicts in %s: resolve and commit them first"
                            .formatted(this.directory, unmerged.replace("\n", ", ")));
        }
        Map<String, byte[]> common =
                contents(common(), files.stream().map(FileDifference::pathBefore).toList());
        Map<FileDifference, Side> sides = new HashMap<>();
        for (FileDifference file : files) {
            String path = file.pathBefore();
            byte[] then = common.get(path);
            boolean isOfTree = RestorationPlan.isSame(path, directory.files().get(path), then);
            boolean isOfDirectory = RestorationPlan.isSame(path, file.before(), then);
            sides.put(file, isOfDirectory ? Side.DIRECTORY : isOfTree ? Side.TREE : Side.BOTH);
        }
        return sides;
    }

    /** Notes that the tree has taken over these files. */
    public void noteCommon(List<FileDifference> files, boolean withDeletions) throws IOException {
        SortedMap<String, byte[]> changed = new TreeMap<>();
        Set<String> removed = new TreeSet<>();
        for (FileDifference file : files) {
            if (file.after() != null) {
                changed.put(file.pathAfter(), file.after());
            } else if (withDeletions) {
                removed.add(file.pathBefore());
            }
        }
        String before = common();
        Process git = start(Redirect.INHERIT, "fast-import", "--quiet", "--force");
        try (OutputStream out = new BufferedOutputStream(git.getOutputStream())) {
            new GitStream(out, COMMON)
                    .after(before, true)
                    .commit(
                            1,
                            "jpmxcfs",
                            "localhost",
                            System.currentTimeMillis() / 1_000,
                            "Files that the tree has taken",
                            removed,
                            changed);
        }
        await(git);
    }

    private String common() throws IOException {
        String pulled = text("merge-base", "HEAD", TREE).orElse(null);
        if (pulled == null) {
            throw new UserException(
                    directory
                            + ": its branch has nothing of the tree yet: merge it with 'jpmxcfs pull'");
        }
        boolean hasTaken = run("merge-base", "--is-ancestor", pulled, COMMON) == 0;
        return hasTaken ? COMMON : pulled;
    }

    /** The contents of files in a commit, by their paths in the tree. */
    private Map<String, byte[]> contents(String commit, List<String> paths) throws IOException {
        Map<String, byte[]> contents = new HashMap<>();
        for (String path : paths) {
            Process git =
                    start(Redirect.DISCARD, "cat-file", "blob", commit + ":" + Names.toText(path));
            byte[] content = git.getInputStream().readAllBytes();
            if (await(git) == 0) {
                contents.put(path, content);
            }
        }
        return contents;
    }

    // --- the program ----------------------------------------------------------------------------

    private Process start(Redirect errors, String... words) throws IOException {
        try {
            return builder(List.of(words))
                    .redirectError(errors)
                    .start(); // it says little on its output
        } catch (IOException missing) {
            throw new UserException("git cannot be run; install it ('apt install git')", missing);
        }
    }

    private ProcessBuilder builder(List<String> words) {
        List<String> command = new ArrayList<>(words);
        command.add(0, "git");
        ProcessBuilder git = new ProcessBuilder(command).directory(directory.toFile());
        git.environment().keySet().removeAll(OTHER_REPOSITORY); // as in a hook
        return git;
    }

    private static int await(Process git) throws IOException {
        try {
            return git.waitFor();
        } catch (InterruptedException stop) {
            git.destroy();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("git was interrupted");
        }
    }

    private int run(String... words) throws IOException {
        return await(start(Redirect.DISCARD, words));
    }

    private void require(String... words) throws IOException {
        if (await(start(Redirect.INHERIT, words)) != 0) {
            throw new UserException("git %s has failed: see above".formatted(words[0]));
        }
    }

    /** What a command prints; empty if it fails or prints nothing. */
    private Optional<String> text(String... words) {
        try {
            Process git = start(Redirect.DISCARD, words);
            String text = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return await(git) == 0
                    ? Optional.of(text.strip()).filter(found -> !found.isEmpty())
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
