package org.jpmxcfs.fuse.cluster.ordering.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.jpmxcfs.fuse.cluster.ordering.TreeState;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.Materializer;

/** The tree of a member and the base of its journal, which a snapshot can replace. */
final class MemberState extends TreeState {
    private final Materializer materializer;
    private final DataDirectory data;
    private final BiConsumer<Entry, Outcome> applied;
    private final Runnable replaced;
    private volatile boolean isInvalidated;

    /**
     * Creates the state of a member; the materializer remains the caller's.
     *
     * @param applied runs after each entry, on the loop thread
     * @param replaced runs when a snapshot has become the tree, on a worker thread
     */
    MemberState(
            Materializer materializer,
            DataDirectory data,
            BiConsumer<Entry, Outcome> applied,
            Runnable replaced) {
        super(materializer);
        this.materializer = materializer;
        this.data = data;
        this.applied = applied;
        this.replaced = replaced;
    }

    /** Makes the engine treat the tree as empty. It stays readable until a snapshot replaces it. */
    void invalidate() {
        isInvalidated = true;
    }

    @Override
    public Outcome apply(Entry entry) {
        Outcome outcome = super.apply(entry);
        applied.accept(entry, outcome);
        return outcome;
    }

    @Override
    public long appliedIndex() {
        return isInvalidated ? 0 : super.appliedIndex();
    }

    /**
     * {@inheritDoc}
     *
     * <p>If a crash leaves no base, the next start writes one.
     */
    @Override
    public void install(Path file, long index) throws IOException {
        super.install(file, index);
        isInvalidated = false;
        replaced.run();
        materializer.baseLock().lock();
        try {
            Files.deleteIfExists(data.base());
            copyTo(data.base());
        } finally {
            materializer.baseLock().unlock();
        }
    }
}
