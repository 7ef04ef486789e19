package org.jpmxcfs.fuse.cluster.simulation;

import org.jpmxcfs.fuse.cluster.ordering.TreeState;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.FakeStore;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.transport.seeds.Violation;

/** The real tree of one node, on a store in memory. */
final class AppliedTree {
    /** The file that clients overwrite. */
    static final String FILE = "f";

    /** The file that clients only append to. */
    static final Location APPENDED = Location.of("a");

    private static final long CACHE_BYTES = 1 << 10; // so small that contents are read back

    private final FakeStore store;
    private final Tree tree;

    /** Goes on from what is stored, of which it keeps a copy. */
    AppliedTree(FakeStore stored) {
        store = stored.copy();
        tree = store.load(CACHE_BYTES);
    }

    /** What every node has before the first entry. */
    static FakeStore founded() {
        FakeStore store = new FakeStore();
        Tree tree =
                new TreeLoader().applied(-2, 0).load(store, new LockTable(() -> 0), CACHE_BYTES);
        tree.apply(new Entry(-1, 0, 0, 0, 0, new Mutation.Create(APPENDED)));
        tree.apply(new Entry(0, 0, 0, 0, 0, new Mutation.Create(Location.of(FILE))));
        store.store(tree.drainChanges());
        return store;
    }

    /**
     * Applies the next entry.
     *
     * @param isEffective whether it has to change something: a request that comes again must not
     */
    void apply(Entry entry, boolean isEffective) {
        long before = tree.version();
        tree.apply(entry);
        long expected = isEffective && entry.mutation() instanceof Mutation.Write ? 1 : 0;
        Violation.unless(
                tree.version() - before == expected,
                "tree: entry %d made version %d of %d",
                entry.index(),
                tree.version(),
                before);
    }

    /** Completes a request as a leader does. */
    Mutation decide(Mutation request) {
        return TreeState.decide(tree, request);
    }

    long appendedSize() {
        return tree.find(APPENDED).size();
    }

    /** Equal on all nodes after the same entry. */
    long checksum() {
        return 31 * tree.checksum() + tree.version();
    }

    /** Writes all of it to the store; a copy of that, which never changes. */
    FakeStore flushed() {
        Changes changes = tree.drainChanges();
        store.store(changes);
        tree.flushed(changes);
        return store.copy();
    }
}
