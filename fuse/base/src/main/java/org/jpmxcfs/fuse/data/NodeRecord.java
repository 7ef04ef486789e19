package org.jpmxcfs.fuse.data;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.data.NodeState.Configured;
import org.jpmxcfs.fuse.data.NodeState.Joining;
import org.jpmxcfs.fuse.data.NodeState.Member;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * What a node is, and what it has not ended yet: the file {@code node.json}, see {@code
 * docs/internals/start-up.md}.
 *
 * <p>A command that makes something else of the node first writes its files under other names, then
 * replaces this one. The moves that bring the files to their places are part of it; after a crash,
 * the next process that locks the directory completes them.
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record NodeRecord(
        int version,
        NodeState state,
        boolean hasChangedEngine,
        Adoption adoption,
        String renaming,
        GivenName name,
        List<Move> moves) {
    private static final int VERSION = 1;

    private static final NodeRecord NEW =
            new NodeRecord(VERSION, new Configured(), false, null, null, null, List.of());

    private static final JsonMapper JSON =
            JsonDefaults.builder()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(SerializationFeature.INDENT_OUTPUT)
                    .build();

    public NodeRecord {
        Objects.requireNonNull(state, "it has no state");
        moves = moves == null ? List.of() : List.copyOf(moves);
    }

    /**
     * The tree that a node had before it joined a cluster.
     *
     * @param from its directory
     * @param hasGuests whether its guests are to come into the tree of the cluster
     * @param renumbering new ids by old ones
     * @param skipped ids of guests that do not come, because the node had them from this cluster
     */
    public record Adoption(
            String from,
            Boolean hasGuests,
            Map<Long, Long> renumbering,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<Long> skipped) {
        /** What an administrator does if the guests are not wanted in the cluster. */
        public static final String DISMISSAL = "run 'jpmxcfs node adopt --forget'";

        /** A warning as long as they are not there. */
        public static final String PENDING =
                "guests of this node are not in the cluster yet: see 'jpmxcfs node adopt --dry-run'; if they are not wanted there, "
                        + DISMISSAL;

        public Adoption {
            from = from == null ? "" : from;
            hasGuests = hasGuests == null || hasGuests; // once it was written only for guests
            renumbering = renumbering == null ? Map.of() : Map.copyOf(renumbering);
            skipped = skipped == null ? Set.of() : Set.copyOf(skipped);
        }
    }

    /**
     * The name of a node that is not named after its host. It is valid only on that host, so that a
     * copy of the directory does not start as the same member elsewhere.
     */
    public record GivenName(String node, String host) {}

    /** Gives a file or directory another name, unless that is taken. */
    public record Move(String from, String to) {}

    public static NodeRecord of(DataDirectory data) throws IOException {
        NodeRecord stored = read(data.node(), NodeRecord.class, NEW);
        return stored.moves.isEmpty() ? stored.asFound(data) : stored;
    }

    private static <T> T read(Path file, Class<T> type, T otherwise) throws IOException {
        try {
            byte[] bytes =
                    SystemError.unlessBadBlock(file, () -> Files.readAllBytes(file))
                            .orElseThrow(() -> new UserException(unreadable(file, "a bad block")));
            return JSON.readValue(bytes, type);
        } catch (NoSuchFileException none) {
            return otherwise;
        } catch (JacksonException damaged) {
            throw new UserException(unreadable(file, damaged.getOriginalMessage()), damaged);
        }
    }

    private static String unreadable(Path file, String reason) {
        return "%s cannot be read (%s): use the jpmxcfs version that wrote this file, or delete it; the state of the node is then derived from the other files in the data directory"
                .formatted(file, reason);
    }

    /**
     * The same, with what the files show beside it. Earlier versions had only those, and an
     * administrator ends a damaged membership by another name for {@code cluster/}.
     */
    private NodeRecord asFound(DataDirectory data) throws IOException {
        NodeState found = state instanceof Member ? new Configured() : state;
        if (Files.isDirectory(data.cluster())) {
            boolean hasServedAlone = state.equals(new Member(true));
            found = new Member(hasServedAlone || Files.exists(data.servedAlone()));
        } else if (Files.exists(data.joining())) {
            found = new Joining(indexIn(data.joining()));
        }
        return new NodeRecord(
                        VERSION,
                        found,
                        hasChangedEngine || Files.exists(data.engineChanged()),
                        read(data.adopting(), Adoption.class, adoption),
                        Files.exists(data.renaming())
                                ? Files.readString(data.renaming()).strip()
                                : renaming,
                        name,
                        List.of())
                .withOwnTree(data);
    }

    private static long indexIn(Path file) throws IOException {
        try {
            return Long.parseLong(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
        } catch (NumberFormatException damaged) {
            return 0;
        }
    }

    /** A node that is no member and has no tree gets the one back that a join has put aside. */
    private NodeRecord withOwnTree(DataDirectory data) {
        if (adoption == null || state instanceof Member) {
            return this;
        }
        NodeRecord next = withAdoption(null);
        for (Path file : data.treeFiles()) {
            Path kept = data.path().resolve(adoption.from).resolve(file.getFileName());
            if (Files.exists(kept) && Files.exists(file)) { // that of a cluster which it has left
                return adoption.hasGuests ? this : withAdoption(null);
            }
            next = Files.exists(kept) ? next.moving(data, kept, file) : next;
        }
        return next;
    }

    /** Where the file is now that the moves will leave at a path; empty if there will be none. */
    public Optional<Path> source(DataDirectory data, Path file) {
        Map<Path, Optional<Path>> sources = new HashMap<>();
        for (Move move : moves) {
            Path from = data.path().resolve(move.from);
            Path to = data.path().resolve(move.to);
            Optional<Path> source =
                    sources.getOrDefault(from, Optional.of(from).filter(Files::exists));
            if (source.isPresent()
                    && sources.getOrDefault(to, Optional.of(to).filter(Files::exists)).isEmpty()) {
                sources.put(to, source);
                sources.put(from, Optional.empty());
            }
        }
        return sources.getOrDefault(file, Optional.of(file).filter(Files::exists));
    }

    /** The names that the tree may have for a node: two while it gets another one. */
    public List<String> namesOf(String node) {
        List<String> both = renaming == null ? List.of() : List.of(renaming.split(" "));
        return both.contains(node) ? both : List.of(node);
    }

    /** Whether guests that the node had before it joined a cluster are still to come there. */
    public boolean hasPendingGuests() {
        return adoption != null && adoption.hasGuests;
    }

    // --- steps ----------------------------------------------------------------------------------

    public NodeRecord with(NodeState next) {
        return new NodeRecord(VERSION, next, hasChangedEngine, adoption, renaming, name, moves);
    }

    public NodeRecord withAdoption(Adoption next) {
        return new NodeRecord(VERSION, state, hasChangedEngine, next, renaming, name, moves);
    }

    public NodeRecord withRenaming(String next) {
        return new NodeRecord(VERSION, state, hasChangedEngine, adoption, next, name, moves);
    }

    public NodeRecord withName(GivenName next) {
        return new NodeRecord(VERSION, state, hasChangedEngine, adoption, renaming, next, moves);
    }

    public NodeRecord withChangedEngine() {
        return new NodeRecord(VERSION, state, true, adoption, renaming, name, moves);
    }

    public NodeRecord moving(DataDirectory data, Path from, Path to) {
        Path root = data.path();
        List<Move> next = new ArrayList<>(moves);
        next.add(new Move(root.relativize(from).toString(), root.relativize(to).toString()));
        return withMoves(next);
    }

    private NodeRecord withMoves(List<Move> next) {
        return new NodeRecord(VERSION, state, hasChangedEngine, adoption, renaming, name, next);
    }

    public NodeRecord movingTree(DataDirectory data, Path directory) {
        NodeRecord next = this;
        for (Path file : data.treeFiles()) {
            if (Files.exists(file)) {
                next = next.moving(data, file, directory.resolve(file.getFileName()));
            }
        }
        return next;
    }

    /** As no member any more: the files of its membership get a dated name. */
    public NodeRecord leaving(DataDirectory data, Path kept) {
        return with(new Configured()).moving(data, data.cluster(), kept);
    }

    /** Makes something else of the node, by a step. All is on stable storage then. */
    public static synchronized NodeRecord change(DataDirectory data, UnaryOperator<NodeRecord> step)
            throws IOException {
        // Commands also change the record of a running node.
        try (FileChannel lock =
                FileChannel.open(
                        data.lockFile(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            return step.apply(of(data).carryOut(data)).carryOut(data);
        }
    }

    /** Completes what a crash has interrupted. Files of earlier versions stay on a full disk. */
    static void settle(DataDirectory data) throws IOException {
        try {
            change(data, now -> now);
        } catch (FileSystemException full) {
            if (!of(data).moves.isEmpty()) {
                throw full;
            }
        }
    }

    private NodeRecord carryOut(DataDirectory data) throws IOException {
        NodeRecord now = this;
        while (!now.moves.isEmpty()) {
            for (Move move : now.moves) {
                requireUnused(data, data.path().resolve(move.from).getParent());
            }
            now.store(data);
            for (Move move : now.moves) {
                move(data, data.path().resolve(move.from), data.path().resolve(move.to));
            }
            now = now.withMoves(List.of()).withOwnTree(data);
        }
        now.store(data);
        now.renewFilesOfEarlierVersions(data);
        return now;
    }

    private static void requireUnused(DataDirectory data, Path place) throws UserException {
        if (!place.equals(data.path()) && DataDirLock.isTaken(new DataDirectory(place))) {
            throw new UserException(
                    "%s is in use, and holds the tree that this node had before its unfinished join: run 'jpmxcfs umount' with its mount point, and try again"
                            .formatted(place));
        }
    }

    private static void move(DataDirectory data, Path from, Path to) throws IOException {
        if (Files.notExists(from) || Files.exists(to)) {
            return; // before a crash
        }
        if (Files.notExists(to.getParent())) {
            Files.createDirectory(to.getParent(), FileTree.OWNER_ONLY);
        }
        DurableFiles.moveExisting(from, to);
        try {
            if (!from.getParent().equals(data.path())) {
                Files.delete(from.getParent());
            }
        } catch (DirectoryNotEmptyException hasMore) {
            // Other files follow, or it was mounted to look at it.
        }
    }

    private void store(DataDirectory data) throws IOException {
        if (!equals(read(data.node(), NodeRecord.class, NEW))) {
            DurableFiles.replace(data.node(), JSON.writeValueAsBytes(this));
        }
    }

    /**
     * Deletes files that said the same before. Two are kept: if this record is lost, the node must
     * not offer its tree to others.
     */
    private void renewFilesOfEarlierVersions(DataDirectory data) throws IOException {
        for (Path file : List.of(data.adopting(), data.engineChanged(), data.renaming())) {
            DurableFiles.delete(file);
        }
        if (!(state instanceof Joining joining)) {
            DurableFiles.delete(data.joining());
        } else if (Files.notExists(data.joining())) {
            byte[] index = (joining.formerIndex() + "\n").getBytes(StandardCharsets.US_ASCII);
            DurableFiles.replace(data.joining(), index);
        }
        if (state.equals(new Member(true)) && Files.notExists(data.servedAlone())) {
            DurableFiles.replace(data.servedAlone(), new byte[0]);
        }
    }
}
