package org.jpmxcfs.fuse.files;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Sequencer;

/** Files of the tree inside the process that keeps it. For threads that may wait. */
public final class SequencedFiles implements SharedFiles {
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();
    private static final int PAUSES = 100; // 10 s

    private final Supplier<Tree> tree;
    private final Sequencer sequencer;
    private final Author by;
    private final LongConsumer pauseNanos; // null if callers do not wait for a leader
    private final LongSupplier numbers; // in the names of unfinished files
    private volatile boolean hasWaitedInVain;

    public SequencedFiles(Supplier<Tree> tree, Sequencer sequencer) {
        // Another thread or node may replace the same file.
        this(
                tree,
                sequencer,
                Processes.self(),
                null,
                () -> ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
    }

    private SequencedFiles(
            Supplier<Tree> tree,
            Sequencer sequencer,
            Author by,
            LongConsumer pauseNanos,
            LongSupplier numbers) {
        this.tree = tree;
        this.sequencer = sequencer;
        this.by = by;
        this.pauseNanos = pauseNanos;
        this.numbers = numbers;
    }

    /** The same for the only process that changes them. It removes what a killed one has left. */
    public SequencedFiles alone() {
        return new SequencedFiles(tree, sequencer, by, pauseNanos, () -> 0);
    }

    /**
     * Files that wait up to 10 s for the cluster's next leader. After one wait in vain they wait
     * again only when a change has succeeded.
     */
    public SequencedFiles patiently(LongConsumer pause) {
        return new SequencedFiles(tree, sequencer, by, pause, numbers);
    }

    public SequencedFiles by(Author other) {
        return new SequencedFiles(tree, sequencer, other, pauseNanos, numbers);
    }

    @Override
    public <T> T readInOneLook(ClusterLock.Work<T> work) throws IOException {
        AtomicReference<Tree> held = new AtomicReference<>(tree.get());
        Sequencer releasing =
                (mutation, author) -> {
                    held.set(null);
                    return sequencer.submit(mutation, author);
                };
        try {
            return work.run(
                    new SequencedFiles(
                            () -> Objects.requireNonNullElseGet(held.get(), tree),
                            releasing,
                            by,
                            pauseNanos,
                            numbers));
        } finally {
            held.set(null);
        }
    }

    @Override
    public Kind kind(String path) {
        Attributes entry = tree.get().find(path);
        if (entry == null) {
            return Kind.NOTHING;
        }
        return entry.isDirectory() ? Kind.DIRECTORY : Kind.FILE;
    }

    @Override
    public long inode(String path) {
        Attributes entry = tree.get().find(path);
        return entry == null ? 0 : entry.inode();
    }

    @Override
    public List<String> list(String directory) {
        Tree now = tree.get();
        Attributes entry = now.find(directory);
        return entry == null
                ? List.of()
                : now.list(entry.inode()).stream().map(Attributes::name).toList();
    }

    @Override
    public Optional<byte[]> read(String path) {
        return Optional.ofNullable(tree.get().content(Location.of(path))).map(Content::toBytes);
    }

    @Override
    public void replace(String path, byte[] content) throws IOException {
        String unfinished = path + ".tmp." + numbers.getAsLong();
        if (kind(unfinished) == Kind.FILE) {
            delete(unfinished); // a killed process has left it
        }
        try {
            require(unfinished, new Mutation.Create(Location.of(unfinished)));
            require(unfinished, new Mutation.Write(Location.of(unfinished), 0, content));
            require(path, new Mutation.Rename(Location.of(unfinished), Location.of(path)));
        } catch (IOException e) {
            sequencer.submit(new Mutation.Delete(Location.of(unfinished)), by);
            throw e;
        }
    }

    @Override
    public boolean makeDirectory(String path) throws IOException {
        return succeeds(path, new Mutation.MakeDirectory(Location.of(path)), Refusal.EXISTS);
    }

    @Override
    public boolean delete(String path) throws IOException {
        return succeeds(path, new Mutation.Delete(Location.of(path)), Refusal.NOT_FOUND);
    }

    @Override
    public boolean move(String from, String to) throws IOException {
        Mutation rename = new Mutation.Rename(Location.of(from), Location.of(to));
        return succeeds(from, rename, Refusal.NOT_FOUND);
    }

    @Override
    public void setLockTime(String path, long seconds) throws IOException {
        succeeds(path, new Mutation.SetMtime(Location.of(path), seconds), Refusal.FORBIDDEN);
    }

    /** False when it is refused for a reason that the caller expects. */
    private boolean succeeds(String path, Mutation mutation, Refusal expected) throws IOException {
        Outcome outcome = submit(mutation);
        if (outcome.isDone()) {
            return true;
        }
        if (outcome.refusal() == expected || outcome.refusal() == Refusal.NOT_FOUND) {
            return false;
        }
        throw new UserException(describe(path, outcome.refusal()));
    }

    private void require(String path, Mutation mutation) throws IOException {
        Outcome outcome = submit(mutation);
        if (!outcome.isDone()) {
            throw outcome.refusal() == Refusal.EXISTS
                    ? new FileAlreadyExistsException(Names.toText(path))
                    : new UserException(describe(path, outcome.refusal()));
        }
    }

    private Outcome submit(Mutation mutation) {
        Outcome outcome = sequencer.submit(mutation, by);
        int pauses = pauseNanos == null || hasWaitedInVain ? 0 : PAUSES;
        for (int i = 0; i < pauses && outcome.refusal() == Refusal.NO_QUORUM; i++) {
            pauseNanos.accept(PAUSE_NANOS);
            outcome = sequencer.submit(mutation, by);
        }
        hasWaitedInVain = outcome.refusal() == Refusal.NO_QUORUM;
        return outcome;
    }

    private String describe(String path, Refusal refusal) {
        return switch (refusal) {
            case NO_QUORUM ->
                    "there is no quorum: start more nodes of the cluster, then try it again";
            case TIMED_OUT ->
                    "the cluster did not answer in time: look at 'jpmxcfs cluster status', then try"
                            + " it again";
            case NO_SPACE ->
                    isTreeFull()
                            ? "the tree is full: delete files in it, then try it again"
                            : "the disk is full: make room, then try it again";
            default -> Names.toText(path) + " cannot be changed (" + refusal + ")";
        };
    }

    private boolean isTreeFull() {
        Tree present = tree.get();
        return present.nodeCount() >= Limits.TREE_NODES_MAX
                || present.totalBytes() > Limits.TREE_BYTES_MAX - Limits.FILE_BYTES_MAX;
    }
}
