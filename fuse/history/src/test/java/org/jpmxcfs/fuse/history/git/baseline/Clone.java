package org.jpmxcfs.fuse.history.git.baseline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.git.GitPull;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.ProgressListener;

/** A repository of the real git, in which a person works against a node. */
final class Clone {
    private static final long LATER = Long.MAX_VALUE / 2;
    private static final long START_SECONDS = 4_000_000_000L;

    /** Gives each change its own person, so that none continues another, and each commit a date. */
    private static final AtomicInteger TURNS = new AtomicInteger(100_000);

    final Path directory;
    final List<String> notes = new ArrayList<>();
    private final StoredNode node;

    Clone(Path directory, StoredNode node) {
        Prerequisites.requireProgram("git", "git");
        this.directory = directory;
        this.node = node;
    }

    /** Saves a file on a node, as somebody new. */
    static void save(StoredNode node, String path, String text) throws IOException {
        SharedFiles files = filesOf(node);
        files.makeDirectoriesAbove(path);
        files.replace(path, text.getBytes(StandardCharsets.UTF_8));
    }

    /** The text of a file on a node; null if there is none. */
    static String textOn(StoredNode node, String path) throws IOException {
        return node.files()
                .read(path)
                .map(it -> new String(it, StandardCharsets.UTF_8))
                .orElse(null);
    }

    static StateFiles statesOf(StoredNode node) {
        return new StateFiles(query -> {
            try (OpenPast past = OpenPast.upTo(node.data(), node.lastIndex())) {
                return query.of(past);
            }
        });
    }

    private static SharedFiles filesOf(StoredNode node) {
        int person = TURNS.incrementAndGet();
        return ((SequencedFiles) node.files()).by(new Author(person, person, 1, "editor"));
    }

    Clone cloneTo(Path target, String... options) {
        List<String> words = new ArrayList<>(List.of("clone", "--quiet"));
        words.addAll(List.of(options));
        words.addAll(List.of(directory.toUri().toString(), target.toString()));
        git(words.toArray(String[]::new));
        return new Clone(target, node);
    }

    /** Returns the files with conflicts. */
    Set<String> pull() throws IOException {
        return pull(List.of(), List.of());
    }

    Set<String> pull(List<String> excluded, List<String> included) throws IOException {
        GitPull pull = GitPull.into(directory, notes::add, notes::add);
        try (OpenPast past = OpenPast.upTo(node.data(), node.lastIndex())) {
            long index =
                    pull.fetch(excluded, included).run(past, LATER, ProgressListener.NONE).index();
            return pull.merge(past, index, this::guestsWithId);
        }
    }

    /** Pulls as a version did that knew no secret in these files. */
    void pullUnmasked(String... paths) throws IOException {
        pullMasking(UnaryOperator.identity(), paths);
    }

    /** Pulls as a version did that had other masks for these files. */
    void pullMasking(UnaryOperator<String> masks, String... paths) throws IOException {
        pull();
        String message = git("log", "-1", "--format=%B");
        String date = git("log", "-1", "--format=%ad", "--date=raw");
        git("reset", "--quiet", "--hard", "HEAD^");
        for (String path : paths) {
            write(path, masks.apply(textOn(node, path)));
            git("add", path);
        }
        gitAt(date, "commit", "--quiet", "--date=" + date, "--message=" + message);
        git("update-ref", "refs/remotes/jpmxcfs/tree", "HEAD");
    }

    private List<GuestLife> guestsWithId(long id) throws IOException {
        try (HistoryView view = HistoryView.temporary(node.data(), ProgressListener.NONE)) {
            return view.guests().withId(id);
        }
    }

    /** Applies with {@code --prune}, and returns the files that were written or deleted. */
    Set<String> apply(String... only) throws IOException {
        return apply(false, only);
    }

    Set<String> overwrite() throws IOException {
        return apply(true);
    }

    private Set<String> apply(boolean isOverwriting, String... only) throws IOException {
        SharedFiles tree = filesOf(node);
        notes.clear();
        DirectoryMerge merge =
                new DirectoryMerge(
                        directory, List.of(only), tree, statesOf(node), isOverwriting, notes::add);
        Set<String> written = new TreeSet<>();
        for (FileDifference file : merge.toWrite().files()) {
            if (file.after() == null) {
                tree.delete(file.pathBefore());
            } else {
                tree.makeDirectoriesAbove(file.pathAfter());
                tree.replace(file.pathAfter(), file.after());
            }
            written.add(file.pathBefore());
        }
        merge.record(written, System.currentTimeMillis());
        return written;
    }

    /** Where each file that differs has changed, as {@code drift} says. */
    Map<String, String> sides() throws IOException {
        DirectoryMerge merge =
                new DirectoryMerge(
                        directory, List.of(), node.files(), statesOf(node), false, notes::add);
        Map<String, String> sides = new TreeMap<>();
        for (FileDifference file : merge.drift().files()) {
            Optional<String> side = merge.sideOf(file).map(DirectoryMerge.Side::word);
            sides.put(file.pathBefore(), side.orElse("unknown"));
        }
        return sides;
    }

    void write(String path, String text) throws IOException {
        Files.createDirectories(directory.resolve(path).getParent());
        Files.writeString(directory.resolve(path), text);
    }

    String read(String path) throws IOException {
        return Files.readString(directory.resolve(path));
    }

    void commit(String path, String text) throws IOException {
        write(path, text);
        git("add", path);
        git("commit", "--quiet", "--message=Edit " + path);
    }

    String git(String... words) {
        return gitAt(nextDate(), words);
    }

    private String gitAt(String date, String... words) {
        CommandRun run = run(date, words);
        assertEquals(0, run.status(), () -> List.of(words) + ": " + run.out() + run.err());
        return run.out().strip();
    }

    CommandRun tryGit(String... words) {
        return run(nextDate(), words);
    }

    private static String nextDate() {
        return "@" + (START_SECONDS + TURNS.incrementAndGet()) + " +0000";
    }

    private CommandRun run(String date, String... words) {
        List<String> command = new ArrayList<>(List.of("env", "GIT_COMMITTER_DATE=" + date));
        command.addAll(List.of("git", "-C", directory.toString()));
        command.addAll(List.of("-c", "user.name=anna", "-c", "user.email=anna@example.org"));
        command.addAll(List.of(words));
        return CommandRun.of(CommandRun.LIMIT, command);
    }
}
