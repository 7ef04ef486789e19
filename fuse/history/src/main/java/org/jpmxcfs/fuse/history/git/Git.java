package org.jpmxcfs.fuse.history.git;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;

/**
 * Runs git in one repository. Paths are in the form of {@link Names}, and a content is null where
 * there is no file.
 *
 * @param environment added to that of this process
 */
record Git(Path directory, Map<String, String> environment) {
    /** Inside a hook, these name another repository. */
    private static final List<String> OTHER_REPOSITORY =
            List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_PREFIX");

    /** {@code git merge-file} exits with the number of conflicts, up to this one. */
    private static final int CONFLICTS_MAX = 127;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answer(int status, byte[] output) {
        boolean isSuccess() {
            return status == 0;
        }

        String text() {
            return new String(output, StandardCharsets.UTF_8).strip();
        }
    }

    /** The result of a three-way merge; with conflict markers unless it is clean. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Merged(byte[] content, boolean isClean) {}

    /** Writes the input of {@code git fast-import}. */
    @FunctionalInterface
    interface Importer<T> {
        T write(GitStream stream) throws IOException;
    }

    Git(Path directory) {
        this(directory, Map.of());
    }

    Git with(String variable, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(variable, value);
        return new Git(directory, more);
    }

    /** Asks a question whose exit status is part of the answer. */
    Answer ask(String... words) throws IOException {
        return finish(start(builder(List.of(words)).redirectError(Redirect.DISCARD)), new byte[0]);
    }

    /** What a command prints; empty if it fails or prints nothing. */
    Optional<String> text(String... words) throws IOException {
        return Optional.of(ask(words))
                .filter(Answer::isSuccess)
                .map(Answer::text)
                .filter(text -> !text.isEmpty());
    }

    /** Runs a command whose messages, errors too, are for the user. */
    Answer tell(List<String> words) throws IOException {
        return finish(start(builder(words).redirectErrorStream(true)), new byte[0]);
    }

    Answer require(String... words) throws IOException {
        return require(new byte[0], List.of(words));
    }

    /** Runs a command that must succeed, and that reads all its input before it prints. */
    Answer require(byte[] input, List<String> words) throws IOException {
        return require(input, words, List.of());
    }

    private Answer require(byte[] input, List<String> words, Collection<String> paths)
            throws IOException {
        Answer answer = finish(start(builder(words, paths).redirectError(Redirect.INHERIT)), input);
        if (!answer.isSuccess()) {
            throw new UserException(
                    "%s: git %s has failed: see above".formatted(directory, words.getFirst()));
        }
        return answer;
    }

    /** Runs a command that must succeed on some files. */
    Answer requireFor(Collection<String> paths, String... words) throws IOException {
        return require(
                new byte[0], Stream.concat(Stream.of(words), Stream.of("--")).toList(), paths);
    }

    /** The paths that a command with {@code -z} prints. */
    List<String> paths(String... words) throws IOException {
        return pathsIn(require(words));
    }

    static List<String> pathsIn(Answer answer) {
        return Stream.of(Names.ofBytes(answer.output()).split("\0"))
                .filter(path -> !path.isEmpty())
                .distinct()
                .toList();
    }

    /** Lines for an option such as {@code --stdin}. */
    static byte[] lines(Collection<String> lines) {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(line).append('\n'));
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    Optional<String> commit(String name) throws IOException {
        return text("rev-parse", "--quiet", "--verify", name + "^{commit}");
    }

    byte[] content(String commit, String path) throws IOException {
        return blob(Names.ofText(commit) + ":" + path);
    }

    byte[] blob(String name) throws IOException {
        ProcessBuilder git = builder(List.of("cat-file", "blob"), List.of(name));
        Answer blob = finish(start(git.redirectError(Redirect.DISCARD)), new byte[0]);
        return blob.isSuccess() ? blob.output() : null;
    }

    /** The id that a content has as a blob; empty for no content. */
    String idOf(byte[] content) throws IOException {
        return content == null ? "" : require(content, List.of("hash-object", "--stdin")).text();
    }

    /** Stores a content as a blob, and returns its id. */
    String store(byte[] content) throws IOException {
        return require(content, List.of("hash-object", "-w", "--stdin")).text();
    }

