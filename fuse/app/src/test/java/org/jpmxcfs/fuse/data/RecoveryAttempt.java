package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.jpmxcfs.transport.raft.node.MemberMarks;
import tools.jackson.databind.json.JsonMapper;

/** What an administrator can do with a data directory, on a copy. All output is transcribed. */
final class RecoveryAttempt {
    private static final JsonMapper JSON = JsonDefaults.builder().build();

    /**
     * The result of a start.
     *
     * @param text its notices, and the reason of a refusal
     * @param served empty if it was refused
     */
    record Start(String text, boolean hadDatabase, Optional<Served> served) {
        boolean isRefused() {
            return served.isEmpty();
        }

        Optional<TreeImage> tree() {
            return served.map(Served::tree);
        }

        boolean hasRejoined() {
            return served.filter(Served::hasRejoined).isPresent();
        }

        /** Whether a member has cut its journal, and so does not vote before it has caught up. */
        boolean fetchesTheRest() {
            return served.filter(Served::isMemberInDoubt).isPresent();
        }

        boolean isRebuild() {
            return tree().filter(tree -> !tree.equals(TreeImage.EMPTY)).isPresent()
                    && (!hadDatabase || text.contains("was rebuilt"));
        }
    }

    /**
     * What a node serves.
     *
     * @param openedIndex the last entry that the start has applied
     * @param tree on a member also with the entries after its commit mark
     */
    record Served(long openedIndex, TreeImage tree, boolean hasRejoined, boolean isMemberInDoubt) {}

    private final DataDirectory data;
    private final NodeLife life;
    private final Consumer<String> transcript;
    private final AtomicLong nowMillis = new AtomicLong(); // of a running node

    RecoveryAttempt(Path copy, NodeLife life, Consumer<String> transcript) throws IOException {
        this.data = new DataDirectory(copy);
        this.life = life;
        this.transcript =
                line ->
                        transcript.accept(
                                "[%s] %s"
                                        .formatted(
                                                copy.getFileName(),
                                                line.replace(copy + "/", "").strip()));
        life.prepareStart(data);
    }

    /** Starts the node, reads its tree, and stops it. */
    Start start() throws IOException {
        boolean hadDatabase = Files.exists(data.database());
        StringJoiner text = new StringJoiner(" | ");
        OpenStorage node;
        try {
            node = OpenStorage.of(data, InstantSource.system(), text::add);
        } catch (IOException refusal) {
            text.add(refusal.getMessage());
            transcript.accept("start is refused: " + text);
            return new Start(text.toString(), hadDatabase, Optional.empty());
        }
        try (node) {
            transcript.accept("start: " + text);
            long openedIndex = node.tree().appliedIndex();
            node.catchUp();
            TreeImage tree = TreeImage.of(node.tree());
            boolean hasRejoined =
                    node.marks().filter(MarkFile::isNewcomer).isPresent()
                            && tree.equals(TreeImage.EMPTY);
            long index = life.indexOf(tree);
            transcript.accept(
                    "serves "
                            + (index < 0
                                    ? tree.contents().keySet()
                                    : "tree " + index + " of " + life.lastIndex()));
            return new Start(
                    text.toString(),
                    hadDatabase,
                    Optional.of(
                            new Served(
                                    openedIndex,
                                    tree,
                                    hasRejoined,
                                    node.marks().isPresent()
                                            && node.journal().doubt() == Doubt.ANYTHING)));
        }
    }

    /** Lets a member record so many further changes that a bridge has room before its outline. */
    void recordMoreChanges() throws IOException {
        try (OpenStorage node = OpenStorage.of(data, InstantSource.system(), _ -> {})) {
            node.catchUp();
            for (int i = 0; i < 200; i++) {
                Mutation change = new Mutation.SetMtime(Location.of("own"), i + 1);
                Entry entry = new Entry(node.journal().lastIndex() + 1, 1, 1, 0, 1_000, change);
                node.journal().append(entry);
                node.materializer().apply(entry);
            }
            node.saveCommitted();
            MemberMarks.saveOutline(node.marks().orElseThrow(), node.journal().lastIndex());
        }
    }

    Instant now() {
        return Instant.ofEpochMilli(nowMillis.get());
    }

    void pause(Duration time) {
        nowMillis.addAndGet(time.toMillis());
    }

    /** What the daemon of a running node does. */
    @FunctionalInterface
    interface Work {
        void run(OpenStorage node, Archive archive, Retention retention) throws IOException;
    }

