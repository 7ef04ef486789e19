package org.jpmxcfs.bench.jmh;

import java.io.IOException;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Flushing 1,000 changed files to SQLite in one batch; an operation is one row. */
public class FlushBenchmark extends WritePath {
    private Mutation.Write[] writes;
    private Scratch scratch;
    private SqliteStore store;
    private Tree tree;
    private long index;
    private Changes changes;

    @Setup
    public void setUp() throws IOException {
        writes = Workload.overwrites(payloadBytes);
        scratch = Scratch.make("flush");
        store = SqliteStore.open(scratch.directory().resolve("config.db"));
        tree = new TreeLoader().load(store::read, new LockTable(() -> 0), Tree.CACHE_BYTES_DEFAULT);
        for (Mutation mutation : Workload.setUp()) {
            tree.apply(Workload.entry(++index, mutation));
        }
        Changes first = tree.drainChanges();
        store.flush(first);
        tree.flushed(first);
    }

    /** Changes every file, which is not part of what is measured. */
    @Setup(Level.Invocation)
    public void change() {
        for (Mutation write : writes) {
            tree.apply(Workload.entry(++index, write));
        }
        changes = tree.drainChanges();
    }

    @TearDown
    public void tearDown() throws IOException {
        store.close();
        scratch.close();
    }

    @Benchmark
    @OperationsPerInvocation(Workload.FILES)
    public void flush() throws IOException {
        store.flush(changes);
        tree.flushed(changes);
    }

    @Override
    Counts counts() throws IOException {
        return new Counts(index).add(store);
    }
}