    List<String> files(String commit) throws IOException {
        return paths("ls-tree", "-r", "--name-only", "-z", commit);
    }

    List<String> unmerged() throws IOException {
        return paths("diff", "--name-only", "-z", "--diff-filter=U");
    }

    /** Makes a file unmerged in the index, with these versions: the base, ours, theirs. */
    void markUnmerged(String path, List<byte[]> versions) throws IOException {
        requireFor(List.of(path), "update-index", "--force-remove");
        StringBuilder entries = new StringBuilder();
        for (int i = 0; i < versions.size(); i++) {
            if (versions.get(i) != null) {
                entries.append("100644 %s %d\t%s\0".formatted(store(versions.get(i)), i + 1, path));
            }
        }
        require(Names.toBytes(entries.toString()), List.of("update-index", "-z", "--index-info"));
    }

    /** Makes commits on a reference, whatever it points to now. */
    <T> T importTo(String reference, Importer<T> importer) throws IOException {
        List<String> words = List.of("fast-import", "--quiet", "--force");
        Process git = start(builder(words).redirectError(Redirect.INHERIT));
        T result;
        try (OutputStream out = new BufferedOutputStream(git.getOutputStream())) {
            result = importer.write(new GitStream(out, reference));
        }
        if (await(git) != 0) {
            throw new UserException(directory + ": git has not taken the commits: see above");
        }
        return result;
    }

    /**
     * Merges two versions of a file.
     *
     * @param options of git-merge-file(1), such as {@code --theirs}
     */
    Merged merge(byte[] base, byte[] ours, byte[] theirs, String... options) throws IOException {
        if (Arrays.equals(base, theirs) || Arrays.equals(ours, theirs)) {
            return new Merged(ours, true);
        }
        if (Arrays.equals(base, ours)) {
            return new Merged(theirs, true);
        }
        Path temporary = Files.createTempDirectory("jpmxcfs-merge"); // only its owner may read it
        try {
            Files.write(temporary.resolve("checkout"), ours == null ? new byte[0] : ours);
            Files.write(temporary.resolve("base"), base == null ? new byte[0] : base);
            Files.write(temporary.resolve("tree"), theirs == null ? new byte[0] : theirs);
            List<String> words = new ArrayList<>(List.of("merge-file", "--stdout"));
            words.addAll(List.of(options));
            words.addAll(List.of("checkout", "base", "tree"));
            Answer merged = new Git(temporary).ask(words.toArray(String[]::new));
            boolean isBinary = merged.status() > CONFLICTS_MAX;
            boolean isClean = merged.isSuccess() && ours != null && theirs != null;
            return new Merged(isBinary ? ours : merged.output(), isClean);
        } finally {
            FileTree.delete(temporary);
        }
    }

    private ProcessBuilder builder(List<String> words) {
        return builder(words, List.of());
    }

    private ProcessBuilder builder(List<String> words, Collection<String> paths) {
        List<String> command = new ArrayList<>(List.of("git", "--literal-pathspecs"));
        command.addAll(words);
        if (paths.stream().allMatch(Names::isUtf8)) {
            paths.forEach(path -> command.add(Names.toText(path)));
        } else {
            // Java passes only text to a program, so Bash appends the bytes.
            String quoted = String.join(" ", paths.stream().map(ShellWord::ofTree).toList());
            command.addAll(0, List.of("bash", "-c", "exec \"$@\" " + quoted, "bash"));
        }
        ProcessBuilder git = new ProcessBuilder(command).directory(directory.toFile());
        git.environment().keySet().removeAll(OTHER_REPOSITORY);
        git.environment().putAll(environment);
        return git;
    }

    private static Process start(ProcessBuilder git) throws UserException {
        try {
            return git.start();
        } catch (IOException missing) {
            throw new UserException("git cannot be run; install it ('apt install git')", missing);
        }
    }

    private static Answer finish(Process git, byte[] input) throws IOException {
        try (OutputStream in = git.getOutputStream()) {
            in.write(input);
        }
        byte[] output = git.getInputStream().readAllBytes();
        return new Answer(await(git), output);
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
}