    /** Starts the node for some work, with an age limit; does nothing if the start is refused. */
    void whileRunning(Duration ageMax, Work work) throws IOException {
        nowMillis.set(life.nowMillis());
        InstantSource clock = this::now;
        History limits = new History(ageMax, 1 << 30);
        OpenStorage node;
        try {
            node = OpenStorage.of(data, clock, transcript);
        } catch (IOException refusal) {
            transcript.accept("start is refused: " + refusal.getMessage());
            return;
        }
        try (node;
                Archive archive = StoredNode.archiveOf(data, node.journal(), node.materializer());
                Retention retention = node.retention(limits, archive, clock, node.peers())) {
            node.catchUp();
            node.materializer().flush();
            node.journal().sync(node.journal().lastIndex());
            if (node.marks().isPresent() && !node.marks().get().isNewcomer()) {
                MemberMarks.saveOutline(node.marks().get(), node.journal().lastIndex());
            }
            pause(limits.steadyTime());
            work.run(node, archive, retention);
            transcript.accept(
                    "health: %s %s %s"
                            .formatted(
                                    LossNote.in(data).warning().orElse(""),
                                    retention.loss(),
                                    archive.trouble()));
        }
    }

    /**
     * The trees that commands give for each entry, without those that they refuse. {@code replay}
     * and {@code restore} replay the entries, and {@code show} and {@code diff} look files up.
     */
    Map<Long, List<TreeImage>> answers() {
        Map<Long, List<TreeImage>> answers = new TreeMap<>();
        try (OpenPast past = OpenPast.upTo(data, life.lastIndex())) {
            for (long index = past.timeline().baseIndex(); index <= life.lastIndex(); index++) {
                List<TreeImage> trees = new ArrayList<>();
                try (PastState then = past.at(Moment.after(index), ProgressListener.NONE)) {
                    trees.add(TreeImage.of(then.tree()));
                    answers.put(index, trees);
                    trees.add(lookedUp(past, life.treeAt(index), index));
                } catch (IOException | UncheckedIOException refused) {
                    // The list lacks it.
                }
            }
        } catch (IOException unreadable) {
            transcript.accept("no history: " + unreadable.getMessage());
        }
        return answers;
    }

    boolean endsWithBridge() throws IOException {
        try (StoredHistory stored = StoredHistory.open(data)) {
            return stored.journal().entry(stored.journal().lastIndex(), null).mutation()
                    instanceof Transfer;
        }
    }

    private static TreeImage lookedUp(OpenPast past, TreeImage served, long index)
            throws IOException {
        PastFiles files = new PastFiles(past.timeline(), ProgressListener.NONE);
        Map<String, String> contents = new TreeMap<>(served.contents());
        for (String path : served.files()) {
            Optional<byte[]> content = files.at(path, index).flatMap(PathVersion::content);
            contents.compute(
                    path,
                    (_, _) ->
                            content.map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
                                    .orElse(null));
        }
        return new TreeImage(contents);
    }

    void removeDatabase() throws IOException {
        transcript.accept("rm config.db");
        Files.deleteIfExists(data.database()); // the repair of a member may have set it aside
        life.prepareStart(data);
    }

    /** What {@code db check} says of the next start; empty if it fails to say it. */
    Optional<String> nextStart() throws IOException {
        String json =
                run("db", "check", "--json", "--corosync-conf=" + data.path().resolve("none"));
        return Optional.ofNullable(JSON.readTree(json).path("nextStart").stringValue(null));
    }

    /** Runs a command, and returns its standard output. */
    String run(String... words) {
        CommandRun run =
                CommandRun.of(
                        Stream.concat(Stream.of(words), Stream.of("--data-dir=" + data))
                                .toArray(String[]::new));
        transcript.accept(
                "%s %s, status %d: %s%s"
                        .formatted(words[0], words[1], run.status(), run.out(), run.err()));
        assertFalse(run.err().contains("internal error"), run::err);
        return run.out();
    }

    /** Those of these past trees that can be read. */
    Map<Long, TreeImage> pastTrees(Collection<Long> indexes) {
        Map<Long, TreeImage> trees = new TreeMap<>();
        Set<String> failures = new LinkedHashSet<>();
        // OpenPast.of would wait for the commit mark of a member that was killed.
        try (OpenPast past = OpenPast.upTo(data, life.lastIndex())) {
            for (long index : indexes) {
                try (PastState then = past.at(index, ProgressListener.NONE)) {
                    trees.put(index, TreeImage.of(then.tree()));
                } catch (IOException | UncheckedIOException unreadable) {
                    failures.add(unreadable.getMessage());
                }
            }
        } catch (IOException unreadable) {
            failures.add(unreadable.getMessage());
        }
        transcript.accept(
                "past trees %s of %s are readable %s".formatted(trees.keySet(), indexes, failures));
        return trees;
    }
}
